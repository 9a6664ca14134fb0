/** What a search compares. The Rust SDK has the same rule, and both check `test/search_vectors.json`. This module does no I/O. */
import type { Entry } from "./entry.ts";
import type { Message } from "./view.ts";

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

/** Whether somebody wrote `wanted`, a `searchForm`, in the text, a file name, the poll or the red packet. */
export function contains({ kind, text, attachments, poll, packet }: Entry | Message, wanted: string): boolean {
  if (!WRITTEN.has(kind)) return false;
  const options = poll?.options.map((option) => (typeof option === "string" ? option : option.text)) ?? [];
  const parts = [text, ...attachments.map(({ name }) => name), poll?.question ?? "", ...options, packet?.greeting ?? ""];
  return searchForm(parts.join("\n")).includes(wanted);
}
