// Bundles the tests and runs them with Node's test runner. Usage: node scripts/test.mjs [NAME...]
// `NAME` is the start of a file name in test/. Without names, it runs all tests; with `--unit`, those without a real node.
import { spawnSync } from "node:child_process";
import { readdirSync, rmSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");
process.chdir(root);
const wanted = process.argv.slice(2).filter((arg) => arg !== "--unit");
const needsNode = (name) => name.startsWith("node") || name === "package.test.ts";
const names = readdirSync("test")
  .filter((name) => name.endsWith(".test.ts"))
  .filter((name) => !(process.argv.includes("--unit") && needsNode(name)))
  .filter((name) => wanted.length === 0 || wanted.some((start) => name.startsWith(start)));
if (names.length === 0) {
  console.error(`test/ has no test file that begins with ${wanted.join(" or ")}`);
  process.exit(1);
}
// Most tests share one process, which saves the start of a process for each file. Tests with a real node run beside
// them, and so does the seeded test of the outbox: they mostly wait.
const alone = names.filter((name) => needsNode(name) || name === "shared_outbox.test.ts");
const together = names.filter((name) => !alone.includes(name));
const options = {
  absWorkingDir: root, bundle: true, packages: "external", format: "esm", platform: "node", target: "node26", sourcemap: "inline", logLevel: "warning",
  ignoreAnnotations: true, // package.json says that imports have no side effects, but tests have
};
rmSync(".test-out", { recursive: true, force: true });
await Promise.all([
  build({ ...options, entryPoints: alone.map((name) => `test/${name}`), outdir: ".test-out", outExtension: { ".js": ".mjs" } }),
  together.length > 0 && build({
    ...options, outfile: ".test-out/unit.test.mjs",
    stdin: { contents: together.map((name) => `import "./test/${name}";`).join("\n"), resolveDir: root },
  }),
]);
// The longest files start first, so that none runs alone at the end.
const LONGEST = ["package", "unit", "shared_outbox", "node_devices", "node_encryption", "node_incoming_killed"].map((name) => `${name}.test.mjs`);
const built = [...alone.map((name) => name.replace(/ts$/, "mjs")), ...(together.length > 0 ? ["unit.test.mjs"] : [])];
const files = built.sort((a, b) => LONGEST.includes(b) - LONGEST.includes(a)).map((name) => `.test-out/${name}`);
const timeout = process.env.BOT_GROUPS === undefined ? 360_000 : 900_000;
const flags = ["--enable-source-maps", "--test-concurrency=4", "--test-force-exit", `--test-timeout=${timeout}`];
const run = spawnSync(process.execPath, ["../../scripts/retry/node.mjs", ...flags, ...files], { stdio: "inherit" });
process.exit(run.status ?? 1);
