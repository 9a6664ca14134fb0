// Runs Rust's tests with cargo-nextest, and those that failed once more.
// Usage: node rust.mjs [FLAG...], with Cargo's flags that select packages and targets.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { secondRun, temporaryFolder } from "./second_run.mjs";
import { recordTime } from "./times.mjs";

/** The exit status of nextest if it ran tests and not all of them passed. */
const TESTS_FAILED = 100;
const ENTITIES = { lt: "<", gt: ">", quot: '"', apos: "'", amp: "&" };

const selection = process.argv.slice(2);
const folder = temporaryFolder();

/** Compiles the tests and returns their number. Ends this process if they do not compile. */
function countTests() {
  const options = { stdio: ["ignore", "pipe", "inherit"], maxBuffer: 64 << 20 };
  const { status, stdout } = spawnSync("cargo", ["nextest", "list", "--message-format=json", ...selection], options);
  if (status !== 0) process.exit(1);
  const tests = Object.values(JSON.parse(stdout)["rust-suites"]).flatMap((suite) => Object.values(suite.testcases));
  return tests.filter((test) => test["filter-match"].status === "matches").length;
}

const unescapeXml = (text) => text.replace(/&(lt|gt|quot|apos|amp);/g, (_, name) => ENTITIES[name]);

/** Reads the tests in a JUnit report. A test that passed has no `error`. */
function readReport(path) {
  const cases = readFileSync(path, "utf8").split("<testcase ").slice(1);
  return cases.filter((xml) => !xml.includes("<skipped")).map((xml) => {
    const [, test, binary] = xml.match(/^name="([^"]*)" classname="([^"]*)"/);
    const failure = xml.match(/<(?:failure|error)\b([^>]*)>([^<]*)/);
    // A test that a signal ended has no text, only attributes.
    const error = failure && unescapeXml(failure[2].trim() || failure[1].replace(/\/$/, ""));
    const seconds = Number(xml.match(/ time="([^"]*)"/)?.[1] ?? 0);
    return { name: `${binary} ${test}`, seconds, filter: `(binary_id(=${binary}) & test(=${test}))`, error };
  });
}

/** Runs `count` tests and returns those that failed. Ends this process if nextest did not run them all. */
function run(name, count, flags) {
  const [config, report] = [join(folder, `${name}.toml`), join(folder, `${name}.xml`)];
  writeFileSync(config, `[profile.default.junit]\npath = ${JSON.stringify(report)}\n`);
  const args = ["nextest", "run", "--no-fail-fast", `--tool-config-file=retry:${config}`, ...selection, ...flags];
  const { status } = spawnSync("cargo", args, { stdio: "inherit" });
  if (status !== 0 && status !== TESTS_FAILED) process.exit(1);
  const tests = readReport(report);
  for (const test of tests) recordTime({ list: "Rust tests", name: test.name, seconds: test.seconds });
  const failures = tests.filter(({ error }) => error !== null);
  if (tests.length !== count || (status === TESTS_FAILED && failures.length === 0)) {
    console.log(`nextest ended early: it reports ${tests.length} of ${count} tests.`);
    process.exit(1);
  }
  return failures;
}

// nextest's own retries would run at once, under the same load. The second run here waits until all
// other tests have ended, so that it shows whether the load was the cause.
const failures = run("first", countTests(), []);
const filter = failures.map((failure) => failure.filter).join(" | ");
const passed = await secondRun(failures, () => run("second", failures.length, ["--test-threads=1", "-E", filter]));
process.exitCode = passed ? 0 : 1;
