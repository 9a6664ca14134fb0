// Fails when src/gen or dist differs from what the sources make.
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { distFiles } from "./dist.mjs";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");
process.chdir(root);

/** Returns the content of each file in a folder by its path there. */
const read = (folder) =>
  new Map(
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      .map((path) => [relative(folder, path), readFileSync(path)]),
  );
const stale = (folder, made) => {
  const committed = read(folder);
  const names = new Set([...committed.keys(), ...made.keys()]);
  return [...names].filter((name) => !(made.has(name) && committed.get(name)?.equals(Buffer.from(made.get(name))))).map((name) => `${folder}/${name}`);
};

const scratch = mkdtempSync(join(root, "node_modules/.fresh-"));
try {
  const { status } = spawnSync(process.execPath, ["scripts/generate.mjs", scratch], { stdio: "inherit" });
  if (status !== 0) process.exit(1);
  const names = [...stale("src/gen", read(scratch)), ...stale("dist", await distFiles())];
  if (names.length > 0) {
    console.error(`stale: ${names.join(", ")}\nRun \`npm run generate && npm run build\` and commit the result.`);
    process.exitCode = 1;
  }
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
