import type { Entry } from "./entry.js";
import type { FolkmootError } from "./errors.js";
import type { Outbox } from "./outbox.js";
import type { Item } from "./outbox_items.js";
import { type Anchor, type EntryChange, type NewMessage, type Outgoing, type Preparations } from "./outbox_records.js";
import type { Session } from "./session.js";
import type { Timeline } from "./timeline.js";
import type { View } from "./view.js";
export declare class GroupOutbox {
    #private;
    /** The session whose server has confirmed that the timeline matches its log. */
    checkedIn: Session | undefined;
    /** If set, the error with which the group refuses new items. */
    refusal: FolkmootError | undefined;
    /** Only `Group` calls this constructor. */
    constructor(id: string, outbox: Outbox, timeline: Timeline);
    get messages(): readonly Outgoing[];
    /** The furthest read mark of this group that is waiting in the outbox. */
    get mark(): ReturnType<Outbox["markOf"]>;
    send(message: NewMessage & Preparations, handoverId: string | undefined, sources?: Item["sources"]): Outgoing;
    /** Resolves with the seq of a message. If a server refuses it, it does not stay in the outbox. */
    resultOf(outgoing: Outgoing): Promise<number>;
    /** Queues a change of an entry, such as an edit or a reaction. Throws a TypeError if `change.seq` is no valid seq. */
    add(change: EntryChange & Preparations, evenIfClosed?: boolean): Item;
    /**
     * Retries, hurries, discards or cancels an outgoing message of this group. Returns false if the message is not from this
     * group.
     */
    with<K extends "retry" | "sendNow" | "discard" | "cancel">(action: K, outgoing: Outgoing): ReturnType<Outbox[K]> | false;
    /** Ends the pause before the group's read mark. With `isAtOnce`, the mark is sent during this call. */
    hurry(isAtOnce: boolean): void;
    flush(): Promise<void>;
    /** Whether the timeline has this entry, and the server of `session` has confirmed the timeline. */
    confirms(session: Session, { seq, chain }: Anchor): boolean;
    /** Tells the outbox which of the user's messages appear among these entries of the timeline, and so are committed. */
    saw(entries: readonly Entry[], me: string | undefined): void;
    /** Shows everything that is waiting in the outbox in a new view. */
    fill(view: View): void;
    added(item: Item, view: View | undefined): void;
    changed({ record: { kind }, isSlow }: Item, view: View | undefined): void;
}
