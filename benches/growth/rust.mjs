// A client with the Rust SDK: the example `growth` of that SDK, in a process of its own.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { WORDS } from "../shared/load.mjs";
import { LOCAL_HTTP, token } from "../shared/node.mjs";

const PROGRAM = process.env.RUST_CLIENT ?? "target/debug/examples/growth";

/** @typedef {{ run(operation: string): Promise<void>, close(): Promise<unknown> }} RustClient */

/** Connects as Ann. @param {string} group @param {number} seq @returns {Promise<RustClient>} */
export async function connectRust(group, seq) {
  const args = [LOCAL_HTTP, token("ann"), group, String(seq), WORDS[0]];
  const child = spawn(PROGRAM, args, { stdio: ["pipe", "pipe", "inherit"] });
  await once(child, "spawn");
  const exit = once(child, "exit");
  // After a failure, the missing answer is the error to report.
  child.stdin.on("error", () => {});
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  async function untilDone() {
    if ((await lines.next()).done) throw new Error("the Rust client has ended");
  }
  await untilDone();
  return {
    run(operation) {
      child.stdin.write(`${operation}\n`);
      return untilDone();
    },
    close() {
      child.stdin.end();
      return exit;
    },
  };
}
