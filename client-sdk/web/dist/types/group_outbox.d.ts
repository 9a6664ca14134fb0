/** What an open group puts into the outbox of its client, and shows of it. */
import type { Entry } from "./entry.js";
import type { FolkmootError } from "./errors.js";
import type { Outbox } from "./outbox.js";
import type { Item } from "./outbox_items.js";
import { type Anchor, type EntryChange, type NewMessage, type Outgoing } from "./outbox_records.js";
import type { Session } from "./session.js";
import type { Timeline } from "./timeline.js";
import type { View } from "./view.js";
export declare class GroupOutbox {
    #private;
    /** The session whose server has confirmed the timeline. */
    checkedIn: Session | undefined;
    /** Why the group takes nothing more. */
    refusal: FolkmootError | undefined;
    /** `Group` makes it. */
    constructor(id: string, outbox: Outbox, timeline: Timeline);
    get messages(): readonly Outgoing[];
    get mark(): ReturnType<Outbox["markOf"]>;
    send(message: NewMessage, handoverId: string | undefined): Outgoing;
    /** Throws a TypeError if the change names no seq. */
    add(change: EntryChange, evenIfClosed?: boolean): Item;
    /** Does something with a message that this group has returned. */
    with<K extends "retry" | "discard" | "cancel">(action: K, outgoing: Outgoing): ReturnType<Outbox[K]> | false;
    hurry(isAtOnce: boolean): void;
    flush(): Promise<void>;
    /** Whether a server has confirmed this entry of the timeline. */
    confirms(session: Session, { seq, chain }: Anchor): boolean;
    /** Looks for the user's messages among entries of the timeline. */
    saw(entries: readonly Entry[], me: string | undefined): void;
    /** Shows all that waits in a new view. */
    fill(view: View): void;
    added({ record, done }: Item, view: View | undefined): void;
    changed({ record: { kind }, wasOffline }: Item, view: View | undefined): void;
}
