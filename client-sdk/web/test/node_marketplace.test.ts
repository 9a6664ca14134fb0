/** Runs the tests of docs/examples/marketplace in a copy, as its README says. They start their own node. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";

test("the marketplace passes its own tests", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "folkmoot-marketplace-"));
  t.after(() => rmSync(folder, { recursive: true }));
  cpSync("../../docs/examples/marketplace", folder, { recursive: true });
  mkdirSync(join(folder, "node_modules/@folkmoot"), { recursive: true });
  symlinkSync(process.cwd(), join(folder, "node_modules/@folkmoot/client"));
  // With the variables of this test runner, the inner one would run nothing.
  const { PATH, TMPDIR, FOLKMOOT, FULL_SIZE } = process.env;
  const options = { cwd: folder, env: { PATH, TMPDIR, FOLKMOOT, FULL_SIZE }, timeout: 300_000 };
  const { status, stdout, stderr } = spawnSync(process.execPath, ["--test", "--test-reporter=tap"], options);
  assert.equal(status, 0, `${stdout}${stderr}`);
  assert.match(String(stdout), /^# pass 6$/m);
});
