import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { CallValue, RingAnswer } from "./call_state_pb.js";
import type { PacketValue, PollValue, ReactionCount } from "./entry_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/responses.proto.
 */
export declare const file_folkmoot_v1_responses: GenFile;
/**
 * Adds a reaction of this user to a message, or removes it. A user can have 5 reactions to a
 * message, and a message can have 20 different ones.
 *
 * @generated from message folkmoot.v1.ReactTo
 */
export type ReactTo = Message<"folkmoot.v1.ReactTo"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * one grapheme of at most 64 bytes
     *
     * @generated from field: string emoji = 3;
     */
    emoji: string;
    /**
     * @generated from field: bool remove = 4;
     */
    remove: boolean;
};
/**
 * Describes the message folkmoot.v1.ReactTo.
 * Use `create(ReactToSchema)` to create a new message.
 */
export declare const ReactToSchema: GenMessage<ReactTo>;
/**
 * Replaces the vote of this user in the poll of a message.
 *
 * @generated from message folkmoot.v1.VoteIn
 */
export type VoteIn = Message<"folkmoot.v1.VoteIn"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * positions of the options; empty: withdraws the vote
     *
     * @generated from field: repeated uint32 choices = 3;
     */
    choices: number[];
};
/**
 * Describes the message folkmoot.v1.VoteIn.
 * Use `create(VoteInSchema)` to create a new message.
 */
export declare const VoteInSchema: GenMessage<VoteIn>;
/**
 * Closes a poll: nobody can vote anymore. Only its author and admins can do this.
 *
 * @generated from message folkmoot.v1.EndPoll
 */
export type EndPoll = Message<"folkmoot.v1.EndPoll"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
};
/**
 * Describes the message folkmoot.v1.EndPoll.
 * Use `create(EndPollSchema)` to create a new message.
 */
export declare const EndPollSchema: GenMessage<EndPoll>;
/**
 * Sends a red packet: a message with money from this user's account. Answered with Sent. Fails with
 * `too_large` if the account has too little money.
 *
 * @generated from message folkmoot.v1.SendPacket
 */
export type SendPacket = Message<"folkmoot.v1.SendPacket"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: bytes client_msg_id = 2;
     */
    clientMsgId: Uint8Array;
    /**
     * at most 200 characters
     *
     * @generated from field: string greeting = 3;
     */
    greeting: string;
    /**
     * 1 to 20,000 for each share, on average
     *
     * @generated from field: uint64 cents = 4;
     */
    cents: bigint;
    /**
     * 1 to 100
     *
     * @generated from field: uint32 shares = 5;
     */
    shares: number;
    /**
     * all shares are the same; otherwise they are random
     *
     * @generated from field: bool equal = 6;
     */
    equal: boolean;
    /**
     * after this time, the rest returns to the account; 0: 24 hours
     *
     * @generated from field: uint32 seconds = 7;
     */
    seconds: number;
};
/**
 * Describes the message folkmoot.v1.SendPacket.
 * Use `create(SendPacketSchema)` to create a new message.
 */
export declare const SendPacketSchema: GenMessage<SendPacket>;
/**
 * Takes this user's share out of the red packet of a message. Answered with Taken. A repeated
 * request returns the same share. Fails with `busy` if the ledger has not confirmed the payment
 * yet.
 *
 * @generated from message folkmoot.v1.TakeShare
 */
export type TakeShare = Message<"folkmoot.v1.TakeShare"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
};
/**
 * Describes the message folkmoot.v1.TakeShare.
 * Use `create(TakeShareSchema)` to create a new message.
 */
export declare const TakeShareSchema: GenMessage<TakeShare>;
/**
 * @generated from message folkmoot.v1.GetBalance
 */
export type GetBalance = Message<"folkmoot.v1.GetBalance"> & {};
/**
 * Describes the message folkmoot.v1.GetBalance.
 * Use `create(GetBalanceSchema)` to create a new message.
 */
export declare const GetBalanceSchema: GenMessage<GetBalance>;
/**
 * @generated from message folkmoot.v1.Balance
 */
export type Balance = Message<"folkmoot.v1.Balance"> & {
    /**
     * missing: the ledger is outside of Folkmoot
     *
     * @generated from field: optional uint64 cents = 1;
     */
    cents?: bigint | undefined;
};
/**
 * Describes the message folkmoot.v1.Balance.
 * Use `create(BalanceSchema)` to create a new message.
 */
export declare const BalanceSchema: GenMessage<Balance>;
/**
 * Asks for the reactions and votes to the messages `from` to `to`, at most 1,000, and for the
 * replies in their threads. Messages without either are left out.
 *
 * @generated from message folkmoot.v1.GetResponses
 */
export type GetResponses = Message<"folkmoot.v1.GetResponses"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 from = 2;
     */
    from: bigint;
    /**
     * @generated from field: uint64 to = 3;
     */
    to: bigint;
};
/**
 * Describes the message folkmoot.v1.GetResponses.
 * Use `create(GetResponsesSchema)` to create a new message.
 */
export declare const GetResponsesSchema: GenMessage<GetResponses>;
/**
 * The answer to GetResponses, and a push when reactions or votes in an active group change. Pushes
 * are only for sessions with the feature "chat". In large groups, they are sent once a second.
 *
 * @generated from message folkmoot.v1.Responses
 */
export type Responses = Message<"folkmoot.v1.Responses"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: repeated folkmoot.v1.MessageResponses messages = 2;
     */
    messages: MessageResponses[];
    /**
     * in an answer: replies after this seq are not counted
     *
     * @generated from field: uint64 counted_to = 3;
     */
    countedTo: bigint;
};
/**
 * Describes the message folkmoot.v1.Responses.
 * Use `create(ResponsesSchema)` to create a new message.
 */
export declare const ResponsesSchema: GenMessage<Responses>;
/**
 * @generated from message folkmoot.v1.MessageResponses
 */
export type MessageResponses = Message<"folkmoot.v1.MessageResponses"> & {
    /**
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * missing: unchanged, or none
     *
     * @generated from field: folkmoot.v1.MessageReactions reactions = 2;
     */
    reactions?: MessageReactions | undefined;
    /**
     * missing: unchanged, or none
     *
     * @generated from field: folkmoot.v1.OwnReactions own = 3;
     */
    own?: OwnReactions | undefined;
    /**
     * in an answer: number of replies in the thread
     *
     * @generated from field: uint64 replies = 4;
     */
    replies: bigint;
    /**
     * seq of the latest one
     *
     * @generated from field: uint64 last_reply = 5;
     */
    lastReply: bigint;
    /**
     * in an answer: up to 3 users who have replied last, the latest first
     *
     * @generated from field: repeated bytes repliers = 240;
     */
    repliers: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.MessageResponses.
 * Use `create(MessageResponsesSchema)` to create a new message.
 */
export declare const MessageResponsesSchema: GenMessage<MessageResponses>;
/**
 * The totals of all members' responses to a message. An answer can be older than an earlier push,
 * so keep the value with the highest `change`.
 *
 * @generated from message folkmoot.v1.MessageReactions
 */
export type MessageReactions = Message<"folkmoot.v1.MessageReactions"> & {
    /**
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * in the order of their first use
     *
     * @generated from field: repeated folkmoot.v1.ReactionCount counts = 2;
     */
    counts: ReactionCount[];
    /**
     * @generated from field: folkmoot.v1.PollValue poll = 3;
     */
    poll?: PollValue | undefined;
    /**
     * @generated from field: folkmoot.v1.PacketValue packet = 4;
     */
    packet?: PacketValue | undefined;
    /**
     * @generated from field: folkmoot.v1.CallValue call = 190;
     */
    call?: CallValue | undefined;
};
/**
 * Describes the message folkmoot.v1.MessageReactions.
 * Use `create(MessageReactionsSchema)` to create a new message.
 */
export declare const MessageReactionsSchema: GenMessage<MessageReactions>;
/**
 * @generated from message folkmoot.v1.OwnReactions
 */
export type OwnReactions = Message<"folkmoot.v1.OwnReactions"> & {
    /**
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * @generated from field: repeated string emoji = 2;
     */
    emoji: string[];
    /**
     * like VoteIn.choices
     *
     * @generated from field: repeated uint32 choices = 3;
     */
    choices: number[];
    /**
     * the user's share of the red packet; 0: none
     *
     * @generated from field: uint64 share_cents = 4;
     */
    shareCents: bigint;
    /**
     * @generated from field: folkmoot.v1.RingAnswer ring_answer = 190;
     */
    ringAnswer: RingAnswer;
};
/**
 * Describes the message folkmoot.v1.OwnReactions.
 * Use `create(OwnReactionsSchema)` to create a new message.
 */
export declare const OwnReactionsSchema: GenMessage<OwnReactions>;
/**
 * Asks who reacted to a message, voted in its poll, or took a share of its red packet.
 *
 * @generated from message folkmoot.v1.GetReactors
 */
export type GetReactors = Message<"folkmoot.v1.GetReactors"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * empty: any, and votes and shares
     *
     * @generated from field: string emoji = 3;
     */
    emoji: string;
    /**
     * `next` of the last answer; empty: the first page
     *
     * @generated from field: bytes page = 4;
     */
    page: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetReactors.
 * Use `create(GetReactorsSchema)` to create a new message.
 */
export declare const GetReactorsSchema: GenMessage<GetReactors>;
/**
 * @generated from message folkmoot.v1.Reactors
 */
export type Reactors = Message<"folkmoot.v1.Reactors"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * ordered by user; a page may be empty
     *
     * @generated from field: repeated folkmoot.v1.Reactor reactors = 2;
     */
    reactors: Reactor[];
    /**
     * empty after the last page
     *
     * @generated from field: bytes next = 3;
     */
    next: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.Reactors.
 * Use `create(ReactorsSchema)` to create a new message.
 */
export declare const ReactorsSchema: GenMessage<Reactors>;
/**
 * @generated from message folkmoot.v1.Reactor
 */
export type Reactor = Message<"folkmoot.v1.Reactor"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * @generated from field: repeated string emoji = 2;
     */
    emoji: string[];
    /**
     * always empty if the poll is anonymous
     *
     * @generated from field: repeated uint32 choices = 3;
     */
    choices: number[];
    /**
     * the share of the red packet; 0: none
     *
     * @generated from field: uint64 share_cents = 4;
     */
    shareCents: bigint;
    /**
     * when the member took it, in milliseconds since 1970
     *
     * @generated from field: uint64 share_at_ms = 5;
     */
    shareAtMs: bigint;
};
/**
 * Describes the message folkmoot.v1.Reactor.
 * Use `create(ReactorSchema)` to create a new message.
 */
export declare const ReactorSchema: GenMessage<Reactor>;
