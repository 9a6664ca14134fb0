import { type AppData } from "./app_data.js";
import { type Attachment } from "./attachments.js";
import { type Role } from "./gen/folkmoot/v1/entry_pb.js";
import type { GroupOutbox } from "./group_outbox.js";
import type { LinkPreview } from "./link_preview.js";
import type { TextEdit } from "./outbox_records.js";
import type { Session } from "./session.js";
/** A page of banned users. */
export interface BanPage {
    /** `until` is in milliseconds since 1970; undefined: the ban has no end. */
    readonly bans: readonly {
        readonly user: string;
        readonly nick: string;
        readonly until: number | undefined;
    }[];
    /** The `page` of the next call; undefined on the last page. */
    readonly next: Uint8Array | undefined;
}
/** A command returns the seq of its entry. `edit` and `recall` wait for a connection like a message; the others are sent once. */
export declare class Moderation {
    #private;
    /** `Group` makes it. `session` throws while the client is disconnected. */
    constructor(group: Uint8Array, session: () => Session, outbox: GroupOutbox);
    /** Replaces text, kind, data and link preview of a message of this user. What you leave out, the message no longer has: `group.editText` keeps it. */
    edit(seq: number, text: string, { kind, data, preview, mentions, removedMentions, removesMentionOfAll, keptFiles }?: Omit<TextEdit, "preview"> & {
        readonly kind?: string | undefined;
        readonly data?: AppData | undefined;
        readonly preview?: LinkPreview | undefined;
        /** The `attachments` of the message, which every edit keeps. With an empty text, lists then name them, such as "[photo]". */
        readonly keptFiles?: readonly Attachment[] | undefined;
    }): Promise<number>;
    /** Recalls a message of this user. Admins can recall the messages of all members. */
    recall(seq: number): Promise<number>;
    /** Gives a member a role below the role of this user. An owner can pass on the ownership, and becomes an admin. */
    setRole(user: string, role: Role): Promise<number>;
    /** Stops a member from sending messages until this time. All members can read a `reason`: at most 300 characters. */
    mute(user: string, until: Date, reason?: string): Promise<number>;
    /** Adds a user with this nick, even if the group is closed. */
    add(user: string, nick: string): Promise<number>;
    /** Removes a member, who can join again if the group is open. */
    remove(user: string): Promise<number>;
    /** Removes a member, who cannot join again before `until`, or before `unban`. */
    ban(user: string, until?: Date, reason?: string): Promise<number>;
    /** Ends a ban. The user can join again if the group is open; otherwise an admin can add them. */
    unban(user: string): Promise<number>;
    /** Lists the banned users, one page at a time. A page can be empty even if more pages follow. For admins. */
    bans(page?: Uint8Array): Promise<BanPage>;
    /** Sets the minimum time between two messages of one member, in milliseconds; 0 disables it. Admins are exempt. */
    setSlowMode(ms: number, reason?: string): Promise<number>;
    /** Closes the group. Nobody can open it again, but members can still read it and leave it. Only the owner can do this. */
    dissolve(): Promise<number>;
}
