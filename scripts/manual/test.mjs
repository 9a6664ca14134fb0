// Gathers the manual of this checkout, and of tiny ones.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { temporaryFolder } from "../retry/second_run.mjs";

const root = fileURLToPath(new URL("../..", import.meta.url));

function gather(checkout) {
  const folder = temporaryFolder();
  const script = join(root, "scripts/manual/gather.mjs");
  const { status, stderr } = spawnSync(process.execPath, [script, folder], { cwd: checkout, encoding: "utf8" });
  const files = readdirSync(folder, { recursive: true }).filter((path) => statSync(join(folder, path)).isFile());
  return { status, stderr, folder, files: files.sort(), read: (path) => readFileSync(join(folder, path), "utf8") };
}

function checkoutOf(files) {
  const folder = temporaryFolder();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
}

test("the manual of this checkout has no dead link, and the runbooks are where alerts look for them", () => {
  const { status, stderr, folder, files, read } = gather(root);
  assert.equal(status, 0, stderr);
  for (const path of ["README.md", "LICENSE", "operating/runbooks.md", "reference/commands.md"])
    assert.ok(files.includes(path), path);
  const links = files
    .filter((path) => path.endsWith(".md"))
    .flatMap((page) => [...read(page).matchAll(/\]\(([^)#:]+)[)#]/g)].map(([, target]) => join(dirname(page), target)));
  assert.ok(links.length > 100, `${links.length} links`);
  const dead = links.filter((path) => path.startsWith("..") || !existsSync(join(folder, path)));
  assert.deepEqual(dead, []);
});

test("links follow their targets, and what they need comes along", () => {
  const code = "`[a](b)`\n```js\nlist[0](x);\n```\n[site](https://example.org/a) [here](#top)";
  const { status, stderr, files, read } = gather(
    checkoutOf({
      ".gitignore": "node_modules/\n",
      "README.md": "[manual](docs/README.md) ![app](docs/app.webp) [all](docs/)",
      "docs/README.md": "[project](../README.md) [`run`](operating/run.md#start)",
      "docs/app.webp": "picture",
      "docs/examples/node_modules/a/index.js": "",
      "docs/operating/run.md": `[SDK](../../sdk/README.md#use) [files](../../deploy/) [index](../README.md)\n${code}`,
      "deploy/compose.yaml": "",
      "deploy/.env": "SECRET=1",
      "sdk/README.md": "[run](../docs/operating/run.md), [limits](src/limits.rs), [`sdk/src/`](src/)",
      "sdk/src/limits.rs": "",
      "unlinked/README.md": "",
    }),
  );
  assert.equal(status, 0, stderr);
  assert.deepEqual(files, [
    "README.md",
    "app.webp",
    "deploy/compose.yaml",
    "index.md",
    "operating/run.md",
    "sdk/README.md",
  ]);
  assert.equal(read("README.md"), "[manual](index.md) ![app](app.webp) [all](.)");
  assert.equal(read("index.md"), "[project](README.md) [`run`](operating/run.md#start)");
  assert.equal(
    read("operating/run.md"),
    `[SDK](../sdk/README.md#use) [files](../deploy) [index](../index.md)\n${code}`,
  );
  assert.equal(
    read("sdk/README.md"),
    "[run](../operating/run.md), limits (`sdk/src/limits.rs` in the source code), `sdk/src/`",
  );
});

for (const [what, files, error] of [
  ["a dead link", { "docs/a.md": "[b](b.md)" }, /docs\/a\.md links to docs\/b\.md/],
  ["two files with the same place", { "docs/README.md": "", "docs/index.md": "" }, /EEXIST.*index\.md/],
]) {
  test(`${what}: nothing can be packed`, () => {
    const { status, stderr } = gather(checkoutOf(files));
    assert.equal(status, 1);
    assert.match(stderr, error);
  });
}
