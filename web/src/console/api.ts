/** Reads from the admin API and keeps the answers fresh; sends changes. */
import { useEffect, useRef, useState } from "react";
import { call, messageOf, statusOf } from "./http.ts";
import { ADMIN, checkSession } from "./session.ts";

export const REFRESH_MS = 5_000;

/** Builds a path, and escapes what is put into it. */
export const path = (parts: TemplateStringsArray, ...values: (string | number)[]): string => String.raw({ raw: parts }, ...values.map(encodeURIComponent));

/** Calls the admin API without a change. With a body it sends a POST. */
export async function ask<T>(route: string, body?: object): Promise<T> {
  try {
    return await call<T>(ADMIN + route, body);
  } catch (error) {
    if (statusOf(error) === 401 || statusOf(error) === 403) void checkSession();
    throw error;
  }
}

/** One function for each answer on the page: it fetches the answer again. */
const readers = new Set<() => void>();

/** Calls `read` after each change. Returns the function that ends this. */
export function afterChanges(read: () => void): () => void {
  readers.add(read);
  return () => void readers.delete(read);
}

/** Sends a change, and then refreshes the page. A change that failed may have happened too. */
export async function change<T>(route: string, body: object = {}): Promise<T> {
  try {
    return await ask<T>(route, body);
  } finally {
    for (const read of readers) read();
  }
}

export interface Answer<T> {
  /** The newest answer. It stays while the node fails to give a newer one. */
  readonly value?: T | undefined;
  readonly receivedAt?: number | undefined;
  readonly error?: string;
  readonly isMissing?: boolean;
}

/** Fetches a route, if there is one: at once, after each change, and regularly while the page is visible if `isLive`. */
export function useAnswer<T>(route: string | undefined, isLive = true): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T> & { route?: string }>({});
  useEffect(() => {
    if (route === undefined) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    let newest = 0;
    const read = async (): Promise<void> => {
      clearTimeout(timer);
      const turn = ++newest;
      let mayPass = false;
      try {
        const value = await ask<T>(route);
        if (turn === newest) setAnswer({ route, value, receivedAt: Date.now() });
      } catch (error) {
        const status = statusOf(error) ?? 0;
        mayPass = status === 0 || status >= 429;
        const failure = { route, error: messageOf(error), isMissing: status === 404 };
        if (turn === newest) setAnswer((before) => (before.route === route && mayPass ? { ...before, ...failure } : failure));
      }
      if (turn === newest && (isLive || mayPass)) timer = setTimeout(readIfVisible, REFRESH_MS);
    };
    const readIfVisible = (): void => void (document.hidden || read());
    void read();
    readers.add(read);
    document.addEventListener("visibilitychange", readIfVisible);
    return () => {
      newest++;
      clearTimeout(timer);
      readers.delete(read);
      document.removeEventListener("visibilitychange", readIfVisible);
    };
  }, [route, isLive]);
  return answer.route === route ? answer : {};
}

export interface Work {
  readonly isBusy: boolean;
  readonly error: string | undefined;
  /** Does nothing while earlier work runs. */
  run(work: () => Promise<unknown>): void;
}

/** The state of what a button starts. */
export function useWork(): Work {
  const [state, setState] = useState<{ isBusy: boolean; error?: string }>({ isBusy: false });
  const isRunning = useRef(false);
  const run = (work: () => Promise<unknown>): void => {
    if (isRunning.current) return;
    isRunning.current = true;
    setState({ isBusy: true });
    void work()
      .then(() => setState({ isBusy: false }), (error: unknown) => setState({ isBusy: false, error: messageOf(error) }))
      .finally(() => (isRunning.current = false));
  };
  return { isBusy: state.isBusy, error: state.error, run };
}
