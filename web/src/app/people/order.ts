/** The order of people in each list from which the user chooses somebody. */
import { fold, isInsideWord } from "../matching.ts";

export interface Candidate {
  /** The name that is displayed. */
  readonly name: string;
  /** All names by which the user may search for this person. */
  readonly names: readonly string[];
  /** The lower, the better the user knows this person. */
  readonly closeness: number;
}

/** The index of the first word in `name` that begins with `wanted`; -1 if there is none. */
function wordStartIn(name: string, wanted: string): number {
  let at = name.indexOf(wanted);
  while (at > 0 && isInsideWord(name[at - 1], name[at])) at = name.indexOf(wanted, at + 1);
  return at;
}

/**
 * How well the best of these names matches `text`: 0 at the start of the name, 1 at the start of a word, 2 elsewhere,
 * and `Infinity` not at all.
 */
export function rankOf(names: readonly string[], text: string): number {
  const wanted = fold(text);
  const ranks = names.map(fold).map((name) => {
    const at = wordStartIn(name, wanted);
    return at >= 0 ? Math.min(at, 1) : name.includes(wanted) ? 2 : Infinity;
  });
  return Math.min(...ranks);
}

/**
 * Returns the people whose names contain `text`, best match first. An exact match leads, because typing more could not
 * set it apart from longer names. Matches at the start of a word follow, the closest people first.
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
