/** Automerge with its WebAssembly, which has 1.1 MB compressed. The app loads it when the user opens a note. */
import {
  applyChanges, change, clone, diff, getCursor, getCursorPosition, getHeads, getLastLocalChange, init, initializeWasm,
  load, save, splice, updateText,
} from "@automerge/automerge/slim";
import type { Automerge } from "../sdk_extras.ts";

export async function startAutomerge(): Promise<Automerge> {
  // In this form, the bundlers of other applications find the file and copy it.
  await initializeWasm(new URL("./automerge.wasm", import.meta.url).href);
  return {
    applyChanges, change, clone, diff, getCursor, getCursorPosition, getHeads, getLastLocalChange, init, load, save,
    splice, updateText,
  };
}
