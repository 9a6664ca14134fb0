/** The default platform: browsers, Node, Deno and Bun. Also the locks and events with which tabs work together. */
import { FolkmootError, LocalCode } from "../errors.ts";
import { AWAY_CHECK_MS, AWAY_MS } from "../limits.ts";
import type { SocketConstructor } from "../session.ts";
import type { Platform, SmallValues } from "./platform.ts";

export const browserPlatform: Platform = {
  carriers: ["websocket", "webtransport", "http"],
  get values() {
    // Without `--localstorage-file`, Node has only a hidden getter, which prints a warning.
    const { get, enumerable } = Object.getOwnPropertyDescriptor(globalThis, "localStorage") ?? {};
    return get !== undefined && !enumerable ? undefined : (globalThis as { localStorage?: SmallValues }).localStorage;
  },
  async webSocket() {
    const { WebSocket } = globalThis as { WebSocket?: SocketConstructor };
    if (WebSocket !== undefined) return WebSocket;
    throw new FolkmootError(LocalCode.Closed, "no_websocket", "this platform has no WebSocket: pass a class as the option `WebSocket`", false);
  },
  fillRandom(bytes) {
    if (!("crypto" in globalThis)) throw new TypeError("this platform has no random numbers: pass `platform`, see `nativePlatform`");
    crypto.getRandomValues(bytes as Uint8Array<ArrayBuffer>);
  },
  // A hidden page keeps its session.
  watch(listener) {
    const ends = [onAway((isAway) => listener.away(isAway)), onReturn(() => listener.check())];
    return () => ends.forEach((end) => end());
  },
};

/**
 * Calls `check` when the user returns to the page or the device has a network again: a sleep or another network may
 * have ended the connection without a sign. Returns a function that stops this. Does nothing outside of browsers.
 */
function onReturn(check: () => void): () => void {
  const platform: { document?: Document; addEventListener?: EventTarget["addEventListener"] } = globalThis;
  const page = platform.document;
  const ended = new AbortController();
  const { signal } = ended;
  page?.addEventListener?.("visibilitychange", () => page.visibilityState === "visible" && check(), { signal });
  platform.addEventListener?.("online", check, { signal });
  return () => ended.abort();
}

/** What users do with a mouse, a finger, a keyboard, dictation or a screen reader. Pages also scroll by themselves. */
const INPUT_EVENTS = ["pointerdown", "pointermove", "wheel", "keydown", "input", "click"];

/**
 * Reports whether the user is away: the page is hidden, or has had no input for `AWAY_MS`. Opening or showing the page
 * counts as input. Returns a function that stops this. Does nothing outside of browsers.
 */
function onAway(report: (isAway: boolean) => void): () => void {
  const page = (globalThis as { document?: Document }).document;
  if (page?.addEventListener === undefined) return () => {};
  let lastInput = Date.now();
  let lastPointer = "";
  // Timers stand still while the device sleeps, so the clock decides. Somebody may also set it back.
  const check = (): void => report(page.visibilityState === "hidden" || Math.abs(Date.now() - lastInput) >= AWAY_MS);
  const noteInput = (event: Event): void => {
    if (event.type === "pointermove") {
      // Some browsers report a move when the page changes under a resting pointer.
      const pointer = `${(event as PointerEvent).screenX} ${(event as PointerEvent).screenY}`;
      if (pointer === lastPointer) return;
      lastPointer = pointer;
    }
    lastInput = Date.now();
    check();
  };
  const names = [...INPUT_EVENTS, "visibilitychange"];
  for (const name of names) page.addEventListener(name, noteInput, { capture: true, passive: true });
  // Some browsers close a page without hiding it first.
  const leave = (): void => report(true);
  page.defaultView?.addEventListener("pagehide", leave);
  const timer = setInterval(check, AWAY_CHECK_MS);
  check();
  return () => {
    clearInterval(timer);
    page.defaultView?.removeEventListener("pagehide", leave);
    for (const name of names) page.removeEventListener(name, noteInput, { capture: true });
  };
}

/** Calls `freeze` before the browser freezes the page, and `resume` after it. Returns a function that stops this. */
export function onFreeze(freeze: () => void, resume: () => void): () => void {
  const page = (globalThis as { document?: Document }).document;
  const ended = new AbortController();
  page?.addEventListener?.("freeze", freeze, { signal: ended.signal });
  page?.addEventListener?.("resume", resume, { signal: ended.signal });
  return () => ended.abort();
}

/** @internal */
export function locks(): LockManager | undefined {
  return (globalThis as { navigator?: { locks?: LockManager } }).navigator?.locks;
}

/** Holds a lock with this name until this page is closed or the returned function is called. Others can hold it too. */
export function liveAs(name: string): () => void {
  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  locks()?.request(name, { mode: "shared" }, () => released).catch(() => {}); // the browser refuses locks
  return release;
}

/** Returns the names of the locks that the pages of this site hold. */
export async function livingTabs(): Promise<string[]> {
  const state = await locks()?.query();
  return (state?.held ?? []).map((lock) => lock.name ?? "");
}
