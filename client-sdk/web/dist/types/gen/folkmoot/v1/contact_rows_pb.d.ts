import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/contact_rows.proto.
 */
export declare const file_folkmoot_v1_contact_rows: GenFile;
/**
 * A user's relation to another user, stored in the first user's self group. They are friends if
 * both want it. A direct group has this row for a member too, where it says only whether the other
 * member has blocked them.
 *
 * @generated from message folkmoot.v1.ContactValue
 */
export type ContactValue = Message<"folkmoot.v1.ContactValue"> & {
    /**
     * timestamp of the home at the latest change
     *
     * @generated from field: fixed64 changed = 1;
     */
    changed: bigint;
    /**
     * @generated from field: folkmoot.v1.ContactHalf mine = 2;
     */
    mine?: ContactHalf | undefined;
    /**
     * a copy of what the other user's home has as `mine`
     *
     * @generated from field: folkmoot.v1.ContactHalf theirs = 3;
     */
    theirs?: ContactHalf | undefined;
    /**
     * the other user's requests up to this timestamp are answered
     *
     * @generated from field: fixed64 answered = 4;
     */
    answered: bigint;
    /**
     * a name for the other user that nobody else sees
     *
     * @generated from field: string remark = 5;
     */
    remark: string;
    /**
     * @generated from field: fixed64 remark_hlc = 6;
     */
    remarkHlc: bigint;
    /**
     * @generated from field: bool blocked = 7;
     */
    blocked: boolean;
    /**
     * @generated from field: fixed64 blocked_hlc = 8;
     */
    blockedHlc: bigint;
    /**
     * only in a conversation of two: whose decision `blocked` is
     *
     * @generated from field: bytes blocked_by = 620;
     */
    blockedBy: Uint8Array;
    /**
     * of the other user, into groups
     *
     * @generated from field: repeated folkmoot.v1.InvitationValue invitations = 9;
     */
    invitations: InvitationValue[];
};
/**
 * Describes the message folkmoot.v1.ContactValue.
 * Use `create(ContactValueSchema)` to create a new message.
 */
export declare const ContactValueSchema: GenMessage<ContactValue>;
/**
 * An invitation into a group, for the invited user.
 *
 * @generated from message folkmoot.v1.InvitationValue
 */
export type InvitationValue = Message<"folkmoot.v1.InvitationValue"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * of the group
     *
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * milliseconds since 1970; 0: the invitation is over
     *
     * @generated from field: uint64 until_ms = 3;
     */
    untilMs: bigint;
    /**
     * InvitesValue.change of the group at that time
     *
     * @generated from field: uint64 change = 4;
     */
    change: bigint;
};
/**
 * Describes the message folkmoot.v1.InvitationValue.
 * Use `create(InvitationValueSchema)` to create a new message.
 */
export declare const InvitationValueSchema: GenMessage<InvitationValue>;
/**
 * The admins of a group have turned down the user's request to join.
 *
 * @generated from message folkmoot.v1.JoinRefusal
 */
export type JoinRefusal = Message<"folkmoot.v1.JoinRefusal"> & {
    /**
     * of the group
     *
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * milliseconds since 1970
     *
     * @generated from field: uint64 at_ms = 2;
     */
    atMs: bigint;
};
/**
 * Describes the message folkmoot.v1.JoinRefusal.
 * Use `create(JoinRefusalSchema)` to create a new message.
 */
export declare const JoinRefusalSchema: GenMessage<JoinRefusal>;
/**
 * One user's side of a friendship or a friend request.
 *
 * @generated from message folkmoot.v1.ContactHalf
 */
export type ContactHalf = Message<"folkmoot.v1.ContactHalf"> & {
    /**
     * timestamp of the edge
     *
     * @generated from field: fixed64 hlc = 1;
     */
    hlc: bigint;
    /**
     * to be a friend of the other one
     *
     * @generated from field: bool wants = 2;
     */
    wants: boolean;
    /**
     * the greeting in a request
     *
     * @generated from field: string text = 3;
     */
    text: string;
    /**
     * the name of the user at that time
     *
     * @generated from field: string name = 4;
     */
    name: string;
    /**
     * Set when this user ends a friendship: it cancels the other user's consent from this time or
     * earlier. The other user's home then ends the friendship too. Later changes by this user repeat
     * this value.
     *
     * @generated from field: fixed64 ended = 5;
     */
    ended: bigint;
};
/**
 * Describes the message folkmoot.v1.ContactHalf.
 * Use `create(ContactHalfSchema)` to create a new message.
 */
export declare const ContactHalfSchema: GenMessage<ContactHalf>;
/**
 * Indexes a `ListedValue` by its `peer`, so that a block finds the conversations of two users
 * without reading the whole list. The fields are copies from that row.
 *
 * @generated from message folkmoot.v1.PairValue
 */
export type PairValue = Message<"folkmoot.v1.PairValue"> & {
    /**
     * @generated from field: uint64 source_seq = 1;
     */
    sourceSeq: bigint;
    /**
     * @generated from field: uint64 source_quiet = 2;
     */
    sourceQuiet: bigint;
};
/**
 * Describes the message folkmoot.v1.PairValue.
 * Use `create(PairValueSchema)` to create a new message.
 */
export declare const PairValueSchema: GenMessage<PairValue>;
