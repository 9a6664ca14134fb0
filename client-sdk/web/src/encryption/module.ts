/**
 * The entry point `@folkmoot/client/encryption`. Bundlers find the three files beside it by these exact forms of `new
 * URL`.
 */
import { startInThread } from "./in_thread.ts";
import type { KeysPort } from "./types.ts";
import type { WorkerAnswer, WorkerCall } from "./worker.ts";

/**
 * Starts the WebAssembly for the client. In a page it runs in a new worker; in Node and in workers it runs in the
 * calling thread.
 */
export async function startKeys(): Promise<KeysPort> {
  const wasm = new URL("./keys.wasm", import.meta.url);
  if (!("document" in globalThis && "Worker" in globalThis)) return startInThread(wasm);
  const worker = new Worker(new URL("./keys-worker.js", import.meta.url), { type: "module" });
  const calls = new Map<number, { resolve(value: unknown): void; reject(error: Error): void }>();
  let lastId = 0;
  let ended: Error | undefined;
  const end = (why: string): void => {
    ended = new Error(why);
    worker.terminate();
    for (const { reject } of calls.values()) reject(ended);
    calls.clear();
  };
  worker.onerror = (event) => end(event.message || "cannot load keys-worker.js");
  worker.onmessage = ({ data: { id, value, error } }: MessageEvent<WorkerAnswer>) => {
    if (error === undefined) calls.get(id)?.resolve(value);
    else calls.get(id)?.reject(Object.assign(new Error(error.message), { code: error.code }));
    calls.delete(id);
  };
  return {
    call: (name, input) =>
      new Promise((resolve, reject) => {
        if (ended !== undefined) throw ended;
        worker.postMessage({ id: ++lastId, wasm: wasm.href, name, input } satisfies WorkerCall);
        calls.set(lastId, { resolve, reject });
      }),
    close: () => end("the worker was stopped"),
  };
}

/** Starts the worker that encrypts frames. The client starts one for each encrypted call. */
export function startSealing(): unknown {
  return new Worker(new URL("./call-worker.js", import.meta.url), { type: "module" });
}
