/** One connection to a server: handshake, requests with deadlines, and heartbeats. */
import { type MessageInitShape } from "@bufbuild/protobuf";
import { FolkmootError } from "./errors.js";
import { ClientFrameSchema, type ClientFrame, type EdgeInfo, type Hello, type ServerFrame, type Welcome } from "./gen/folkmoot/v1/client_pb.js";
/** The part of a WebSocket that this client uses. Those of browsers, of Node and of the package `ws` have it. */
export interface Socket {
    binaryType: string;
    onopen: ((event: never) => void) | null;
    /** The event has `data`. */
    onmessage: ((event: never) => void) | null;
    /** The event has `code` and `reason`. */
    onclose: ((event: never) => void) | null;
    onerror: ((event: never) => void) | null;
    send(data: Uint8Array): void;
    close(code?: number, reason?: string): void;
}
/** A WebSocket class, such as the browser's. */
export type SocketConstructor = new (url: string) => Socket;
/** Whether a node accepts a connection in time, over any of these carriers and at any of these addresses. Sends nothing. */
export declare function reachesNode(Sockets: readonly SocketConstructor[], urls: readonly string[]): Promise<boolean>;
/** One request of the protocol. */
export type Request = Exclude<ClientFrame["request"], {
    case: undefined;
}>;
/** The same, in which the fields that have their default may be missing. */
export type RequestShape = Exclude<MessageInitShape<typeof ClientFrameSchema>["request"], undefined | {
    case: undefined;
}>;
/** A message that the server sends without a request. */
export type PushBody = Exclude<ServerFrame["body"], {
    case: undefined;
}>;
/** The name of a reply. */
export type ReplyCase = PushBody["case"];
/** The reply of that name. */
export type Reply<K extends ReplyCase> = Extract<PushBody, {
    case: K;
}>["value"];
/** Returns the error of a close frame. Servers close with 4000 plus an error code, and the text `<code> <reason>`. */
export declare function closeError(close: number, text: string): FolkmootError;
/** Whether a connection broke and its socket did not tell why. */
export declare const isUnexplained: (error: unknown) => boolean;
/** Throws if the server has answered with something else. */
export declare function replyOf<K extends ReplyCase>(body: PushBody, expect: K): Reply<K>;
/** Whether a request names an encrypted conversation, or makes one. A service worker asks about a call without keys. */
export declare function isForEncrypted({ value, case: name }: Request): boolean;
export interface SessionGate {
    /** Encrypts a request, sends it with `forward`, and opens its reply. Undefined: it needs none of this. */
    request(session: Session, request: Request): Promise<PushBody> | undefined;
}
export interface SessionHooks {
    /** Without it, no request for an encrypted conversation leaves. */
    readonly gate?: SessionGate | undefined;
    /** What the sessions of one client share. */
    readonly edges?: {
        leftSilentAt: number;
    };
    /** Called for each message that the server sends without a request. */
    push(body: PushBody): void;
    /** Called before the handshake, so that the caller can end it. */
    opening?(session: Session): void;
}
export declare class Session {
    #private;
    /** Resolves with the reason when the connection has ended. */
    readonly ended: Promise<FolkmootError>;
    /** The nodes to which the server sent this client when it ended the session. */
    others: readonly EdgeInfo[];
    private constructor();
    /** Connects and does the handshake. Rejects with a FolkmootError. */
    static open(WebSocket: SocketConstructor, url: string, hello: () => Hello, hooks: SessionHooks, deadlineMs?: number): Promise<Session>;
    /** The server's greeting. */
    get welcome(): Welcome;
    /** The token of Hello. */
    get token(): string;
    /** The latest stamp of the server: new client message ids begin with it. */
    get stamp(): bigint;
    /** The time in milliseconds since 1970, also on a device with a wrong clock. */
    now(): number;
    /** Whether the connection is still open. */
    get alive(): boolean;
    /** Waits for a time, for the end of the session or for `until`. */
    pause(ms: number, until?: Promise<void>): Promise<void>;
    /**
     * Resolves with a session from `open` that can replace this one without a failed request: it sends the new ones, and
     * this one has its answers. Stays pending if this one ends first.
     */
    replacement(open: () => Promise<Session | undefined>): Promise<Session>;
    /** Sends a request and waits for its reply. Rejects with a FolkmootError. */
    request<K extends ReplyCase>(shape: RequestShape, expect: K, deadlineMs?: number): Promise<Reply<K>>;
    /** Sends a request that has passed the gate of this tab or another one. Resolves with its reply, whatever it is. Rejects with a FolkmootError. */
    forward(request: RequestShape): Promise<PushBody>;
    /** Sends a signal that gets no answer, not even an error. Only for a server with the feature "signals". */
    sendUnanswered(request: Extract<Request, {
        case: "sendSignal";
    }>): void;
    /** Tells the server not to send the entries of these groups any more. */
    deactivate(groups: Uint8Array[]): Promise<void>;
    /** Tells the server whether the user has turned away, unless it knows this. */
    setAway(isAway: boolean): void;
    /** Tells the server that the client disconnects, and ends the connection. */
    goodbye(): void;
    /** Ends the connection. Open requests fail with `why`. */
    end(why: FolkmootError): void;
    /** Checks whether the connection still works, without waiting for the next heartbeat. */
    check(): void;
}
