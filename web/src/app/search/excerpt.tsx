/** The part of a message around the words that a search has found: in its text, or in the name of a file. */
import type { ReactNode } from "react";
import { plain, useParser } from "../markup.ts";
import { contains, findIn, isInsideWord } from "../matching.ts";
import { doubtSign, inWords } from "../media/files.ts";
import type { SearchHit } from "../sdk.ts";

/** Characters before the first word, and after it. */
const BEFORE = 24;
const AFTER = 400;

/** The first place where the line has this as a whole word, or else its first place. */
function placeOf(line: string, word: string): readonly [number, number] | undefined {
  // Each attempt reads the rest of the line again, so they end soon.
  for (let from = 0; from <= AFTER; ) {
    const found = findIn(line.slice(from), word);
    if (found === undefined) break;
    const [start, end] = [from + found[0], from + found[1]];
    if (!isInsideWord(line[start - 1], line[start]) && !isInsideWord(line[end - 1], line[end])) return [start, end];
    from = end;
  }
  return findIn(line, word);
}

/** Where the excerpt begins: with a whole word, or at least not with half of an emoji. */
function startBefore(line: string, first: number): number {
  const start = first - BEFORE;
  if (start <= 0) return 0;
  const space = line.indexOf(" ", start);
  return space >= 0 && space < first ? space + 1 : start - Number(/[\udc00-\udfff]/.test(line[start] ?? ""));
}

export function Excerpt({ hit }: { hit: SearchHit }) {
  useParser();
  const isIn = (text: string): boolean => hit.words.some((word) => contains(text, word));
  const whole = inWords({ ...hit, signer: "current" }); // the sign must not be cut off
  const short = plain(whole);
  // The short line lacks the end of a long text, and the addresses of links.
  const line = isIn(short) ? short : ([plain(whole, true), whole, ...hit.attachments.map(({ name }) => name)].find(isIn) ?? short);
  const places = hit.words.map((word) => placeOf(line, word)).filter((place) => place !== undefined).sort((a, b) => a[0] - b[0]);
  const first = places[0]?.[0] ?? 0;
  const from = startBefore(line, first);
  const parts: ReactNode[] = [doubtSign(hit), from > 0 && "…"];
  let at = from;
  for (const [start, end] of places) {
    if (start < at || start > first + AFTER) continue;
    parts.push(line.slice(at, start), <mark key={start}>{line.slice(start, end)}</mark>);
    at = end;
  }
  return <>{parts}{line.slice(at, at + AFTER)}</>;
}
