// Builds the files of dist/ in memory: the client as one module, the same for React Native, the encryption, and their types.
import { readFileSync } from "node:fs";
import { basename, dirname, join, posix, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { API, flattenDiagnosticMessage, ScriptTarget } from "typescript/sync";
import { notices } from "./notices.mjs";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "..");

const nativeInflate = {
  name: "native-inflate",
  setup: (bundler) => bundler.onResolve({ filter: /^\.\/inflate\.ts$/ }, () => ({ path: join(root, "src/inflate_native.ts") })),
};

/** Returns the content of each file by its path in dist/. */
export async function distFiles() {
  const files = new Map([
    ...(await javascript("folkmoot.js", { sourcemap: "linked" })),
    ...(await javascript("react-native.js", { plugins: [nativeInflate] })),
    ...(await javascript("encryption.js", { entryPoints: ["src/encryption/module.ts"] })),
    ...(await javascript("keys-worker.js", { entryPoints: ["src/encryption/worker.ts"] })),
    ...(await javascript("call-worker.js", { entryPoints: ["src/calls/worker.ts"] })),
    ["keys.wasm", readFileSync(join(root, "wasm/keys.wasm"))],
    ["keys-licenses.txt", readFileSync(join(root, "wasm/licenses.txt"))],
  ]);
  files.set("encryption.d.ts", 'export * from "./types/encryption/module.js";\n');
  files.set("folkmoot.d.ts", 'export * from "./types/index.js";\n');
  using compiler = new API();
  for (const [name, text] of declarations(compiler, "encryption/module.ts", declarations(compiler, "index.ts"))) files.set(`types/${name}`, text);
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
function declarations(compiler, entry, found = new Map()) {
  const { outputText, diagnostics = [] } = compiler.transpileDeclaration(readFileSync(join(root, "src", entry), "utf8"), {
    fileName: entry,
    reportDiagnostics: true,
    compilerOptions: { target: ScriptTarget.ES2022, strict: true, isolatedDeclarations: true, stripInternal: true },
  });
  for (const diagnostic of diagnostics) throw new Error(`src/${entry}: ${flattenDiagnosticMessage(diagnostic, "\n")}`);
  const imports = /(?<= from ")(\.[^"]+)\.ts(?=")/g;
  found.set(entry.replace(/\.ts$/, ".d.ts"), outputText.replace(imports, "$1.js"));
  for (const [, path] of outputText.matchAll(imports)) {
    const next = posix.join(posix.dirname(entry), `${path}.ts`);
    if (!found.has(next.replace(/\.ts$/, ".d.ts"))) declarations(compiler, next, found);
  }
  return found;
}
