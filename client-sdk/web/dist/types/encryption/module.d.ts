import type { KeysPort } from "./types.js";
/**
 * Starts the WebAssembly for the client. In a page it runs in a new worker; in Node and in workers it runs in the
 * calling thread.
 */
export declare function startKeys(): Promise<KeysPort>;
/** Starts the worker that encrypts frames. The client starts one for each encrypted call. */
export declare function startSealing(): unknown;
