/** What the lines of a note mean. The editor, the reading view and the list share these rules. */
import type { Splice } from "../sdk_extras.ts";

/**
 * Matches a checkbox. It may hold several characters, because two members who tick it at the same time leave `[xx]`.
 */
const TASK = /^([ \t]*)((?:[-*+] )?\[)([ xX]{0,16})\] /;
const LIST_ITEM = /^([ \t]*)(?:([-*+])|(\d{1,2})\.) /;
const HEADING = /^#{1,6} +/;
export const EMPTY_BOX = "- [ ] ";

/** A line with a box to tick. Positions count from the start of the line. */
export interface Task {
  /** The number of spaces before the box. */
  readonly indent: number;
  readonly textStart: number;
  readonly isDone: boolean;
  /** The edit that ticks or clears the box. */
  readonly toggle: Splice;
}

export function taskIn(line: string): Task | undefined {
  const [all, indent = "", opening = "", signs = ""] = TASK.exec(line) ?? [];
  if (all === undefined) return undefined;
  const isDone = signs.trim() !== "";
  const toggle = { at: indent.length + opening.length, deleted: signs.length, inserted: isDone ? " " : "x" };
  return { indent: indent.length, textStart: all.length, isDone, toggle };
}

/** For an item of a list: where its mark and its text begin, and the mark of the next item. */
export function listItemIn(line: string): { indent: number; textStart: number; nextMark: string } | undefined {
  const task = taskIn(line);
  if (task !== undefined) return { indent: task.indent, textStart: task.textStart, nextMark: EMPTY_BOX };
  const [all, indent = "", bullet, number] = LIST_ITEM.exec(line) ?? [];
  if (all === undefined) return undefined;
  return { indent: indent.length, textStart: all.length, nextMark: `${bullet ?? `${Number(number) + 1}.`} ` };
}

export type Line = { readonly text: string /** From 1 on. */; readonly number: number } & (
  | { readonly kind: "title" | "heading" | "code" | "text" }
  | { readonly kind: "task"; readonly task: Task }
);

export function linesOf(note: string): Line[] {
  const texts = note.replaceAll("\r", " ").split("\n");
  const titleAt = texts.findIndex((text) => text.trim() !== "");
  let codeEnd = -1;
  return texts.map((text, at): Line => {
    const line = { text, number: at + 1 };
    const fence = at > codeEnd ? /^\s*(```|~~~)[^`]*$/.exec(text)?.[1] : undefined;
    if (fence !== undefined) codeEnd = texts.findIndex((other, end) => end > at && other.trim().startsWith(fence));
    if (at <= codeEnd) return { ...line, kind: "code" };
    const task = taskIn(text);
    if (task !== undefined) return { ...line, kind: "task", task };
    return { ...line, kind: at === Math.max(0, titleAt) ? "title" : HEADING.test(text) ? "heading" : "text" };
  });
}

/** Converts a line to plain text: a checkbox becomes a symbol, and the marks of a heading are removed. */
export function plainLine(line: string): string {
  const task = taskIn(line);
  if (task === undefined) return line.replace(HEADING, "");
  return `${line.slice(0, task.indent)}${task.isDone ? "☑" : "☐"} ${line.slice(task.textStart)}`;
}

export type TaskLine = Extract<Line, { kind: "task" }>;
export type Block = { readonly number: number } & (
  | { readonly kind: "title"; readonly text: string }
  | { readonly kind: "markdown"; text: string }
  | { readonly kind: "tasks"; readonly lines: TaskLine[] }
);

/** Splits a note into the blocks of the reading view. */
export function blocksOf(note: string): Block[] {
  const blocks: Block[] = [];
  let isInList = false;
  let isInQuote = false;
  for (const line of linesOf(note)) {
    const { number, text } = line;
    const last = blocks.at(-1);
    const isListLine: boolean = listItemIn(text) !== undefined || (isInList && /^\s/.test(text));
    const isQuoteLine = text.trimStart().startsWith(">");
    // Markdown adds a line to the list or the quote above it, unless an empty line stands between them.
    const gap = (isInList && !isListLine) || (isInQuote && !isQuoteLine) ? "\n\n" : "\n";
    if (line.kind === "title") blocks.push({ kind: "title", number, text: plainLine(text.trim()) });
    else if (line.kind === "task" && last?.kind === "tasks" && last.number + last.lines.length === number) {
      last.lines.push(line);
    } else if (line.kind === "task") blocks.push({ kind: "tasks", number, lines: [line] });
    else if (last?.kind === "markdown") last.text += gap + text;
    else if (text.trim() !== "") blocks.push({ kind: "markdown", number, text });
    isInList = line.kind === "text" && isListLine;
    isInQuote = line.kind === "text" && isQuoteLine;
  }
  return blocks;
}
