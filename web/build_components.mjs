// Bundles the app's conversation and list as `@folkmoot/react/web`. Usage: node build_components.mjs OUT
// The application brings React, the client and the hooks. Everything else is in the bundle, so that apps for phones install none of it.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { notices } from "../client-sdk/web/scripts/notices.mjs";
import { automergeAddress, copyAutomerge } from "./automerge.mjs";
import { writeEmoji } from "./emoji.mjs";
import { textTypes } from "./text_types.mjs";

const root = dirname(fileURLToPath(import.meta.url));
const require = createRequire(join(root, "../client-sdk/web/package.json"));
const [{ build }, { API, flattenDiagnosticMessage }] = [require("esbuild"), require("typescript/sync")];
const out = resolve(process.argv[2]);
const ENTRY = "src/components/index.tsx";
const options = { absWorkingDir: root, bundle: true, target: ["es2022", "chrome111", "firefox113", "safari16.4"], charset: "utf8", logLevel: "warning" };

/** Errors and groups must be instances of the application's classes. */
const sharedClient = {
  name: "shared client",
  setup: ({ onResolve }) => onResolve({ filter: /client-sdk\/web\/src\/(essentials|extras)\.ts$/ }, () => ({ path: "@folkmoot/client", external: true })),
};

/** What shows through a slot inherits from it. This gives it the page's variables back, where ours have the same names. */
function withPageVariables(css) {
  const names = [...new Set(css.match(/(?<=[{;]--)[\w-]+(?=:)/g))];
  const copy = (to, from) => names.map((name) => `${to}${name}:var(${from}${name})`).join(";");
  return `${css}:host{${copy("--folkmoot-page-", "--")}}slot{${copy("--", "--folkmoot-page-")}}`;
}

rmSync(out, { recursive: true, force: true });
mkdirSync(out, { recursive: true });
const styles = await build({ ...options, entryPoints: ["src/components/embedded.css"], minify: true, write: false });
const { metafile } = await build({
  ...options, entryPoints: [ENTRY], outdir: out, format: "esm", jsx: "automatic", splitting: true, chunkNames: "part-[hash]",
  external: ["react", "react-dom", "@folkmoot/react"], plugins: [sharedClient, automergeAddress], alias: { entities: "./src/app/character_references.ts" },
  define: { STYLES: JSON.stringify(withPageVariables(styles.outputFiles[0].text)) }, legalComments: "none", metafile: true,
});
for (const file of ["route.ts", "session.ts", "appearance.ts"]) {
  if (`src/app/${file}` in metafile.inputs) throw new Error(`a component imports ${file}, which only the app may use: see host.ts`);
}
// Only in the entry: bundlers warn about each file that has it.
writeFileSync(join(out, "index.js"), `"use client";\n${readFileSync(join(out, "index.js"), "utf8")}`);
copyAutomerge(out);
for (const file of writeEmoji(out)) metafile.inputs[file] = {};
// Next.js and webpack stop at the address of a file that the package lacks.
for (const file of readdirSync(out).filter((name) => name.endsWith(".js"))) {
  for (const [, name] of readFileSync(join(out, file), "utf8").matchAll(/\bURL\(\s*"([^"]+)",\s*import\.meta\.url/g)) {
    if (!existsSync(join(out, name))) throw new Error(`${file} names ${name}, which is not in the package`);
  }
}
writeFileSync(join(out, "licenses.txt"), notices(root, metafile).replace(/^\/\*!\n|\*\/\n$/g, ""));

using compiler = new API();
for (const [name, file] of [["index", ENTRY], ["props", "src/components/props.ts"]]) {
  const types = compiler.transpileDeclaration(readFileSync(join(root, file), "utf8"), { fileName: file, reportDiagnostics: true });
  for (const diagnostic of types.diagnostics ?? []) throw new Error(`${file}: ${flattenDiagnosticMessage(diagnostic, "\n")}`);
  writeFileSync(join(out, `${name}.d.ts`), types.outputText.replaceAll('.ts";', '.js";'));
}
const sources = Object.keys(metafile.inputs).filter((file) => file.startsWith("src/"));
writeFileSync(join(out, "texts.d.ts"), textTypes(compiler, sources.map((file) => join(root, file))));
