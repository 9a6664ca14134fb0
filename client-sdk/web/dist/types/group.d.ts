/** One group: its timeline, outgoing messages, read cursors and members. */
import { type AppData } from "./app_data.js";
import { Bots, type SlashCommand } from "./bots.js";
import type { Entry } from "./entry.js";
import { FolkmootError } from "./errors.js";
import type { GroupInfo } from "./gen/folkmoot/v1/client_pb.js";
import { Media } from "./media.js";
import { GroupLive } from "./group_live.js";
import type { LiveOptions } from "./group_requests.js";
import { type GroupSettings, type SettingsChange } from "./group_settings.js";
import type { GroupHead, OwnChange, QueuedPost, TextEdit } from "./group_types.js";
import type { IncomingMessage, IncomingOptions } from "./incoming/types.js";
import { Invites } from "./invites.js";
import { Moderation } from "./moderation.js";
import type { Outgoing } from "./outbox_records.js";
import type { NewPacket } from "./packets.js";
import { type Forwarded } from "./posts.js";
import { type Cursor, type Member } from "./roster.js";
import { type Notice } from "./own_values.js";
import { PresenceWatch } from "./presence.js";
import { Threads } from "./threads.js";
import { View } from "./view.js";
export declare class Group extends GroupLive {
    #private;
    /** Shows which members are online or typing. */
    readonly presence: PresenceWatch;
    readonly moderation: Moderation;
    /** Links and other invitations, and users who ask to join. */
    readonly invites: Invites;
    /** Webhooks that post into the group, and the commands of its bots. */
    readonly bots: Bots;
    /** Uploads files and reads those of messages. */
    readonly media: Media;
    /** The threads that this user follows, in a group that counts them apart. */
    readonly threads: Threads;
    /** As `client.incoming`, for this group. It throws if the user is no member, or no longer one. */
    readonly incoming: (options?: IncomingOptions) => AsyncGenerator<IncomingMessage, void>;
    /** Resolves when the group has its messages and its draft from the store. */
    readonly restored: Promise<void>;
    /** Use `Folkmoot.group` instead. */
    constructor(bytes: Uint8Array, options: LiveOptions, incoming: Group["incoming"]);
    /** The loaded messages as users see them, with edits and recalls applied. */
    get view(): View;
    /** The loaded part of the log, oldest first. It lacks only expired entries, and overwritten edits if there are hundreds. */
    get entries(): readonly Entry[];
    /** Seq and chain value of the newest entry in the timeline; undefined before the first page. */
    get tip(): {
        readonly seq: number;
        readonly chain: Uint8Array;
    } | undefined;
    /** Whether the timeline includes the oldest entry that this user can read. */
    get complete(): boolean;
    /** Whether a message is in the archive, where it takes no reaction and no pin. */
    isArchived(seq: number): boolean;
    get head(): GroupHead;
    /** Messages of this client and its other tabs that are not in the timeline yet, oldest first. */
    get outgoing(): readonly Outgoing[];
    /** Messages of other users in this region that are not committed yet, ordered by time. They have no seq. */
    get tentative(): readonly Entry[];
    /** How far users have read, by user id. */
    get cursors(): ReadonlyMap<string, Cursor>;
    /** The last message that has reached a device of each user, in groups of up to 20. `cursors` can be further. */
    get delivered(): ReadonlyMap<string, number>;
    /** Members by user id. Unless `hasAllMembers`, these are only some of them: use `findMembers`. */
    get members(): ReadonlyMap<string, Member>;
    /** False until `members` is read. Above 200 members, only `refreshMembers` reads them, and at most 2,000. */
    get hasAllMembers(): boolean;
    /** Number of members; undefined until the client knows it. */
    get memberCount(): number | undefined;
    /** Why the server does not send this group: the user is no member, or 1,000 others are open (`invalid`). It clears when that changes; for a watcher, within five minutes. */
    get lost(): FolkmootError | undefined;
    /** Id of this user; undefined before the first connection. */
    get me(): string | undefined;
    /** Seq up to which this user has read on any device; undefined until a server has told it, or a read mark has moved it. */
    get readTo(): number | undefined;
    /** Number of unread messages. Unlike `client.conversations`, it counts recalled ones that are older than `entries`. */
    get unread(): number;
    /** What the user has written and not sent, on any device. It survives a reload if the client has a store. */
    get draft(): string;
    /** The lines that only this user sees, oldest first. */
    get notices(): readonly Notice[];
    /**
     * Queues a message. The messages are sent in the order of the calls, in all tabs. `mentions` are user ids, `replyTo` is the seq of
     * the message that this one answers, and `thread` that of the first message of its thread. If the client has stopped,
     * or too many messages wait, the result has the state `failed`.
     */
    send(text: string, options?: Omit<QueuedPost, "text">): Outgoing;
    /** The commands of the bots that serve this group. Sending `/` and the name of one runs it: nobody sees that message. */
    commands(): Promise<readonly SlashCommand[]>;
    /** As `send`, but the text is optional. Throws a TypeError if no server would take the message. */
    post(message: QueuedPost): Outgoing;
    /**
     * Sends a red packet with money from the account of this user. It waits for a connection like a message, and is paid
     * once. Resolves with the seq of its message. Rejects with `too_large` if the account contains less.
     */
    sendPacket(packet: NewPacket): Promise<number>;
    /**
     * Changes the text of any message of this user, and keeps its kind, data and files. It waits for a connection like a message.
     * Resolves with the seq of the edit, or with that of a later one with the same options, which replaces it while it waits.
     */
    editText(seq: number, text: string, { unfinished, ...options }?: TextEdit & Pick<QueuedPost, "unfinished">): Promise<number>;
    /**
     * Forwards a message with its files to up to 5 groups, but only to one if it was forwarded 5 times before. The copy
     * does not name this group, and the author only if you add `author` with a name. A poll begins again there. An encrypted
     * conversation needs the message that the user saw, not its seq.
     */
    forward(message: Forwarded, ...to: readonly Group[]): Promise<readonly Outgoing[]>;
    /**
     * Resolves when this group has nothing left to send: no message, reaction or read position waits for a server.
     * Without a connection, that can take long.
     */
    flush(): Promise<void>;
    /** Sends a failed message again. */
    retry(outgoing: Outgoing): void;
    /** Lets a message that `isHeldUp` pass the earlier ones. */
    sendNow(outgoing: Outgoing): void;
    /** Removes a failed message. */
    discard(outgoing: Outgoing): void;
    /**
     * Removes a message that waits or has failed, and recalls it if an attempt has arrived. Returns false if a server has
     * confirmed it. A red packet or a command for a bot (a text that begins with "/") cannot be recalled. If it may have been
     * sent, which a client with a store can never rule out, it is removed and fails with `outcome_unknown`, and the result is false.
     */
    cancel(outgoing: Outgoing): boolean;
    /**
     * Keeps what the user is writing. The other devices get it some seconds after the last change, if it has at most 4 KiB.
     * If the user writes on two devices at once, both texts are kept. Sending a message does not delete it: set an empty
     * text then.
     */
    setDraft(text: string): void;
    /** Deletes all current messages for this user, on all devices. Nobody else notices. */
    clear(): Promise<void>;
    /**
     * Adds a reaction of this user to a message, or removes it if `on` is false. Resolves when a server has accepted this,
     * however long a connection takes. With a store, it survives a reload. The view shows it at once, and takes it back if it fails.
     */
    react(seq: number, emoji: string, on?: boolean): Promise<void>;
    /** As `react`, but also after `closeGroup`. */
    queueReaction(seq: number, emoji: string, on?: boolean): Promise<void>;
    /**
     * Votes in the poll of a message: `choices` replace the earlier vote of this user, and an empty list withdraws it.
     * Resolves and rejects like `react`.
     */
    vote(seq: number, choices: readonly number[]): Promise<void>;
    /**
     * Reads the settings that are the same for all members. While the group is open, "settings" reports changes.
     * With `cached`, the first call just after the opening needs no request. A change that it misses follows as that event.
     */
    settings({ cached }?: {
        cached?: boolean;
    }): Promise<GroupSettings>;
    /** The settings as this client knows them; undefined before `settings()`. */
    get knownSettings(): GroupSettings | undefined;
    /** Changes settings of the group. Resolves when a server has accepted this. Rejects after 30 seconds without success. */
    set(change: SettingsChange): Promise<void>;
    /** Replaces your own data of the group: at most 1 KiB as JSON; null removes it. For admins. Resolves and rejects like `set`. */
    setData(data: AppData | null): Promise<void>;
    /**
     * Changes settings of this user for the group. Those that you leave out stay as they are. `mutedFor` turns off
     * notifications for this time, in milliseconds; `muted` does it without an end, or turns them on again.
     * `folder` has at most 32 characters; an empty one takes the group out of its folder. `unreadFrom` goes with `markedUnread`.
     */
    setOwn(change: OwnChange): Promise<void>;
    /** Loads `limit` older entries, and more until 50 are messages outside of threads, at most 5,000. Returns whether there may be more. Rejects with a FolkmootError. */
    loadOlder(limit?: number): Promise<boolean>;
    /**
     * Marks the entries up to `seq` and their mentions as read, by default all of the timeline. `readTo`, `unread` and the conversations change at once.
     * Resolves when a server has accepted this, even if the client has to reconnect first. With a store, the mark survives a reload.
     */
    markRead(seq?: number): Promise<void>;
    /**
     * As `markRead`, for a screen that shows new messages. In a large group,
     * the server learns it some seconds later, or when the user turns away or the group is closed.
     * With `keepMentions`, the mentions stay unread until `markMentionsSeen` names them.
     */
    markSeen(seq?: number, { keepMentions }?: {
        keepMentions?: boolean;
    }): void;
    /**
     * Marks the mentions in these messages or replies as read, and moves no read position. Pass all that are on the screen:
     * only unread mentions cause a request. It finds those of edits and of older messages in `client.conversations`.
     */
    markMentionsSeen(seqs: readonly number[]): void;
    /** Reads how far these users have read. Without `users`, it reads the cursors of all members of a small group. */
    refreshCursors(users?: readonly string[]): Promise<ReadonlyMap<string, Cursor>>;
    /** Reads the member list again, up to 2,000 members. */
    refreshMembers(): Promise<ReadonlyMap<string, Member>>;
    /** Reads the name, kind, number of members and home region of the group. */
    info(): Promise<GroupInfo>;
}
