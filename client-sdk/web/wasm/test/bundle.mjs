import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

export const wasm = readFileSync(new URL("../keys.wasm", import.meta.url));

/** A module of this folder with all that it imports, since Node 20 reads no TypeScript. */
export async function bundle(name) {
  const entryPoints = [fileURLToPath(new URL(name, import.meta.url))];
  return (await build({ entryPoints, bundle: true, format: "esm", write: false })).outputFiles[0].text;
}

export async function load(name) {
  return import(`data:text/javascript,${encodeURIComponent(`${await bundle(name)}//# sourceURL=${name}`)}`);
}
