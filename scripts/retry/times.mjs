// How long the phases and the tests of a run took.
import { appendFileSync, readFileSync } from "node:fs";

/** @typedef {{ list: string, name: string, seconds: number }} Time */

const MAX_LISTED = 20;

/**
 * Notes the time of a test for the end of the run, if suites.mjs has started this process.
 * @param {Time} time
 */
export function recordTime(time) {
  if (process.env.TEST_TIMES) appendFileSync(process.env.TEST_TIMES, `${JSON.stringify(time)}\n`);
}

/**
 * @param {string} title
 * @param {{ name: string, seconds: number }[]} times
 */
export function printTimes(title, times) {
  console.log(`\n${title}, in seconds:`);
  for (const { name, seconds } of times) console.log(`${seconds.toFixed(0).padStart(6)}  ${name}`);
}

/**
 * Prints the slowest tests of each list. Tests under a second are not worth a line.
 * @param {string} path the file that `recordTime` has written
 */
export function printSlowest(path) {
  const lines = readFileSync(path, "utf8").split("\n").filter(Boolean);
  /** @type {Time[]} */
  const times = lines.map((line) => JSON.parse(line)).filter(({ seconds }) => seconds >= 1);
  for (const list of new Set(times.map((time) => time.list))) {
    const slowest = times.filter((time) => time.list === list).sort((a, b) => b.seconds - a.seconds);
    printTimes(`The slowest ${list}`, slowest.slice(0, MAX_LISTED));
  }
}
