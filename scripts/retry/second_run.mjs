// Tests that failed run once more, alone. If they pass then, the run passes and lists them.
// A failure is `{ name, error }`. One with `failsRun` had no second run, or failed in it too.
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** With more failures than this in one run, the cause is not bad luck. */
export const MAX_FAILURES = 10;
const MAX_ERROR_LINES = 12;
const MAX_LINE_LENGTH = 300;

/** The file in which the suites of one run collect their failures; see suites.mjs. */
const sharedList = process.env.FAILED_UNDER_LOAD;

/** Returns a new folder, which disappears when this process ends. */
export function temporaryFolder() {
  const folder = mkdtempSync(join(tmpdir(), "folkmoot-retry-"));
  process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Reads a file with one failure on each line. */
export const readFailures = (path) => readFileSync(path, "utf8").split("\n").filter(Boolean).map((line) => JSON.parse(line));

export function printSummary(failures) {
  const [underLoad, fatal] = [failures.filter(({ failsRun }) => !failsRun), failures.filter(({ failsRun }) => failsRun)];
  printFailures(`failed under load, and passed alone: ${underLoad.length}. Each is a bug of the test or of the product.`, underLoad);
  printFailures("These tests fail the run:", fatal);
}

function printFailures(title, failures) {
  if (failures.length === 0) return;
  console.log(`\n${title}`);
  for (const { name, error } of failures) {
    console.log(`\n  ${name}`);
    for (const line of error.trim().split("\n").slice(0, MAX_ERROR_LINES)) console.log(`      ${line.slice(0, MAX_LINE_LENGTH)}`);
  }
}

/** Notes failures for the last lines of the run, where a shortened log still has them. */
function record(underLoad, fatal) {
  const failures = [...underLoad, ...fatal.map((failure) => ({ ...failure, failsRun: true }))];
  if (sharedList) appendFileSync(sharedList, failures.map((failure) => `${JSON.stringify(failure)}\n`).join(""));
  else printSummary(failures);
}

/** Returns whether the suite passes. `runAlone` runs the failed tests one by one, and returns their failures. */
export async function secondRun(failures, runAlone) {
  if (failures.length === 0) return true;
  const total = failures.length + (sharedList ? readFailures(sharedList).length : 0);
  const names = failures.map(({ name }) => `\n  ${name}`).join("");
  if (total > MAX_FAILURES) {
    console.log(`\n${total} tests failed in this run. At most ${MAX_FAILURES} get a second run, so these get none:${names}`);
    record([], failures.slice(0, MAX_FAILURES));
    return false;
  }
  console.log(`\n==> Running these failed tests once more, alone:${names}`);
  const fatal = await runAlone();
  // Of a web test, the whole file runs again, and another of its tests may fail first.
  const unit = ({ file, name }) => file ?? name;
  record(failures.filter((failure) => !fatal.map(unit).includes(unit(failure))), fatal);
  return fatal.length === 0;
}
