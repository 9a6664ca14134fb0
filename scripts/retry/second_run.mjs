// Tests that failed run once more, alone. If they pass then, the run passes and lists them.
// A failure is `{ name, error }`.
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
  if (failures.length === 0) return;
  console.log(`\nfailed under load, and passed alone: ${failures.length}. Each is a bug of the test or of the product.`);
  for (const { name, error } of failures) {
    console.log(`\n  ${name}`);
    for (const line of error.trim().split("\n").slice(0, MAX_ERROR_LINES)) console.log(`      ${line.slice(0, MAX_LINE_LENGTH)}`);
  }
}

/** Returns whether the suite passes. `runAlone` runs the failed tests one by one, and returns whether all passed. */
export async function secondRun(failures, runAlone) {
  if (failures.length === 0) return true;
  const total = failures.length + (sharedList ? readFailures(sharedList).length : 0);
  const names = failures.map(({ name }) => `\n  ${name}`).join("");
  if (total > MAX_FAILURES) {
    console.log(`\n${total} tests failed in this run. At most ${MAX_FAILURES} get a second run, so these get none:${names}`);
    return false;
  }
  console.log(`\n==> Running these failed tests once more, alone:${names}`);
  if (!(await runAlone())) {
    console.log("\nA test failed alone too, so the run fails. Its error is above.");
    return false;
  }
  if (sharedList) appendFileSync(sharedList, failures.map((failure) => `${JSON.stringify(failure)}\n`).join(""));
  else printSummary(failures);
  return true;
}
