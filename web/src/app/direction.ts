/**
 * The writing direction of a message. Left to themselves, browsers would take it from a mention, and separately for
 * each paragraph.
 */

/**
 * Matches what says nothing about the direction: code, URLs, mentions and emoji codes have Latin letters in any
 * language.
 */
const NO_WORDS = /```[\s\S]*?```|`[^`\n]*`|https?:\/\/\S+|[@＠]\S+|:\w+:/g;
const RIGHT_TO_LEFT = /[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;

/**
 * Returns the direction of a text's first word. `mentions` matches the names of mentioned people, which can contain
 * spaces.
 */
export function directionOf(text: string, mentions: RegExp | undefined): "ltr" | "rtl" {
  if (!RIGHT_TO_LEFT.test(text)) return "ltr";
  const words = (mentions === undefined ? text : text.replace(mentions, " ")).replace(NO_WORDS, " ");
  return RIGHT_TO_LEFT.test(/\p{L}/u.exec(words)?.[0] ?? "") ? "rtl" : "ltr";
}
