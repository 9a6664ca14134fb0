/** What a client takes and reports. */
import type { Carrier } from "./carriers.js";
import type { ClusterName } from "./edges.js";
import type { EncryptionModule, KeyStorage } from "./encryption/types.js";
import type { FolkmootError } from "./errors.js";
import type { Face } from "./faces.js";
import type { EdgeInfo, Welcome } from "./gen/folkmoot/v1/client_pb.js";
import type { Notes } from "./gen/folkmoot/v1/notes_pb.js";
import type { Positions } from "./incoming/types.js";
import type { Platform } from "./platform/platform.js";
import type { SocketConstructor } from "./session.js";
import type { JoinRefusal } from "./own_values.js";
import type { Store } from "./store/store.js";
export interface ConnectOptions {
    /**
     * DNS name that leads to any node, such as `chat.example`, with the port if it is not 7443. The client finds the
     * nearest node by itself. If clients reach the nodes through a proxy, pass a function that returns the address of a
     * node's WebSocket, or of any node if it is called without one.
     */
    cluster?: ClusterName;
    /** Addresses of nodes, such as `wss://chat.example:7443/v1/ws`, instead of `cluster`. The client tries them in turn. */
    urls?: readonly string[];
    /**
     * A JWT, or a function that fetches one. The client calls the function for each connection, shortly before a token expires,
     * and again if it throws. If it returns null, the user gets no further token, and the client stops as `refused`.
     */
    token: string | (() => string | null | Promise<string | null>);
    /** The user's id or the `sub` of their tokens, if you know it. This user's store then opens without waiting for a token. */
    user?: string;
    /**
     * Keeps what the user has seen and written: groups open without a connection, and messages are sent later. All tabs
     * with the same store share one session.
     */
    store?: Store;
    /** For bots: where `incoming` keeps its positions, instead of in `store`. In Node, the path of a folder will do. */
    positions?: string | Positions;
    /** Gives the client encrypted conversations: `() => import("@folkmoot/client/encryption")`. It needs `store` or `keys`. */
    encryption?: () => Promise<EncryptionModule>;
    /** Where this device keeps its keys, instead of in `store`. In Node, the path of a folder will do: one for each user and process. */
    keys?: string | KeyStorage;
    /** What the user's other devices with keys call this one, such as "Firefox on Windows". Default: `client`. */
    deviceName?: string;
    /** The system on which the client runs. In React Native, pass `nativePlatform(…)`. Default: a browser or Node. */
    platform?: Platform;
    /** Id of this device, from `newDevice`. Store it and pass it each time. Default: that of `store`, a fixed id with `positions`, or a random one. */
    device?: bigint;
    /** The WebSocket class to use. Default: that of the platform. */
    WebSocket?: SocketConstructor;
    /**
     * How to reach the nodes. The client uses the first carrier, and the others in networks that block it. Default:
     * `["websocket", "webtransport", "http"]`, or only the first one if `WebSocket` is set, and in React Native.
     */
    carriers?: readonly Carrier[];
    /**
     * For a short task without the user, such as one in a service worker. The client does not make the user online, holds
     * no push notifications back, and gets neither bumps nor presence. It shares no session with tabs.
     */
    visit?: boolean;
    /** Name and version of the application. Nodes write it to their logs. */
    client?: string;
    /** Maximum number of messages in each timeline. It holds up to 5,000 edits and events beside them. Default: 5,000. */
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
    /** Replies in threads are unread only for those who follow the thread, and not in the group: see `group.threads`. */
    threadsApart?: boolean;
    /** Only the devices of its members can read it, for ever. It has at most 200 members. See `client.encryption`. */
    encrypted?: boolean;
    /** Home region of the group. Default: the user's region if it has a jurisdiction, otherwise the connected node's. */
    region?: string;
}
/** `waiting`: the client reconnects soon, or when the app is in front again. `refused`: the server rejected this client, which has stopped. */
export type ClientState = "connecting" | "online" | "waiting" | "refused" | "closed";
/** News of a group that this client has not opened. */
export interface Bumped {
    /** Text of the group's id. */
    readonly group: string;
    /** With deleted messages, which `conversations` and `unreadCounts` leave out. */
    readonly unread: number;
    /** New messages since the last event mention this user, by name or together with all members. */
    readonly mentioned: boolean;
}
export type ClientEvents = {
    state: ClientState;
    welcome: Welcome;
    /** The new value of `client.away`. */
    away: boolean;
    /** The best nodes for this client, the best one first. */
    edges: readonly EdgeInfo[];
    /** At most one event a second for a group, but a mention of this user is reported at once. */
    bump: Bumped;
    /** An open group has a further message whose call rang this user, at this time. `Rings` listens to this. */
    called: {
        readonly group: string;
        readonly time: number;
    };
    /** The faces that are new or have changed, by user id: see `people.face`. */
    faces: ReadonlyMap<string, Face>;
    /** Notes of an open group have changed. `Notebook` listens to this. */
    notes: Notes;
    /** The new value of `client.joinRefusals`. */
    joinRefusals: readonly JoinRefusal[];
    /** The id of a group that has a new `Group`. One from before `closeGroup` or `leaveGroup` stays closed. */
    opened: string;
    /** A cancelled message may stay in its group, because its recall has failed. The group need not be open. */
    notRecalled: {
        readonly group: string;
        readonly error: FolkmootError;
    };
    /** A server has refused what the user did in an earlier visit or another tab, so no call of this client rejects. */
    notApplied: {
        readonly group: string;
        readonly kind: "edit" | "recall" | "reaction" | "vote" | "join" | "leave";
        readonly error: FolkmootError;
    };
    error: FolkmootError;
};
