/**
 * The user's read position and unread mentions in a group. A read mark shows at once, and the outbox sends it to a
 * server.
 */
import type { Conversation } from "./conversation_types.ts";
import { type FolkmootError, ignorable, LocalCode } from "./errors.ts";
import type { GroupOutbox } from "./group_outbox.ts";
import { MENTIONS_MAX } from "./limits.ts";
import { type MentionMarks, mentionsBy, type UnreadMention } from "./mention_marks.ts";
import { OTHER_HISTORY, unlessOtherHistory } from "./outbox.ts";
import type { Cursor, Roster } from "./roster.ts";
import type { Timeline } from "./timeline.ts";

export interface PositionHooks {
  me(): string | undefined;
  isAway(): boolean;
  /** Whether the user is or may be a watcher, who has no read position. */
  mayWatch(): boolean;
  /** The group's row in the list of conversations, if the client has one. */
  row(): Conversation | undefined;
  moved(): void;
  /** Called when a server has accepted a position. `hasCount` is true if the client knows how many messages that covers. */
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
  readonly #group: string;
  readonly #outbox: GroupOutbox;
  readonly #roster: Roster;
  readonly #timeline: Timeline;
  readonly #mentions: MentionMarks;
  readonly #hooks: PositionHooks;

  /** Only `Group` calls this constructor. */
  constructor(
    group: string,
    outbox: GroupOutbox,
    roster: Roster,
    timeline: Timeline,
    mentions: MentionMarks,
    hooks: PositionHooks,
  ) {
    this.#group = group;
    this.#mentions = mentions;
    this.#outbox = outbox;
    this.#roster = roster;
    this.#timeline = timeline;
    this.#hooks = hooks;
  }

  get cursor(): Cursor | undefined {
    return this.#roster.cursors.get(this.#hooks.me() ?? "");
  }

  seenMentions(seqs: readonly number[]): void {
    if (this.#hooks.mayWatch()) return;
    const unread = this.#unreadMentions().filter(({ seq }) => seqs.includes(seq));
    const seen = unread.slice(0, MENTIONS_MAX);
    if (seen.length === 0) return;
    const seq = Math.max(...seen.map(({ entry }) => entry));
    // After a refusal, the next visit shows the mentions again.
    void ignorable(this.#outbox.add({ kind: "mentionMark", seq, seqs: seen.map(({ seq }) => seq) }).done);
  }

  /** The mentions in the group's row, and those in the entries that the row does not cover yet. */
  #unreadMentions(): UnreadMention[] {
    const { unreadMentions = [], headSeq = 0 } = this.#hooks.row() ?? {};
    const [{ entries }, me] = [this.#timeline, this.#hooks.me() ?? ""];
    const news = entries.slice(entries.findLastIndex(({ seq }) => seq <= headSeq) + 1);
    return this.#mentions.unread(this.#group, [...unreadMentions, ...news.flatMap((entry) => mentionsBy(entry, me))]);
  }

  /**
   * Whether a read mark at `seq` may clear an unread mention. Such a mark is worth a request even if it moves no
   * cursor, as after the user has sent a message.
   */
  #endsMention(seq: number, canWait: boolean): boolean {
    // Without a row, only a server knows the mentions before the timeline.
    if (!canWait && this.#hooks.row() === undefined) return seq > this.#mentions.readTo(this.#group);
    return this.#unreadMentions().some(({ thread, entry }) => thread === undefined && entry <= seq);
  }

  /**
   * Moves the cursor to the read mark that is waiting in the outbox, from any tab or an earlier visit, but not beyond
   * the end of the timeline.
   */
  showWaiting(): void {
    const [mark, me, before] = [this.#outbox.mark, this.#hooks.me(), this.cursor];
    if (mark === undefined || me === undefined || !this.#moveCursor(Math.min(mark.record.seq, this.#timeline.tip)))
      return;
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

  /** Marks the group as read up to `seq`. Resolves when a server has accepted this position or a later one. */
  async mark(seq: number, { canWait = false, keepsMentions = false } = {}): Promise<void> {
    if (this.#hooks.mayWatch()) return;
    let mark: { readonly done: Promise<number> } | undefined = this.#outbox.mark;
    const { seq: waiting = 0, mentionsTo: waitingMentions = waiting } = this.#outbox.mark?.record ?? {};
    if (seq > Math.max(this.cursor?.seq ?? 0, waiting) || (!keepsMentions && this.#endsMention(seq, canWait))) {
      // It replaces the mark that waits, so it must do all that this one would.
      const [to, mentionsTo] = [Math.max(seq, waiting), Math.max(keepsMentions ? 0 : seq, waitingMentions)];
      mark = this.#outbox.add({
        kind: "mark",
        seq: to,
        count: this.#entryAt(to)?.count,
        ...(mentionsTo < to && { mentionsTo }),
      });
    }
    if (mark === undefined || seq === 0) return;
    const isAway = this.#hooks.isAway(); // a hidden page may not outlive the pause
    if (!canWait || isAway) this.#outbox.hurry(canWait);
    const accepted = (): void => {
      this.#moveCursor(seq);
      this.#hooks.accepted(this.#entryAt(seq)?.seq === seq);
    };
    await mark.done.then(accepted, unlessOtherHistory);
  }

  #entryAt(seq: number) {
    return this.#timeline.entries.findLast((one) => one.seq <= seq);
  }

  #moveCursor(seq: number): boolean {
    if (this.#hooks.mayWatch()) return false;
    const [me, entry] = [this.#hooks.me(), this.#entryAt(seq)];
    if (!me || !entry || !this.#roster.cursor(me, { seq, count: entry.count, atAll: entry.atAll })) return false;
    this.isMarked = true;
    this.#hooks.moved();
    return true;
  }
}
