// Runs `folkmoot demo` with real nodes. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const program = process.env.FOLKMOOT;

/** The name of the group of `shortReplay`. No text of the app has this word. */
export const SHORT_REPLAY_GROUP = "quokka";

/** Flags that replay only the first lines of the demo's log. */
export function shortReplay(t, lines = 60) {
  const folder = mkdtempSync(join(tmpdir(), "folkmoot-log-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const log = readFileSync(new URL("../../demo/irc/2010-03-08.txt", import.meta.url), "utf8");
  const file = join(folder, `${SHORT_REPLAY_GROUP}.txt`);
  writeFileSync(file, log.split("\n").slice(0, lines).join("\n"));
  return ["--replay", file];
}

export class Demo {
  // The simulated delays between the regions are a tenth of the usual ones: this keeps the replay short.
  static async start(...flags) {
    assert.ok(program, "these tests need real nodes: set FOLKMOOT to the path of the folkmoot program, or run `make web-tests`");
    const demo = new Demo();
    demo.process = spawn(program, ["demo", "--wan", "0.1", ...flags], { stdio: ["ignore", "pipe", "pipe"] });
    demo.ended = new Promise((resolve) => demo.process.once("exit", (code, signal) => resolve({ code, signal })));
    demo.told = "";
    for (const stream of [demo.process.stdout, demo.process.stderr]) stream.on("data", (data) => (demo.told += data));
    demo.address = await demo.tells(/the page: (http:\S+)/);
    return demo;
  }

  /** Waits until the demo prints this, for a number of tenths of a second. */
  async tells(pattern, tenths = 1_200) {
    for (let turn = 0; turn < tenths; turn++) {
      const found = pattern.exec(this.told);
      if (found) return found[1];
      assert.equal(this.process.exitCode, null, `the demo stopped:\n${this.told}`);
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
    throw new Error(`the demo did not print ${pattern} in time:\n${this.told}`);
  }

  async stop() {
    this.process.kill("SIGINT");
    return this.ended;
  }
}
