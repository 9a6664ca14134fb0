import type { GenEnum, GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/contacts.proto.
 */
export declare const file_folkmoot_v1_contacts: GenFile;
/**
 * Sets what other users see of this user.
 *
 * @generated from message folkmoot.v1.SetCard
 */
export type SetCard = Message<"folkmoot.v1.SetCard"> & {
    /**
     * at most 64 characters; empty: the nick in the user's token
     *
     * @generated from field: string name = 1;
     */
    name: string;
    /**
     * FindUser does not find this user; missing: as before
     *
     * @generated from field: optional bool unlisted = 2;
     */
    unlisted?: boolean | undefined;
    /**
     * Only friends may write to this user or add them to groups. Missing: unchanged.
     *
     * @generated from field: optional bool friends_only = 3;
     */
    friendsOnly?: boolean | undefined;
};
/**
 * Describes the message folkmoot.v1.SetCard.
 * Use `create(SetCardSchema)` to create a new message.
 */
export declare const SetCardSchema: GenMessage<SetCard>;
/**
 * Changes this user's relation to another user. Missing fields stay as they are. The answer is the
 * updated contact.
 *
 * @generated from message folkmoot.v1.UpdateContact
 */
export type UpdateContact = Message<"folkmoot.v1.UpdateContact"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * True: sends a friend request, or accepts the other user's request. False: declines that
     * request, withdraws one's own, or ends the friendship.
     *
     * @generated from field: optional bool friend = 2;
     */
    friend?: boolean | undefined;
    /**
     * the greeting in a request, at most 200 characters
     *
     * @generated from field: string text = 3;
     */
    text: string;
    /**
     * a name that only this user sees, at most 64 characters; empty: none
     *
     * @generated from field: optional string remark = 4;
     */
    remark?: string | undefined;
    /**
     * A blocked user cannot write to this user or add them to groups, and is no longer a friend.
     *
     * @generated from field: optional bool blocked = 5;
     */
    blocked?: boolean | undefined;
    /**
     * a group into which the other user has invited this one; empty: none
     *
     * @generated from field: bytes decline = 6;
     */
    decline: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.UpdateContact.
 * Use `create(UpdateContactSchema)` to create a new message.
 */
export declare const UpdateContactSchema: GenMessage<UpdateContact>;
/**
 * Asks for this user's contacts: friends, friend requests, and other users with a setting, such as
 * a block.
 *
 * @generated from message folkmoot.v1.GetContacts
 */
export type GetContacts = Message<"folkmoot.v1.GetContacts"> & {
    /**
     * the highest Contacts.since of earlier answers: only what changed; 0: everything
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
 * Describes the message folkmoot.v1.GetContacts.
 * Use `create(GetContactsSchema)` to create a new message.
 */
export declare const GetContactsSchema: GenMessage<GetContacts>;
/**
 * The answer to GetContacts, and a push when contacts change. After a Gap for the user's self
 * group, clients must request the contacts again.
 *
 * @generated from message folkmoot.v1.Contacts
 */
export type Contacts = Message<"folkmoot.v1.Contacts"> & {
    /**
     * @generated from field: repeated folkmoot.v1.Contact contacts = 1;
     */
    contacts: Contact[];
    /**
     * in answers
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
    /**
     * on the first page: what this user has set
     *
     * @generated from field: folkmoot.v1.SetCard card = 4;
     */
    card?: SetCard | undefined;
};
/**
 * Describes the message folkmoot.v1.Contacts.
 * Use `create(ContactsSchema)` to create a new message.
 */
export declare const ContactsSchema: GenMessage<Contacts>;
/**
 * @generated from message folkmoot.v1.Contact
 */
export type Contact = Message<"folkmoot.v1.Contact"> & {
    /**
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.ContactState state = 2;
     */
    state: ContactState;
    /**
     * the name of the other user when it last sent or accepted a request
     *
     * @generated from field: string name = 3;
     */
    name: string;
    /**
     * the greeting in a request
     *
     * @generated from field: string text = 4;
     */
    text: string;
    /**
     * when the request was sent
     *
     * @generated from field: fixed64 hlc = 5;
     */
    hlc: bigint;
    /**
     * hide the request after this time, in milliseconds since 1970
     *
     * @generated from field: uint64 until_ms = 6;
     */
    untilMs: bigint;
    /**
     * @generated from field: string remark = 7;
     */
    remark: string;
    /**
     * @generated from field: bool blocked = 8;
     */
    blocked: boolean;
    /**
     * an answer can be older than a push: keep the contact with the highest value
     *
     * @generated from field: fixed64 changed = 9;
     */
    changed: bigint;
    /**
     * groups into which the other user has invited this one
     *
     * @generated from field: repeated folkmoot.v1.GroupInvitation invitations = 10;
     */
    invitations: GroupInvitation[];
};
/**
 * Describes the message folkmoot.v1.Contact.
 * Use `create(ContactSchema)` to create a new message.
 */
export declare const ContactSchema: GenMessage<Contact>;
/**
 * @generated from message folkmoot.v1.GroupInvitation
 */
export type GroupInvitation = Message<"folkmoot.v1.GroupInvitation"> & {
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
     * hide the invitation after this time, in milliseconds since 1970
     *
     * @generated from field: uint64 until_ms = 3;
     */
    untilMs: bigint;
};
/**
 * Describes the message folkmoot.v1.GroupInvitation.
 * Use `create(GroupInvitationSchema)` to create a new message.
 */
export declare const GroupInvitationSchema: GenMessage<GroupInvitation>;
/**
 * @generated from enum folkmoot.v1.ContactState
 */
export declare enum ContactState {
    /**
     * @generated from enum value: CONTACT_STATE_NONE = 0;
     */
    NONE = 0,
    /**
     * @generated from enum value: CONTACT_STATE_FRIEND = 1;
     */
    FRIEND = 1,
    /**
     * this user sent a request
     *
     * @generated from enum value: CONTACT_STATE_ASKED = 2;
     */
    ASKED = 2,
    /**
     * the other user sent one
     *
     * @generated from enum value: CONTACT_STATE_ASKS = 3;
     */
    ASKS = 3
}
/**
 * Describes the enum folkmoot.v1.ContactState.
 */
export declare const ContactStateSchema: GenEnum<ContactState>;
