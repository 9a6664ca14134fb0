/** Edits of a text. Positions count UTF-16 units, as in strings and text fields. */

export interface Splice {
  readonly at: number;
  readonly deleted: number;
  readonly inserted: string;
}

/** Whether the position lies between the two halves of a character. */
export const splitsCharacter = (text: string, at: number): boolean => (text.codePointAt(at - 1) ?? 0) > 0xffff;

export const spliced = (text: string, { at, deleted, inserted }: Splice): string => text.slice(0, at) + inserted + text.slice(at + deleted);

/** The one edit between two texts. `caret` is its end in the second one, which tells where a repeated letter was typed. */
export function spliceBetween(before: string, after: string, caret: number = 0): Splice {
  const shorter = Math.min(before.length, after.length);
  let [start, end] = [0, 0];
  const extendEnd = (most: number): void => {
    while (end < most && before[before.length - 1 - end] === after[after.length - 1 - end]) end++;
  };
  if (caret > 0) extendEnd(Math.min(shorter, after.length - caret));
  while (start < shorter - end && before[start] === after[start]) start++;
  extendEnd(shorter - start);
  if (splitsCharacter(before, start)) start--;
  if (splitsCharacter(before, before.length - end)) end--;
  return { at: start, deleted: before.length - end - start, inserted: after.slice(start, after.length - end) };
}

/** Where a position is after these edits. It stays before text that is inserted exactly there. */
export function moved(position: number, splices: readonly Splice[]): number {
  return splices.reduce((now, { at, deleted, inserted }) => (now <= at ? now : Math.max(at, now - deleted) + inserted.length), position);
}
