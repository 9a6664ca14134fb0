/** What members answered to the messages of a view: reactions, votes, and replies in threads. This module does no I/O. */
import { type CallSummary } from "./calls/summary.js";
import type { Responses as Answer } from "./gen/folkmoot/v1/responses_pb.js";
import { type Packet } from "./packets.js";
import { type Poll } from "./polls.js";
/** The members who reacted to a message with the same emoji. */
export interface Reaction {
    readonly emoji: string;
    readonly count: number;
    /** Whether this user is one of them. */
    readonly own: boolean;
}
/** The replies in a thread. */
export interface Replies {
    readonly replies: number;
    /** Seq of the latest one. */
    readonly lastReply: number | undefined;
    /** Who has replied last, the latest first. */
    readonly repliers: readonly string[];
}
/** The messages that a request asked for. */
export interface Asked {
    readonly from: number;
    readonly to: number;
    /** The `moment` at which the client sent the request. */
    readonly since: number;
}
export declare const NO_REPLIES: Replies;
export declare const NO_REACTIONS: readonly Reaction[];
export declare function sameReactions(some: readonly Reaction[], others: readonly Reaction[]): boolean;
export declare class Responses {
    #private;
    /** Number of answers and pushes until now. */
    get moment(): number;
    /** Takes a push, or the answer to a request. Returns the messages that may have changed. */
    take({ messages, countedTo }: Answer, asked?: Asked): Set<number>;
    /** Returns the function that ends the expectation. It replaces an earlier one for the same emoji. */
    expect(seq: number, emoji: string, on: boolean): () => void;
    /** The same for a vote. It replaces an earlier one in the same poll. */
    expectVote(seq: number, choices: readonly number[]): () => void;
    reactions(seq: number): readonly Reaction[];
    confirmed(seq: number): readonly Reaction[];
    /** Returns the poll of a message with its current votes. */
    poll(seq: number, poll: Poll | undefined): Poll | undefined;
    confirmedPoll(seq: number, poll: Poll | undefined): Poll | undefined;
    /** Returns the red packet of a message with what was taken. */
    packet(seq: number, packet: Packet | undefined): Packet | undefined;
    /** Returns the state of the call that a message has begun. */
    call(seq: number): CallSummary;
    /** Adds a reply of the view. */
    reply(thread: number, seq: number, sender: string): void;
    /**
     * Counts the replies in the thread that begins with this message. The server's number can be older or newer than the
     * view. `recallOf` returns the seq of the entry that recalled a message, or 0 if it is unknown.
     */
    replies(thread: number, recallOf: (seq: number) => number | undefined): Replies;
    /** Forgets the messages before `first`. */
    forget(first: number): void;
}
