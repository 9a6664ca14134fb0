/** Divides a text into words. The crate `client-sdk/words` has the same rules, and explains them. */

/** The suffix that marks a word which was joined from two, such as `wifi-` from `wi-fi`. */
export const JOINED = "-";

const HAN = "\\u3400-\\u9fff\\uf900-\\ufaff\\u{20000}-\\u{3ffff}";
const KATAKANA = "ァ-ヺー";
const OTHER_UNSPACED = `\\u0e00-\\u0eff\\u1000-\\u109f\\u1780-\\u17ff々-〇ぁ-ゖ가-힣${HAN}`;
const EMOJI = "\\u2300-\\u23ff\\u2600-\\u27bf\\u2b00-\\u2bff\\u{1f000}-\\u{1f3fa}\\u{1f400}-\\u{1faff}";
const LETTER = `(?![${OTHER_UNSPACED}${KATAKANA}${EMOJI}।॥])[\\p{Alphabetic}\\p{N}\\u0900-\\u0dff]`;
/** The regular expression for a word. An IP address or a version is one word, and C++ and C# are different words. */
const WORD = `[a-z]#|(?:[a-z0-9]|${LETTER}|(?<=\\d)\\.(?=\\d))+(?:(?<=[a-z])\\+\\+)?`;
const RUN = `[${KATAKANA}]+|[${OTHER_UNSPACED}][${OTHER_UNSPACED}ー]*`;
const PIECE = new RegExp(`${WORD}|${RUN}|[\\u{1f1e6}-\\u{1f1ff}]{1,2}|[${EMOJI}]`, "gu");
const UNSPACED = new RegExp(`^[${OTHER_UNSPACED}${KATAKANA}]`, "u");
const ONLY_HAN = new RegExp(`^[${HAN}]+$`, "u");
const IN_DICTIONARY = new RegExp(`^[${HAN}ぁ-ゖ々-〇ー]+$`, "u");

/** Whether a piece is a run: a sequence of characters of a script without spaces. */
export const isRun = (piece: string): boolean => UNSPACED.test(piece);
export const isHan = (text: string): boolean => ONLY_HAN.test(text);
/** Whether a dictionary must show where this text begins and ends as a word. */
export const needsDictionary = (text: string): boolean => IN_DICTIONARY.test(text);
/** Whether a piece has only letters of scripts with spaces. */
export const isLetters = (piece: string): boolean => /^\p{Alphabetic}+$/u.test(piece) && !isRun(piece);
/** Whether a gap is a hyphen or an apostrophe, which people often leave out. */
export const isJoiner = (gap: string): boolean => /^[-‐–־'’׳״"]$/.test(gap);
/** Whether a gap connects the parts of an address, a ticket or a URL. */
export const isConnector = (gap: string): boolean => isJoiner(gap) || /^[._@/\\:+=?&#~%]$/.test(gap);

/** The letters of Hebrew and Arabic that have another spelling. */
const VARIANTS: Readonly<Record<string, string>> = {
  ך: "כ",
  ם: "מ",
  ן: "נ",
  ף: "פ",
  ץ: "צ",
  ة: "ه",
  ى: "ي",
  ی: "ي",
  ک: "ك",
  ٱ: "ا",
  ـ: "",
};

function folded(word: string): string {
  const plain = (letter: string): string =>
    VARIANTS[letter] ?? (/[٠-٩۰-۹]/.test(letter) ? `${letter.charCodeAt(0) % 16}` : letter);
  return word.replace(/[\u05d0-\u06ff]/g, plain) || word;
}

/** A word, a run or an emoji. */
export interface Piece {
  readonly word: string;
  /** The characters between the piece before it and this one. The first piece and joined words have a space. */
  readonly gap: string;
  /** Its position in the original text. */
  readonly start: number;
  readonly end: number;
}

/** A text that is divided into words. */
export interface Text {
  readonly source: string;
  /** The pieces as they were written, and then the joined words. */
  readonly pieces: readonly Piece[];
  /** The pieces with a space before and after each. Two spaces precede a joined word. */
  readonly words: string;
}

/** The pieces of a text that is in its search form. */
export function piecesOf(source: string): Piece[] {
  const pieces: Piece[] = [];
  for (const { 0: written, index: start } of source.matchAll(PIECE)) {
    const before = pieces.at(-1);
    pieces.push({
      word: folded(written),
      gap: before ? source.slice(before.end, start) : " ",
      start,
      end: start + written.length,
    });
  }
  return pieces;
}

/** Returns two neighbouring pieces as one word, such as `wifi` for `wi-fi`. Undefined if people do not write them so. */
export function joined(first: Piece, { word, gap }: Piece): string | undefined {
  return isJoiner(gap) && isLetters(first.word) && (isLetters(word) || /^\d+$/.test(word))
    ? first.word + word
    : undefined;
}

export function textOf(source: string): Text {
  const written = piecesOf(source);
  const further = written.flatMap((second, at) => {
    const first = written[at - 1];
    const word = first && joined(first, second);
    return first && word ? [{ word: word + JOINED, gap: " ", start: first.start, end: second.end }] : [];
  });
  const words = ` ${written.map(({ word }) => `${word} `).join("")}${further.map(({ word }) => ` ${word} `).join("")}`;
  return { source, pieces: [...written, ...further], words };
}
