// Bundles the tests and runs them. It uses the tools of ../web: run `npm ci` there and here first.
import { spawnSync } from "node:child_process";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";

process.chdir(fileURLToPath(new URL("..", import.meta.url)));
const { build } = createRequire(new URL("../../web/package.json", import.meta.url))("esbuild");
const outfile = ".test-out/hooks.test.cjs";
await build({ entryPoints: ["test/hooks.test.tsx"], outfile, bundle: true, platform: "node", target: "node26", sourcemap: "inline", logLevel: "warning" });
const flags = ["--enable-source-maps", "--test-force-exit", "--test-timeout=120000"];
process.exit(spawnSync(process.execPath, ["../../scripts/retry/node.mjs", ...flags, outfile], { stdio: "inherit" }).status ?? 1);
