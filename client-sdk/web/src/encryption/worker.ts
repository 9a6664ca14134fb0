/**
 * The worker that runs the WebAssembly for a page. A change in a large group takes too long for the page's main thread.
 */
import { startInThread } from "./in_thread.ts";
import type { KeysPort } from "./types.ts";

export interface WorkerCall {
  readonly id: number;
  readonly wasm: string;
  readonly name: string;
  readonly input: unknown;
}

export interface WorkerAnswer {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: { readonly code: unknown; readonly message: string };
}

let port: Promise<KeysPort> | undefined;

addEventListener("message", async ({ data: { id, wasm, name, input } }: MessageEvent<WorkerCall>) => {
  try {
    port ??= startInThread(new URL(wasm));
    postMessage({ id, value: await (await port).call(name, input) } satisfies WorkerAnswer);
  } catch (error) {
    const { code, message } = error as Error & { code?: unknown };
    postMessage({ id, error: { code, message } } satisfies WorkerAnswer);
  }
});
