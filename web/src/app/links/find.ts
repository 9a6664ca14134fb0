/** The addresses of web pages in a text. */

const CODE = /```[^]*?```|`[^`\n]*`/g;
/** Chinese has no space behind an address, but often a sign. */
const ADDRESS = /https?:\/\/[^\s<>"，。！？；：、（）【】《》“”]+/gi;
const LONGEST = 2_000;

const count = (text: string, sign: string): number => text.split(sign).length - 1;

/** Leaves out what ends the sentence, and the brackets and Markdown around the address. */
function trimmed(address: string): string {
  let end = address.length;
  let spare = count(address, ")") - count(address, "(");
  for (; ; end--) {
    const last = address.charAt(end - 1);
    if (last === ")" ? spare-- <= 0 : !/[.,;:!?'*~\]]/.test(last)) return address.slice(0, end);
  }
}

/** The host as browsers resolve it, so that no letter from another script can pass for a Latin one. */
export function hostOf(address: string): string | undefined {
  try {
    return new URL(address).host.replace(/^www\./, "");
  } catch {
    return undefined;
  }
}

/** The addresses outside of code, as they stand in the text, each once. */
export function linksIn(text: string): string[] {
  const found = (text.replace(CODE, " ").match(ADDRESS) ?? []).filter(({ length }) => length <= LONGEST).map(trimmed);
  return [...new Set(found)].filter((address) => hostOf(address) !== undefined);
}
