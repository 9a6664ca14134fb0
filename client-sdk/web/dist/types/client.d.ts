import type { ClientEvents, ClientState, ConnectOptions, NewGroup } from "./client_types.js";
import { Conversations } from "./conversations.js";
import { Emitter } from "./emitter.js";
import type { Encryption } from "./encryption/types.js";
import { FolkmootError } from "./errors.js";
import { type EdgeInfo, type Groups, type Unread, type Welcome } from "./gen/folkmoot/v1/client_pb.js";
import { Group } from "./group.js";
import { type ListedGroup, type UnreadCounts } from "./group_lists.js";
import type { InboxPage } from "./inbox.js";
import type { IncomingMessage, IncomingOptions } from "./incoming/types.js";
import { type GroupPreview } from "./invites.js";
import { type LinkPreview } from "./link_preview.js";
import { Media } from "./media.js";
import type { Meeting, Place } from "./meetings.js";
import { type MemberPage, type MemberQuery } from "./members.js";
import { People } from "./people.js";
import type { FileData } from "./platform/platform.js";
import { Push } from "./push.js";
import { Reports } from "./reports.js";
import type { SearchOptions, SearchPage } from "./search_pages.js";
import { type Reply, type ReplyCase, type Request } from "./session.js";
import type { Store } from "./store/store.js";
export declare class Folkmoot extends Emitter<ClientEvents> {
    #private;
    /** Resolves when the client is connected for the first time. Rejects if the server refuses this client. */
    readonly ready: Promise<Welcome>;
    /** The best nodes for this client, the best one first, if it finds them by itself (`cluster`). */
    edges: readonly EdgeInfo[];
    /** The names of users, and the friends of this user. */
    readonly people: People;
    /** Notifications for this device while the user has no session in use. */
    readonly push: Push;
    /** Reports to the moderators, and their notices. */
    readonly reports: Reports;
    private constructor();
    /** Makes a client, which connects in the background. You can open groups and send messages at once. */
    static connect(options: ConnectOptions): Folkmoot;
    get state(): ClientState;
    /**
     * Whether the user has turned away: the page is hidden or has had no input for 3 minutes, or the app is in the background.
     * Mark nothing as read then, or the user gets no push notification about it.
     */
    get away(): boolean;
    /** The time by the server's clock, in milliseconds since 1970. Before the first connection, by that of the device. */
    now(): number;
    /** Id of this device. */
    get device(): bigint;
    /** The store that the application has passed. */
    get store(): Store | undefined;
    /** The last error of the connection. */
    get error(): FolkmootError | undefined;
    /** The server's greeting: cluster, region, node and user id. Undefined while disconnected. */
    get welcome(): Welcome | undefined;
    /** The conversations of this user, with their last lines and unread counts. */
    get conversations(): Conversations;
    /**
     * Reads the mentions of this user, the answers to their messages and the threads that they follow: all unread ones, and
     * some others of the latest conversations. Call it again when the counts in `conversations` change.
     */
    inbox(): Promise<InboxPage>;
    /** The keys of this user, their devices, and who can read a conversation. Rejects without the option `encryption`. */
    encryption(): Promise<Encryption>;
    /**
     * Gives each new message of others, from all groups: at least once, and in the order of its group. It opens no group.
     * A message is finished when the loop asks for the next one. The client needs `positions` or a `store` to remember
     * that. The loop waits through lost connections, ends with `close`, and throws if the server refuses the client.
     */
    incoming(options?: IncomingOptions): AsyncGenerator<IncomingMessage, void>;
    /** Opens a group, whose timeline stays up to date until `closeGroup`. Beyond 1,000, it is `lost` until another one closes. */
    group(id: string): Group;
    /** Closes a group, which then receives no more entries. */
    closeGroup(id: string): void;
    /** Creates a group, with this user as its owner, and opens it. */
    createGroup(wanted: NewGroup): Promise<Group>;
    /** Opens the direct group with another user, and creates it if necessary. `user` is a user id. Two users can have an `encrypted` chat beside their normal one. */
    openDirect(user: string, { threadsApart, encrypted }?: Pick<NewGroup, "threadsApart" | "encrypted">): Promise<Group>;
    /** Finds the people nearby who typed the same four digits, to enter one group with them. */
    meet(digits: string, place: Place): Promise<Meeting>;
    /** Joins an open group, and opens it. Existing members can call it too. */
    joinGroup(id: string, nick: string): Promise<Group>;
    /**
     * Shows a group before this user joins it. `link`: from `group.invites.link`, or an address that ends with it; or the id
     * of a group that is open, or into which somebody has invited this user. Rejects with `not_found` if the link has ended.
     */
    preview(link: string): Promise<GroupPreview>;
    /**
     * Joins a group with a link, and opens it. If its admins decide who joins, this asks them with a reason of at most 200
     * bytes, and resolves with undefined. Without a nick, this user has the same name as elsewhere.
     */
    joinBy(link: string, nick?: string, reason?: string): Promise<Group | undefined>;
    /** Returns a ZIP archive with the user's profile, contacts, messages and files. It can take minutes. */
    exportData(): Promise<FileData>;
    /** Reads files of a group that need not be open, such as its picture. */
    media(group: string): Media;
    /** As `group.findMembers`, for a group that need not be open. */
    findMembers(group: string, wanted?: MemberQuery): Promise<MemberPage>;
    /**
     * Asks the server to read a page, for `preview` of a post. Undefined if the page has no preview, or the server cannot or
     * may not reach it. Rejects with `forbidden` if the operator has turned previews off.
     */
    previewLink(url: string): Promise<LinkPreview | undefined>;
    /** Leaves a group and closes it. */
    leaveGroup(id: string): Promise<void>;
    /** Reads all groups of this user, once. `conversations` stays up to date. */
    groups(): Promise<readonly ListedGroup[]>;
    /**
     * Finds a page of messages that this user can read, on the server and in the store. `query` has at most 1,000 characters:
     * words that must all occur, and the filters `from:NAME`, `in:NAME`, `has:media`, `has:file`, `has:link`, `has:poll`,
     * `before:2026-01-31`, `after:2026-01-31` and `mentions:me`. Without a connection, the page has only the hits of the store.
     */
    search(query: string, options?: SearchOptions): Promise<SearchPage>;
    /** Counts the unread messages in all groups of this user, without fetching them. */
    unreadCounts(): Promise<UnreadCounts>;
    /** One page of `groups` in the form of the protocol: ids are bytes, and numbers `bigint`. The next page begins at `next` of the answer. */
    listGroups(page?: Uint8Array, limit?: number): Promise<Groups>;
    /** `unreadCounts` in the form of the protocol: ids are bytes, and numbers `bigint`. */
    unread(): Promise<Unread>;
    /** Reads the money of this user for red packets, in cents. Undefined if your application keeps the accounts. */
    balance(): Promise<number | undefined>;
    /** Sends any request of the protocol, once. Rejects with a FolkmootError. */
    request<K extends ReplyCase>(request: Request, expect: K): Promise<Reply<K>>;
    /** Reconnects at once if the client is waiting to reconnect. In the background of a phone, it goes on waiting. */
    reconnectNow(): void;
    /** Disconnects and closes all groups. The client cannot be used again. */
    close(): void;
}
