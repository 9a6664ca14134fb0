import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** Puts the WebAssembly of automerge beside the scripts in a folder. Its license is that of their JavaScript. */
export function copyAutomerge(folder) {
  copyFileSync(new URL("node_modules/@automerge/automerge/dist/automerge.wasm", import.meta.url), join(folder, "automerge.wasm"));
}

/** A plugin that lets automerge's default address name that copy. Other bundlers follow the address although it is unused. */
export const automergeAddress = {
  name: "automerge address",
  setup: ({ onLoad }) => onLoad({ filter: /[\\/]web[\\/]automerge_wasm\.js$/ }, ({ path }) => ({
    contents: readFileSync(path, "utf8").replace("'automerge_wasm_bg.wasm'", '"./automerge.wasm"'),
  })),
};
