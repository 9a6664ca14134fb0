import { type Extras } from "./attachments.js";
import { FolkmootError } from "./errors.js";
import type { Sent } from "./gen/folkmoot/v1/client_pb.js";
/** Start of the id of a kept message that has a `handoverId`. */
export declare const HANDED_OVER = "handed over ";
/** `accepted`: stored in this region; the group's home is unreachable, so the message is not in the log yet. */
export type SendState = "sending" | "accepted" | "committed" | "failed";
/** An outgoing message. */
export interface Outgoing extends Extras {
    /** Identifies the message in this outbox. */
    readonly key: number;
    readonly text: string;
    readonly action: boolean;
    /** Ids of the mentioned users. */
    readonly mentions: readonly string[];
    /** Seq of the message that this one answers. */
    readonly replyTo: number | undefined;
    /** Seq of the first message of the thread. */
    readonly thread: number | undefined;
    readonly state: SendState;
    /** Set at the first attempt to send. */
    readonly clientMsgId: Uint8Array | undefined;
    /** Set when the message is committed. */
    readonly seq: number | undefined;
    /** Set when the message has failed. */
    readonly error: FolkmootError | undefined;
    /** Why the server has last put the message off, such as a full disk. The client tries again while the state is "sending". */
    readonly delayedBy?: FolkmootError;
    /** Resolves with the seq of the committed message, or with 0 if a bot got it as a command. Rejects if the message fails; `retry` sets a new promise. */
    readonly done: Promise<number>;
}
/** A message that is not in the log yet, as the local store keeps it. */
export interface KeptMessage extends Omit<Extras, "data"> {
    /** Identifies the message in the store. */
    readonly id: string;
    readonly group: string;
    readonly text: string;
    readonly action: boolean;
    readonly mentions: readonly string[];
    readonly replyTo: number | undefined;
    readonly thread: number | undefined;
    /** As a text, so that the store takes no part of it for its own notation of bytes. */
    readonly data?: string | undefined;
    readonly clientMsgId: Uint8Array | undefined;
    /** Why a server refused the message. */
    readonly error: {
        code: number;
        name: string;
        message: string;
        temporary: boolean;
    } | undefined;
}
export interface OutboxHooks {
    /** Makes a client message id. Returns undefined while disconnected. */
    newId(): Uint8Array | undefined;
    /** Sends the message once. Rejects with a FolkmootError. */
    transmit(item: Outgoing): Promise<Sent>;
    /** Called when a message changes its state. */
    changed(): void;
    /** Keeps the message for later visits. Resolves when it is stored. */
    keep(id: string, item: Outgoing): Promise<void>;
    /** Deletes the message from the local store. */
    forget(id: string): void;
    /** The user has cancelled a message that a server may have got. */
    recall(clientMsgId: Uint8Array): void;
    random(): number;
}
export declare class Outbox {
    #private;
    constructor(hooks: OutboxHooks);
    /** All messages that are not in the timeline yet, oldest first. */
    get items(): readonly Outgoing[];
    /** Queues a message. It fails at once if the outbox is closed, and with `queue_full` if too many messages are waiting. */
    add(text: string, action: boolean, mentions: readonly string[], replyTo?: number, thread?: number, extras?: Extras, handoverId?: string): Outgoing;
    /** Takes over a message from an earlier visit, in their order. */
    restore({ group: _, data, error, replyTo, thread, clientMsgId, ...message }: KeptMessage): void;
    /** Sends a failed message again. */
    retry(outgoing: Outgoing): void;
    /** Removes a failed message. */
    discard(outgoing: Outgoing): void;
    /** Removes a message that waits or has failed. Returns false if a server has confirmed it. */
    cancel(outgoing: Outgoing): boolean;
    /** Sends the accepted messages again, before any new message, to learn their results. */
    again(): void;
    /** Takes the result of an accepted message: its seq or an error. */
    settled(clientMsgId: Uint8Array, result: number | FolkmootError): void;
    /** Starts to send, if there is a session and something to send. */
    kick(): void;
    /** Removes a message whose entry is now in the timeline. */
    seen(clientMsgId: Uint8Array, seq: number): void;
    /** Removes the committed messages up to the seq `tip`: the timeline includes them. */
    covered(tip: number): void;
    /** Fails the remaining messages. Further ones fail with `why` too. */
    close(why: FolkmootError): void;
}
