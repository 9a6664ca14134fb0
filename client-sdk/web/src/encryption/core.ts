/** Calls the WebAssembly. It has no state, so after a failure it is simply started again. */
import type { Keys } from "../../wasm/keys.ts";
import { asError, closedError, encryptionError } from "../errors.ts";
import type { EncryptionModule, KeysPort } from "./types.ts";

/** The error codes that are temporary, because they do not mean that the input is wrong. */
const TEMPORARY_CODES = ["refresh_first", "not_ready", "no_keys", "crashed"];

export class Core {
  readonly #load: () => Promise<EncryptionModule>;
  #port: Promise<KeysPort> | undefined;
  #isClosed = false;

  constructor(load: () => Promise<EncryptionModule>) {
    this.#load = load;
  }

  /**
   * Calls a function of the WebAssembly module. Rejects with an error whose name is the module's error code, or
   * `not_loaded` if the module cannot run.
   */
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
      if (port !== undefined && typeof code === "string")
        throw encryptionError(code, message, TEMPORARY_CODES.includes(code));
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

/**
 * A handler for `catch`. Returns undefined if the WebAssembly module has refused the input, and rethrows if the error
 * is temporary or the client is closed.
 */
export function ifRefused(thrown: unknown): undefined {
  const error = asError(thrown);
  if (error.temporary || error.name === "closed") throw error;
  return undefined;
}
