/** Changes the Markdown marks around what the user has selected. */
import { UNSPACED } from "../matching.ts";

export type Mark = "bold" | "italic" | "strike" | "code" | "codeBlock" | "link" | "quote" | "list";

/** `insert` replaces the text from `from` to `to`. Afterwards, `selected` is selected. */
export interface TextChange {
  readonly from: number;
  readonly to: number;
  readonly insert: string;
  readonly selected: readonly [number, number];
}

const INLINE_MARKERS = { bold: "**", italic: "_", strike: "~~", code: "`" };
const LINE_PREFIXES = { quote: "> ", list: "- " };
const FENCE = "```";
const LETTER = /[\p{L}\p{N}]/u;
const SPACED_LETTER = new RegExp(`(?![${UNSPACED}])[\\p{L}\\p{N}]`, "u");

function toggleAround(text: string, start: number, end: number, sign: string): TextChange {
  let [from, to] = [start, end];
  // Marks work only around whole words, and a double click also selects the space behind one.
  while (from < to && /\s/.test(text.charAt(from))) from++;
  while (from < to && /\s/.test(text.charAt(to - 1))) to--;
  const isWord = (at: number): boolean => SPACED_LETTER.test(text.charAt(at));
  const isCaret = from === to;
  if (isCaret && text.startsWith(sign, to) && /\S/.test(text.charAt(to - 1)) && !text.endsWith(sign, to)) {
    // The caret is before the closing mark: move it past the mark.
    return { from, to, insert: "", selected: [to + sign.length, to + sign.length] };
  }
  while (isWord(from - 1) && (isCaret || isWord(from))) from--;
  while (isWord(to) && (isCaret || isWord(to - 1))) to++;
  if (text.endsWith(sign, from) && text.startsWith(sign, to)) [from, to] = [from - sign.length, to + sign.length];

  const lines = text.slice(from, to).split("\n");
  const isMarked = (line: string): boolean =>
    line.length >= 2 * sign.length && line.startsWith(sign) && line.endsWith(sign);
  if (lines.some(isMarked) && lines.every((line) => line === "" || isMarked(line))) {
    const insert = lines.map((line) => line.slice(sign.length, -sign.length)).join("\n");
    return { from, to, insert, selected: [from, from + insert.length] };
  }
  // `_` and `~` work only around whole words, so add a space beside a letter: Chinese text has no spaces.
  const gap = (at: number): string => (/[_~]/.test(sign) && LETTER.test(text.charAt(at)) ? " " : "");
  const marked =
    from === to
      ? sign + sign
      : lines.map((line) => line.replace(/\S(?:.*\S)?/, (words) => sign + words + sign)).join("\n");
  const first = from + gap(from - 1).length;
  return {
    from,
    to,
    insert: gap(from - 1) + marked + gap(to),
    selected: [first + sign.length, first + marked.length - sign.length],
  };
}

function toggleLines(text: string, start: number, end: number, sign: string): TextChange {
  const from = text.slice(0, start).lastIndexOf("\n") + 1;
  const to = `${text}\n`.indexOf("\n", Math.max(start, end - 1));
  const lines = text.slice(from, to).split("\n");
  const isMarked = lines.every((line) => line.startsWith(sign));
  const insert = lines.map((line) => (isMarked ? line.slice(sign.length) : sign + line)).join("\n");
  return { from, to, insert, selected: [start === end ? from + insert.length : from, from + insert.length] };
}

/** Sets a mark for the text from `from` to `to`, or removes it if it is there. */
export function toggleMark(text: string, from: number, to: number, mark: Mark): TextChange {
  if (mark === "quote" || mark === "list") return toggleLines(text, from, to, LINE_PREFIXES[mark]);
  const words = text.slice(from, to);
  if (mark === "link") {
    const isAddress = /^https?:\/\/\S+$/i.test(words);
    const insert = isAddress ? `[](${words})` : `[${words}](https://)`;
    return {
      from,
      to,
      insert,
      selected: isAddress || words === "" ? [from + 1, from + 1] : [to + 3, from + insert.length - 1],
    };
  }
  if (mark !== "codeBlock" && !(mark === "code" && words.trim().includes("\n")))
    return toggleAround(text, from, to, INLINE_MARKERS[mark]);
  const [opening, closing] = [`${FENCE}\n`, `\n${FENCE}`];
  if (text.endsWith(opening, from) && text.startsWith(closing, to)) {
    return {
      from: from - opening.length,
      to: to + closing.length,
      insert: words,
      selected: [from - opening.length, to - opening.length],
    };
  }
  const lineBreak = (at: number): string => (/^\n?$/.test(text.charAt(at)) ? "" : "\n");
  const before = lineBreak(from - 1) + opening;
  return {
    from,
    to,
    insert: before + words + closing + lineBreak(to),
    selected: [from + before.length, to + before.length],
  };
}
