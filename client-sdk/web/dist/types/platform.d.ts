import type { SocketConstructor } from "./session.js";
/** The platform's `Blob`. Programs whose compiler does not know it can use the package too. */
export type FileData = typeof globalThis extends {
    Blob: {
        prototype: infer T;
    };
} ? T : object;
/** The same for `AbortSignal`. */
export type Signal = typeof globalThis extends {
    AbortSignal: {
        prototype: infer T;
    };
} ? T : object;
/** Returns the WebSocket class of the platform: browsers, Deno, Bun and Node 22 or newer have one. */
export declare function platformSocket(): SocketConstructor | undefined;
/** Loads the WebSocket class of the package `ws`, for Node 20. Rejects if `ws` is not installed. */
export declare function packageSocket(): Promise<SocketConstructor>;
/**
 * Calls `check` when the user returns to the page or the device has a network again: a sleep or another network may
 * have ended the connection without a sign. Returns a function that stops this. Does nothing outside of browsers.
 */
export declare function onReturn(check: () => void): () => void;
/** Calls `freeze` before the browser freezes the page, and `resume` after it. Returns a function that stops this. */
export declare function onFreeze(freeze: () => void, resume: () => void): () => void;
/** Keeps a list for later visits, if the platform has a store. */
export declare function remember(key: string, list: readonly string[]): void;
/** Returns the list that `remember` kept, or an empty one. */
export declare function recall(key: string): string[];
/** Holds a lock with this name until this page is closed or the returned function is called. */
export declare function liveAs(name: string): () => void;
/** Returns the names of the locks that the pages of this site hold. */
export declare function livingTabs(): Promise<string[]>;
/** Lets the browser draw and answer the user before more work is done. */
export declare function pause(): Promise<void>;
