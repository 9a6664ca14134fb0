/** The word forms of languages with spaces. Two words are forms of each other if any language of their script says so. */
import { stemmer as french } from "@orama/stemmers/french";
import { stemmer as german } from "@orama/stemmers/german";
import { stemmer as portuguese } from "@orama/stemmers/portuguese";
import { stemmer as russian } from "@orama/stemmers/russian";
import { stemmer as spanish } from "@orama/stemmers/spanish";
import { stem as english } from "porter2";
import { type Pattern, someWord } from "./patterns.ts";
import { isLetters, JOINED } from "./text.ts";

const STEM_MIN = 3;
const WORD_MAX = 30;
const ENDING_MAX = 2;
/** The last letters of a stem that a form may replace, as in `luz` and `luces`. */
const CHANGING = "aeilmoyzкцйهה";

/** Rewrite rules, each as the text to replace and its replacement. */
type Rules = readonly (readonly [string, string])[];

interface Language {
  readonly letters: RegExp;
  /** The Snowball stemmer that gets the word after the rules. */
  readonly stemmer?: (word: string) => string;
  readonly prefixes: Rules;
  /** Replaces `prefixes` for the words of a query, in a language that removes fewer prefixes from those. */
  readonly typedPrefixes?: Rules;
  readonly endings: Rules;
  /** The forms that change inside. `a` to `d` stand for the letters of the root, and each rule works in both directions. */
  readonly templates?: Rules;
}

/** `a>b` replaces `a` with `b`, `a` removes it, and `>` leaves the word as it is. */
const rules = (list: string): Rules =>
  list.split(" ").map((rule) => [rule.split(">")[0] ?? "", rule.split(">")[1] ?? ""]);
const snowball = (stemmer: (word: string) => string, endings: string): Language => ({
  letters: /^[a-z]/,
  stemmer,
  prefixes: rules(">"),
  endings: rules(endings),
});

const LANGUAGES: readonly Language[] = [
  snowball(english, ">"),
  snowball(german, "> innen>in nisse>nis nissen>nis iert>ieren"),
  {
    ...snowball(german, "t>en et>en te>en ten>en en>en"),
    prefixes: rules(
      "ge abge>ab ange>an aufge>auf ausge>aus einge>ein mitge>mit umge>um vorge>vor zuge>zu be>be ent>ent er>er uber>uber ver>ver",
    ),
  },
  snowball(french, "> ee>ée ees>ées iere>ière ieres>ières eaux>eau eux>eu oux>ou"),
  snowball(spanish, "> ces>z acion>ación ucion>ución io>ió ia>ía ian>ían iamos>íamos"),
  snowball(portuguese, "> oes>ao aes>ao acao>ação acoes>ação ns>m ais>al eis>el ois>ol"),
  { ...snowball(russian, "> аи>ай еи>ей ии>ий ои>ой уи>уй ыи>ый яи>яй аите>айте ок>к ек>к ец>ц"), letters: /^[а-я]/ },
  {
    letters: /^[\u0621-\u064a]/,
    prefixes: rules("> ال وال بال فال كال لل ولل وبال و ب ل ف ك وب ول"),
    typedPrefixes: rules("> ال وال بال لل"),
    endings: rules("> ات ات>ه ان ين ون وا ا ي ك ها نا كم هم ت ته>ه تي>ه تك>ه تها>ه تنا>ه تكم>ه تهم>ه تان>ه تين>ه يه>ي"),
    templates: rules(
      "abc>اabاc abc>abوc abcd>abاcd abcdه>abاcd abcوd>abاcيd abcيd>abاcيd abcاءd>abاcيd aاbوcه>aواbيc aاbcه>aواbc abاcه>abايc abيcه>abايc abيc>abcاء",
    ),
  },
  {
    letters: /^[\u05d0-\u05ea]/,
    prefixes: rules("> ה ו ב ל מ ש כ וה וב ול ומ וש מה שה שב של שמ כש כשה ומה"),
    typedPrefixes: rules("> ה וה ב ל"),
    endings: rules("> ימ ימ>ה יימ ות ות>ה ות>ת יות>ית ת>ה י ו כ נו כמ תי תי>ה תו>ה תכ>ה תנו>ה"),
    templates: rules("להabיc>הabיc להabיc>הabc להabיc>מabיc לabוc>abc לabוc>aוbc לabc>aיbc"),
  },
];

/** The stems that a word may have in a language, without the accents that the rules have restored. */
function stemsOf(word: string, { stemmer, endings }: Language, prefixes: Rules): string[] {
  return prefixes
    .filter(([prefix]) => word.startsWith(prefix))
    .flatMap(([prefix, newPrefix]) => {
      const rest = word.slice(prefix.length);
      return endings
        .filter(([ending]) => rest.endsWith(ending))
        .map(([ending, newEnding]) => {
          const base = newPrefix + rest.slice(0, rest.length - ending.length) + newEnding;
          return stemmer
            ? stemmer(base)
                .normalize("NFD")
                .replace(/[\u0300-\u036f]/g, "")
            : base;
        });
    });
}

/** Puts the root of a word into the template `to`, if the word fits `from`. */
function recast(word: string, from: string, to: string): string[] {
  const fits = from.length === word.length && [...from].every((slot, at) => /[a-d]/.test(slot) || slot === word[at]);
  return fits ? [to.replace(/[a-d]/g, (slot) => word.charAt(from.indexOf(slot)))] : [];
}

const canHaveForms = (word: string): boolean => word.length >= 2 && word.length <= WORD_MAX && isLetters(word);

/** The stem of a German word, which a compound has in place of the word. */
export const germanStem = (word: string): string => german(word);

/** The patterns for the forms of a word that only add a short ending, and for all its forms. */
export function formsOf(word: string): [Pattern, Pattern] {
  const languages = canHaveForms(word) ? LANGUAGES.filter(({ letters }) => letters.test(word)) : [];
  const known = languages.map((language) => {
    const stems = languages
      .filter(({ stemmer }) => stemmer === language.stemmer)
      .flatMap((one) => stemsOf(word, one, one.typedPrefixes ?? one.prefixes))
      .flatMap((stem) => [
        stem,
        ...(language.templates ?? []).flatMap(([a, b]) => [...recast(stem, a, b), ...recast(stem, b, a)]),
      ])
      // Arabic and Hebrew have nouns of two letters.
      .filter((stem) => stem.length >= STEM_MIN || (!language.stemmer && stem === word));
    return { language, stems };
  });
  const beginnings = known.flatMap(({ language, stems }) =>
    stems.flatMap((stem) => {
      const stable = stem.length > 2 && CHANGING.includes(stem.slice(-1)) ? stem.slice(0, -1) : stem;
      return language.prefixes
        .filter(([, start]) => stable.startsWith(start))
        .map(([prefix, start]) => prefix + stable.slice(start.length));
    }),
  );
  const among = (starts: readonly string[], longest: number): Pattern =>
    someWord((written) => {
      const other = written.endsWith(JOINED) ? written.slice(0, -1) : written;
      if (!starts.some((start) => other.startsWith(start)) || other.length > longest || !canHaveForms(other))
        return false;
      return known.some(({ language, stems }) =>
        stemsOf(other, language, language.prefixes).some((stem) => stems.includes(stem)),
      );
    });
  return [among([word], word.length + ENDING_MAX), among([...new Set(beginnings)], WORD_MAX)];
}
