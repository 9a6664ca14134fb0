import { ClientRequests } from "./client_requests.js";
import type { ClientState, ConnectOptions } from "./client_types.js";
import { Conversations } from "./conversations.js";
import type { Encryption } from "./encryption/types.js";
import { FolkmootError } from "./errors.js";
import type { EdgeInfo, Welcome } from "./gen/folkmoot/v1/client_pb.js";
import { Group } from "./group.js";
import type { OpenOptions } from "./group_types.js";
import type { InboxPage } from "./inbox.js";
import type { IncomingMessage, IncomingOptions } from "./incoming/types.js";
import { Media } from "./media.js";
import { type Finisher } from "./outbox_records.js";
import { People } from "./people.js";
import { Push } from "./push.js";
import { Reports } from "./reports.js";
import { type Reply, type ReplyCase, type RequestShape } from "./session.js";
import type { Store } from "./store/store.js";
export declare class Folkmoot extends ClientRequests {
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
    /** Whether the token names groups to watch, and no user. False before the first connection. */
    get isVisitor(): boolean;
    /** The conversations of this user, with their last lines and unread counts. */
    get conversations(): Conversations;
    /**
     * Reads the mentions of this user, the answers to their messages and the threads that they follow: all unread ones, and
     * some others of the latest conversations. Call it again when the counts in `conversations` change.
     * With `cached`, it does not ask about a group that had no items when it was opened a moment ago.
     */
    inbox({ cached }?: {
        cached?: boolean;
    }): Promise<InboxPage>;
    /** The keys of this user, their devices, and who can read a conversation. Rejects without the option `encryption`. */
    encryption(): Promise<Encryption>;
    /**
     * Gives each new message of others, from all groups: at least once, and in the order of its group. It opens no group.
     * A message is finished when the loop asks for the next one. The client needs `positions` or a `store` to remember
     * that. The loop waits through lost connections, ends with `close`, and throws if the server refuses the client.
     */
    incoming(options?: IncomingOptions): AsyncGenerator<IncomingMessage, void>;
    /** Opens a group, whose timeline stays up to date until `closeGroup`. Beyond 1,000, it is `lost` until another one closes. */
    group(id: string, wanted?: OpenOptions): Group;
    /** Closes a group, which then receives no more entries. What waits in the outbox still leaves. */
    closeGroup(id: string): void;
    /** Joins an open group, and opens it. Existing members can call it too. It waits for a connection like a message. */
    joinGroup(id: string, nick: string): Promise<Group>;
    /**
     * Joins a group with a link, and opens it. If its admins decide who joins, this asks them with a reason of at most 200
     * bytes, and resolves with undefined. Without a nick, this user has the same name as elsewhere. It waits like `joinGroup`.
     */
    joinBy(link: string, nick?: string, reason?: string): Promise<Group | undefined>;
    /** Sets the function that completes what was queued with `unfinished`, in this visit or an earlier one. */
    readonly finishWith: (finisher: Finisher) => void;
    /** Reads files of a group that need not be open, such as its picture. */
    media(group: string): Media;
    /** Leaves a group, after all that waits in it, and closes it. It waits for a connection like a message. */
    leaveGroup(id: string): Promise<void>;
    /** Sends any request of the protocol, once. Rejects with a FolkmootError. */
    request<K extends ReplyCase>(request: RequestShape, expect: K): Promise<Reply<K>>;
    /** Reconnects at once if the client is waiting to reconnect. In the background of a phone, it goes on waiting. */
    reconnectNow(): void;
    /** As `group.flush`, for all that this client has to send. Without a connection, that can take long. */
    flush(): Promise<void>;
    /**
     * Sends what waits for up to 10 seconds, ends this device's push notifications, closes the client in all tabs, and deletes
     * its store and its keys. It rejects and deletes nothing while `isRecoveryKeyUnsaved`, or if it cannot tell who owns the
     * store. The store of another user stays.
     */
    signOut(): Promise<void>;
    /** Disconnects and closes all groups. The client cannot be used again. */
    close(): void;
}
