import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Invite } from "./entry_pb.js";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/invites.proto.
 */
export declare const file_folkmoot_v1_invites: GenFile;
/**
 * Asks for a group's summary before the user joins. Fails with `not_found` if the group is not open
 * and the user has no valid invitation.
 *
 * @generated from message folkmoot.v1.PreviewGroup
 */
export type PreviewGroup = Message<"folkmoot.v1.PreviewGroup"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * from a link; empty: the group is open, or a member has invited this user
     *
     * @generated from field: bytes secret = 2;
     */
    secret: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.PreviewGroup.
 * Use `create(PreviewGroupSchema)` to create a new message.
 */
export declare const PreviewGroupSchema: GenMessage<PreviewGroup>;
/**
 * @generated from message folkmoot.v1.GroupPreview
 */
export type GroupPreview = Message<"folkmoot.v1.GroupPreview"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * as in GroupValue
     *
     * @generated from field: bytes picture = 3;
     */
    picture: Uint8Array;
    /**
     * @generated from field: uint32 members = 4;
     */
    members: number;
    /**
     * an admin decides who joins
     *
     * @generated from field: bool approval = 5;
     */
    approval: boolean;
    /**
     * the user is a member already
     *
     * @generated from field: bool member = 6;
     */
    member: boolean;
    /**
     * the user has asked to join, and no admin has answered yet
     *
     * @generated from field: bool asked = 7;
     */
    asked: boolean;
    /**
     * this user can read the group without joining it: see Resume.watch
     *
     * @generated from field: bool watchable = 520;
     */
    watchable: boolean;
};
/**
 * Describes the message folkmoot.v1.GroupPreview.
 * Use `create(GroupPreviewSchema)` to create a new message.
 */
export declare const GroupPreviewSchema: GenMessage<GroupPreview>;
/**
 * Joins a group, or applies to its admins if the invitation needs their approval. A repeated
 * request changes nothing.
 *
 * @generated from message folkmoot.v1.JoinBy
 */
export type JoinBy = Message<"folkmoot.v1.JoinBy"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * as in PreviewGroup
     *
     * @generated from field: bytes secret = 2;
     */
    secret: Uint8Array;
    /**
     * in this group; empty: the name of the user
     *
     * @generated from field: string nick = 3;
     */
    nick: string;
    /**
     * for the admins, at most 200 characters
     *
     * @generated from field: string reason = 4;
     */
    reason: string;
};
/**
 * Describes the message folkmoot.v1.JoinBy.
 * Use `create(JoinBySchema)` to create a new message.
 */
export declare const JoinBySchema: GenMessage<JoinBy>;
/**
 * @generated from message folkmoot.v1.Joined
 */
export type Joined = Message<"folkmoot.v1.Joined"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * of the entry; 0: the user was a member already, or the join made no entry
     *
     * @generated from field: uint64 seq = 2;
     */
    seq: bigint;
    /**
     * the user has to wait for the answer of an admin
     *
     * @generated from field: bool asked = 3;
     */
    asked: boolean;
};
/**
 * Describes the message folkmoot.v1.Joined.
 * Use `create(JoinedSchema)` to create a new message.
 */
export declare const JoinedSchema: GenMessage<Joined>;
/**
 * Invites users into a group, or withdraws an invitation. Admins can do this, and members who may add
 * others or whose group is open. Answered with the new invitation.
 *
 * @generated from message folkmoot.v1.ChangeInvite
 */
export type ChangeInvite = Message<"folkmoot.v1.ChangeInvite"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * of a link: 16 random bytes from the client
     *
     * @generated from field: bytes secret = 2;
     */
    secret: Uint8Array;
    /**
     * without a secret: the invited user, who then has one invitation into the group
     *
     * @generated from field: bytes user = 3;
     */
    user: Uint8Array;
    /**
     * at most a year; 0: 7 days
     *
     * @generated from field: uint64 valid_ms = 4;
     */
    validMs: bigint;
    /**
     * how many users can join with the link; 0: any number
     *
     * @generated from field: uint32 uses = 5;
     */
    uses: number;
    /**
     * an admin decides about each user who has the link
     *
     * @generated from field: bool approval = 6;
     */
    approval: boolean;
    /**
     * @generated from field: bool withdraw = 7;
     */
    withdraw: boolean;
    /**
     * Lets people without an account create one with the link. Only admins of the group can set this,
     * and only if the cluster allows them to. Older nodes ignore it, so check the link in the answer.
     *
     * @generated from field: bool accounts = 8;
     */
    accounts: boolean;
    /**
     * With `accounts`: the kind of the new accounts, such as "guest", and when they expire, in
     * milliseconds since 1970. Older nodes ignore both fields, so check the link in the answer.
     *
     * @generated from field: string account_kind = 240;
     */
    accountKind: string;
    /**
     * @generated from field: uint64 account_until_ms = 241;
     */
    accountUntilMs: bigint;
};
/**
 * Describes the message folkmoot.v1.ChangeInvite.
 * Use `create(ChangeInviteSchema)` to create a new message.
 */
export declare const ChangeInviteSchema: GenMessage<ChangeInvite>;
/**
 * Asks for the valid invitations that this user has made. An admin gets those of all members, and
 * the applicants too.
 *
 * @generated from message folkmoot.v1.GetInvites
 */
export type GetInvites = Message<"folkmoot.v1.GetInvites"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * `next` of the last answer; empty: the first page
     *
     * @generated from field: bytes page = 2;
     */
    page: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.GetInvites.
 * Use `create(GetInvitesSchema)` to create a new message.
 */
export declare const GetInvitesSchema: GenMessage<GetInvites>;
/**
 * @generated from message folkmoot.v1.Invites
 */
export type Invites = Message<"folkmoot.v1.Invites"> & {
    /**
     * on the first page
     *
     * @generated from field: repeated folkmoot.v1.Invite invites = 1;
     */
    invites: Invite[];
    /**
     * @generated from field: repeated folkmoot.v1.Applicant applicants = 2;
     */
    applicants: Applicant[];
    /**
     * empty after the last page
     *
     * @generated from field: bytes next = 3;
     */
    next: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.Invites.
 * Use `create(InvitesSchema)` to create a new message.
 */
export declare const InvitesSchema: GenMessage<Invites>;
/**
 * @generated from message folkmoot.v1.Applicant
 */
export type Applicant = Message<"folkmoot.v1.Applicant"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * @generated from field: string reason = 3;
     */
    reason: string;
    /**
     * milliseconds since 1970
     *
     * @generated from field: uint64 asked_ms = 4;
     */
    askedMs: bigint;
};
/**
 * Describes the message folkmoot.v1.Applicant.
 * Use `create(ApplicantSchema)` to create a new message.
 */
export declare const ApplicantSchema: GenMessage<Applicant>;
/**
 * Adds a user who has asked to join, or turns the user down. Only admins can do this. Changes nothing
 * if another admin has answered already.
 *
 * @generated from message folkmoot.v1.AnswerApplicant
 */
export type AnswerApplicant = Message<"folkmoot.v1.AnswerApplicant"> & {
    /**
     * @generated from field: bytes group = 1;
     */
    group: Uint8Array;
    /**
     * @generated from field: bytes user = 2;
     */
    user: Uint8Array;
    /**
     * @generated from field: bool add = 3;
     */
    add: boolean;
};
/**
 * Describes the message folkmoot.v1.AnswerApplicant.
 * Use `create(AnswerApplicantSchema)` to create a new message.
 */
export declare const AnswerApplicantSchema: GenMessage<AnswerApplicant>;
