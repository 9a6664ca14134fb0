/** What a search compares. This module does no I/O. It brings the stemmers, so import it only when somebody searches. */
import type { Entry } from "./entry.ts";
import type { Message } from "./view.ts";
import type { Found, Query } from "./words/query.ts";

export { parseQuery, tokens, unquoted } from "./words/query.ts";

/**
 * Marks that people leave out when they type: accents, the vowel points of Hebrew and Arabic, and variation selectors.
 * The marks of other scripts, such as Devanagari, Thai and kana, make another word.
 */
const OPTIONAL_MARKS = /[\u0300-\u036f\u0591-\u05bd\u05bf\u05c1\u05c2\u05c7\u064b-\u065f\u0670\u1ab0-\u1aff\u1dc0-\u1dff\ufe00-\ufe0f\ufe20-\ufe2f]/g;
/** Letters that Unicode does not decompose. */
const PLAIN_LETTERS: Readonly<Record<string, string>> = { ß: "ss", æ: "ae", œ: "oe", ø: "o", ł: "l", đ: "d", ħ: "h", ı: "i", ς: "σ" };
const SPECIAL_LETTERS = new RegExp(`[${Object.keys(PLAIN_LETTERS).join("")}]`, "g");

/** The text in lower case, without accents, and in one normal form. */
export function searchForm(text: string): string {
  const bare = text.normalize("NFKD").toLowerCase().replace(OPTIONAL_MARKS, "");
  return bare.replace(SPECIAL_LETTERS, (letter) => PLAIN_LETTERS[letter] ?? letter).normalize("NFC");
}

const WRITTEN: ReadonlySet<Entry["kind"]> = new Set(["message", "action", "notice", "edit"]);

/** Looks for a query in what somebody wrote: the text, the names of files, the poll and the red packet. */
export function findIn({ kind, text, attachments, poll, packet }: Entry | Message, query: Query): Found | undefined {
  if (!WRITTEN.has(kind)) return undefined;
  const options = poll?.options.map((option) => (typeof option === "string" ? option : option.text)) ?? [];
  const parts = [text, ...attachments.map(({ name }) => name), poll?.question ?? "", ...options, packet?.greeting ?? ""];
  return query.find(searchForm(parts.join("\n")));
}
