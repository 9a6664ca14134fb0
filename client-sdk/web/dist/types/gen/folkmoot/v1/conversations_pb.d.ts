import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/conversations.proto.
 */
export declare const file_folkmoot_v1_conversations: GenFile;
/**
 * @generated from message folkmoot.v1.ListGroups
 */
export type ListGroups = Message<"folkmoot.v1.ListGroups"> & {
    /**
     * @generated from field: bytes page = 1;
     */
    page: Uint8Array;
    /**
     * @generated from field: uint32 limit = 2;
     */
    limit: number;
    /**
     * fill in `last` and the fields after it, and current names
     *
     * @generated from field: bool last_messages = 3;
     */
    lastMessages: boolean;
    /**
     * only these, at most 50; empty: all, by page
     *
     * @generated from field: repeated bytes groups = 4;
     */
    groups: Uint8Array[];
    /**
     * answer only which of `groups` were deleted, in Groups.deleted
     *
     * @generated from field: bool only_deleted = 630;
     */
    onlyDeleted: boolean;
    /**
     * fill in `threads` and `thread_mentions`, and count the mentions of edits
     *
     * @generated from field: bool threads = 240;
     */
    threads: boolean;
    /**
     * Implies `threads`. Lists the unread mentions, and counts these in `mentions`, `at_all` and
     * `thread_mentions`. Without it, the three count the mentions after the read positions.
     *
     * @generated from field: bool unread_mentions = 760;
     */
    unreadMentions: boolean;
    /**
     * Orders the list by `GroupSummary.active_ms`, the highest first, and not by group id. Pinned and
     * hidden conversations get no special place. Implies `last_messages`, and excludes `groups`.
     *
     * The first page fixes a moment, and its further pages keep the order of that moment: a
     * conversation that gets a message meanwhile comes exactly once, with its current row. Send the
     * same filter for each page. A page can be shorter than `limit` although `next` is set. The tokens
     * of the two orders are not interchangeable.
     *
     * Each page examines all of the user's conversations. To read a whole list, take the first page
     * in this order, and then all pages by group id.
     *
     * @generated from field: bool newest_first = 600;
     */
    newestFirst: boolean;
    /**
     * only with `newest_first`
     *
     * @generated from field: folkmoot.v1.GroupFilter filter = 601;
     */
    filter?: GroupFilter | undefined;
};
/**
 * Describes the message folkmoot.v1.ListGroups.
 * Use `create(ListGroupsSchema)` to create a new message.
 */
export declare const ListGroupsSchema: GenMessage<ListGroups>;
/**
 * Asks for the number of unread entries in all groups of the user.
 *
 * @generated from message folkmoot.v1.GetUnread
 */
export type GetUnread = Message<"folkmoot.v1.GetUnread"> & {
    /**
     * `next` of the last answer; empty: the first page
     *
     * @generated from field: bytes page = 1;
     */
    page: Uint8Array;
    /**
     * answer only with `Unread.total`, which covers all groups at once
     *
     * @generated from field: bool total = 600;
     */
    total: boolean;
    /**
     * only with `total`
     *
     * @generated from field: folkmoot.v1.GroupFilter filter = 601;
     */
    filter?: GroupFilter | undefined;
};
/**
 * Describes the message folkmoot.v1.GetUnread.
 * Use `create(GetUnreadSchema)` to create a new message.
 */
export declare const GetUnreadSchema: GenMessage<GetUnread>;
/**
 * Selects the conversations for which every field that is set holds.
 *
 * @generated from message folkmoot.v1.GroupFilter
 */
export type GroupFilter = Message<"folkmoot.v1.GroupFilter"> & {
    /**
     * whether `GroupSummary.unread` is above 0
     *
     * @generated from field: optional bool unread = 1;
     */
    unread?: boolean | undefined;
    /**
     * as in MemberSelf
     *
     * @generated from field: optional bool muted = 2;
     */
    muted?: boolean | undefined;
    /**
     * as in MemberSelf
     *
     * @generated from field: optional bool hidden = 3;
     */
    hidden?: boolean | undefined;
    /**
     * as in MemberSelf
     *
     * @generated from field: optional bool pinned = 5;
     */
    pinned?: boolean | undefined;
    /**
     * A JSON object of at most 1 KiB, such as {"state":"open"}. The group's `data` has each of its
     * fields with an equal value. `null` also matches a missing field. Empty: any data.
     *
     * @generated from field: string data = 4;
     */
    data: string;
};
/**
 * Describes the message folkmoot.v1.GroupFilter.
 * Use `create(GroupFilterSchema)` to create a new message.
 */
export declare const GroupFilterSchema: GenMessage<GroupFilter>;
/**
 * Another member of a small group.
 *
 * @generated from message folkmoot.v1.OtherMember
 */
export type OtherMember = Message<"folkmoot.v1.OtherMember"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * the user's current name; empty if it cannot be read now
     *
     * @generated from field: string name = 2;
     */
    name: string;
};
/**
 * Describes the message folkmoot.v1.OtherMember.
 * Use `create(OtherMemberSchema)` to create a new message.
 */
export declare const OtherMemberSchema: GenMessage<OtherMember>;
/**
 * The conversations that an answer could not examine, because their home is unreachable. They may
 * or may not match the filter.
 *
 * @generated from message folkmoot.v1.MissingGroups
 */
export type MissingGroups = Message<"folkmoot.v1.MissingGroups"> & {
    /**
     * @generated from field: uint32 count = 1;
     */
    count: number;
    /**
     * the names of their home regions, ascending
     *
     * @generated from field: repeated string regions = 2;
     */
    regions: string[];
};
/**
 * Describes the message folkmoot.v1.MissingGroups.
 * Use `create(MissingGroupsSchema)` to create a new message.
 */
export declare const MissingGroupsSchema: GenMessage<MissingGroups>;
/**
 * The sums over all conversations of a user that match a filter.
 *
 * @generated from message folkmoot.v1.UnreadTotal
 */
export type UnreadTotal = Message<"folkmoot.v1.UnreadTotal"> & {
    /**
     * unread messages
     *
     * @generated from field: uint64 unread = 1;
     */
    unread: bigint;
    /**
     * the sum of UnreadCount.mentions
     *
     * @generated from field: uint64 mentions = 2;
     */
    mentions: bigint;
    /**
     * the sum of UnreadCount.at_all
     *
     * @generated from field: uint64 at_all = 3;
     */
    atAll: bigint;
    /**
     * conversations with unread messages
     *
     * @generated from field: uint32 groups = 4;
     */
    groups: number;
    /**
     * not set: the sums are complete
     *
     * @generated from field: folkmoot.v1.MissingGroups missing = 5;
     */
    missing?: MissingGroups | undefined;
};
/**
 * Describes the message folkmoot.v1.UnreadTotal.
 * Use `create(UnreadTotalSchema)` to create a new message.
 */
export declare const UnreadTotalSchema: GenMessage<UnreadTotal>;
