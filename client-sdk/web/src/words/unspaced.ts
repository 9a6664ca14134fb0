/** The word forms of Chinese, Japanese and Korean. A dictionary decides only the rank. */
import { all, alone, any, type Pattern, words } from "./patterns.ts";
import { isHan, needsDictionary } from "./text.ts";

const SEVERAL_WORDS_MIN = 4;
const CHINESE_PARTICLES = "的了个过";
const CHINESE_INFIXES = "的了个过好完";
const BEFORE_INFIX_MAX = 4;
const JAPANESE_PARTICLES = "はがをにのでともへや";
/** The kana that alternate after the kanji of a verb or an adjective. */
const CONJUGATIONS = [
  "わいうえおっ",
  "かきくけこいっ",
  "がぎぐげごい",
  "さしすせそ",
  "たちつてとっ",
  "ばびぶべぼん",
  "まみむめもん",
  "らりるれろっ",
  "るたてまなよ",
  "いかくけさそ",
];
const KOREAN_PARTICLES =
  "은 는 을 를 이 가 의 에 도 만 과 와 로 랑 들 께 으로 에서 에게 한테 까지 부터 이랑 에는 에도 들이 들은 들을 입니다 이에요 예요".split(
    " ",
  );
const KOREAN_NOUN_VERBS =
  "하다 하기 하는 한다 해요 했다 했어 했어요 합니다 했습니다 하세요 되다 됐어요 됩니다 되었습니다".split(" ");
const KOREAN_VERB_ENDINGS = "다 요 어요 아요 었다 았다 었어요 았어요 습니다 었습니다 았습니다 세요".split(" ");
/** The syllables with which a particle or an ending may begin. */
const KOREAN_ENDING_STARTS =
  "은는을를이가의에도만과와로랑들께으한까부입예였인하해했합할함되돼됐됩된될다요어아었았습세고지기게면서니네자겠죠";
const KOREAN_VERB_ENDING_STARTS = "다어아었았습";
/** Unicode numbers the Korean syllables by their first consonant, their vowel and their last consonant. */
const [FIRST, VOWELS, FINALS, FINAL_M, PAST] = [0xac00, 21, 28, 16, 20];

/** The patterns for a run: as it is, for its other forms, and for it as a part of a longer word. */
export function patternsOfRun(run: string): [Pattern[], [], Pattern[], Pattern[]] {
  const [exact, forms, parts] = byScript(run);
  return [[exact], [], [...forms, ...inOtherKana(run)], [...parts, ...severalWords(run)]];
}

function byScript(run: string): [Pattern, Pattern[], Pattern[]] {
  if (/^[가-힣]+$/.test(run)) return [words(` ${run} `), ...korean(run)];
  if (/^[ァ-ヺ]/.test(run)) {
    const short = run.replace(/ー+$/, "");
    return [words(` ${run} `), [words(` ${short} `), words(` ${short}ー `)], [words(run)]];
  }
  if (!needsDictionary(run)) return [words(run), japanese(run), []];
  if (!isHan(run)) return [alone(run), japanese(run), [words(run)]];
  const chars = [...run];
  const places = [...chars.keys()].slice(1, BEFORE_INFIX_MAX + 1);
  const split = places.flatMap((at) =>
    [...CHINESE_INFIXES].map((infix) => words(chars.toSpliced(at, 0, infix).join(""))),
  );
  return [alone(run), split, [words(run)]];
}

/** The pattern for a run whose words stand apart in the text. Each character must occur with one of its neighbours. */
function severalWords(run: string): Pattern[] {
  const chars = [...run];
  if (chars.length < SEVERAL_WORDS_MIN || !chars.every((char) => isHan(char) || /[가-힣ァ-ー]/.test(char))) return [];
  const each = run.split(new RegExp(`[${CHINESE_PARTICLES}]`)).flatMap((part) => {
    const some = [...part];
    const pairs = some.slice(0, Math.max(some.length, 2) - 1).map((char, at) => words(char + (some[at + 1] ?? "")));
    return some.map((_, at) => any(pairs.slice(Math.max(at - 1, 0), at + 1)));
  });
  return each.length === 0 ? [] : [all(each)];
}

/** The pattern for a run of hiragana in katakana, or the reverse. */
function inOtherKana(run: string): Pattern[] {
  const other = (kana: string): string => String.fromCharCode(kana.charCodeAt(0) + (kana < "ァ" ? 0x60 : -0x60));
  return /^[ぁ-ゖァ-ヶー]+$/.test(run) ? [words(run.replace(/[^ー]/g, other))] : [];
}

/** The pattern for the words of a run with any particles and endings, which are in hiragana. */
function japanese(run: string): Pattern[] {
  if (![...run].some(isHan)) return /..[いうくすむる]$/.test(run) ? [words(run.slice(0, -1))] : [];
  const each = [...run.matchAll(/([^ぁ-ゖ]+)([ぁ-ゖ]?)/g)].map(([, stem = "", first = ""]) => {
    // One kanji says too little without the kana that belongs to its word.
    if ([...stem].length > 1 || JAPANESE_PARTICLES.includes(first)) return words(stem);
    const next = first + CONJUGATIONS.filter((row) => row.includes(first)).join("");
    return any([...next].map((kana) => words(stem + kana)));
  });
  return [all(each)];
}

/** Whether a run only completes the word before it, as in `API를` and `Zoomで`. */
export const isParticle = (run: string): boolean =>
  KOREAN_PARTICLES.includes(run) || (run.length === 1 && JAPANESE_PARTICLES.includes(run));

/** The patterns for a Korean word with any particle or ending, and for it inside of a longer word. */
function korean(word: string): [Pattern[], Pattern[]] {
  const without = (endings: readonly string[]): string | undefined =>
    endings
      .filter((ending) => word.endsWith(ending) && word !== ending)
      .map((ending) => word.slice(0, -ending.length))
      .sort()[0];
  const bare = without(KOREAN_PARTICLES);
  // Many nouns of two syllables end like a particle.
  const noun = bare && (bare.length > 1 || /[은는을를에]$/.test(word)) ? bare : without(KOREAN_NOUN_VERBS);
  const verb = without(KOREAN_VERB_ENDINGS);
  const stems = [word, ...(noun ? [noun] : verb ? conjugated(verb) : [])];
  const forms = stems.flatMap((stem) => [...KOREAN_ENDING_STARTS].map((start) => words(` ${stem}${start}`)));
  // ㅁ makes a noun from a verb. Many other nouns end so too, so these hits come late.
  const last = word.charCodeAt(word.length - 1);
  const verbs =
    word.length > 1 && (last - FIRST) % FINALS === FINAL_M
      ? conjugated(word.slice(0, -1) + String.fromCharCode(last - FINAL_M))
      : [];
  const asVerb = verbs.flatMap((stem) => [...KOREAN_VERB_ENDING_STARTS].map((start) => ` ${stem}${start}`));
  return [
    noun ? [words(` ${noun} `), ...forms] : forms,
    [word, ...(noun && noun.length > 1 ? [noun] : []), ...asVerb].map(words),
  ];
}

/** The stem of a Korean verb, and what it becomes when an ending merges with its last syllable. */
function conjugated(stem: string): string[] {
  const MERGED_VOWELS: Readonly<Record<number, number[]>> = { 20: [6], 8: [9], 13: [14], 18: [4, 0] };
  const number = stem.charCodeAt(stem.length - 1) - FIRST;
  if (![0, PAST].includes(number % FINALS)) return [stem];
  const vowel = Math.floor(number / FINALS) % VOWELS;
  const syllable = (newVowel: number, final: number): string =>
    stem.slice(0, -1) + String.fromCharCode(FIRST + number - (number % FINALS) + (newVowel - vowel) * FINALS + final);
  const merged = (MERGED_VOWELS[vowel] ?? []).flatMap((other) => [syllable(other, 0), syllable(other, PAST)]);
  return [...[0, 4, 8, 17, PAST].map((final) => syllable(vowel, final)), ...merged];
}
