/** Measures texts as the protocol does: in bytes of UTF-8. */
import { Code, type FolkmootError, refusalError } from "../errors.ts";
import { STREAM_CUT_RANGE } from "../limits.ts";

const utf8 = new TextEncoder();

export const byteLength = (text: string): number => utf8.encode(text).length;

/** Returns a text without its first `bytes` bytes of UTF-8, which must end at a character boundary. */
export function afterBytes(text: string, bytes: number): string {
  let [at, left] = [0, bytes];
  for (const character of text) {
    if (left <= 0) break;
    const code = character.codePointAt(0) ?? 0;
    left -= code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
    at += character.length;
  }
  return text.slice(at);
}

/** Whether a text has nothing but white space, as nodes define it. */
export const isBlank = (text: string): boolean => !/\P{White_Space}/u.test(text);

/** Returns the start of a text of more than `most` bytes that a message can hold. */
export function fitting(text: string, most: number): string {
  // `afterBytes` skips the whole character in which its bytes end.
  const over = text.length - afterBytes(text, most + 1).length;
  return [...text.slice(0, over)].slice(0, -1).join("");
}

/** Returns the start of a long text that fills a message of `most` bytes. It ends after a line or a word if it can. */
export function fullPart(text: string, most: number): string {
  const start = text.length - afterBytes(text, most - STREAM_CUT_RANGE).length;
  const characters = [...fitting(text, most).slice(start).trimEnd()];
  const afterBreak = characters.lastIndexOf("\n") + 1 || characters.lastIndexOf(" ") + 1;
  return text.slice(0, start) + characters.slice(0, afterBreak || -1).join("");
}

export const tooLarge = (what: string, most: number): FolkmootError =>
  refusalError(Code.TooLarge, `${what} can have at most ${most} bytes`);
