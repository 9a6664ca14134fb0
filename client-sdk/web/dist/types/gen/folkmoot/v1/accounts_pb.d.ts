import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/accounts.proto.
 */
export declare const file_folkmoot_v1_accounts: GenFile;
/**
 * How a person proves who they are. Stored in the person's self group. The value with the higher
 * `change` wins.
 *
 * @generated from message folkmoot.v1.CredentialsValue
 */
export type CredentialsValue = Message<"folkmoot.v1.CredentialsValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * the sign-in name; empty: the person signs in at a provider
     *
     * @generated from field: string name = 2;
     */
    name: string;
    /**
     * Argon2 hash in the PHC format; empty: none
     *
     * @generated from field: string password = 3;
     */
    password: string;
    /**
     * @generated from field: repeated folkmoot.v1.Passkey passkeys = 4;
     */
    passkeys: Passkey[];
    /**
     * with `sub`, names the person at an OpenID Connect provider, as in ProviderIdentity
     *
     * @generated from field: string issuer = 5;
     */
    issuer: string;
    /**
     * @generated from field: string sub = 6;
     */
    sub: string;
    /**
     * only operators see it
     *
     * @generated from field: string email = 7;
     */
    email: string;
    /**
     * @generated from field: uint64 created_ms = 8;
     */
    createdMs: bigint;
    /**
     * the source and the id of the person for whom an import created the account
     *
     * @generated from field: string imported_as = 140;
     */
    importedAs: string;
    /**
     * missing: there is none, or it was used
     *
     * @generated from field: folkmoot.v1.PasswordLink link = 9;
     */
    link?: PasswordLink | undefined;
    /**
     * when an operator last made a password link; 0: never
     *
     * @generated from field: uint64 link_made_ms = 10;
     */
    linkMadeMs: bigint;
    /**
     * 0: never
     *
     * @generated from field: uint64 password_changed_ms = 11;
     */
    passwordChangedMs: bigint;
    /**
     * The person's identities at providers, at most one for each realm. An account that has not
     * signed in since apply version 16 has only `issuer` and `sub`.
     *
     * @generated from field: repeated folkmoot.v1.ProviderIdentity identities = 250;
     */
    identities: ProviderIdentity[];
    /**
     * A random key with which browsers encrypt the unsent content that they keep after a password
     * change. Empty: there is no key yet.
     *
     * @generated from field: bytes unsent_key = 12;
     */
    unsentKey: Uint8Array;
};
/**
 * Describes the message folkmoot.v1.CredentialsValue.
 * Use `create(CredentialsValueSchema)` to create a new message.
 */
export declare const CredentialsValueSchema: GenMessage<CredentialsValue>;
/**
 * Who a person is at an OpenID Connect provider, as of the last sign-in there. Only operators see it.
 * The person may have chosen the names and the address, so they prove nothing.
 *
 * @generated from message folkmoot.v1.ProviderIdentity
 */
export type ProviderIdentity = Message<"folkmoot.v1.ProviderIdentity"> & {
    /**
     * like Provider.realm, but never empty
     *
     * @generated from field: string realm = 1;
     */
    realm: string;
    /**
     * the value of the claim that identifies the person
     *
     * @generated from field: string sub = 2;
     */
    sub: string;
    /**
     * the name of the provider
     *
     * @generated from field: string provider = 3;
     */
    provider: string;
    /**
     * may be empty
     *
     * @generated from field: string name = 4;
     */
    name: string;
    /**
     * may be empty
     *
     * @generated from field: string user_name = 5;
     */
    userName: string;
    /**
     * may be empty
     *
     * @generated from field: string email = 6;
     */
    email: string;
    /**
     * signs nobody in until it is attached again: a thief of the password may have added it
     *
     * @generated from field: bool paused = 7;
     */
    paused: boolean;
};
/**
 * Describes the message folkmoot.v1.ProviderIdentity.
 * Use `create(ProviderIdentitySchema)` to create a new message.
 */
export declare const ProviderIdentitySchema: GenMessage<ProviderIdentity>;
/**
 * @generated from message folkmoot.v1.Passkey
 */
export type Passkey = Message<"folkmoot.v1.Passkey"> & {
    /**
     * @generated from field: bytes id = 1;
     */
    id: Uint8Array;
    /**
     * COSE
     *
     * @generated from field: bytes public_key = 2;
     */
    publicKey: Uint8Array;
    /**
     * @generated from field: string label = 3;
     */
    label: string;
    /**
     * @generated from field: uint64 created_ms = 4;
     */
    createdMs: bigint;
    /**
     * when a node made the last challenge that the passkey answered; 0: never
     *
     * @generated from field: uint64 used_ms = 5;
     */
    usedMs: bigint;
};
/**
 * Describes the message folkmoot.v1.Passkey.
 * Use `create(PasskeySchema)` to create a new message.
 */
export declare const PasskeySchema: GenMessage<Passkey>;
/**
 * A link with which a person sets a new password.
 *
 * @generated from message folkmoot.v1.PasswordLink
 */
export type PasswordLink = Message<"folkmoot.v1.PasswordLink"> & {
    /**
     * hash of the secret
     *
     * @generated from field: bytes hash = 1;
     */
    hash: Uint8Array;
    /**
     * @generated from field: uint64 until_ms = 2;
     */
    untilMs: bigint;
    /**
     * @generated from field: folkmoot.v1.Creator by = 240;
     */
    by?: Creator | undefined;
};
/**
 * Describes the message folkmoot.v1.PasswordLink.
 * Use `create(PasswordLinkSchema)` to create a new message.
 */
export declare const PasswordLinkSchema: GenMessage<PasswordLink>;
/**
 * The browsers in which a person is signed in. Stored in the person's self group. The value with
 * the higher `change` wins.
 *
 * @generated from message folkmoot.v1.SessionsValue
 */
export type SessionsValue = Message<"folkmoot.v1.SessionsValue"> & {
    /**
     * number of this change of the row
     *
     * @generated from field: uint64 change = 1;
     */
    change: bigint;
    /**
     * @generated from field: repeated folkmoot.v1.AccountSession sessions = 2;
     */
    sessions: AccountSession[];
    /**
     * The hashes of the latest sessions that were ended by a password change or a password link,
     * oldest first. Their browsers keep their unsent content. From apply version 17 on.
     *
     * @generated from field: repeated bytes ended_by_password = 38;
     */
    endedByPassword: Uint8Array[];
};
/**
 * Describes the message folkmoot.v1.SessionsValue.
 * Use `create(SessionsValueSchema)` to create a new message.
 */
export declare const SessionsValueSchema: GenMessage<SessionsValue>;
/**
 * @generated from message folkmoot.v1.AccountSession
 */
export type AccountSession = Message<"folkmoot.v1.AccountSession"> & {
    /**
     * random, and never 0
     *
     * @generated from field: fixed64 id = 1;
     */
    id: bigint;
    /**
     * hash of the secret in the cookie
     *
     * @generated from field: bytes hash = 2;
     */
    hash: Uint8Array;
    /**
     * such as "Firefox on Linux"
     *
     * @generated from field: string device = 3;
     */
    device: string;
    /**
     * @generated from field: uint64 created_ms = 4;
     */
    createdMs: bigint;
    /**
     * @generated from field: uint64 used_ms = 5;
     */
    usedMs: bigint;
    /**
     * name of the provider at which the person signed in; empty: none
     *
     * @generated from field: string provider = 6;
     */
    provider: string;
    /**
     * the provider's `sid`
     *
     * @generated from field: string provider_session = 7;
     */
    providerSession: string;
    /**
     * its end, however it is used; 0: none. From apply version 16 on
     *
     * @generated from field: uint64 until_ms = 240;
     */
    untilMs: bigint;
    /**
     * missing: the provider cannot be asked again about this session
     *
     * @generated from field: folkmoot.v1.ProviderGrant grant = 250;
     */
    grant?: ProviderGrant | undefined;
};
/**
 * Describes the message folkmoot.v1.AccountSession.
 * Use `create(AccountSessionSchema)` to create a new message.
 */
export declare const AccountSessionSchema: GenMessage<AccountSession>;
/**
 * What a node needs to ask an identity provider whether the person still has access.
 *
 * @generated from message folkmoot.v1.ProviderGrant
 */
export type ProviderGrant = Message<"folkmoot.v1.ProviderGrant"> & {
    /**
     * @generated from field: string refresh_token = 1;
     */
    refreshToken: string;
    /**
     * hash of the issuer and the client id: no other one may get the token
     *
     * @generated from field: bytes client = 2;
     */
    client: Uint8Array;
    /**
     * when the provider last confirmed the person
     *
     * @generated from field: uint64 checked_ms = 3;
     */
    checkedMs: bigint;
    /**
     * number of claims that have ended
     *
     * @generated from field: uint64 turn = 4;
     */
    turn: bigint;
    /**
     * random; 0: no node uses the token
     *
     * @generated from field: fixed64 claim = 5;
     */
    claim: bigint;
    /**
     * @generated from field: uint64 claimed_ms = 6;
     */
    claimedMs: bigint;
};
/**
 * Describes the message folkmoot.v1.ProviderGrant.
 * Use `create(ProviderGrantSchema)` to create a new message.
 */
export declare const ProviderGrantSchema: GenMessage<ProviderGrant>;
/**
 * Changes the credentials or the sessions of a person. A repeated command changes nothing.
 *
 * @generated from message folkmoot.v1.ChangeSignIn
 */
export type ChangeSignIn = Message<"folkmoot.v1.ChangeSignIn"> & {
    /**
     * @generated from oneof folkmoot.v1.ChangeSignIn.change
     */
    change: {
        /**
         * Creates the credentials from `name` and `password`, or from `issuer` and `sub`, and from
         * `email`. Fails with `already_exists` if somebody else created them first.
         *
         * @generated from field: folkmoot.v1.CredentialsValue create = 1;
         */
        value: CredentialsValue;
        case: "create";
    } | {
        /**
         * @generated from field: folkmoot.v1.SetPassword set_password = 2;
         */
        value: SetPassword;
        case: "setPassword";
    } | {
        /**
         * also removes the password, the passkeys and all sessions
         *
         * @generated from field: folkmoot.v1.PasswordLink make_link = 3;
         */
        value: PasswordLink;
        case: "makeLink";
    } | {
        /**
         * @generated from field: folkmoot.v1.Passkey add_passkey = 4;
         */
        value: Passkey;
        case: "addPasskey";
    } | {
        /**
         * its id
         *
         * @generated from field: bytes remove_passkey = 5;
         */
        value: Uint8Array;
        case: "removePasskey";
    } | {
        /**
         * @generated from field: folkmoot.v1.UsePasskey use_passkey = 6;
         */
        value: UsePasskey;
        case: "usePasskey";
    } | {
        /**
         * @generated from field: folkmoot.v1.BeginSession begin_session = 7;
         */
        value: BeginSession;
        case: "beginSession";
    } | {
        /**
         * the id of a session, which now lasts longer
         *
         * @generated from field: fixed64 use_session = 8;
         */
        value: bigint;
        case: "useSession";
    } | {
        /**
         * @generated from field: folkmoot.v1.EndSessions end_sessions = 9;
         */
        value: EndSessions;
        case: "endSessions";
    } | {
        /**
         * The changes from `attach_identity` to `return_grant` need apply version 16.
         *
         * replaces the one of its realm
         *
         * @generated from field: folkmoot.v1.ProviderIdentity attach_identity = 250;
         */
        value: ProviderIdentity;
        case: "attachIdentity";
    } | {
        /**
         * `forbidden` unless the account has it
         *
         * @generated from field: folkmoot.v1.ProviderIdentity describe_identity = 251;
         */
        value: ProviderIdentity;
        case: "describeIdentity";
    } | {
        /**
         * @generated from field: folkmoot.v1.DetachIdentity detach_identity = 252;
         */
        value: DetachIdentity;
        case: "detachIdentity";
    } | {
        /**
         * @generated from field: folkmoot.v1.ClaimGrant claim_grant = 253;
         */
        value: ClaimGrant;
        case: "claimGrant";
    } | {
        /**
         * @generated from field: folkmoot.v1.ReturnGrant return_grant = 254;
         */
        value: ReturnGrant;
        case: "returnGrant";
    } | {
        /**
         * empty: none. From apply version 16 on
         *
         * @generated from field: string set_email = 350;
         */
        value: string;
        case: "setEmail";
    } | {
        /**
         * the first one stays. From apply version 18 on
         *
         * @generated from field: bytes set_unsent_key = 10;
         */
        value: Uint8Array;
        case: "setUnsentKey";
    } | {
        case: undefined;
        value?: undefined;
    };
};
/**
 * Describes the message folkmoot.v1.ChangeSignIn.
 * Use `create(ChangeSignInSchema)` to create a new message.
 */
export declare const ChangeSignInSchema: GenMessage<ChangeSignIn>;
/**
 * Sets a new password, and ends the person's sessions. Needs `former` or `link_hash`.
 *
 * @generated from message folkmoot.v1.SetPassword
 */
export type SetPassword = Message<"folkmoot.v1.SetPassword"> & {
    /**
     * like CredentialsValue.password
     *
     * @generated from field: string password = 1;
     */
    password: string;
    /**
     * the hash against which the node has checked the old password
     *
     * @generated from field: string former = 2;
     */
    former: string;
    /**
     * like PasswordLink.hash
     *
     * @generated from field: bytes link_hash = 3;
     */
    linkHash: Uint8Array;
    /**
     * does not end; 0: none
     *
     * @generated from field: fixed64 kept_session = 4;
     */
    keptSession: bigint;
};
/**
 * Describes the message folkmoot.v1.SetPassword.
 * Use `create(SetPasswordSchema)` to create a new message.
 */
export declare const SetPasswordSchema: GenMessage<SetPassword>;
/**
 * Records the use of a passkey. Refused unless the challenge is newer than the last one, so that
 * each challenge works only once in the whole cluster.
 *
 * @generated from message folkmoot.v1.UsePasskey
 */
export type UsePasskey = Message<"folkmoot.v1.UsePasskey"> & {
    /**
     * @generated from field: bytes id = 1;
     */
    id: Uint8Array;
    /**
     * @generated from field: uint64 challenge_ms = 2;
     */
    challengeMs: bigint;
};
/**
 * Describes the message folkmoot.v1.UsePasskey.
 * Use `create(UsePasskeySchema)` to create a new message.
 */
export declare const UsePasskeySchema: GenMessage<UsePasskey>;
/**
 * Begins a session. Refused if the account no longer has the credential that the node checked: a
 * slow sign-in with an old password must not succeed after a password change.
 *
 * @generated from message folkmoot.v1.BeginSession
 */
export type BeginSession = Message<"folkmoot.v1.BeginSession"> & {
    /**
     * applying sets the times
     *
     * @generated from field: folkmoot.v1.AccountSession session = 1;
     */
    session?: AccountSession | undefined;
    /**
     * the hash against which the node has checked the password
     *
     * @generated from field: string password = 2;
     */
    password: string;
    /**
     * the id of the passkey; without it and `password`, `session` names a provider
     *
     * @generated from field: bytes passkey = 3;
     */
    passkey: Uint8Array;
    /**
     * Instead of a password or passkey: the id of an existing session that vouches for the new one.
     * From apply version 16 on.
     *
     * @generated from field: fixed64 parent = 240;
     */
    parent: bigint;
    /**
     * takes `refresh_token` and `client`
     *
     * @generated from field: folkmoot.v1.ProviderGrant grant = 250;
     */
    grant?: ProviderGrant | undefined;
};
/**
 * Describes the message folkmoot.v1.BeginSession.
 * Use `create(BeginSessionSchema)` to create a new message.
 */
export declare const BeginSessionSchema: GenMessage<BeginSession>;
/**
 * @generated from message folkmoot.v1.EndSessions
 */
export type EndSessions = Message<"folkmoot.v1.EndSessions"> & {
    /**
     * @generated from field: repeated fixed64 ids = 1;
     */
    ids: bigint[];
};
/**
 * Describes the message folkmoot.v1.EndSessions.
 * Use `create(EndSessionsSchema)` to create a new message.
 */
export declare const EndSessionsSchema: GenMessage<EndSessions>;
/**
 * Removes the identities of these realms, and ends the sessions that began at the provider.
 *
 * @generated from message folkmoot.v1.DetachIdentity
 */
export type DetachIdentity = Message<"folkmoot.v1.DetachIdentity"> & {
    /**
     * @generated from field: repeated string realms = 1;
     */
    realms: string[];
    /**
     * @generated from field: string provider = 2;
     */
    provider: string;
};
/**
 * Describes the message folkmoot.v1.DetachIdentity.
 * Use `create(DetachIdentitySchema)` to create a new message.
 */
export declare const DetachIdentitySchema: GenMessage<DetachIdentity>;
/**
 * Lets one node use the refresh token of a session. Fails with `already_exists` if another node
 * holds the claim, or if the token has been used since the sender read it.
 *
 * @generated from message folkmoot.v1.ClaimGrant
 */
export type ClaimGrant = Message<"folkmoot.v1.ClaimGrant"> & {
    /**
     * @generated from field: fixed64 session = 1;
     */
    session: bigint;
    /**
     * the one that the sender has read with the token
     *
     * @generated from field: uint64 turn = 2;
     */
    turn: bigint;
    /**
     * @generated from field: fixed64 claim = 3;
     */
    claim: bigint;
};
/**
 * Describes the message folkmoot.v1.ClaimGrant.
 * Use `create(ClaimGrantSchema)` to create a new message.
 */
export declare const ClaimGrantSchema: GenMessage<ClaimGrant>;
/**
 * @generated from message folkmoot.v1.ReturnGrant
 */
export type ReturnGrant = Message<"folkmoot.v1.ReturnGrant"> & {
    /**
     * @generated from field: fixed64 session = 1;
     */
    session: bigint;
    /**
     * @generated from field: fixed64 claim = 2;
     */
    claim: bigint;
    /**
     * empty: the token stays
     *
     * @generated from field: string refresh_token = 3;
     */
    refreshToken: string;
    /**
     * the provider still knows the person
     *
     * @generated from field: bool confirmed = 4;
     */
    confirmed: boolean;
};
/**
 * Describes the message folkmoot.v1.ReturnGrant.
 * Use `create(ReturnGrantSchema)` to create a new message.
 */
export declare const ReturnGrantSchema: GenMessage<ReturnGrant>;
/**
 * The link with which somebody becomes an owner of the cluster. Stored in the meta shard.
 *
 * @generated from message folkmoot.v1.OwnerLink
 */
export type OwnerLink = Message<"folkmoot.v1.OwnerLink"> & {
    /**
     * hash of the secret
     *
     * @generated from field: bytes hash = 1;
     */
    hash: Uint8Array;
    /**
     * @generated from field: uint64 until_ms = 2;
     */
    untilMs: bigint;
    /**
     * who has used the link; empty: nobody yet
     *
     * @generated from field: bytes user = 3;
     */
    user: Uint8Array;
    /**
     * @generated from field: folkmoot.v1.Creator by = 240;
     */
    by?: Creator | undefined;
};
/**
 * Describes the message folkmoot.v1.OwnerLink.
 * Use `create(OwnerLinkSchema)` to create a new message.
 */
export declare const OwnerLinkSchema: GenMessage<OwnerLink>;
/**
 * Who created a link, an API key, a hook or a join token; from apply version 16 on. Missing if it
 * was created by a command on a node's machine, or by an earlier release.
 *
 * @generated from message folkmoot.v1.Creator
 */
export type Creator = Message<"folkmoot.v1.Creator"> & {
    /**
     * the person, or the one who has made `key`; empty: nobody
     *
     * @generated from field: bytes user = 1;
     */
    user: Uint8Array;
    /**
     * the name of the script's key; empty: the person acted
     *
     * @generated from field: string key = 2;
     */
    key: string;
    /**
     * the role that the person had only from the claims of a provider
     *
     * @generated from field: string claimed = 3;
     */
    claimed: string;
    /**
     * @generated from field: uint64 at_ms = 4;
     */
    atMs: bigint;
};
/**
 * Describes the message folkmoot.v1.Creator.
 * Use `create(CreatorSchema)` to create a new message.
 */
export declare const CreatorSchema: GenMessage<Creator>;
