/** Calls the WebAssembly. It has no state, so after a failure it is simply started again. */
import type { Keys } from "../../wasm/keys.ts";
import { asError, closedError, encryptionError } from "../errors.ts";
import type { EncryptionModule, KeysPort } from "./types.ts";

/** Codes that say nothing about the input. */
const PASSING = ["refresh_first", "not_ready", "no_keys", "crashed"];

export class Core {
  readonly #load: () => Promise<EncryptionModule>;
  #port: Promise<KeysPort> | undefined;
  #isClosed = false;

  constructor(load: () => Promise<EncryptionModule>) {
    this.#load = load;
  }

  /** Rejects with the code of the keys as the error's name, or with `not_loaded`. */
  async call<N extends keyof Keys>(name: N, input: Parameters<Keys[N]>[0]): Promise<ReturnType<Keys[N]>> {
    if (this.#isClosed) throw closedError();
    this.#port ??= this.#load().then((module) => module.startKeys());
    const starting = this.#port;
    let port: KeysPort | undefined;
    try {
      port = await starting;
      return (await port.call(name, input)) as ReturnType<Keys[N]>;
    } catch (error) {
      const [{ code }, { message }] = [error as { code?: unknown }, asError(error)];
      if (port !== undefined && typeof code === "string") throw encryptionError(code, message, PASSING.includes(code));
      if (this.#isClosed) throw closedError();
      if (this.#port === starting) this.#stop();
      throw encryptionError("not_loaded", `cannot run the encryption: ${message}`, true);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#stop();
  }

  #stop(): void {
    this.#port?.then((port) => port.close()).catch(() => {});
    this.#port = undefined;
  }
}

/** For `catch`: undefined if the keys have refused the input. Failures that may pass stay failures. */
export function ifRefused(thrown: unknown): undefined {
  const error = asError(thrown);
  if (error.temporary || error.name === "closed") throw error;
  return undefined;
}
