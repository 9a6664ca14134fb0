/** Schedules and retries background work, which ends when the client closes. */
import { fullJitter, sleep } from "../backoff.ts";
import { asError, canSucceedLater, type FolkmootError, LocalCode } from "../errors.ts";

/** Milliseconds added to the pause for each failure in a row, up to a minute: some causes last for days. */
const PAUSE_STEP_MS = 500;

const SLOW_FAILURE_MS = 2_000;
const FAIL_FAST_MS = 10_000;
const POLL_MIN_MS = 2_000;
const POLL_MAX_MS = 900_000;

export class Timers {
  readonly #slowFailures = new Map<string, unknown>();
  readonly #waiting = new Map<string, { readonly timer: ReturnType<typeof setTimeout>; readonly at: number }>();
  readonly #failed: (name: string, error: FolkmootError) => void;
  #isClosed = false;

  constructor(failed: (name: string, error: FolkmootError) => void) {
    this.#failed = failed;
  }

  /**
   * Runs `work` after `ms`, unless work with this name is already due earlier. Retries it with backoff after a
   * temporary error, but not after a disconnect.
   */
  run(name: string, ms: number, work: () => Promise<unknown>, failures = 0): void {
    const [waiting, at] = [this.#waiting.get(name), performance.now() + ms];
    if (this.#isClosed || (waiting !== undefined && waiting.at <= at)) return;
    clearTimeout(waiting?.timer);
    const timer = setTimeout(() => {
      this.#waiting.delete(name);
      work().catch((thrown) => {
        const error = asError(thrown);
        this.#failed(name, error);
        if (!canSucceedLater(error) || error.code === LocalCode.Disconnected) return;
        const pause = fullJitter(failures) + Math.min(failures, 120) * PAUSE_STEP_MS;
        this.run(name, Math.max(error.retryAfterMs, pause), work, failures + 1);
      });
    }, ms);
    this.#waiting.set(name, { timer, at });
  }

  /**
   * Runs `work`. After a slow failure, calls with the same name fail at once for a while, so that not every message
   * waits for the same failure.
   */
  async unlessSlow<T>(name: string, work: () => Promise<T>): Promise<T> {
    if (this.#slowFailures.has(name)) throw this.#slowFailures.get(name);
    const start = performance.now();
    try {
      return await work();
    } catch (error) {
      if (performance.now() - start > SLOW_FAILURE_MS && asError(error).code !== LocalCode.Disconnected) {
        this.#slowFailures.set(name, error);
        this.run(`ask for ${name} again`, FAIL_FAST_MS, async () => this.#slowFailures.delete(name));
      }
      throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const { timer } of this.#waiting.values()) clearTimeout(timer);
  }
}

/**
 * Returns the interval for polling the node. Polling is needed because the node drops pushes for a slow client, and
 * does not push some changes at all. `since` is the `performance.now()` at which a user began to wait; the interval
 * grows with that wait.
 */
export const pollInterval = (since = -Infinity): number =>
  Math.min(Math.max((performance.now() - since) / 10, POLL_MIN_MS), POLL_MAX_MS);

/** A short random pause before the next attempt of a request that has lost a race, in milliseconds. */
export const backOffMs = (attempt: number): number => fullJitter(Math.min(attempt, 3));
export const backOff = (attempt: number): Promise<void> => sleep(backOffMs(attempt));
