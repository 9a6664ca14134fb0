/** Splits a recovery key into parts of four characters. The app asks for one part to check that the key was saved. */

/**
 * Normalizes a typed key with the same tolerance as the key module: for case, spaces, full-width letters, and
 * look-alike characters.
 */
function normal(typed: string): string {
  const signs = typed.normalize("NFKC").toUpperCase();
  return signs
    .replace(/[^\p{L}\p{N}]/gu, "")
    .replace(/O/g, "0")
    .replace(/[IL]/g, "1")
    .replace(/U/g, "V");
}

export const partsOf = (key: string): string[] => normal(key).match(/.{4}/g) ?? [];

/** Extracts the key from the text of the downloaded file. Returns any other text unchanged. */
export const keyIn = (text: string): string => text.match(/(?:[0-9A-Z]{4}-){6}[0-9A-Z]{4}/g)?.at(-1) ?? text;

/** Whether `typed` is part `at` of the key, or the whole key, which a password manager may fill in. */
export const hasPart = (key: string, at: number, typed: string): boolean =>
  [partsOf(key)[at], normal(key)].includes(normal(typed));
