/** What an open group puts into the outbox of its client, and shows of it. */
import type { Entry } from "./entry.ts";
import type { FolkmootError } from "./errors.ts";
import { hex } from "./ids.ts";
import { REACTION_ECHO_MS } from "./limits.ts";
import type { Outbox } from "./outbox.ts";
import type { Item } from "./outbox_items.ts";
import { type Anchor, type EntryChange, HANDED_OVER, type NewMessage, type Outgoing } from "./outbox_records.ts";
import type { Session } from "./session.ts";
import type { Timeline } from "./timeline.ts";
import type { View } from "./view.ts";

const anchorOf = ({ seq, chain }: Entry): Anchor => ({ seq, chain: hex(chain) });

export class GroupOutbox {
  /** The session whose server has confirmed the timeline. */
  checkedIn: Session | undefined;
  /** Why the group takes nothing more. */
  refusal: FolkmootError | undefined;
  readonly #id: string;
  readonly #outbox: Outbox;
  readonly #timeline: Timeline;
  #messages: readonly Outgoing[] | undefined;

  /** `Group` makes it. */
  constructor(id: string, outbox: Outbox, timeline: Timeline) {
    this.#id = id;
    this.#outbox = outbox;
    this.#timeline = timeline;
  }

  get messages(): readonly Outgoing[] {
    // A closed group learns of no change.
    if (this.#messages === undefined || this.refusal !== undefined) this.#messages = this.#outbox.messages(this.#id);
    return this.#messages;
  }

  get mark(): ReturnType<Outbox["markOf"]> {
    return this.#outbox.markOf(this.#id);
  }

  send(message: NewMessage, handoverId: string | undefined): Outgoing {
    const id = handoverId === undefined ? undefined : HANDED_OVER + handoverId;
    return this.#outbox.add(this.#id, message, { id, refusal: this.refusal }) as unknown as Outgoing;
  }

  /** Throws a TypeError if the change names no seq. */
  add(change: EntryChange, evenIfClosed = false): Item {
    if (!Number.isSafeInteger(change.seq) || change.seq < 0) throw new TypeError("a message is named by its seq");
    const seq = Math.max(change.seq, "root" in change ? change.root : 0);
    // The chain of an entry also stands for all before it.
    const entry = this.#timeline.entries.find((one) => one.seq >= seq) ?? this.#timeline.entries.at(-1);
    return this.#outbox.add(this.#id, change, {
      anchor: entry && anchorOf(entry),
      checkedIn: this.checkedIn,
      refusal: evenIfClosed ? undefined : this.refusal,
    });
  }

  /** Does something with a message that this group has returned. */
  with<K extends "retry" | "discard" | "cancel">(action: K, outgoing: Outgoing): ReturnType<Outbox[K]> | false {
    // Applications may pass a copy.
    const item = this.#outbox.of(this.#id).find(({ key }) => key === outgoing.key) ?? (outgoing as unknown as Item);
    return item.record?.group === this.#id && (this.#outbox[action](item) as ReturnType<Outbox[K]>);
  }

  hurry(isAtOnce: boolean): void {
    this.#outbox.hurry(this.#id, isAtOnce);
  }

  flush(): Promise<void> {
    return this.#outbox.flush(this.#id);
  }

  /** Whether a server has confirmed this entry of the timeline. */
  confirms(session: Session, { seq, chain }: Anchor): boolean {
    return (
      this.checkedIn === session &&
      this.#timeline.entries.some((entry) => entry.seq === seq && hex(entry.chain) === chain)
    );
  }

  /** Looks for the user's messages among entries of the timeline. */
  saw(entries: readonly Entry[], me: string | undefined): void {
    for (const entry of entries)
      if (entry.sender === me) this.#outbox.committed(this.#id, entry.clientMsgId, entry.seq, anchorOf(entry));
    this.#outbox.covered(this.#id);
  }

  /** Shows all that waits in a new view. */
  fill(view: View): void {
    view.showUnsent(this.messages);
    this.#showTexts(view);
    for (const item of this.#outbox.of(this.#id)) if (item.state === "sending") this.added(item, view);
  }

  added({ record, done }: Item, view: View | undefined): void {
    if (record.kind !== "reaction" || view === undefined) return;
    const end = view.expectReaction(record.seq, record.emoji, record.on);
    done.then(() => (setTimeout(end, REACTION_ECHO_MS) as { unref?: () => void }).unref?.(), end);
  }

  changed({ record: { kind }, wasOffline }: Item, view: View | undefined): void {
    if (kind === "message") {
      this.#messages = undefined;
      view?.showUnsent(this.messages);
    } else if (wasOffline && view !== undefined && (kind === "edit" || kind === "recall")) this.#showTexts(view);
  }

  /** With a connection, the entry arrives in a moment, and programs expect a new text to come with it. */
  #showTexts(view: View): void {
    const texts = new Map<number, string | null>();
    for (const { record, wasOffline, state } of this.#outbox.of(this.#id)) {
      if (!wasOffline || state === "failed") continue;
      if (record.kind === "recall") texts.set(record.seq, null);
      if (record.kind === "edit" && texts.get(record.seq) !== null) texts.set(record.seq, record.text);
    }
    view.expectTexts(texts);
  }
}
