/** An open group's side of the client's outbox: adds items to it, and shows the waiting ones in the group's view. */
import { backgroundTimeout } from "./backoff.ts";
import type { Entry } from "./entry.ts";
import type { FolkmootError } from "./errors.ts";
import { hex } from "./ids.ts";
import { REACTION_ECHO_MS, SLOW_CHANGE_MS } from "./limits.ts";
import type { Outbox } from "./outbox.ts";
import type { Item } from "./outbox_items.ts";
import {
  type Anchor,
  type EntryChange,
  HANDED_OVER,
  type NewMessage,
  type Outgoing,
  type Preparations,
} from "./outbox_records.ts";
import type { Session } from "./session.ts";
import type { Timeline } from "./timeline.ts";
import type { View } from "./view.ts";

const anchorOf = ({ seq, chain }: Entry): Anchor => ({ seq, chain: hex(chain) });

export class GroupOutbox {
  /** The session whose server has confirmed that the timeline matches its log. */
  checkedIn: Session | undefined;
  /** If set, the error with which the group refuses new items. */
  refusal: FolkmootError | undefined;
  readonly #id: string;
  readonly #outbox: Outbox;
  readonly #timeline: Timeline;
  #messages: readonly Outgoing[] | undefined;

  /** Only `Group` calls this constructor. */
  constructor(id: string, outbox: Outbox, timeline: Timeline) {
    this.#id = id;
    this.#outbox = outbox;
    this.#timeline = timeline;
  }

  get messages(): readonly Outgoing[] {
    // A closed group is not told of changes, so it cannot use its cached list.
    if (this.#messages === undefined || this.refusal !== undefined) this.#messages = this.#outbox.messages(this.#id);
    return this.#messages;
  }

  /** The furthest read mark of this group that is waiting in the outbox. */
  get mark(): ReturnType<Outbox["markOf"]> {
    return this.#outbox.markOf(this.#id);
  }

  send(message: NewMessage & Preparations, handoverId: string | undefined, sources?: Item["sources"]): Outgoing {
    const id = handoverId === undefined ? undefined : HANDED_OVER + handoverId;
    return this.#outbox.add(this.#id, message, { id, refusal: this.refusal, sources }) as unknown as Outgoing;
  }

  /** Resolves with the seq of a message. If a server refuses it, it does not stay in the outbox. */
  async resultOf(outgoing: Outgoing): Promise<number> {
    return outgoing.done.finally(() => this.#outbox.isClosed || this.with("discard", outgoing));
  }

  /** Queues a change of an entry, such as an edit or a reaction. Throws a TypeError if `change.seq` is no valid seq. */
  add(change: EntryChange & Preparations, evenIfClosed = false): Item {
    if (!Number.isSafeInteger(change.seq) || change.seq < 0) throw new TypeError("a message is named by its seq");
    const seq = Math.max(change.seq, "root" in change ? change.root : 0);
    // A later entry can be the anchor, because its chain also covers all entries before it.
    const entry = this.#timeline.entries.find((one) => one.seq >= seq) ?? this.#timeline.entries.at(-1);
    return this.#outbox.add(this.#id, change, {
      anchor: entry && anchorOf(entry),
      checkedIn: this.checkedIn,
      refusal: evenIfClosed ? undefined : this.refusal,
    });
  }

  /**
   * Retries, hurries, discards or cancels an outgoing message of this group. Returns false if the message is not from this
   * group.
   */
  with<K extends "retry" | "sendNow" | "discard" | "cancel">(
    action: K,
    outgoing: Outgoing,
  ): ReturnType<Outbox[K]> | false {
    // Applications may pass a copy.
    const item = this.#outbox.of(this.#id).find(({ key }) => key === outgoing.key) ?? (outgoing as unknown as Item);
    return item.record?.group === this.#id && (this.#outbox[action](item) as ReturnType<Outbox[K]>);
  }

  /** Ends the pause before the group's read mark. With `isAtOnce`, the mark is sent during this call. */
  hurry(isAtOnce: boolean): void {
    this.#outbox.hurry(this.#id, isAtOnce);
  }

  flush(): Promise<void> {
    return this.#outbox.flush(this.#id);
  }

  /** Whether the timeline has this entry, and the server of `session` has confirmed the timeline. */
  confirms(session: Session, { seq, chain }: Anchor): boolean {
    return (
      this.checkedIn === session &&
      this.#timeline.entries.some((entry) => entry.seq === seq && hex(entry.chain) === chain)
    );
  }

  /** Tells the outbox which of the user's messages appear among these entries of the timeline, and so are committed. */
  saw(entries: readonly Entry[], me: string | undefined): void {
    for (const entry of entries)
      if (entry.sender === me) this.#outbox.committed(this.#id, entry.clientMsgId, entry.seq, anchorOf(entry));
    this.#outbox.covered(this.#id);
  }

  /** Shows everything that is waiting in the outbox in a new view. */
  fill(view: View): void {
    view.showUnsent(this.messages);
    this.#showTexts(view);
    for (const item of this.#outbox.of(this.#id)) if (item.state === "sending") this.added(item, view);
  }

  added(item: Item, view: View | undefined): void {
    const { record, done } = item;
    if (view === undefined) return;
    if (record.kind === "reaction" || record.kind === "vote") {
      const end =
        record.kind === "vote"
          ? view.expectVote(record.seq, record.choices)
          : view.expectReaction(record.seq, record.emoji, record.on);
      done.then(() => backgroundTimeout(end, REACTION_ECHO_MS), end);
    } else if ((record.kind === "edit" || record.kind === "recall") && !item.isSlow) {
      // The connection may be lost without the client knowing it yet.
      backgroundTimeout(() => {
        if (item.state !== "sending" || !this.#outbox.of(this.#id).includes(item)) return;
        item.isSlow = true;
        this.#showTexts(view);
      }, SLOW_CHANGE_MS);
    }
  }

  changed({ record: { kind }, isSlow }: Item, view: View | undefined): void {
    if (kind === "message") {
      this.#messages = undefined;
      view?.showUnsent(this.messages);
    } else if (isSlow && view !== undefined && (kind === "edit" || kind === "recall")) this.#showTexts(view);
  }

  /**
   * Shows in advance the edits and recalls that wait for a connection. The others are not shown: their entry arrives
   * in a moment, and programs expect the new text to come with it.
   */
  #showTexts(view: View): void {
    const texts = new Map<number, string | null>();
    for (const { record, isSlow, state } of this.#outbox.of(this.#id)) {
      if (!isSlow || state === "failed") continue;
      if (record.kind === "recall") texts.set(record.seq, null);
      if (record.kind === "edit" && texts.get(record.seq) !== null) texts.set(record.seq, record.text);
    }
    view.expectTexts(texts);
  }
}
