/** Measures texts as the protocol does: in bytes of UTF-8. */
import { Code, FolkmootError } from "../errors.ts";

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

export const tooLarge = (what: string, most: number): FolkmootError =>
  new FolkmootError(Code.TooLarge, "too_large", `${what} can have at most ${most} bytes`, false);
