/** Emoji that the user writes by their names, such as `:thumbsup:`. */
import { isInsideWord } from "../matching.ts";
import { isInCodeBlock } from "./code_block.ts";

/** Matches emoji codes. Source code and URLs are matched first, so that nothing inside them counts. */
const CODES =
  /(```|``)[\s\S]*?(?:\1|$)|(?:^|\n)~~~[\s\S]*?\n~~~|`[^`\n]*`|(?:^|\n)(?: {4}|\t).*|(?::\/\/|www\.)\S+|((?::[\p{L}\p{N}_+-]{1,64}:)+)/gu;

/**
 * Replaces each emoji code for which `find` returns a text. Leaves look-alikes such as `12:100:5`, `std::thread::spawn`
 * or `list[:100:]` alone.
 */
export function replaceEmojiCodes(text: string, find: (name: string) => string | undefined): string {
  return text.replace(CODES, (all: string, _fence: unknown, codes: string | undefined, at: number) => {
    const [before, after] = [text[at - 1], text[at + all.length]];
    const isInWord = isInsideWord(before, "a") || isInsideWord("a", after);
    const isInProgram = before === ":" || after === ":" || (before === "[" && after === "]");
    if (codes === undefined || isInWord || isInProgram) return all;
    return codes.replace(/:([^:]+):/g, (code, name: string) => find(name) ?? code);
  });
}

/** The names of the codes in a text, each once. */
export function emojiCodesIn(text: string): string[] {
  const names = new Set<string>();
  replaceEmojiCodes(text, (name) => void names.add(name));
  return [...names];
}

/** Finds the unfinished emoji name just before the caret. A number, as in `14 :30`, does not count. */
export function emojiWordAt(text: string, caret: number): { start: number; word: string } | undefined {
  const line = text.slice(0, caret).split("\n").at(-1) ?? "";
  const word = /(?:^|\s):(\p{L}[\p{L}\p{N}_+-]{1,23}|\+1)$/u.exec(line)?.[1];
  const isCode = line.split("`").length % 2 === 0 || isInCodeBlock(text, caret);
  return word === undefined || isCode ? undefined : { start: caret - word.length - 1, word };
}
