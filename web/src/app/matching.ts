/** Compares names and words as people do: capital letters and accents make no difference. */

/** The scripts that have no spaces between words, for a character class of a regular expression. */
export const UNSPACED = "\\p{scx=Han}\\p{scx=Hiragana}\\p{scx=Katakana}\\p{Script=Hangul}\\p{Script=Thai}";
const SPACED_LETTER = new RegExp(`^(?![${UNSPACED}])[\\p{L}\\p{N}]`, "u");

/** Whether a word continues from one character to the next. */
export const isInsideWord = (before: string | undefined, after: string | undefined): boolean =>
  SPACED_LETTER.test(before ?? "") && SPACED_LETTER.test(after ?? "");

/** Accents, and the vowel signs of Hebrew and Arabic. */
const MARKS = /[\u0300-\u036f\u0591-\u05bd\u05bf\u05c1\u05c2\u05c7\u064b-\u065f\u0670]/g;
/** Letters that Unicode does not take apart, and what people type instead. */
const PLAIN: Readonly<Record<string, string>> = { ς: "σ", ß: "ss", ø: "o", ł: "l", đ: "d", ı: "i", æ: "ae", œ: "oe" };

export const fold = (text: string): string =>
  text.normalize("NFKD").replace(MARKS, "").toLowerCase().replace(/[ςßøłđıæœ]/g, (letter) => PLAIN[letter] ?? letter);

export const contains = (text: string, wanted: string): boolean => fold(text).includes(fold(wanted.trim()));

/** Where a text has these words: the start and the end. */
export function findIn(text: string, wanted: string): readonly [number, number] | undefined {
  const words = fold(wanted.trim());
  const start = fold(text).indexOf(words);
  if (start < 0 || words === "") return undefined;
  let [from, to, folded] = [0, 0, 0];
  for (const character of text) {
    const { length } = fold(character);
    if (folded >= start + words.length && length > 0) break;
    if (folded <= start) from = to;
    folded += length;
    to += character.length;
  }
  return [from, to];
}
