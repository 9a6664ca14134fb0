/** Connects the SDK's events with React. */
import { useCallback, useEffect, useRef, useState, useSyncExternalStore } from "react";

interface Source<Events> {
  on<K extends keyof Events>(name: K, listener: (event: Events[K]) => void): () => void;
}

/** Hidden pages have no frames, but their title shows what is new. */
const FRAME_MOST_MS = 100;

/** Calls `work` before the next frame. */
function beforeFrame(work: () => void): void {
  const run = (): void => {
    clearTimeout(timer);
    cancelAnimationFrame(frame);
    work();
  };
  const timer = setTimeout(run, FRAME_MOST_MS);
  const frame = requestAnimationFrame(run);
}

/**
 * Renders the component again after these events, once for all that happen within a frame. `names` must not change. The
 * SDK's maps and lists can be read during the render.
 */
export function useEvents<Events>(source: Source<Events> | undefined, ...names: (keyof Events)[]): number {
  const version = useRef(0);
  const subscribe = useCallback((changed: () => void) => {
    let isAsked = false;
    const heard = (): void => {
      if (isAsked) return;
      isAsked = true;
      beforeFrame(() => {
        isAsked = false;
        version.current++;
        changed();
      });
    };
    version.current++; // something may have happened between the render and now
    const ends = names.map((name) => source?.on(name, heard));
    return () => ends.forEach((end) => end?.());
  }, [source]);
  return useSyncExternalStore(subscribe, () => version.current);
}

const RETRY_FIRST_MS = 2_000;
const RETRY_MOST_MS = 60_000;

/**
 * Loads something again whenever `key` changes, and after a temporary error, such as a lost connection. While it loads,
 * the value of before stays.
 */
export function useLoaded<T>(load: () => Promise<T>, key: unknown): { value: T | undefined; error: Error | undefined } {
  const [state, set] = useState<{ value: T | undefined; error: Error | undefined }>({ value: undefined, error: undefined });
  const latest = useRef(load);
  latest.current = load;
  useEffect(() => {
    let current = true;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const attempt = (wait: number): void => void latest.current().then(
      (value) => current && set({ value, error: undefined }),
      (error: Error & { temporary?: boolean }) => {
        if (!current) return;
        set({ value: undefined, error });
        if (error.temporary === true) timer = setTimeout(() => attempt(Math.min(2 * wait, RETRY_MOST_MS)), wait);
      },
    );
    attempt(RETRY_FIRST_MS);
    return () => {
      current = false;
      clearTimeout(timer);
    };
  }, [key]);
  return state;
}

/** Whether the page has at most this width. */
export function useMedia(query: string): boolean {
  const subscribe = useCallback((changed: () => void) => {
    const media = matchMedia(query);
    media.addEventListener("change", changed);
    return () => media.removeEventListener("change", changed);
  }, [query]);
  return useSyncExternalStore(subscribe, () => matchMedia(query).matches);
}

export const PHONE = "(max-width: 720px)";
export const TOUCH = "(hover: none) and (pointer: coarse)";

/** Whether a field that gets the focus opens a keyboard, which covers half of the page. */
export const hasScreenKeyboard = (): boolean => matchMedia(`${PHONE}, ${TOUCH}`).matches;

/** Whether the user looks at the page. A forgotten page must mark nothing as read, or the user's phone stays silent. */
export function useLooking(client: Source<{ away: boolean }> & { readonly away: boolean }): boolean {
  const subscribe = useCallback((changed: () => void) => client.on("away", changed), [client]);
  return useSyncExternalStore(subscribe, () => !client.away);
}

/** Only the events are reliable: a page in a frame, or without a window, denies that it has the focus. */
let isBlurred = false;

/** Whether the user has turned away, or works in another window. */
export const isElsewhere = (client: { readonly away: boolean }): boolean => client.away || isBlurred;

function onFocusChange(changed: (event: Event) => void): () => void {
  addEventListener("focus", changed);
  addEventListener("blur", changed);
  return () => {
    removeEventListener("focus", changed);
    removeEventListener("blur", changed);
  };
}

// A frame in the page also takes the focus from the window, but not from the document.
if (typeof addEventListener === "function") onFocusChange(({ type }) => (isBlurred = type === "blur" && !document.hasFocus()));

/** As `useLooking`, and the window has the focus: only then is the screen read. */
export function useReading(client: Parameters<typeof useLooking>[0]): boolean {
  const hasFocus = useSyncExternalStore(onFocusChange, () => !isBlurred);
  return useLooking(client) && hasFocus;
}
