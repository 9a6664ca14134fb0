// Bundles the page of the demo into dist/, the app into dist/app/ and the console into dist/console/. Usage: node build.mjs [OUT]
// It uses the tools of client-sdk/web: run `npm ci` there and here first.
import { createHash } from "node:crypto";
import { appendFileSync, copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { notices } from "../client-sdk/web/scripts/notices.mjs";
import { copyAutomerge } from "./automerge.mjs";
import { writeEmoji } from "./emoji.mjs";
import { laterEntries, onlyStart } from "./later_entries.mjs";
import { plainDescriptors } from "./plain_descriptors.mjs";
import { startInOneFile } from "./start_in_one_file.mjs";
import { buildConsole } from "./build_console.mjs";

/** Most bytes that the app loads before it shows itself, compressed. Put large parts behind an `import()`. */
const START_MOST = 270_000;

const root = dirname(fileURLToPath(import.meta.url));
const { build } = createRequire(join(root, "../client-sdk/web/package.json"))("esbuild");
const sdk = join(root, "../client-sdk/web");
const out = resolve(root, process.argv[2] ?? "dist");
const app = join(out, "app");
const options = {
  jsx: "automatic", define: { "process.env.NODE_ENV": '"production"' },
  bundle: true, format: "esm", target: ["es2022", "chrome111", "firefox113", "safari16.4"],
  // Only bots load it.
  external: ["./incoming.ts"],
  minify: true, legalComments: "none", charset: "utf8", logLevel: "warning", metafile: true,
};

process.chdir(root);
mkdirSync(out, { recursive: true });
// The page opens no notes, and its clients have no encryption.
const unused = ["*/automerge.ts", "*/notes/page.tsx", "./encryption/engine.ts", "./encryption/files.ts", "./encryption/export.ts"];
const { metafile } = await build({ ...options, entryPoints: { demo: "src/demo/main.tsx" }, outdir: out, external: [...options.external, ...unused] });
await build({ ...options, entryPoints: { demo: "src/demo/demo.css" }, outdir: out });
appendFileSync(join(out, "demo.js"), notices(root, metafile));
copyFileSync("src/demo/index.html", join(out, "index.html"));
await buildConsole(build, options, join(out, "console"));

rmSync(app, { recursive: true, force: true });
const { inputs } = (await build({ ...options, entryPoints: ["src/app/main.tsx"], write: false, plugins: [onlyStart] })).metafile;
const startFiles = Object.keys(inputs).filter((file) => file.startsWith("src/app/"));
const made = await build({
  ...options, entryPoints: { app: "src/app/main.tsx", style: "src/app/styles/all.css", later: "src/app/styles/later.css" }, outdir: app,
  splitting: true, chunkNames: "part-[hash]", plugins: [startInOneFile("src/app/app.tsx"), laterEntries(startFiles), plainDescriptors], alias: { entities: "./src/app/character_references.ts" },
});
const compressed = (file) => gzipSync(readFileSync(file)).length;
/** The script and what it imports at once. */
const needed = new Set([Object.keys(made.metafile.outputs).find((file) => file.endsWith("app.js"))]);
for (const file of needed) {
  for (const { path, kind } of made.metafile.outputs[file].imports) if (kind === "import-statement") needed.add(path);
}
const start = [...needed, join(app, "style.css"), "src/app/public/index.html"].reduce((sum, file) => sum + compressed(file), 0);
if (start > START_MOST) throw new Error(`the app loads ${start} bytes at its start, but at most ${START_MOST} are allowed`);
console.log(`The app loads ${start} bytes at its start.`);
copyAutomerge(app);
// The SDK's encryption looks for these three beside its script.
await build({ ...options, entryPoints: { "keys-worker": join(sdk, "src/encryption/worker.ts"), "call-worker": join(sdk, "src/calls/worker.ts") }, outdir: app });
copyFileSync(join(sdk, "wasm/keys.wasm"), join(app, "keys.wasm"));
for (const file of writeEmoji(app)) made.metafile.inputs[file] = {};
for (const name of readdirSync("src/app/public")) copyFileSync(join("src/app/public", name), join(app, name));
writeFileSync(join(app, "licenses.txt"), notices(root, made.metafile).replace(/^\/\*!\n|\*\/\n$/g, ""));
appendFileSync(join(app, "licenses.txt"), `\n${readFileSync(join(sdk, "wasm/licenses.txt"), "utf8")}`);

// The service worker keeps these files. Another version of any of them makes another worker.
const files = readdirSync(app).sort();
const version = createHash("sha256");
for (const name of files) version.update(`${name}\0`).update(readFileSync(join(app, name)));
await build({
  ...options, entryPoints: { worker: "src/app/worker.ts" }, outdir: app, format: "iife",
  define: { FILES: JSON.stringify(files), VERSION: JSON.stringify(version.digest("hex").slice(0, 16)) },
});
