/** The user's read position in a group. A read mark moves their cursor at once, and the outbox sends it to a server. */
import { type FolkmootError, ignorable, LocalCode } from "./errors.ts";
import type { GroupOutbox } from "./group_outbox.ts";
import { OTHER_HISTORY, unlessOtherHistory } from "./outbox.ts";
import type { Cursor, Roster } from "./roster.ts";
import type { Timeline } from "./timeline.ts";

export interface PositionHooks {
  me(): string | undefined;
  isAway(): boolean;
  /** Whether the user is or may be a watcher, who has no read position. */
  mayWatch(): boolean;
  moved(): void;
  /** A server has accepted a position. `hasCount`: the client has its entry, and so knows how many messages are read. */
  accepted(hasCount: boolean): void;
  /**
   * Called when a server has refused a position. The client may then lack the cursor that the server reported earlier.
   */
  refused(me: string): void;
}

export class ReadPosition {
  /** Whether a server has reported the user's cursor. */
  isKnown = false;
  /** Whether a read mark has moved the cursor. */
  isMarked = false;
  readonly #outbox: GroupOutbox;
  readonly #roster: Roster;
  readonly #timeline: Timeline;
  readonly #hooks: PositionHooks;

  /** Only `Group` calls this constructor. */
  constructor(outbox: GroupOutbox, roster: Roster, timeline: Timeline, hooks: PositionHooks) {
    this.#outbox = outbox;
    this.#roster = roster;
    this.#timeline = timeline;
    this.#hooks = hooks;
  }

  get cursor(): Cursor | undefined {
    return this.#roster.cursors.get(this.#hooks.me() ?? "");
  }

  /** Marks the group as read up to `seq`. Resolves when a server has accepted this position or a later one. */
  read(seq: number): Promise<void> {
    return ignorable(this.#mark(seq, false));
  }

  seen(seq: number): void {
    void ignorable(this.#mark(seq, true));
  }

  /**
   * Moves the cursor to the read mark that is waiting in the outbox, from any tab or an earlier visit, but not beyond
   * the end of the timeline.
   */
  showWaiting(): void {
    const [mark, me, before] = [this.#outbox.mark, this.#hooks.me(), this.cursor];
    if (mark === undefined || me === undefined || !this.#move(Math.min(mark.record.seq, this.#timeline.tip))) return;
    const moved = this.cursor;
    mark.done.catch((error: FolkmootError) => {
      // A closed client leaves the mark to the next one.
      if (this.cursor !== moved || (error.code === LocalCode.Closed && error.message !== OTHER_HISTORY.message)) return;
      if (before === undefined) this.#roster.cursors.delete(me);
      else this.#roster.cursors.set(me, before);
      this.#hooks.moved();
      this.#hooks.refused(me);
    });
  }

  /** Forgets the position after the group's history was replaced, because each seq then names another entry. */
  forget(): void {
    this.isKnown = this.isMarked = false;
  }

  async #mark(seq: number, canWait: boolean): Promise<void> {
    if (this.#hooks.mayWatch()) return;
    let mark: { readonly done: Promise<number> } | undefined = this.#outbox.mark;
    if (seq > Math.max(this.cursor?.seq ?? 0, this.#outbox.mark?.record.seq ?? 0)) {
      mark = this.#outbox.add({ kind: "mark", seq, count: this.#entryAt(seq)?.count });
    }
    if (mark === undefined || seq === 0) return;
    const isAway = this.#hooks.isAway(); // a hidden page may not outlive the pause
    if (!canWait || isAway) this.#outbox.hurry(canWait);
    const accepted = (): void => {
      this.#move(seq);
      this.#hooks.accepted(this.#entryAt(seq)?.seq === seq);
    };
    await mark.done.then(accepted, unlessOtherHistory);
  }

  #entryAt(seq: number) {
    return this.#timeline.entries.findLast((one) => one.seq <= seq);
  }

  #move(seq: number): boolean {
    if (this.#hooks.mayWatch()) return false;
    const [me, entry] = [this.#hooks.me(), this.#entryAt(seq)];
    if (!me || !entry || !this.#roster.cursor(me, { seq, count: entry.count, atAll: entry.atAll })) return false;
    this.isMarked = true;
    this.#hooks.moved();
    return true;
  }
}
