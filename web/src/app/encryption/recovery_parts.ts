/** The parts of a recovery key, of which the app asks for one. */

/** It forgives what the keys forgive: case, spaces, letters of full width, and those that look alike. */
function normal(typed: string): string {
  const signs = typed.normalize("NFKC").toUpperCase();
  return signs
    .replace(/[^\p{L}\p{N}]/gu, "")
    .replace(/O/g, "0")
    .replace(/[IL]/g, "1")
    .replace(/U/g, "V");
}

export const partsOf = (key: string): string[] => normal(key).match(/.{4}/g) ?? [];

/** The key in the text of the downloaded file. Any other text stays as it is. */
export const keyIn = (text: string): string => text.match(/(?:[0-9A-Z]{4}-){6}[0-9A-Z]{4}/g)?.at(-1) ?? text;

/** A password manager may fill in the whole key. */
export const hasPart = (key: string, at: number, typed: string): boolean =>
  [partsOf(key)[at], normal(key)].includes(normal(typed));
