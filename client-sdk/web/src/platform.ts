/** What this client uses of its platform: a WebSocket, and events of the page. */
import { FolkmootError, LocalCode } from "./errors.ts";
import type { SocketConstructor } from "./session.ts";

/** The platform's `Blob`. Programs whose compiler does not know it can use the package too. */
export type FileData = typeof globalThis extends { Blob: { prototype: infer T } } ? T : object;
/** The same for `AbortSignal`. */
export type Signal = typeof globalThis extends { AbortSignal: { prototype: infer T } } ? T : object;

/** Returns the WebSocket class of the platform: browsers, Deno, Bun and Node 22 or newer have one. */
export function platformSocket(): SocketConstructor | undefined {
  const platform: { WebSocket?: SocketConstructor } = globalThis;
  return platform.WebSocket;
}

/** Loads the WebSocket class of the package `ws`, for Node 20. Rejects if `ws` is not installed. */
export async function packageSocket(): Promise<SocketConstructor> {
  try {
    // `as string` keeps the package's types out of this program; bundlers still see its name.
    const { WebSocket } = (await import("ws" as string)) as { WebSocket: SocketConstructor };
    return WebSocket;
  } catch {
    const help = 'install the package "ws", or pass a WebSocket class as the option `WebSocket`';
    throw new FolkmootError(LocalCode.Closed, "no_websocket", `this platform has no WebSocket: ${help}`, false);
  }
}

/**
 * Calls `check` when the user returns to the page or the device has a network again: a sleep or another network may
 * have ended the connection without a sign. Returns a function that stops this. Does nothing outside of browsers.
 */
export function onReturn(check: () => void): () => void {
  const platform: { document?: Document; addEventListener?: EventTarget["addEventListener"] } = globalThis;
  const page = platform.document;
  const ended = new AbortController();
  const { signal } = ended;
  page?.addEventListener?.("visibilitychange", () => page.visibilityState === "visible" && check(), { signal });
  platform.addEventListener?.("online", check, { signal });
  return () => ended.abort();
}

/** Calls `freeze` before the browser freezes the page, and `resume` after it. Returns a function that stops this. */
export function onFreeze(freeze: () => void, resume: () => void): () => void {
  const page = (globalThis as { document?: Document }).document;
  const ended = new AbortController();
  page?.addEventListener?.("freeze", freeze, { signal: ended.signal });
  page?.addEventListener?.("resume", resume, { signal: ended.signal });
  return () => ended.abort();
}

interface Storage {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
}

/** Keeps a list for later visits, if the platform has a store. */
export function remember(key: string, list: readonly string[]): void {
  try {
    (globalThis as { localStorage?: Storage }).localStorage?.setItem(key, JSON.stringify(list));
  } catch {
    // The user or the browser forbids it, or there is no space.
  }
}

/** Returns the list that `remember` kept, or an empty one. */
export function recall(key: string): string[] {
  try {
    const text = (globalThis as { localStorage?: Storage }).localStorage?.getItem(key);
    const list: unknown = JSON.parse(text ?? "[]");
    return Array.isArray(list) ? list.filter((item) => typeof item === "string") : [];
  } catch {
    return [];
  }
}

/** @internal */
export function locks(): LockManager | undefined {
  return (globalThis as { navigator?: { locks?: LockManager } }).navigator?.locks;
}

/** Holds a lock with this name until this page is closed or the returned function is called. */
export function liveAs(name: string): () => void {
  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  locks()?.request(name, () => released).catch(() => {}); // the browser refuses locks
  return release;
}

/** Returns the names of the locks that the pages of this site hold. */
export async function livingTabs(): Promise<string[]> {
  const state = await locks()?.query();
  return (state?.held ?? []).map((lock) => lock.name ?? "");
}

/** Lets the browser draw and answer the user before more work is done. */
export function pause(): Promise<void> {
  const { scheduler } = globalThis as { scheduler?: { yield?: () => Promise<void> } };
  return scheduler?.yield?.() ?? new Promise((resolve) => setTimeout(resolve));
}
