/** Work in the background, which ends with the client. */
import { fullJitter } from "../backoff.ts";
import { asError, canSucceedLater, type FolkmootError, LocalCode } from "../errors.ts";

/** Added to the pause for each failure in a row, up to a minute: some causes last for days. */
const PAUSE_STEP_MS = 500;

export class Timers {
  readonly #waiting = new Map<string, { readonly timer: ReturnType<typeof setTimeout>; readonly at: number }>();
  readonly #failed: (name: string, error: FolkmootError) => void;
  #isClosed = false;

  constructor(failed: (name: string, error: FolkmootError) => void) {
    this.#failed = failed;
  }

  /** Runs `work` after `ms`, unless work of this name is due earlier. It repeats it while that can help in this session. */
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

  close(): void {
    this.#isClosed = true;
    for (const { timer } of this.#waiting.values()) clearTimeout(timer);
  }
}

export const backOff = (attempt: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, fullJitter(Math.min(attempt, 3))));
