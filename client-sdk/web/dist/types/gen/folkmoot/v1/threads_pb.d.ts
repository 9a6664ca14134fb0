import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/threads.proto.
 */
export declare const file_folkmoot_v1_threads: GenFile;
/**
 * Moves this user's position in a thread, or decides whether the user follows it. Answered with Ok.
 *
 * @generated from message folkmoot.v1.MarkThread
 */
export type MarkThread = Message<"folkmoot.v1.MarkThread"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * seq of the first message; 0: all followed threads of the group
     *
     * @generated from field: uint64 root = 2;
     */
    root: bigint;
    /**
     * Marks the thread as read up to this seq, which may belong to any entry; 0: no change. Has no
     * effect in a thread that the user does not follow.
     *
     * @generated from field: uint64 read = 3;
     */
    read: bigint;
    /**
     * missing: as before
     *
     * @generated from field: optional bool follow = 4;
     */
    follow?: boolean | undefined;
    /**
     * the unread mentions up to `read` stay unread
     *
     * @generated from field: bool keeps_mentions = 5;
     */
    keepsMentions: boolean;
};
/**
 * Describes the message folkmoot.v1.MarkThread.
 * Use `create(MarkThreadSchema)` to create a new message.
 */
export declare const MarkThreadSchema: GenMessage<MarkThread>;
/**
 * Marks the mentions in up to 100 messages or replies as read, and moves no read position. Ignores
 * messages without an unread mention. Answered with Ok. From apply version 18 on.
 *
 * @generated from message folkmoot.v1.MarkMentions
 */
export type MarkMentions = Message<"folkmoot.v1.MarkMentions"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: repeated uint64 seqs = 2;
     */
    seqs: bigint[];
};
/**
 * Describes the message folkmoot.v1.MarkMentions.
 * Use `create(MarkMentionsSchema)` to create a new message.
 */
export declare const MarkMentionsSchema: GenMessage<MarkMentions>;
/**
 * A mention or an answer that the user has not seen. It can lie before or after the read position:
 * only MarkMentions, MarkRead and MarkThread end it, and the user's own messages do not.
 *
 * @generated from message folkmoot.v1.UnreadMention
 */
export type UnreadMention = Message<"folkmoot.v1.UnreadMention"> & {
    /**
     * the message
     *
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * the edit that added the mention, or else the message
     *
     * @generated from field: uint64 entry = 2;
     */
    entry: bigint;
    /**
     * for a reply with `in_thread`, the first message of its thread; otherwise 0
     *
     * @generated from field: uint64 thread = 3;
     */
    thread: bigint;
    /**
     * a mention of all members, and not by name
     *
     * @generated from field: bool of_all = 4;
     */
    ofAll: boolean;
};
/**
 * Describes the message folkmoot.v1.UnreadMention.
 * Use `create(UnreadMentionSchema)` to create a new message.
 */
export declare const UnreadMentionSchema: GenMessage<UnreadMention>;
/**
 * Asks for this user's mentions and followed threads in up to 50 groups.
 *
 * @generated from message folkmoot.v1.GetInbox
 */
export type GetInbox = Message<"folkmoot.v1.GetInbox"> & {
    /**
     * @generated from field: repeated bytes groups = 1;
     */
    groups: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.GetInbox.
 * Use `create(GetInboxSchema)` to create a new message.
 */
export declare const GetInboxSchema: GenMessage<GetInbox>;
/**
 * @generated from message folkmoot.v1.Inbox
 */
export type Inbox = Message<"folkmoot.v1.Inbox"> & {
    /**
     * without those that have nothing, or of which the user is no member
     *
     * @generated from field: repeated folkmoot.v1.GroupInbox groups = 1;
     */
    groups: GroupInbox[];
    /**
     * groups whose home is unreachable
     *
     * @generated from field: repeated bytes unknown = 2;
     */
    unknown: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.Inbox.
 * Use `create(InboxSchema)` to create a new message.
 */
export declare const InboxSchema: GenMessage<Inbox>;
/**
 * @generated from message folkmoot.v1.GroupInbox
 */
export type GroupInbox = Message<"folkmoot.v1.GroupInbox"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * The last 100 messages that mention or answer the user, ascending. Replies with `in_thread` are
     * in ThreadState.named instead.
     *
     * @generated from field: repeated uint64 mentions = 2;
     */
    mentions: bigint[];
    /**
     * so many at the end of `mentions` are in unread messages
     *
     * @generated from field: uint32 unread_mentions = 3;
     */
    unreadMentions: number;
    /**
     * @generated from field: repeated folkmoot.v1.ThreadState threads = 4;
     */
    threads: ThreadState[];
    /**
     * further unread `mentions`: an edit after the cursor has added them
     *
     * @generated from field: repeated uint64 unread_edits = 5;
     */
    unreadEdits: bigint[];
    /**
     * ordered by seq
     *
     * @generated from field: repeated folkmoot.v1.UnreadMention unread = 6;
     */
    unread: UnreadMention[];
    /**
     * The mentions of all after the cursor that `unread` accounts for, whether read or not. The others
     * are older, and are read together with their messages.
     *
     * @generated from field: uint32 listed_of_all = 7;
     */
    listedOfAll: number;
};
/**
 * Describes the message folkmoot.v1.GroupInbox.
 * Use `create(GroupInboxSchema)` to create a new message.
 */
export declare const GroupInboxSchema: GenMessage<GroupInbox>;
/**
 * @generated from message folkmoot.v1.ThreadState
 */
export type ThreadState = Message<"folkmoot.v1.ThreadState"> & {
    /**
     * as in FollowedThread
     *
     * @generated from field: uint64 root = 1;
     */
    root: bigint;
    /**
     * as in FollowedThread, but never before the member's history
     *
     * @generated from field: uint64 read = 2;
     */
    read: bigint;
    /**
     * as in FollowedThread; 0 if that reply was recalled, or an edit has removed the mention
     *
     * @generated from field: uint64 named = 3;
     */
    named: bigint;
    /**
     * as in FollowedThread
     *
     * @generated from field: bool off = 4;
     */
    off: boolean;
    /**
     * replies after `read`, at most 100; 0 while `off`
     *
     * @generated from field: uint32 unread = 5;
     */
    unread: number;
    /**
     * seq of the latest reply; 0: there is none
     *
     * @generated from field: uint64 last = 6;
     */
    last: bigint;
};
/**
 * Describes the message folkmoot.v1.ThreadState.
 * Use `create(ThreadStateSchema)` to create a new message.
 */
export declare const ThreadStateSchema: GenMessage<ThreadState>;
/**
 * A push for sessions with the feature "threads": the user's threads or unread mentions in this group
 * may have changed.
 *
 * @generated from message folkmoot.v1.ThreadsChanged
 */
export type ThreadsChanged = Message<"folkmoot.v1.ThreadsChanged"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.ThreadsChanged.
 * Use `create(ThreadsChangedSchema)` to create a new message.
 */
export declare const ThreadsChangedSchema: GenMessage<ThreadsChanged>;
/**
 * The threads of a group that one member follows, and their unread mentions. The value with the
 * higher `changed` wins.
 *
 * @generated from message folkmoot.v1.FollowedValue
 */
export type FollowedValue = Message<"folkmoot.v1.FollowedValue"> & {
    /**
     * timestamp of the home at the latest change
     *
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * ordered by root
     *
     * @generated from field: repeated folkmoot.v1.FollowedThread threads = 2;
     */
    threads: FollowedThread[];
    /**
     * in the order of the edits
     *
     * @generated from field: repeated folkmoot.v1.EditMention edit_mentions = 4;
     */
    editMentions: EditMention[];
    /**
     * the highest root of a thread that made room although it may have been unread
     *
     * @generated from field: uint64 dropped_up_to = 5;
     */
    droppedUpTo: bigint;
    /**
     * The following fields exist from apply version 18 on.
     *
     * by name; it can still have recalled and expired ones
     *
     * @generated from field: repeated folkmoot.v1.UnreadMention unread_mentions = 6;
     */
    unreadMentions: UnreadMention[];
    /**
     * the `entry` of the first one that was ever listed; 0: none was
     *
     * @generated from field: uint64 first_mention = 7;
     */
    firstMention: bigint;
    /**
     * those of MentionsOfAllValue.seqs that the member has read
     *
     * @generated from field: repeated uint64 read_of_all = 8;
     */
    readOfAll: bigint[];
};
/**
 * Describes the message folkmoot.v1.FollowedValue.
 * Use `create(FollowedValueSchema)` to create a new message.
 */
export declare const FollowedValueSchema: GenMessage<FollowedValue>;
/**
 * The latest messages that mention all members. The value with the higher `changed` wins. From apply
 * version 18 on.
 *
 * @generated from message folkmoot.v1.MentionsOfAllValue
 */
export type MentionsOfAllValue = Message<"folkmoot.v1.MentionsOfAllValue"> & {
    /**
     * timestamp of the home at the latest change
     *
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * ascending
     *
     * @generated from field: repeated uint64 seqs = 2;
     */
    seqs: bigint[];
};
/**
 * Describes the message folkmoot.v1.MentionsOfAllValue.
 * Use `create(MentionsOfAllValueSchema)` to create a new message.
 */
export declare const MentionsOfAllValueSchema: GenMessage<MentionsOfAllValue>;
/**
 * An edit has added a mention of the member to a message, or has removed one.
 *
 * @generated from message folkmoot.v1.EditMention
 */
export type EditMention = Message<"folkmoot.v1.EditMention"> & {
    /**
     * @generated from field: uint64 message = 1;
     */
    message: bigint;
    /**
     * the mention is unread while the cursor is before this seq, or the message
     *
     * @generated from field: uint64 unread_edit = 2;
     */
    unreadEdit: bigint;
    /**
     * @generated from field: bool is_removed = 3;
     */
    isRemoved: boolean;
};
/**
 * Describes the message folkmoot.v1.EditMention.
 * Use `create(EditMentionSchema)` to create a new message.
 */
export declare const EditMentionSchema: GenMessage<EditMention>;
/**
 * @generated from message folkmoot.v1.FollowedThread
 */
export type FollowedThread = Message<"folkmoot.v1.FollowedThread"> & {
    /**
     * seq of the first message
     *
     * @generated from field: uint64 root = 1;
     */
    root: bigint;
    /**
     * the member has read the thread up to this seq
     *
     * @generated from field: uint64 read = 2;
     */
    read: bigint;
    /**
     * the last reply that mentions or answers the member; 0: none
     *
     * @generated from field: uint64 named = 3;
     */
    named: bigint;
    /**
     * the member has stopped following, until they write or are named there
     *
     * @generated from field: bool off = 4;
     */
    off: boolean;
    /**
     * timestamp of the edge at the member's last decision about `off`
     *
     * @generated from field: fixed64 decided = 5;
     */
    decided: bigint;
    /**
     * set after the first message has expired: no later reply has `in_thread`
     *
     * @generated from field: uint64 end = 6;
     */
    end: bigint;
};
/**
 * Describes the message folkmoot.v1.FollowedThread.
 * Use `create(FollowedThreadSchema)` to create a new message.
 */
export declare const FollowedThreadSchema: GenMessage<FollowedThread>;
/**
 * The followers of a thread, as a hint about whom a reply may notify. The value with the higher
 * `changed` wins.
 *
 * @generated from message folkmoot.v1.FollowersValue
 */
export type FollowersValue = Message<"folkmoot.v1.FollowersValue"> & {
    /**
     * timestamp of the home at the latest change
     *
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * @generated from field: repeated bytes users = 2;
     */
    users: Uint8Array[];
    /**
     * no later reply has `in_thread`; 0: unknown, because too many follow
     *
     * @generated from field: uint64 last_reply = 3;
     */
    lastReply: bigint;
};
/**
 * Describes the message folkmoot.v1.FollowersValue.
 * Use `create(FollowersValueSchema)` to create a new message.
 */
export declare const FollowersValueSchema: GenMessage<FollowersValue>;
