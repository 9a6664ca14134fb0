/** The position of the user in a group: it moves their cursor here and on the server. */
import { ignorable } from "./errors.ts";
import type { Reading } from "./reading.ts";
import type { Cursor, Roster } from "./roster.ts";
import type { Timeline } from "./timeline.ts";

export interface PositionHooks {
  me(): string | undefined;
  isAway(): boolean;
  /** A watcher has no position. */
  mayWatch(): boolean;
  moved(): void;
  /** A server has accepted a position. */
  accepted(): void;
}

export class ReadPosition {
  /** Whether a server has named the cursor. */
  isKnown = false;
  readonly #reading: Reading;
  readonly #roster: Roster;
  readonly #timeline: Timeline;
  readonly #hooks: PositionHooks;
  /** How often the server has replaced the history. */
  #histories = 0;

  /** `Group` makes it. */
  constructor(reading: Reading, roster: Roster, timeline: Timeline, hooks: PositionHooks) {
    this.#reading = reading;
    this.#roster = roster;
    this.#timeline = timeline;
    this.#hooks = hooks;
  }

  get cursor(): Cursor | undefined {
    return this.#roster.cursors.get(this.#hooks.me() ?? "");
  }

  /** Moves the cursor when a server has accepted it. */
  read(seq: number): Promise<void> {
    return ignorable(this.#send(seq, false));
  }

  /** Moves the cursor at once, as far as the timeline goes. */
  seen(seq: number): void {
    void ignorable(this.#send(seq, true));
    if (this.#hooks.isAway()) this.#reading.sendNow(); // a hidden page may not outlive the pause
    this.#move(Math.min(seq, this.#timeline.tip));
  }

  /** In another history, each seq names another entry. */
  forget(): void {
    this.#histories++;
    this.isKnown = false;
    this.#reading.discard();
  }

  async #send(seq: number, canWait: boolean): Promise<void> {
    const known = this.cursor?.seq ?? 0;
    if (seq === 0 || this.#hooks.mayWatch() || (known >= seq && (canWait || this.#reading.unconfirmed < known))) return;
    const history = this.#histories;
    await this.#reading.upTo(seq, canWait);
    // The server may have replaced the history in the meantime.
    if (history === this.#histories) this.#move(seq);
    this.#hooks.accepted();
  }

  #move(seq: number): void {
    const [me, entry] = [this.#hooks.me(), this.#timeline.entries.findLast((one) => one.seq <= seq)];
    if (
      me &&
      entry &&
      !this.#hooks.mayWatch() &&
      this.#roster.cursor(me, { seq, count: entry.count, atAll: entry.atAll })
    )
      this.#hooks.moved();
  }
}
