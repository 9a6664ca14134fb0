/** Decides which video tiles of a call fit on the screen, and how to arrange them. This module needs no browser. */
import type { CallPerson } from "../../../../client-sdk/web/src/calls/types.ts";

export interface Tile {
  readonly person: CallPerson;
  /** Whether the tile shows the person's shared screen instead of the person. */
  readonly screen: boolean;
}

/**
 * Returns the tiles of the other participants: screens first, then people in the order in which they joined. Beyond
 * `most` tiles, it prefers recent speakers, then raised hands, then cameras. `spoken` lists the seats that have spoken,
 * the latest first.
 */
export function tilesOf(others: readonly CallPerson[], spoken: readonly bigint[], most: number): Tile[] {
  const screens = others.filter(({ screen }) => screen).map((person) => ({ person, screen: true }));
  const rank = ({ seat, hand, camera }: CallPerson): number =>
    spoken.includes(seat) ? spoken.indexOf(seat) : spoken.length + (hand ? 0 : camera ? 1 : 2);
  const shown = new Set([...others].sort((a, b) => rank(a) - rank(b)).slice(0, Math.max(0, most - screens.length)));
  const people = others.filter((person) => shown.has(person)).map((person) => ({ person, screen: false }));
  return [...screens, ...people].slice(0, most);
}

/** The number of columns with which the tiles are largest. A tile may be cropped to 4:3. */
export function columnsFor(tiles: number, width: number, height: number): number {
  const sizeWith = (columns: number): number => Math.min(width / columns / 4, height / Math.ceil(tiles / columns) / 3);
  let best = 1;
  for (let columns = 2; columns <= tiles; columns++) if (sizeWith(columns) > sizeWith(best)) best = columns;
  return best;
}
