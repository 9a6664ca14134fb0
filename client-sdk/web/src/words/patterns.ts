/** What a text must contain to match a query. */
import { isConnector, isRun, JOINED, needsDictionary, type Piece, type Text } from "./text.ts";

/** Returns the parts of a text that match, or undefined if the text does not match. */
export type Pattern = (text: Text) => string[] | undefined;

/** Maximum number of places in a text that are tested for `linked` and `alone`. */
const PLACES_MAX = 16;
/** Number of characters before and after a part of a run that are segmented with it. */
const CONTEXT = 16;

export const all =
  (parts: readonly Pattern[]): Pattern =>
  (text) => {
    const found: string[] = [];
    for (const part of parts) {
      const more = part(text);
      if (more === undefined) return undefined;
      found.push(...more);
    }
    return found;
  };

export const any =
  (parts: readonly Pattern[]): Pattern =>
  (text) => {
    for (const part of parts) {
      const found = part(text);
      if (found !== undefined) return found;
    }
    return undefined;
  };

/** The pattern for a text that has a word which passes `test`. */
export const someWord =
  (test: (word: string) => boolean): Pattern =>
  ({ source, pieces }) => {
    const found = pieces.find(({ word }) => test(word));
    return found && [source.slice(found.start, found.end)];
  };

/** The surroundings of a match in `Text.words`. */
interface Place {
  /** The pieces that the match overlaps. `next` is the piece after them. */
  readonly pieces: readonly Piece[];
  readonly next: Piece | undefined;
  /** The part of the first piece before the match. `after` is the part of the last piece after the match. */
  readonly before: string;
  readonly after: string;
}

function placeOf(text: Text, start: number, end: number): Place {
  const pieces: Piece[] = [];
  let [at, before, after] = [1, "", ""];
  for (const piece of text.pieces) {
    if (piece.word.endsWith(JOINED)) at++;
    if (at >= end) return { pieces, next: piece, before, after };
    if (at + piece.word.length > start) {
      if (pieces.push(piece) === 1) before = text.words.slice(at, start);
      after = piece.word.slice(end - at);
    }
    at += piece.word.length + 1;
  }
  return { pieces, next: undefined, before, after };
}

const placed =
  (wanted: string, accepts: (place: Place) => boolean): Pattern =>
  (text) => {
    for (let start = -1, count = 0; count < PLACES_MAX; count++) {
      start = text.words.indexOf(wanted, start + 1);
      if (start < 0) break;
      const place = placeOf(text, start, start + wanted.length);
      const [first, last] = [place.pieces[0], place.pieces.at(-1)];
      if (!first || !last || !accepts(place)) continue;
      // It names whole words, but the very characters of a run.
      return [
        text.source.slice(
          first.start + (isRun(first.word) ? place.before.length : 0),
          last.end - (isRun(last.word) ? place.after.length : 0),
        ),
      ];
    }
    return undefined;
  };

const isLinked = ({ pieces }: Place): boolean => !pieces.slice(1).some(({ gap }) => /\s/.test(gap));

/** The pattern for a text whose `Text.words` contains `wanted`. A space at an end demands a word boundary there. */
export const words = (wanted: string): Pattern => placed(wanted, () => true);

/** Like `words`, but the original text must have no spaces between the wanted words, as in an address. */
export const linked = (wanted: string): Pattern => placed(wanted, isLinked);

let segmenter: Intl.Segmenter | undefined;

/** Whether a part of a run begins and ends at boundaries of words. Some engines, such as Hermes, cannot tell. */
function isWholeWords(part: string, { before, after }: Place): boolean {
  if (Intl.Segmenter === undefined) return true;
  segmenter ??= new Intl.Segmenter("zh", { granularity: "word" });
  const head = before.slice(-CONTEXT);
  const segments = segmenter.segment(head + part + after.slice(0, CONTEXT));
  return [head.length, head.length + part.length].every((at) => (segments.containing(at)?.index ?? at) === at);
}

/** Like `linked`, but the match must not be part of a longer address, or split a Chinese or Japanese word. */
export const alone = (wanted: string): Pattern =>
  placed(wanted, (place) =>
    needsDictionary(wanted)
      ? isWholeWords(wanted, place)
      : isLinked(place) && ![place.pieces[0], place.next].some((piece) => isConnector(piece?.gap ?? "")),
  );

/** Joins pieces in the form of `Text.words`. An end in a script without spaces demands no word boundary. */
export function sequence(pieces: readonly Piece[]): string {
  const space = (piece: Piece | undefined): string => (isRun(piece?.word ?? "") ? "" : " ");
  return space(pieces[0]) + pieces.map(({ word }) => word).join(" ") + space(pieces.at(-1));
}
