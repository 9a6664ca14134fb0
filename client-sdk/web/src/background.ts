/**
 * What the client does while a phone's app is in the background: it sends what waits, and then sleeps until the app is
 * in front again. Android runs no timers in the background, so events drive each step, and the timer only helps.
 */
import { BACKGROUND_MS } from "./limits.ts";

export interface BackgroundHooks {
  /** Sends what waits, and resolves when nothing is left. */
  flush(): Promise<unknown>;
  /** Ends the session and closes the store. */
  sleep(): void;
  /** The app is in front again. */
  wake(): void;
}

export class Background {
  /** How often the client has fallen asleep. */
  sleeps = 0;
  isAsleep = false;
  readonly #hooks: BackgroundHooks;
  /** Set while the client sends its last requests. */
  #leaving: { readonly end: number; readonly timer: ReturnType<typeof setTimeout> } | undefined;

  constructor(hooks: BackgroundHooks) {
    this.#hooks = hooks;
  }

  inFront(isInFront: boolean): void {
    if (isInFront) {
      this.cancel();
      this.isAsleep = false;
      return this.#hooks.wake();
    }
    if (this.isAsleep || this.#leaving !== undefined) return;
    const leaving = (this.#leaving = { end: Date.now() + BACKGROUND_MS, timer: setTimeout(() => this.#sleep(), BACKGROUND_MS) });
    void this.#hooks.flush().then(() => this.#leaving === leaving && this.#sleep());
  }

  /** Falls asleep if the time for the last requests is over. */
  checkTime(): void {
    if (this.#leaving !== undefined && Date.now() >= this.#leaving.end) this.#sleep();
  }

  /** Does not fall asleep. */
  cancel(): void {
    clearTimeout(this.#leaving?.timer);
    this.#leaving = undefined;
  }

  #sleep(): void {
    this.cancel();
    this.sleeps++;
    this.isAsleep = true;
    this.#hooks.sleep();
  }
}
