// Bundles parts of the tests that are written in TypeScript.
import { createRequire } from "node:module";
import { basename, dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const here = dirname(fileURLToPath(import.meta.url));
const sdk = join(here, "../../client-sdk/web");
export const require = createRequire(join(sdk, "package.json"));
export const dist = join(here, "../dist");

export const fakeDemo = () => bundled(join(here, "fake_demo.ts"));
/** Imports a module of the app that needs no browser. */
export const appModule = (name) => bundled(join(here, "../src/app", name));
export const consoleModule = (name) => bundled(join(here, "../src/console", name));
export const sdkModule = (name, plugins) => bundled(join(sdk, "src", name), plugins);
let realNodeModule;
export const realNode = () => (realNodeModule ??= bundled(join(sdk, "test/support/real_node.ts")));

/** The console chooses its language when it loads, so each language gets a bundle of its own. */
export async function consoleIn(language, modules) {
  const { outputFiles } = await require("esbuild").build({
    stdin: {
      contents: modules.map((name) => `export * from "./${name}";`).join(""),
      resolveDir: join(here, "../src/console"),
    },
    banner: {
      js: `const navigator = { language: "${language}" }, localStorage = { getItem() {} };
        const document = { documentElement: { dataset: {} } }, matchMedia = () => new EventTarget();`,
    },
    bundle: true,
    format: "esm",
    write: false,
  });
  return import(`data:text/javascript;base64,${Buffer.from(outputFiles[0].text).toString("base64")}`);
}

/** Returns a script for a page, as text. */
export async function pageScript(name) {
  const { outputFiles } = await require("esbuild").build({
    entryPoints: [join(here, name)], bundle: true, format: "esm", target: "es2022", write: false, logLevel: "warning",
    nodePaths: [join(sdk, "node_modules")],
  });
  return outputFiles[0].text;
}

async function bundled(source, plugins = []) {
  // Tests run at the same time, and none may import what another one is still writing.
  const outfile = join(sdk, ".test-out", `${basename(source, ".ts")}.${process.pid}.${plugins.length}.mjs`);
  await require("esbuild").build({
    entryPoints: [source], plugins,
    outfile, bundle: true, format: "esm", platform: "node", target: "node26", logLevel: "warning",
    nodePaths: [join(sdk, "node_modules")], external: ["ws"],
  });
  return import(pathToFileURL(outfile).href);
}
