/**
 * Decides whether a text has the words of a query, and how well it matches. Nodes and the Rust SDK use the same rules from
 * the crate `client-sdk/words`, which explains them. All are tested against `test/search_vectors.json`.
 */
import { formsOf, germanStem } from "./forms.ts";
import { all, alone, any, linked, type Pattern, sequence, someWord, words } from "./patterns.ts";
import { isConnector, isJoiner, isLetters, isRun, JOINED, joined, type Piece, piecesOf, textOf } from "./text.ts";
import { isParticle, patternsOfRun } from "./unspaced.ts";

/** Minimum number of letters with which a part of a word is found. */
const PART_MIN = 3;
/** Maximum number of words and of characters in a query that finds more than exact hits. */
const WORDS_MAX = 16;
const CHARS_MAX = 120;
/** Minimum length of a compound, and of its first part. */
const COMPOUND_MIN = 7;
const HEAD_MIN = 3;
const COMPOUND_ENDINGS = ["", "e", "en", "n", "s", "es", "er", "ern"];
const QUOTE = /["“”„‟«»「」『』]/g;

/** How a text matches. */
export interface Found {
  /**
   * 0: it has the words as they were typed. 1: these words, but apart. 2: a word with a short ending. 3: another form.
   * 4: a part of a longer word.
   */
  readonly rank: number;
  /** The parts of the text that match. */
  readonly words: string[];
}

export interface Query {
  /** Whether the query has no word, such as one of only punctuation. */
  readonly isEmpty: boolean;
  /** Returns how a text matches, if it does. The text must be in its search form. */
  find(text: string): Found | undefined;
}

/** The patterns for a word, an address or a phrase of a query, the best ones first. */
type Alternatives = [exact: Pattern[], endings: Pattern[], forms: Pattern[], parts: Pattern[]];

const exactly = (pieces: readonly Piece[]): Alternatives => [[words(sequence(pieces))], [], [], []];
const upTo = (last: number, alternatives: Alternatives): Pattern => any(alternatives.slice(0, last + 1).flat());
const anyRank = (alternatives: Alternatives): Pattern => any(alternatives.flat());
const whole = (word: string): Pattern => words(` ${word} `);

/** Parses a query that is in its search form. */
export function parseQuery(query: string): Query {
  const isShort = piecesOf(query).length <= WORDS_MAX && [...query].length <= CHARS_MAX;
  const each = quotedParts(query).flatMap((part, at) => {
    const pieces = piecesOf(part);
    if (at % 2 === 1) return pieces.length === 0 ? [] : [exactly(pieces)];
    return divided(pieces, (gap) => gap === "" || isConnector(gap)).map(isShort ? ofLinked : exactly);
  });
  // These are the patterns of the ranks 1 to 4.
  const patterns = [0, 1, 2, 3].map((last) => all(each.map((alternatives) => upTo(last, alternatives))));
  const inOrder = isShort && each.length > 1 ? together(query) : all([]);
  const find = (source: string): Found | undefined => {
    const text = textOf(source);
    let found: Found | undefined;
    for (let rank = patterns.length; rank > 0; rank--) {
      const parts = patterns[rank - 1]?.(text);
      if (parts === undefined) break;
      found = { rank, words: parts.filter((part, at) => part !== parts[at - 1]) };
    }
    return found?.rank === 1 && inOrder(text) ? { ...found, rank: 0 } : found;
  };
  return { isEmpty: each.length === 0, find };
}

/** The pattern for the words of a query one after the other, also without the spaces between Chinese or Japanese words. */
function together(query: string): Pattern {
  const closed = query.replace(/(?<=(\S))\s+(?=(\S))/gu, (space, before: string, after: string) =>
    isRun(before) && isRun(after) ? "" : space,
  );
  return any([...new Set([query, closed])].map((phrase) => words(sequence(piecesOf(phrase)))));
}

/** Divides a query before each quote that encloses a phrase, so every second part is a phrase. */
function quotedParts(query: string): string[] {
  const isInHebrewWord = (at: number): boolean => /[א-ת].[א-ת]/.test(query.substring(at - 1, at + 2));
  const quotes = [...query.matchAll(QUOTE)].map(({ index }) => index).filter((at) => !isInHebrewWord(at));
  if (quotes.length % 2 === 1) quotes.pop();
  return [0, ...quotes].map((start, at) => query.slice(start, quotes[at]));
}

/** Divides a query at the spaces that are not between quotes. Each token may be a filter. */
export function tokens(query: string): string[] {
  const marked = quotedParts(query).map((part, at) => part.replace(/\s/g, at % 2 === 1 ? " " : "\n"));
  return marked
    .join("")
    .split("\n")
    .filter((token) => token !== "");
}

export const unquoted = (text: string): string => text.replace(QUOTE, "");

/** Divides pieces at each gap that does not link them. */
function divided(pieces: readonly Piece[], isLinked: (gap: string) => boolean): Piece[][] {
  const starts = pieces.flatMap(({ gap }, at) => (at === 0 || !isLinked(gap) ? [at] : []));
  return starts.map((start, at) => pieces.slice(start, starts[at + 1]));
}

/** The alternatives for pieces without a space between them. */
function ofLinked(pieces: readonly Piece[]): Alternatives {
  const [first, second] = pieces;
  if (first === undefined || second === undefined) return ofWord(first?.word ?? "");
  const wanted = sequence(pieces);
  const chunks = divided(pieces, isConnector);
  if (chunks.length > 1) {
    // The script changes, so these may be separate words.
    const separate = chunks.filter(([start], at) => at === 0 || !isParticle(start?.word ?? ""));
    return [[words(wanted)], [], [], [all(separate.map((chunk) => anyRank(ofLinked(chunk))))]];
  }
  // People write `wi-fi` and `plt-3699` with a space too, but no address.
  const isJoined = pieces.slice(1).every(({ gap }) => isJoiner(gap));
  const asOne = pieces.length === 2 ? joined(first, second) : undefined;
  const forms = [(isJoined ? words : linked)(wanted), ...(asOne ? [upTo(2, ofWord(asOne))] : [])];
  // An unfinished number would find other tickets and addresses.
  const parts = /\p{Alphabetic} ?$/u.test(wanted) ? [linked(wanted.trimEnd())] : [];
  if (isJoined && pieces.every(({ word }) => isLetters(word))) {
    // `l'hotel` finds `hotel`, and `anna's` finds `anna`.
    const isElided = ({ word, gap }: Piece, at: number): boolean =>
      word.length < PART_MIN && /['’]/.test((at > 0 ? gap : "") + (pieces[at + 1]?.gap ?? ""));
    const kept = pieces.filter((piece, at) => !isElided(piece, at));
    if (kept.length > 0) parts.push(all(kept.map(({ word }) => anyRank(ofWord(word)))));
  }
  return [[alone(wanted)], [], forms, parts];
}

/** The alternatives for one word, run or emoji. */
function ofWord(word: string): Alternatives {
  if (isRun(word)) return patternsOfRun(word);
  if (word.includes(".")) {
    const number = word.replace(/^v/, "");
    const versions = [number, `v${number}`];
    return [[alone(` ${word} `)], [], versions.map(whole), versions.map((version) => words(` ${version}.`))];
  }
  const [endings, forms] = formsOf(word);
  if ([...word].length < PART_MIN) return [[whole(word)], [endings], [forms], []];
  const isLatin = /^[a-z]+$/.test(word);
  return [
    [whole(word)],
    [endings],
    [forms, whole(word + JOINED), ...(isLatin ? umlautSpellings(word).map(whole) : [])],
    [words(` ${word}`), ...(isLatin ? compounds(word) : [])],
  ];
}

/** The spellings of a German word with `ae`, `oe` and `ue` for its umlauts, or the reverse. */
function umlautSpellings(word: string): string[] {
  const single = [...word.matchAll(/[aou]/g)].map(
    ({ index }) => `${word.slice(0, index + 1)}e${word.slice(index + 1)}`,
  );
  const spellings = [...single, word.replaceAll("u", "ue"), word.replace(/([aou])e/g, "$1")];
  return spellings.filter((other) => other !== word && Math.min(other.length, word.length) > 4);
}

/** The patterns for compounds that begin or end with a form of the word. */
function compounds(word: string): Pattern[] {
  const stem = germanStem(word);
  const ends = [word, ...(stem.length > PART_MIN ? COMPOUND_ENDINGS.map((ending) => stem + ending) : [])];
  const endsSo = (end: string): Pattern =>
    someWord(
      (other) =>
        other.endsWith(end) && other.length >= Math.max(COMPOUND_MIN, HEAD_MIN + end.length) && /^[a-z]+$/.test(other),
    );
  return [...ends.map(endsSo), ...(stem.length > PART_MIN + 1 && stem !== word ? [words(` ${stem}`)] : [])];
}
