import type { KeysPort } from "./types.js";
/** The client calls this. Pages get a worker; Node and other workers use their own thread. */
export declare function startKeys(): Promise<KeysPort>;
/** The client calls this for each call. */
export declare function startSealing(): unknown;
