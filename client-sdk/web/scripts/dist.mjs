// Builds the files of dist/ in memory: the client as one module, the same for React Native, the encryption, and their types.
import { readFileSync } from "node:fs";
import { basename, dirname, join, posix, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import ts from "typescript";
import { notices } from "./notices.mjs";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");

const nativeInflate = {
  name: "native-inflate",
  setup: (bundler) => bundler.onResolve({ filter: /^\.\/inflate\.ts$/ }, () => ({ path: join(root, "src/inflate_native.ts") })),
};

/** Returns the content of each file by its path in dist/. */
export async function distFiles() {
  const files = new Map([
    // Only a Node without WebSocket loads `ws`.
    ...(await javascript("folkmoot.js", { external: ["ws"], sourcemap: "linked" })),
    // Metro follows every import, also one that never runs, and `ws` needs the modules of Node.
    ...(await javascript("react-native.js", { alias: { ws: "./scripts/without-ws.mjs" }, plugins: [nativeInflate] })),
    ...(await javascript("encryption.js", { entryPoints: ["src/encryption/module.ts"] })),
    ...(await javascript("keys-worker.js", { entryPoints: ["src/encryption/worker.ts"] })),
    ...(await javascript("call-worker.js", { entryPoints: ["src/calls/worker.ts"] })),
    ["keys.wasm", readFileSync(join(root, "wasm/keys.wasm"))],
    ["keys-licenses.txt", readFileSync(join(root, "wasm/licenses.txt"))],
  ]);
  files.set("encryption.d.ts", 'export * from "./types/encryption/module.js";\n');
  files.set("folkmoot.d.ts", 'export * from "./types/index.js";\n');
  for (const [name, text] of declarations("encryption/module.ts", declarations("index.ts"))) files.set(`types/${name}`, text);
  return files;
}

async function javascript(name, options) {
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: ["src/index.ts"],
    outfile: `dist/${name}`,
    bundle: true, format: "esm", platform: "neutral", mainFields: ["module", "main"], target: "es2022",
    legalComments: "none", charset: "utf8", logLevel: "warning",
    metafile: true, write: false, ...options,
  });
  const contents = new Map(outputFiles.map(({ path, text }) => [basename(path), text]));
  const [code, ...sourceMap] = contents.get(name).split(/^(?=\/\/# sourceMappingURL=)/m);
  contents.set(name, [code, notices(root, metafile), ...sourceMap].join(""));
  return contents;
}

/** Returns the declarations of a source file and of all the files that they import. */
function declarations(entry, found = new Map()) {
  const { outputText, diagnostics } = ts.transpileDeclaration(readFileSync(join(root, "src", entry), "utf8"), {
    fileName: entry,
    reportDiagnostics: true,
    compilerOptions: { target: "ES2022", strict: true, isolatedDeclarations: true, stripInternal: true },
  });
  for (const { messageText } of diagnostics) throw new Error(`src/${entry}: ${ts.flattenDiagnosticMessageText(messageText, "\n")}`);
  const imports = /(?<= from ")(\.[^"]+)\.ts(?=")/g;
  found.set(entry.replace(/\.ts$/, ".d.ts"), outputText.replace(imports, "$1.js"));
  for (const [, path] of outputText.matchAll(imports)) {
    const next = posix.join(posix.dirname(entry), `${path}.ts`);
    if (!found.has(next.replace(/\.ts$/, ".d.ts"))) declarations(next, found);
  }
  return found;
}
