/** Tells a thread that is open, or about to open, which reply to show and whether to focus the composer. */
import { Emitter } from "../sdk.ts";

export interface ThreadTarget {
  readonly group: string;
  readonly root: number;
  /** The reply to show and mark. */
  readonly seq?: number | undefined;
  /** The composer gets the focus, even if that opens a keyboard. */
  readonly isAnswering?: boolean;
}

class ThreadTargets extends Emitter<{ change: undefined }> {
  #target: ThreadTarget | undefined;

  /** Stores the target. Call this before opening the thread. */
  set(target: ThreadTarget): void {
    this.#target = target;
    this.emit("change", undefined);
  }

  /** Returns the stored target and clears it, if it belongs to this thread. */
  consume(group: string, root: number): ThreadTarget | undefined {
    const target = this.#target;
    if (target?.group !== group || target.root !== root) return undefined;
    this.#target = undefined;
    return target;
  }
}

export const threadTargets = new ThreadTargets();
