// Runs files with Node's test runner, and those that failed once more. The whole file runs again, because its
// tests share their nodes and browsers.
// Usage: node node.mjs [--test-concurrency=N] [FLAG OF NODE...] FILE...
// The files start in this order, each once: name the longest first.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { readFailures, secondRun, temporaryFolder } from "./second_run.mjs";
import { recordTime } from "./times.mjs";

const CONCURRENCY = "--test-concurrency=";
const reporter = new URL("reporter.mjs", import.meta.url).href;

const args = process.argv.slice(2);
const files = [...new Set(args.filter((arg) => !arg.startsWith("--")))];
const flags = args.filter((arg) => arg.startsWith("--") && !arg.startsWith(CONCURRENCY));
const concurrency = Number(args.find((arg) => arg.startsWith(CONCURRENCY))?.slice(CONCURRENCY.length) ?? 1);
if (files.length === 0 || !Number.isInteger(concurrency) || concurrency < 1) {
  console.error(`usage: node node.mjs [${CONCURRENCY}N] [FLAG OF NODE...] FILE...`);
  process.exit(2);
}
const folder = temporaryFolder();
let runCount = 0;

/** Runs one file and prints its output in one piece. Returns its first failure, or null. */
async function runFile(file) {
  const output = join(folder, `${runCount++}`);
  const report = `${output}.failures`;
  const reporters = [["spec", "stdout"], [reporter, report]].flatMap(([name, to]) => [`--test-reporter=${name}`, `--test-reporter-destination=${to}`]);
  // Not a pipe: a process that the test leaves behind would keep it open.
  const descriptor = openSync(output, "w");
  const started = process.uptime();
  const child = spawn(process.execPath, ["--test", ...flags, ...reporters, file], { stdio: ["ignore", descriptor, descriptor] });
  const [status] = await once(child, "exit");
  recordTime({ list: "web files", name: file, seconds: process.uptime() - started });
  closeSync(descriptor);
  const text = readFileSync(output, "utf8");
  console.log(`==> ${file}\n${text}`);
  if (status === 0) return null;
  const [first] = existsSync(report) ? readFailures(report) : [];
  // Node names a failure of the whole file, such as a crash, after the file, and prints the cause.
  if (!first || resolve(first.name) === resolve(file)) return { file, name: file, error: text };
  return { file, name: `${file}: ${first.name}`, error: first.error };
}

/** Runs these files, at most `limit` at once, and returns the failures. */
async function runFiles(files, limit) {
  const [waiting, failures] = [[...files], []];
  const work = async () => {
    while (waiting.length > 0) {
      const failure = await runFile(waiting.shift());
      if (failure) failures.push(failure);
    }
  };
  await Promise.all(Array.from({ length: limit }, work));
  return failures;
}

const failures = await runFiles(files, concurrency);
const passed = await secondRun(failures, () => runFiles(failures.map(({ file }) => file), 1));
process.exitCode = passed ? 0 : 1;
