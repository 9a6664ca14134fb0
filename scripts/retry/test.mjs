// Tests the scripts in this folder with a tiny crate and with tiny test files.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { budgetLine } from "./budget.mjs";
import { MAX_FAILURES, temporaryFolder } from "./second_run.mjs";

const script = (name) => fileURLToPath(new URL(name, import.meta.url));
const times = (count, make) => Array.from({ length: count }, (_, index) => make(index));

/** Runs a script in a new folder with these files. Each test there adds its name to the file `runs`. */
function run(name, args, files) {
  const folder = temporaryFolder();
  for (const [path, text] of Object.entries({ runs: "", ...files })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text, { mode: 0o755 });
  }
  const { FAILED_UNDER_LOAD, TEST_TIMES, NODE_TEST_CONTEXT, FULL_SIZE, ...inherited } = process.env;
  const env = { ...inherited, CARGO_TARGET_DIR: join(folder, "target") };
  const { status, stdout, stderr } = spawnSync(process.execPath, [script(name), ...args], { cwd: folder, env, encoding: "utf8" });
  const runs = readFileSync(join(folder, "runs"), "utf8").split("\n").filter(Boolean).sort();
  return { passed: status === 0, runs, summary: stdout.split("failed under load")[1], output: stdout + stderr };
}

/** A Rust test that runs `failure` in its first `count` runs. */
const rustTest = (name, count, failure = `panic!("<${name}> & bad luck")`) => `#[test] fn ${name}() {
  use std::io::Write;
  let earlier = std::fs::read_to_string("runs").unwrap().lines().filter(|line| *line == "${name}").count() as i32;
  std::fs::File::options().append(true).open("runs").unwrap().write_all(b"${name}\\n").unwrap();
  if earlier < ${count} { ${failure} }
}`;

const runRust = (tests) => run("rust.mjs", [], {
  ".config/nextest.toml": "[profile.default]\ntest-threads = 1\n",
  "Cargo.toml": '[package]\nname = "tiny"\nedition = "2024"\n[lib]\npath = "lib.rs"\n[workspace]\n',
  "lib.rs": tests.join("\n"),
});

/** The same for Node, as a file. */
const nodeTest = (name, count, failure = `throw new Error("${name} has bad luck")`) => ({
  [`${name}.mjs`]: `import fs from "node:fs"; import test from "node:test";
    const earlier = fs.readFileSync("runs", "utf8").split("\\n").filter((line) => line === "${name}").length;
    fs.appendFileSync("runs", "${name}\\n");
    test("the test", () => { if (earlier < ${count}) { ${failure} } });`,
});

function runNode(tests) {
  const files = Object.assign({}, ...tests);
  return run("node.mjs", ["--test-concurrency=2", ...Object.keys(files)], files);
}

test("Rust tests that pass alone are listed with their first error", () => {
  const { passed, runs, summary, output } = runRust([rustTest("a", 1), rustTest("a_good", 0), rustTest("killed", 1, "std::process::abort()")]);
  assert.ok(passed, output);
  assert.deepEqual(runs, ["a", "a", "a_good", "killed", "killed"]);
  assert.match(summary, /tiny a\n[^]*<a> & bad luck/);
  assert.match(summary, /tiny killed\n[^]*(SIGABRT|abort)/);
  assert.doesNotMatch(summary, /a_good/);
});

test("a Rust test that fails twice fails the run", () => {
  const { passed, runs } = runRust([rustTest("broken", 2), rustTest("unlucky", 1)]);
  assert.deepEqual([passed, runs], [false, ["broken", "broken", "unlucky", "unlucky"]]);
});

test("a compile error fails the run", () => {
  const { passed, output } = runRust([rustTest("good", 0), "const A: u8 = missing;"]);
  assert.equal(passed, false);
  assert.match(output, /cannot find value/);
});

test("a run of nextest that ends early fails", () => {
  const stopNextest = 'std::process::Command::new("sh").arg("-c").arg(format!("kill {}", std::os::unix::process::parent_id())).status().unwrap(); loop { std::thread::park() }';
  const { passed, runs, output } = runRust([rustTest("a", 1, stopNextest), rustTest("b", 0), rustTest("c", 0)]);
  assert.equal(passed, false, output);
  assert.deepEqual(runs, ["a"]);
});

test("files that pass alone are listed with their first error", () => {
  const { passed, runs, summary, output } = runNode([nodeTest("a", 1), nodeTest("good", 0), nodeTest("crash", 1, 'fs.writeSync(2, "last words\\n"); process.exit(3)')]);
  assert.ok(passed, output);
  assert.deepEqual(runs, ["a", "a", "crash", "crash", "good"]);
  assert.match(summary, /a\.mjs: the test\n.*a has bad luck/);
  assert.match(summary, /crash\.mjs\n[^]*last words/);
  assert.doesNotMatch(summary, /good/);
});

test("a file that fails twice, or has a syntax error, fails the run", () => {
  const { passed, runs } = runNode([nodeTest("broken", 2)]);
  assert.deepEqual([passed, runs], [false, ["broken", "broken"]]);
  assert.equal(runNode([{ "a.mjs": "not JavaScript" }]).passed, false);
});

/** A script for suites.mjs that runs this file of Node tests. */
const suite = (file) => `#!/bin/sh\nexec "${process.execPath}" "${script("node.mjs")}" ${file}\n`;

test("one summary follows all suites", () => {
  const files = { ...nodeTest("a", 1), ...nodeTest("b", 1), first: suite("a.mjs"), second: suite("b.mjs") };
  const { passed, summary, output } = run("suites.mjs", ["./first", "./second"], files);
  assert.ok(passed, output);
  assert.match(summary, /a has bad luck[^]*b has bad luck/);
  assert.doesNotMatch(summary, /==>/);
});

test("a failed run ends with the error of the test that failed twice", () => {
  const files = { ...nodeTest("unlucky", 1), ...nodeTest("broken", 2, "throw new Error(`run ${earlier + 1}`)"), first: suite("broken.mjs unlucky.mjs") };
  const { passed, summary } = run("suites.mjs", ["./first"], files);
  const [underLoad, fatal] = summary.split("These tests fail the run");
  assert.equal(passed, false);
  assert.match(underLoad, /passed alone: 1\.[^]*unlucky has bad luck/);
  assert.match(fatal, /broken\.mjs: the test\n.*run 2/);
  assert.doesNotMatch(fatal, /unlucky/);
});

test("too many failures in all suites together get no second run, and no further suite runs", () => {
  const earlier = times(MAX_FAILURES, (index) => JSON.stringify({ name: `test ${index}`, error: "late" })).join("\n");
  const first = `#!/bin/sh\necho '${earlier}' >>"$FAILED_UNDER_LOAD"\n`;
  const files = { ...nodeTest("a", 1), ...nodeTest("b", 0), first, second: suite("a.mjs"), third: suite("b.mjs") };
  const { passed, runs } = run("suites.mjs", ["./first", "./second", "./third"], files);
  assert.deepEqual([passed, runs], [false, ["a"]]);
});

test("a run ends with its phases and its slowest tests", () => {
  const times = [2, 30].map((seconds) => JSON.stringify({ list: "tests", name: `test ${seconds}`, seconds })).join("\n");
  const { passed, output } = run("suites.mjs", ["./first", "true"], { first: `#!/bin/sh\necho '${times}' >>"$TEST_TIMES"\n` });
  assert.ok(passed, output);
  assert.match(output, /slowest tests.*\n +30  test 30\n +2  test 2\n/);
  assert.match(output, /phases.*\n +\d+  \.\/first\n +\d+  true\n +\d+  all\n/);
});

test("a phase that runs beside the next one can fail the run", () => {
  // The first phase reads what the second one writes.
  const phases = ["mkfifo pipe", "timeout 60 cat pipe; false &", "timeout 60 sh -c 'echo $((6 * 7)) >pipe'", "echo late >>runs"];
  const { passed, runs, output } = run("suites.mjs", phases, {});
  assert.deepEqual([passed, runs], [false, []]);
  assert.match(output, /false &\n42\n[^]*false & failed/);
});

test("the last line compares a run with the sum of its shares, and does not fail it", () => {
  const { passed, output } = run("suites.mjs", ["0 min: true", "1000 min: echo", "true &", "0.5 min: :"], {});
  assert.ok(passed, output);
  assert.match(output, /\n[\d.]+ minutes, within the budget of 1000\.5\. Above its share: `true` \([\d.]+ of 0\).*\n$/);
  assert.doesNotMatch(run("suites.mjs", ["true"], {}).output, /budget/);
});

test("a run above its budget names only the phases above their shares", () => {
  const phases = [{ name: "a", seconds: 150, share: 2 }, { name: "b &", seconds: 150 }, { name: "c", seconds: 60, share: 1 }];
  assert.equal(budgetLine(phases, 210, 3), "3.5 minutes, ABOVE the budget of 3. Above its share: `a` (2.5 of 2).");
  assert.equal(budgetLine(phases.slice(1), 60, 3), "1.0 minutes, within the budget of 3. No phase is above its share.");
});
