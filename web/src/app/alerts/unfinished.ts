/**
 * Holds back the alert about a streamed message until the message is complete, which the list of conversations does not
 * show.
 */
import type { Alert, Line } from "./messages.ts";

/** Maximum number of held alerts. Beyond it, the oldest is dropped. */
const HELD_MOST = 100;

export class UnfinishedAlerts {
  readonly #read: (group: string, seq: number) => Promise<Line | undefined>;
  readonly #onEnd: (alert: Alert) => void;
  readonly #held = new Map<string, Alert>();

  /** `read` returns the current version of a message. `onEnd` gets each alert that was held, once. */
  constructor(read: (group: string, seq: number) => Promise<Line | undefined>, onEnd: (alert: Alert) => void) {
    this.#read = read;
    this.#onEnd = onEnd;
  }

  /** Holds the alert about a message that is being written. Returns its key. */
  hold(alert: Alert): string {
    const key = `${alert.conversation.group} ${alert.message?.seq}`;
    this.#held.set(key, { ...this.#held.get(key), ...alert });
    for (const oldest of [...this.#held.keys()].slice(0, -HELD_MOST)) this.#held.delete(oldest);
    return key;
  }

  /** Returns the alert with its whole text, or undefined if it is held. */
  async complete(alert: Alert): Promise<Alert | undefined> {
    const { conversation, message } = alert;
    if (message === undefined || alert.isComplete) return alert;
    // Holds the alert before the request, because the message can end before the response arrives.
    const key = this.hold(alert);
    const now = await this.#read(conversation.group, message.seq).catch(() => message);
    const held = this.#held.get(key);
    if (held === undefined) return undefined;
    if (now?.streaming === "writing") {
      this.hold({ ...held, message: now });
      return undefined;
    }
    this.#held.delete(key);
    const isRecalled = now === undefined && message.streaming === "writing";
    if (isRecalled) return undefined;
    return { ...held, message: now?.streaming === undefined && !message.streaming ? message : now, isComplete: true };
  }

  /** Releases the held alerts whose messages have ended, in `group` or, without it, in all groups. */
  check(group?: string): void {
    for (const alert of [...this.#held.values()]) {
      if (alert.conversation.group !== (group ?? alert.conversation.group)) continue;
      void this.complete(alert).then((ended) => ended && this.#onEnd(ended));
    }
  }
}
