import { copyFileSync } from "node:fs";
import { join } from "node:path";

/** Puts the WebAssembly of automerge beside the scripts in a folder. Its license is that of their JavaScript. */
export function copyAutomerge(folder) {
  copyFileSync(new URL("node_modules/@automerge/automerge/dist/automerge.wasm", import.meta.url), join(folder, "automerge.wasm"));
}
