import type { ClientEvents, NewGroup } from "./client_types.js";
import type { ConversationFilter, ConversationPage, ConversationQuery, UnreadTotal } from "./conversation_query.js";
import type { Conversations } from "./conversations.js";
import { Emitter } from "./emitter.js";
import { type Groups, type Unread } from "./gen/folkmoot/v1/client_pb.js";
import type { Group } from "./group.js";
import { type ListedGroup, type UnreadCounts } from "./group_lists.js";
import { type GroupPreview } from "./invites.js";
import { type LinkPreview } from "./link_preview.js";
import type { Media } from "./media.js";
import type { Meeting, Place } from "./meetings.js";
import { type MemberPage, type MemberQuery } from "./members.js";
import type { JoinRefusal } from "./own_values.js";
import type { FileData } from "./platform/platform.js";
import type { SearchOptions, SearchPage } from "./search_pages.js";
import type { Reply, ReplyCase, RequestShape } from "./session.js";
import type { Store } from "./store/store.js";
/** The base class of `Folkmoot`, with the methods that only send requests. */
export declare abstract class ClientRequests extends Emitter<ClientEvents> {
    #private;
    constructor(random?: () => number);
    abstract get store(): Store | undefined;
    abstract get conversations(): Conversations;
    abstract group(id: string): Group;
    abstract media(group: string): Media;
    abstract request<K extends ReplyCase>(request: RequestShape, expect: K): Promise<Reply<K>>;
    /** Creates a group, with this user as its owner, and opens it. If the answer is lost, it asks again until it knows. */
    createGroup(wanted: NewGroup): Promise<Group>;
    /** Opens the direct group with another user, and creates it if necessary. `user` is a user id. Two users can have an `encrypted` chat beside their normal one. */
    openDirect(user: string, { threadsApart, encrypted }?: Pick<NewGroup, "threadsApart" | "encrypted">): Promise<Group>;
    /**
     * Returns the id of the group to which your server has given this key. Undefined if there is no such group, or this
     * user may not know of it.
     */
    findGroup(key: string): Promise<string | undefined>;
    /** Finds the people nearby who typed the same four digits, to enter one group with them. */
    meet(digits: string, place: Place): Promise<Meeting>;
    /**
     * Fetches a preview of a group before this user joins it. `link` is a link from `group.invites.link`, or a URL that
     * ends with one. It can also be the id of a group that is open, or to which this user is invited. Rejects with
     * `not_found` if the link is no longer valid.
     */
    preview(link: string): Promise<GroupPreview>;
    /** This user's requests to join that admins have turned down. Each stays until the user dismisses it, asks again or joins. */
    get joinRefusals(): readonly JoinRefusal[];
    /** Removes a group from `joinRefusals`, on all devices. */
    dismissJoinRefusal(group: string): Promise<void>;
    /**
     * Returns a ZIP archive with the user's profile, contacts, messages and files. It can take minutes. With
     * `encryption`, this device adds the messages and files of the user's encrypted conversations. `onSkipped` is called
     * for each conversation that it could not read completely.
     */
    exportData(onSkipped?: (group: string) => void): Promise<FileData>;
    /** As `group.findMembers`, for a group that need not be open. */
    findMembers(group: string, wanted?: MemberQuery): Promise<MemberPage>;
    /**
     * Asks the server for the preview of a web page, to use as `preview` of a post. Undefined if the page has no preview,
     * or the server cannot or may not reach it. Rejects with `forbidden` if the operator has turned previews off.
     */
    previewLink(url: string): Promise<LinkPreview | undefined>;
    /**
     * Makes `conversations` load only this many of the newest conversations, and the pinned ones; others enter the list
     * when they have news. Call it before the first use of `conversations`, and with a higher number to load more. 0
     * removes the limit.
     */
    limitConversations(limit: number): void;
    /**
     * Asks the server for a page of the conversations that match a filter, the one with the newest message first. The
     * page is not kept up to date, and `conversations` is not loaded for it.
     */
    queryConversations(query?: ConversationQuery): Promise<ConversationPage>;
    /** Sums up the unread messages of all conversations that match a filter, in one request. */
    unreadTotal(filter?: ConversationFilter): Promise<UnreadTotal>;
    /** Reads all groups of this user, once. `conversations` stays up to date. */
    groups(): Promise<readonly ListedGroup[]>;
    /**
     * Finds a page of messages that this user can read, on the server and in the store. `query` has at most 1,000
     * characters: words and "phrases" that must all occur, and the filters `from:NAME`, `in:NAME`, `has:media`, `has:file`, `has:link`,
     * `has:poll`, `before:2026-01-31`, `after:2026-01-31` and `mentions:me`. Without a connection, only the store is
     * searched. With `encryption`, a search in all groups also uses only the store, unless `onDevice` is false.
     */
    search(query: string, options?: SearchOptions): Promise<SearchPage>;
    /** Counts the unread messages in all groups of this user, without fetching them. */
    unreadCounts(): Promise<UnreadCounts>;
    /**
     * Returns one page of what `groups` returns, in the protocol's types: ids are bytes, and numbers `bigint`. Pass
     * `next` of the result as `page` to get the next page.
     */
    listGroups(page?: Uint8Array, limit?: number): Promise<Groups>;
    /** Like `unreadCounts`, but in the protocol's types: ids are bytes, and numbers `bigint`. */
    unread(): Promise<Unread>;
    /** Reads this user's balance for red packets, in cents. Undefined if your application keeps the accounts. */
    balance(): Promise<number | undefined>;
}
