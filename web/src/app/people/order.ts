/** The order of people in each list from which the user chooses somebody. */
import { fold, isInsideWord } from "../matching.ts";

export interface Candidate {
  /** The one that shows. */
  readonly name: string;
  /** All by which the user may look for this person. */
  readonly names: readonly string[];
  /** The lower, the better the user knows this person. */
  readonly closeness: number;
}

/** Where the first word of a name is that begins so; -1 if there is none. */
function wordStartIn(name: string, wanted: string): number {
  let at = name.indexOf(wanted);
  while (at > 0 && isInsideWord(name[at - 1], name[at])) at = name.indexOf(wanted, at + 1);
  return at;
}

/** How well the best of these names fits: 0 at its beginning, 1 at that of a word, 2 elsewhere, and `Infinity` not at all. */
export function rankOf(names: readonly string[], text: string): number {
  const wanted = fold(text);
  const ranks = names.map(fold).map((name) => {
    const at = wordStartIn(name, wanted);
    return at >= 0 ? Math.min(at, 1) : name.includes(wanted) ? 2 : Infinity;
  });
  return Math.min(...ranks);
}

/**
 * Those whose names contain `text`. A whole name comes first, because no further letter could set it apart from the names
 * that it begins. Then come the beginnings of words, the closest people first.
 */
export function bestFirst<Person extends Candidate>(people: readonly Person[], text: string): Person[] {
  const wanted = fold(text);
  const fitting = people.flatMap((person) => {
    const rank = wanted === "" ? 0 : rankOf(person.names, text);
    const isWhole = rank === 0 && wanted !== "" && person.names.some((name) => fold(name) === wanted);
    return rank === Infinity ? [] : [{ person, rank, tier: isWhole ? 0 : Math.max(1, rank) }];
  });
  fitting.sort(
    (a, b) =>
      a.tier - b.tier ||
      a.person.closeness - b.person.closeness ||
      a.rank - b.rank ||
      a.person.name.localeCompare(b.person.name),
  );
  return fitting.map(({ person }) => person);
}
