// Runs the phases of a check until one fails. Then it lists their times, the slowest tests, and the tests that failed.
// Usage: node suites.mjs COMMAND...
// A command that ends with " &" runs beside the next one, and its output follows that one's.
// One that begins with "MINUTES min: " has that share of the budget, with which the last line compares the run.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { budgetLine, parsePhase } from "./budget.mjs";
import { printSummary, readFailures, temporaryFolder } from "./second_run.mjs";
import { printSlowest, printTimes } from "./times.mjs";

const folder = temporaryFolder();
const [list, testTimes] = [join(folder, "failures"), join(folder, "times")];
for (const path of [list, testTimes]) writeFileSync(path, "");
const env = { ...process.env, FAILED_UNDER_LOAD: list, TEST_TIMES: testTimes };
const runsBeside = (command) => command.endsWith(" &");

async function runPhase({ name, share }, index) {
  const log = runsBeside(name) && join(folder, `${index}`);
  const output = log ? openSync(log, "w") : "inherit";
  if (!log) console.log(`==> ${name}`);
  const started = process.uptime();
  const [status] = await once(spawn(name.replace(/ &$/, ""), { shell: true, stdio: ["inherit", output, output], env }), "exit");
  return { name, share, log, passed: status === 0, seconds: process.uptime() - started };
}

const [waiting, phases] = [process.argv.slice(2).map(parsePhase), []];
const budget = waiting.reduce((sum, { share = 0 }) => sum + share, 0);
while (waiting.length > 0 && phases.every(({ passed }) => passed)) {
  const together = waiting.splice(0, runsBeside(waiting[0].name) ? 2 : 1);
  for (const phase of await Promise.all(together.map(runPhase))) {
    if (phase.log) console.log(`==> ${phase.name}\n${readFileSync(phase.log, "utf8")}`);
    phases.push(phase);
  }
}

printSlowest(testTimes);
printTimes("The phases", [...phases, { name: "all", seconds: process.uptime() }]);
const failures = readFailures(list);
printSummary(failures);
const failed = phases.filter(({ passed }) => !passed);
for (const { name } of failed) console.log(`\n${name} failed.`);
if (failed.length > 0) process.exitCode = 1;
else if (failures.length === 0) console.log("\nAll phases passed, and no test needed a second run.");
// The budget is for a whole run, without the long variations.
if (budget > 0 && failed.length === 0 && process.env.FULL_SIZE === undefined) console.log(budgetLine(phases, process.uptime(), budget));
