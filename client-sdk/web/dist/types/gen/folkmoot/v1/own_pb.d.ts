import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { OwnValue } from "./entry_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/own.proto.
 */
export declare const file_folkmoot_v1_own: GenFile;
/**
 * Changes this user's private state about a group. Other members do not see it. Missing fields stay
 * as they are. The answer is the new state.
 *
 * @generated from message folkmoot.v1.UpdateOwn
 */
export type UpdateOwn = Message<"folkmoot.v1.UpdateOwn"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * The user's unsent text, at most 4 KiB. It replaces the draft whose `drafted` equals `after`. If
     * another device has changed the draft since, that draft is kept, so show both texts to the user.
     *
     * @generated from field: optional string draft = 2;
     */
    draft?: string | undefined;
    /**
     * @generated from field: fixed64 after = 3;
     */
    after: bigint;
    /**
     * Deletes these entries for this user, at most 100. A user can hide 500 ranges in a group.
     *
     * @generated from field: repeated uint64 hide = 4;
     */
    hide: bigint[];
    /**
     * deletes all entries up to this seq for this user; 0: none
     *
     * @generated from field: uint64 clear_to = 5;
     */
    clearTo: bigint;
    /**
     * the user wants no notifications for this time
     *
     * @generated from field: optional uint64 mute_for_ms = 6;
     */
    muteForMs?: bigint | undefined;
    /**
     * `folder` and `marked_unread` need apply version 15, and are ignored before it.
     *
     * at most 32 characters; empty: none
     *
     * @generated from field: optional string folder = 170;
     */
    folder?: string | undefined;
    /**
     * @generated from field: optional bool marked_unread = 171;
     */
    markedUnread?: boolean | undefined;
    /**
     * counts with `marked_unread`; from apply version 16 on
     *
     * @generated from field: uint64 unread_from = 240;
     */
    unreadFrom: bigint;
    /**
     * Clears OwnValue.join_refusal. If no other change comes with it, the user need not be a member.
     *
     * @generated from field: bool dismiss_join_refusal = 670;
     */
    dismissJoinRefusal: boolean;
};
/**
 * Describes the message folkmoot.v1.UpdateOwn.
 * Use `create(UpdateOwnSchema)` to create a new message.
 */
export declare const UpdateOwnSchema: GenMessage<UpdateOwn>;
/**
 * Asks for this user's private state in all groups.
 *
 * @generated from message folkmoot.v1.GetOwn
 */
export type GetOwn = Message<"folkmoot.v1.GetOwn"> & {
    /**
     * the highest OwnStates.since of earlier answers: only what changed; 0: everything
     *
     * @generated from field: fixed64 since = 1;
     */
    since: bigint;
    /**
     * `next` of the last answer; empty: the first page
     *
     * @generated from field: bytes page = 2;
     */
    page: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetOwn.
 * Use `create(GetOwnSchema)` to create a new message.
 */
export declare const GetOwnSchema: GenMessage<GetOwn>;
/**
 * The answer to GetOwn and UpdateOwn, and a push when the private state changes. After a Gap for
 * the user's self group, clients must send GetOwn again.
 *
 * @generated from message folkmoot.v1.OwnStates
 */
export type OwnStates = Message<"folkmoot.v1.OwnStates"> & {
    /**
     * @generated from field: repeated folkmoot.v1.OwnState groups = 1;
     */
    groups: OwnState[];
    /**
     * in answers to GetOwn
     *
     * @generated from field: fixed64 since = 2;
     */
    since: bigint;
    /**
     * empty after the last page
     *
     * @generated from field: bytes next = 3;
     */
    next: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.OwnStates.
 * Use `create(OwnStatesSchema)` to create a new message.
 */
export declare const OwnStatesSchema: GenMessage<OwnStates>;
/**
 * @generated from message folkmoot.v1.OwnState
 */
export type OwnState = Message<"folkmoot.v1.OwnState"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * an answer can be older than a push: keep the one with the highest `changed`
     *
     * @generated from field: folkmoot.v1.OwnValue value = 2;
     */
    value?: OwnValue | undefined;
};
/**
 * Describes the message folkmoot.v1.OwnState.
 * Use `create(OwnStateSchema)` to create a new message.
 */
export declare const OwnStateSchema: GenMessage<OwnState>;
/**
 * Sends a line of text that only one member of a group sees. Only admins can do this, and only once
 * a second.
 *
 * @generated from message folkmoot.v1.TellMember
 */
export type TellMember = Message<"folkmoot.v1.TellMember"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: bytes client_msg_id = 2;
     */
    clientMsgId: Uint8Array;
    /**
     * @generated from field: bytes user = 3;
     */
    user: Uint8Array;
    /**
     * at most 300 characters
     *
     * @generated from field: string text = 4;
     */
    text: string;
};
/**
 * Describes the message folkmoot.v1.TellMember.
 * Use `create(TellMemberSchema)` to create a new message.
 */
export declare const TellMemberSchema: GenMessage<TellMember>;
