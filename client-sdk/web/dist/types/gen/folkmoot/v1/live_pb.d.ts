import type { GenEnum, GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/live.proto.
 */
export declare const file_folkmoot_v1_live: GenFile;
/**
 * Sends a signal to the viewers of a group. The answer Ok means that the edge has accepted it, but
 * it may still be lost. Encrypted conversations refuse signals. In a ClientFrame with id 0 it gets
 * no answer, not even an error. Use id 0 only if Welcome has the feature "signals", because an
 * older edge would end the session.
 *
 * @generated from message folkmoot.v1.SendSignal
 */
export type SendSignal = Message<"folkmoot.v1.SendSignal"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * @generated from oneof folkmoot.v1.SendSignal.signal
     */
    signal: {
        /**
         * is added to the other counts of this name
         *
         * @generated from field: uint32 count = 3;
         */
        value: number;
        case: "count";
    } | {
        /**
         * replaces the sender's earlier value of this name
         *
         * @generated from field: string value = 4;
         */
        value: string;
        case: "value";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message folkmoot.v1.SendSignal.
 * Use `create(SendSignalSchema)` to create a new message.
 */
export declare const SendSignalSchema: GenMessage<SendSignal>;
/**
 * A push, at most four times a second for each active group, for sessions with the feature "signals".
 * The sender of a signal gets it too.
 *
 * @generated from message folkmoot.v1.Signals
 */
export type Signals = Message<"folkmoot.v1.Signals"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * the sums since the last frame
     *
     * @generated from field: repeated folkmoot.v1.SignalCount counts = 2;
     */
    counts: SignalCount[];
    /**
     * @generated from field: repeated folkmoot.v1.SignalValue values = 3;
     */
    values: SignalValue[];
    /**
     * @generated from field: repeated folkmoot.v1.StreamPiece pieces = 4;
     */
    pieces: StreamPiece[];
    /**
     * The number of sessions that have the group active, in all regions. Missing: no update.
     *
     * @generated from field: optional uint64 viewers = 5;
     */
    viewers?: bigint | undefined;
};
/**
 * Describes the message folkmoot.v1.Signals.
 * Use `create(SignalsSchema)` to create a new message.
 */
export declare const SignalsSchema: GenMessage<Signals>;
/**
 * @generated from message folkmoot.v1.SignalCount
 */
export type SignalCount = Message<"folkmoot.v1.SignalCount"> & {
    /**
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * @generated from field: uint64 count = 2;
     */
    count: bigint;
};
/**
 * Describes the message folkmoot.v1.SignalCount.
 * Use `create(SignalCountSchema)` to create a new message.
 */
export declare const SignalCountSchema: GenMessage<SignalCount>;
/**
 * @generated from message folkmoot.v1.SignalValue
 */
export type SignalValue = Message<"folkmoot.v1.SignalValue"> & {
    /**
     * empty: the application
     *
     * @generated from field: bytes sender = 1;
     */
    sender: Uint8Array;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * @generated from field: string value = 3;
     */
    value: string;
};
/**
 * Describes the message folkmoot.v1.SignalValue.
 * Use `create(SignalValueSchema)` to create a new message.
 */
export declare const SignalValueSchema: GenMessage<SignalValue>;
/**
 * A part of the text of a message that is being written.
 *
 * @generated from message folkmoot.v1.StreamPiece
 */
export type StreamPiece = Message<"folkmoot.v1.StreamPiece"> & {
    /**
     * of the message
     *
     * @generated from field: uint64 seq = 1;
     */
    seq: bigint;
    /**
     * Increases whenever the writer replaces the text instead of adding to it. A viewer ignores a
     * piece with a lower revision, and drops its own text when it gets a higher one.
     *
     * @generated from field: fixed64 revision = 2;
     */
    revision: bigint;
    /**
     * the bytes of UTF-8 before this piece; pieces can overlap
     *
     * @generated from field: uint32 offset = 3;
     */
    offset: number;
    /**
     * @generated from field: string text = 4;
     */
    text: string;
    /**
     * the writer; empty: the application
     *
     * @generated from field: bytes sender = 5;
     */
    sender: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.StreamPiece.
 * Use `create(StreamPieceSchema)` to create a new message.
 */
export declare const StreamPieceSchema: GenMessage<StreamPiece>;
/**
 * Adds text to a streamed message of this user. The group need not be active. A writer has only one
 * such request in flight for each message. Without text, the request asks for the state, and
 * shows that the writer is still there.
 *
 * @generated from message folkmoot.v1.AppendPiece
 */
export type AppendPiece = Message<"folkmoot.v1.AppendPiece"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * 0 with text: this replaces all earlier text
     *
     * @generated from field: uint32 offset = 3;
     */
    offset: number;
    /**
     * @generated from field: string text = 4;
     */
    text: string;
};
/**
 * Describes the message folkmoot.v1.AppendPiece.
 * Use `create(AppendPieceSchema)` to create a new message.
 */
export declare const AppendPieceSchema: GenMessage<AppendPiece>;
/**
 * @generated from message folkmoot.v1.Appended
 */
export type Appended = Message<"folkmoot.v1.Appended"> & {
    /**
     * The number of bytes of the text that the edge has. If it is less than `offset`, the edge has
     * ignored the piece, and the writer resends from this length. That happens after the writer has
     * moved to another edge.
     *
     * @generated from field: uint32 length = 1;
     */
    length: number;
    /**
     * STOPPED, also after a recall, or FINISHED: it takes no more pieces
     *
     * @generated from field: folkmoot.v1.Streaming streaming = 2;
     */
    streaming: Streaming;
};
/**
 * Describes the message folkmoot.v1.Appended.
 * Use `create(AppendedSchema)` to create a new message.
 */
export declare const AppendedSchema: GenMessage<Appended>;
/**
 * Asks for the text so far, when a viewer arrives late or has missed a piece. The answer is a
 * StreamPiece with offset 0. If its text is empty, no node has more text than the log contains.
 *
 * @generated from message folkmoot.v1.GetStreamText
 */
export type GetStreamText = Message<"folkmoot.v1.GetStreamText"> & {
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
 * Describes the message folkmoot.v1.GetStreamText.
 * Use `create(GetStreamTextSchema)` to create a new message.
 */
export declare const GetStreamTextSchema: GenMessage<GetStreamText>;
/**
 * Ends a streamed message with the text so far. Allowed for its writer, the user whom it answers,
 * and admins. The answer is Ok, even if the message had already ended.
 *
 * @generated from message folkmoot.v1.StopStream
 */
export type StopStream = Message<"folkmoot.v1.StopStream"> & {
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
 * Describes the message folkmoot.v1.StopStream.
 * Use `create(StopStreamSchema)` to create a new message.
 */
export declare const StopStreamSchema: GenMessage<StopStream>;
/**
 * Asks for the group to which the application has given this key. Fails with `not_found` if there
 * is none, or if this user may not know of it.
 *
 * @generated from message folkmoot.v1.FindGroup
 */
export type FindGroup = Message<"folkmoot.v1.FindGroup"> & {
    /**
     * @generated from field: string key = 1;
     */
    key: string;
};
/**
 * Describes the message folkmoot.v1.FindGroup.
 * Use `create(FindGroupSchema)` to create a new message.
 */
export declare const FindGroupSchema: GenMessage<FindGroup>;
/**
 * @generated from message folkmoot.v1.FoundGroup
 */
export type FoundGroup = Message<"folkmoot.v1.FoundGroup"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.FoundGroup.
 * Use `create(FoundGroupSchema)` to create a new message.
 */
export declare const FoundGroupSchema: GenMessage<FoundGroup>;
/**
 * The state of a streamed message. Its latest entry decides: the message itself, or an edit.
 *
 * @generated from enum folkmoot.v1.Streaming
 */
export declare enum Streaming {
    /**
     * an ordinary message or edit
     *
     * @generated from enum value: STREAMING_NONE = 0;
     */
    NONE = 0,
    /**
     * @generated from enum value: STREAMING_WRITING = 1;
     */
    WRITING = 1,
    /**
     * @generated from enum value: STREAMING_FINISHED = 2;
     */
    FINISHED = 2,
    /**
     * by the asker or an admin; final
     *
     * @generated from enum value: STREAMING_STOPPED = 3;
     */
    STOPPED = 3,
    /**
     * the writer sent no piece for a minute; it can continue
     *
     * @generated from enum value: STREAMING_INTERRUPTED = 4;
     */
    INTERRUPTED = 4
}
/**
 * Describes the enum folkmoot.v1.Streaming.
 */
export declare const StreamingSchema: GenEnum<Streaming>;
