/** Runs the WebAssembly in the calling thread. */
import { loadKeys } from "../../wasm/keys.ts";
import { nodeFiles } from "../platform/node_files.ts";
import type { KeysPort } from "./types.ts";

async function read(address: URL): Promise<Uint8Array<ArrayBuffer>> {
  const files = nodeFiles();
  if (files !== undefined && address.protocol === "file:") return new Uint8Array(await files.readFile(address));
  const response = await fetch(address);
  if (!response.ok) throw new Error(`${address} answers with status ${response.status}`);
  return new Uint8Array(await response.arrayBuffer());
}

export async function startInThread(wasm: URL): Promise<KeysPort> {
  const keys = await loadKeys(await read(wasm));
  return { call: async (name, input) => keys[name as keyof typeof keys](input as never), close: () => {} };
}
