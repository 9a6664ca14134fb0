/** Timers and retries. The backoff is exponential with full jitter (Brooker, "Exponential Backoff and Jitter", 2015). */
import { asError, type FolkmootError } from "./errors.ts";
import { BACKOFF_BASE_MS, BACKOFF_CAP_MS } from "./limits.ts";

/** Returns the milliseconds to wait before the retry number `attempt` (0, 1, …); `random` returns numbers in [0, 1). */
export function fullJitter(attempt: number, random: () => number = Math.random): number {
  const ceiling = Math.min(BACKOFF_CAP_MS, BACKOFF_BASE_MS * 2 ** Math.min(attempt, 16));
  return Math.floor(random() * ceiling);
}

/** Waits until `work` has succeeded or failed, but no longer than this many milliseconds. */
export async function atMost(ms: number, work: Promise<unknown>): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  await Promise.race([work.catch(() => {}), new Promise((resolve) => (timer = setTimeout(resolve, ms)))]);
  clearTimeout(timer);
}

export const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Like `setTimeout`, but the timer does not keep a Node process alive. */
export function backgroundTimeout(run: () => unknown, ms: number): ReturnType<typeof setTimeout> {
  const timer = setTimeout(run, ms);
  (timer as { unref?: () => void }).unref?.();
  return timer;
}

/** Repeats `work` until it succeeds. After a failure, `delay` returns the milliseconds to wait, or undefined to give up. */
export async function withRetries<T>(
  work: () => Promise<T>, delay: (error: FolkmootError, failures: number) => number | undefined,
): Promise<T> {
  for (let failures = 1; ; failures++) {
    try {
      return await work();
    } catch (error) {
      const ms = delay(asError(error), failures);
      if (ms === undefined) throw error;
      await sleep(ms);
    }
  }
}

/** A wait that other code can end early. */
export class Sleeper {
  /** Ends the latest `sleep`. */
  wake = (): void => {};

  /** Resolves at the next `wake`, or after `ms` if that is given. */
  sleep(ms?: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = ms === undefined ? undefined : setTimeout(resolve, ms);
      this.wake = () => {
        clearTimeout(timer);
        resolve();
      };
    });
  }
}
