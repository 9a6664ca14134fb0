import { type Carrier } from "./carriers.js";
import { type ClusterName } from "./edges.js";
import { Conversations } from "./conversations.js";
import { Emitter } from "./emitter.js";
import { FolkmootError } from "./errors.js";
import { type EdgeInfo, type Groups, type Unread, type Welcome } from "./gen/folkmoot/v1/client_pb.js";
import { Group } from "./group.js";
import { type ListedGroup, type UnreadCounts } from "./group_lists.js";
import { type GroupPreview } from "./invites.js";
import { Media } from "./media.js";
import { Meeting, type Place } from "./meetings.js";
import { People } from "./people.js";
import { Push } from "./push.js";
import { type Reply, type ReplyCase, type Request, type SocketConstructor } from "./session.js";
import type { BrowserStore } from "./store.js";
export interface ConnectOptions {
    /**
     * DNS name that leads to any node, such as `chat.example`, with the port if it is not 7443. The client finds the
     * nearest node by itself. If clients reach the nodes through a proxy, pass a function that returns the address of a
     * node's WebSocket, or of any node if it is called without one.
     */
    cluster?: ClusterName;
    /** Addresses of nodes, such as `wss://chat.example:7443/v1/ws`, instead of `cluster`. The client tries them in turn. */
    urls?: readonly string[];
    /** A JWT, or a function that fetches one. The client calls the function for each connection, and again if it fails. */
    token: string | (() => string | Promise<string>);
    /**
     * Keeps what the user has seen and written: groups open without a connection, and messages are sent later. All tabs
     * with the same store share one session.
     */
    store?: BrowserStore;
    /** Id of this device, from `newDevice`. Store it and pass it each time. Default: that of `store`, or a random id. */
    device?: bigint;
    /** The WebSocket class to use. Default: that of the platform, or of the package `ws` in Node 20. */
    WebSocket?: SocketConstructor;
    /**
     * How to reach the nodes. The client uses the first carrier, and the others in networks that block it. Default:
     * `["websocket", "webtransport", "http"]`, or only the first one if `WebSocket` is set.
     */
    carriers?: readonly Carrier[];
    /** Name and version of the application. Nodes write it to their logs. */
    client?: string;
    /** Maximum number of entries in each timeline. Default: 5,000. */
    maxEntries?: number;
    /** Returns random numbers in [0, 1) for the time between retries. For tests. */
    random?: () => number;
}
/** Describes a new group. */
export interface NewGroup {
    name: string;
    /** Nick of this user in the group. */
    nick: string;
    /** Lets every user join. Otherwise a moderator adds the members. */
    open?: boolean;
    /** Maximum number of members: up to 1,000,000. Default: 500. */
    memberCap?: number;
    /** Hides the messages from before a member joined. */
    historyFromJoin?: boolean;
    /** Home region of the group. Default: the region of the connected node. */
    region?: string;
}
/** `waiting`: the client reconnects soon. `refused`: the server rejected this client, which has stopped. */
export type ClientState = "connecting" | "online" | "waiting" | "refused" | "closed";
/** News of a group that this client has not opened. */
export interface Bumped {
    /** Text of the group's id. */
    readonly group: string;
    readonly unread: number;
    /** New messages since the last event mention this user, by name or together with all members. */
    readonly mentioned: boolean;
}
export type ClientEvents = {
    state: ClientState;
    welcome: Welcome;
    /** The best nodes for this client, the best one first. */
    edges: readonly EdgeInfo[];
    /** At most one event a second for a group, but a mention of this user is reported at once. */
    bump: Bumped;
    error: FolkmootError;
};
export declare class Folkmoot extends Emitter<ClientEvents> {
    #private;
    /** Resolves when the client is connected for the first time. Rejects if the server refuses this client. */
    readonly ready: Promise<Welcome>;
    /** The best nodes for this client, the best one first, if it finds them by itself (`cluster`). */
    edges: readonly EdgeInfo[];
    /** The names of users, and the friends of this user. */
    readonly people: People;
    /** Notifications for this device while the user has no connection. */
    readonly push: Push;
    private constructor();
    /** Makes a client, which connects in the background. You can open groups and send messages at once. */
    static connect(options: ConnectOptions): Folkmoot;
    get state(): ClientState;
    /** Id of this device. */
    get device(): bigint;
    /** The last error of the connection. */
    get error(): FolkmootError | undefined;
    /** The server's greeting: cluster, region, node and user id. Undefined while disconnected. */
    get welcome(): Welcome | undefined;
    /** The conversations of this user, with their last lines and unread counts. */
    get conversations(): Conversations;
    /** Opens a group, whose timeline stays up to date until `closeGroup`. */
    group(id: string): Group;
    /** Closes a group, which then receives no more entries. */
    closeGroup(id: string): void;
    /** Creates a group, with this user as its owner, and opens it. */
    createGroup(wanted: NewGroup): Promise<Group>;
    /** Opens the direct group with another user, and creates it if necessary. `user` is a user id. */
    openDirect(user: string): Promise<Group>;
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
    /** Reads files of a group that need not be open, such as its picture. */
    media(group: string): Media;
    /** Leaves a group and closes it. */
    leaveGroup(id: string): Promise<void>;
    /** Reads all groups of this user, once. `conversations` stays up to date. */
    groups(): Promise<readonly ListedGroup[]>;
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
    /** Reconnects at once if the client is waiting to reconnect. */
    reconnectNow(): void;
    /** Disconnects and closes all groups. The client cannot be used again. */
    close(): void;
}
