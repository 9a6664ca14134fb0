import type { GenFile, GenMessage } from "@bufbuild/protobuf/codegenv2";
import type { Message } from "@bufbuild/protobuf";
/**
 * Describes the file folkmoot/v1/accounts.proto.
 */
export declare const file_folkmoot_v1_accounts: GenFile;
/**
 * How a person proves who they are. In the person's self group. The value with the higher `change`
 * wins.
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
     * these two name the person at an OpenID Connect provider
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
    link?: PasswordLink;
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
};
/**
 * Describes the message folkmoot.v1.CredentialsValue.
 * Use `create(CredentialsValueSchema)` to create a new message.
 */
export declare const CredentialsValueSchema: GenMessage<CredentialsValue>;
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
};
/**
 * Describes the message folkmoot.v1.PasswordLink.
 * Use `create(PasswordLinkSchema)` to create a new message.
 */
export declare const PasswordLinkSchema: GenMessage<PasswordLink>;
/**
 * The browsers in which a person is signed in. In the person's self group. The value with the higher
 * `change` wins.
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
};
/**
 * Describes the message folkmoot.v1.AccountSession.
 * Use `create(AccountSessionSchema)` to create a new message.
 */
export declare const AccountSessionSchema: GenMessage<AccountSession>;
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
         * Takes `name` and `password`, or `issuer` and `sub`, and `email`. `already_exists`: somebody else
         * was first.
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
 * Also ends the sessions of the person. Needs `former` or `link_hash`.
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
 * Refused unless the challenge is newer than the last one, so that each works once on all nodes.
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
 * Refused if the account has lost what the node has checked: a slow sign-in with an old password
 * must not outlast the change of the password.
 *
 * @generated from message folkmoot.v1.BeginSession
 */
export type BeginSession = Message<"folkmoot.v1.BeginSession"> & {
    /**
     * applying sets the times
     *
     * @generated from field: folkmoot.v1.AccountSession session = 1;
     */
    session?: AccountSession;
    /**
     * the hash against which the node has checked the password
     *
     * @generated from field: string password = 2;
     */
    password: string;
    /**
     * the id of the passkey; without both, `session` names a provider
     *
     * @generated from field: bytes passkey = 3;
     */
    passkey: Uint8Array;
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
 * The link with which somebody becomes an owner of the cluster. In the meta shard.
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
};
/**
 * Describes the message folkmoot.v1.OwnerLink.
 * Use `create(OwnerLinkSchema)` to create a new message.
 */
export declare const OwnerLinkSchema: GenMessage<OwnerLink>;
