/** Exponential backoff with full jitter (Brooker, "Exponential Backoff and Jitter", 2015). */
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
