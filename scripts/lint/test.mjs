// Runs the real linters on tiny checkouts.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { temporaryFolder } from "../retry/second_run.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));
const UNUSED = "export function run() {\n  const unused = 1;\n}\n";

function lint(files) {
  const folder = temporaryFolder();
  for (const name of ["biome.json", "ruff.toml", ".gitattributes", ".gitignore"])
    copyFileSync(join(root, name), join(folder, name));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  const { status, stdout, stderr } = spawnSync(join(root, "scripts/lint/run.sh"), { cwd: folder, encoding: "utf8" });
  return { status, output: stdout + stderr };
}

for (const [path, text, error] of [
  ["web/test/ünused name.test.ts", UNUSED, /noUnusedVariables/],
  ["web/src/unformatted.tsx", "export const  a=1\n", /format/],
  ["scripts/untyped.mjs", "export const twice = (a) => a * 2;\n", /TS7006/],
  ["tests/test_unused.py", "import os\n", /F401|unused-import/],
  ["wrong_type.py", 'COUNT: int = "one"\n', /Incompatible types/],
]) {
  test(`${path} fails`, () => {
    const { status, output } = lint({ [path]: text });
    assert.equal(status, 1, output);
    assert.match(output, error);
  });
}

test("exempt, generated and ignored files pass, and so do tests without types", () => {
  const { status, output } = lint({
    "web/build.mjs": "export const twice=(a)=>a*2",
    "web/new.mjs": 'export { twice } from "./build.mjs";\n',
    "web/dist/new.js": UNUSED,
    "web/node_modules/new.js": UNUSED,
    "tests/test_new.py": "def test_it(node):\n    assert node\n",
  });
  assert.equal(status, 0, output);
});
