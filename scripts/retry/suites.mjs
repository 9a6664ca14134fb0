// Runs scripts with tests until one fails, and then lists the tests that failed under load in all of them.
// Usage: node suites.mjs SCRIPT...
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { printSummary, readFailures, temporaryFolder } from "./second_run.mjs";

const list = join(temporaryFolder(), "failures");
writeFileSync(list, "");
const env = { ...process.env, FAILED_UNDER_LOAD: list };
const failedScript = process.argv.slice(2).find((script) => {
  const { status, error } = spawnSync(script, { stdio: "inherit", env });
  if (error) throw error;
  return status !== 0;
});
const failures = readFailures(list);
printSummary(failures);
if (failedScript) {
  console.log(`\n${failedScript} failed.`);
  process.exitCode = 1;
} else if (failures.length === 0) {
  console.log("\nAll tests passed in their first run.");
}
