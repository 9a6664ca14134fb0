// Texts, loops and statistics for the load generators.
import { setTimeout as sleep } from "node:timers/promises";

export const now = () => performance.now();
/** @template T @param {number} length @param {(index: number) => T} make */
export const range = (length, make) => Array.from({ length }, (_, index) => make(index));
/** @param {number[]} values */
export const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];
/** @param {number} value */
export const round = (value) =>
  value === Infinity ? "∞" : Number(value.toPrecision(value < 10 ? 2 : 3)).toLocaleString("en-US");
/** Prints a table in Markdown. @param {string[]} head @param {string[][]} rows */
export function printTable(head, rows) {
  for (const row of [head, head.map(() => "---"), ...rows]) console.log(`| ${row.join(" | ")} |`);
  console.log();
}

let seed = Number(process.env.SEED ?? 1);
function random() {
  seed = (seed * 48_271) % 2_147_483_647;
  return seed / 2_147_483_647;
}
/** The first words are the most frequent, so that the texts compress like a language. */
export const WORDS = range(2_000, () =>
  range(2 + random() * 7, () => "etaoinshrdlucmfwypvb"[Math.floor(random() ** 1.5 * 20)]).join(""),
);
/** A text of about 100 bytes that begins with this number. @param {number} id */
export const textFor = (id) => `${id} ${range(16, () => WORDS[Math.floor(WORDS.length ** random()) - 1]).join(" ")}`;

/** Returns whether `isDone` came true in time. @param {() => unknown} isDone @param {number} ms */
export async function until(isDone, ms) {
  for (const last = now() + ms; !(await isDone()); await sleep(20)) if (now() > last) return false;
  return true;
}

/**
 * Runs `work` for each number below `count`, several at once, but begins none after `ms`. Returns how many were done.
 * @param {number} count
 * @param {(index: number) => Promise<unknown>} work
 */
export async function many(count, work, { ms = Infinity, atOnce = 20 } = {}) {
  let next = 0;
  const last = now() + ms;
  await Promise.all(
    range(atOnce, async () => {
      while (next < count && now() < last) await work(next++);
    }),
  );
  return next;
}
