/** The public types of the encryption, which applications use. */
import type { FolkmootError } from "../errors.js";
import type { Message } from "../view.js";
/** The module `@folkmoot/client/encryption`. */
export interface EncryptionModule {
    startKeys(): Promise<KeysPort>;
    /** Starts the `Worker` that seals the frames of a call. Without it, encrypted conversations have no calls. */
    startSealing?(): unknown;
}
/**
 * The interface to the running WebAssembly. If the module refuses a call, the call rejects with an error that has a
 * `code`.
 */
export interface KeysPort {
    call(name: string, input: unknown): Promise<unknown>;
    close(): void;
}
/**
 * Stores the secrets of one device. A call that fails must throw or reject, because an empty result is taken to mean
 * that the keys are lost.
 */
export interface KeyStorage {
    get(name: string): Uint8Array | undefined | Promise<Uint8Array | undefined>;
    /** Replaces the value atomically and durably. Undefined deletes it. */
    set(name: string, value: Uint8Array | undefined): unknown;
    names(): Iterable<string> | Promise<Iterable<string>>;
}
/**
 * - `loading`: not known yet; `problem` may say why.
 * - `none`: the user has no keys. Call `setUp`.
 * - `locked`: the user has keys, and this device does not. Call `requestLink`, `recover` or `newKeys`.
 * - `forgotten`: the same, and this device has lost them, as when a browser deletes its data.
 * - `ended`: the same, because the user has ended this device, or has made new keys on another one.
 * - `ready`: this device reads and writes.
 */
export type EncryptionState = "loading" | "none" | "locked" | "forgotten" | "ended" | "ready";
/** A device that has the user's keys. */
export interface KeyDevice {
    readonly id: bigint;
    readonly name: string;
    readonly isThis: boolean;
    /**
     * Whether the device was added elsewhere, and is not marked as seen yet. Tell the user, then call `markDevicesSeen`.
     */
    readonly isNew: boolean;
    /** The id of the device's session in the account's list of sessions, if a server has named one. */
    readonly session: bigint | undefined;
    /** When the device last renewed its keys, in milliseconds since 1970. A device in use renews them each month. */
    readonly renewedAt: number;
}
export interface Safety {
    /** The safety number: 12 groups of 5 digits. Both people see the same number. */
    readonly digits: string;
    readonly compared: boolean;
    /**
     * Whether the safety number has changed since the two people compared it. Nothing is sent to this person until you
     * call `setCompared`.
     */
    readonly changed: boolean;
}
/**
 * A change in who can read a conversation, to show as a line in its timeline. `intruder` means that somebody entered
 * without being let in.
 */
export interface KeyChange {
    readonly kind: "joined" | "left" | "newDevice" | "newKeys" | "intruder";
    readonly user: string;
    /** Seq of the entry after which to show the change. */
    readonly behind: number;
}
export interface ConversationKeys {
    readonly group: string;
    /**
     * Unless it is `ready`, new messages wait in the outbox, and their `delayedBy` has this name.
     * - `no_keys`: see `Encryption.state`.
     * - `waiting`: a member has to let this user in.
     * - `unconfirmed`: see that field.
     * - `alone`: the other person of a direct chat has no device with keys.
     * - `stuck`: the keys are unusable until an admin calls `restart`.
     */
    readonly access: "ready" | "no_keys" | "waiting" | "unconfirmed" | "alone" | "stuck";
    /** Ids of the members who read nothing new until somebody calls `letIn`. */
    readonly waiting: readonly string[];
    /** Ids of the users whom this device lets in automatically once they have keys, unless they join uninvited. */
    readonly chosen: readonly string[];
    /** Ids of the members whose safety number has changed since it was compared. */
    readonly unconfirmed: readonly string[];
    /** Ids of the users who have the current key, according to this device's own state. */
    readonly readers: readonly string[];
    /** The last 200 changes of readers that this device has seen, oldest first. */
    readonly changes: readonly KeyChange[];
}
/** Somebody to add to a group. */
export interface Newcomer {
    readonly user: string;
    readonly nick: string;
}
/** The result of adding a `Newcomer`. */
export interface Addition {
    readonly user: string;
    /** Whether the person was invited instead, because this user may not add them. */
    readonly isInvited: boolean;
    /** Why the person was neither added nor invited. */
    readonly error: FolkmootError | undefined;
}
/** A line in the encryption's diagnostic log, for a bug report. It contains no keys and no message texts. */
export interface KeyEvent {
    readonly time: number;
    readonly group: string | undefined;
    readonly what: string;
}
/** The field `encrypted` of a Web Push notification. Its bytes are in base 64. */
export interface PushedMessage {
    readonly header: string;
    readonly body: string;
    /** The user's copy of the message's key, as an `OwnKeyCopy`. */
    readonly copy?: string | undefined;
}
export type EncryptionEvents = {
    /** A field of `Encryption` may have another value. */
    change: undefined;
    /**
     * The keys of a conversation were checked. This happens after each change while it is open, and when somebody is
     * waiting to be let in.
     */
    status: ConversationKeys;
};
/**
 * Manages this device's keys and its encrypted conversations. Methods that change something need a connection. All
 * methods reject with a `FolkmootError`.
 */
export interface Encryption {
    readonly state: EncryptionState;
    /** Why the keys could not be loaded or checked. The client tries again. */
    readonly problem: FolkmootError | undefined;
    /**
     * Whether new conversations can be encrypted. With `direct`, preselect encryption for direct chats. Undefined while
     * disconnected.
     */
    readonly mode: "off" | "offer" | "direct" | undefined;
    readonly devices: readonly KeyDevice[];
    /** Whether ten other devices have the user's keys, so that `recover` would end one of them. Tell the user first. */
    readonly isFull: boolean;
    /** Whether `setUp` has run on this device without a later `markRecoveryKeySaved`. If so, offer `newRecoveryKey`. */
    readonly isRecoveryKeyUnsaved: boolean;
    /** Ids of the conversations that still need a new key after a change of the devices. */
    readonly unfinished: readonly string[];
    /** The last 200 lines of the diagnostic log since the client started. */
    readonly keyEvents: readonly KeyEvent[];
    on<K extends keyof EncryptionEvents>(name: K, listener: (event: EncryptionEvents[K]) => void): () => void;
    /** Checks this device's keys with the server, and returns the new `state`. */
    refresh(): Promise<EncryptionState>;
    /**
     * Creates the user's first keys, and returns the recovery key. Nothing stores the recovery key, so the user must save
     * it.
     */
    setUp(): Promise<string>;
    /**
     * Generates a recovery key without changing anything. Let the user save the key, then pass it to `newRecoveryKey` or
     * `newKeys`.
     */
    drawRecoveryKey(): Promise<string>;
    /**
     * Replaces the recovery key with one from `drawRecoveryKey`. After an error, either the old or the new key works:
     * repeat the call with the same key, on this device. Passing the current key or an earlier one fails with
     * `used_recovery_key`.
     */
    newRecoveryKey(drawn: string): Promise<void>;
    markRecoveryKeySaved(): Promise<void>;
    /** Unlocks this device with the recovery key. Case, spaces and look-alike letters do not matter. */
    recover(recoveryKey: string): Promise<void>;
    /**
     * Replaces the user's keys, ends all other devices, and sets the recovery key as `newRecoveryKey` does. Unless this
     * device is `ready`, earlier messages stay unreadable, and the user waits to be let into each group again.
     */
    newKeys(drawn: string): Promise<void>;
    /**
     * On a new device: returns a link request, to append to a URL for a QR code. Once another device approves it, `state`
     * becomes `ready`.
     */
    requestLink(): Promise<string>;
    /**
     * On a device that has keys: returns the name of the new device that made this link request. Always ask the user
     * before `approveLink`.
     */
    readLink(link: string): Promise<string>;
    approveLink(link: string): Promise<void>;
    markDevicesSeen(ids: readonly bigint[]): Promise<void>;
    /**
     * Revokes a device, and resolves when it can read no new message in any conversation. After the error `unfinished`,
     * the client continues in the background. A device that ends itself deletes its keys, and leaves the rekeys to the
     * user's other devices.
     */
    endDevice(id: bigint): Promise<void>;
    /**
     * Resolves when all conversations have a new key, as `endDevice` does. Call it after `endDevice` has failed with
     * `unfinished`, after `newKeys` or `newRecoveryKey`, and before a sign-out.
     */
    finishRekeys(): Promise<void>;
    /** Whether the given user has keys, and so can be in an encrypted conversation. */
    hasKeys(user: string): Promise<boolean>;
    /** Returns the safety number to compare with a user. Undefined if this device has never seen keys of that user. */
    safetyNumber(user: string): Promise<Safety | undefined>;
    /**
     * Records whether the safety number was compared with this user. Pass the `digits` that are on the screen. With
     * either value of `compared`, this accepts the user's changed keys.
     */
    setCompared(user: string, digits: string, compared: boolean): Promise<void>;
    /** Brings the keys of a conversation up to date. Without a connection, it returns what was last known. */
    status(group: string): Promise<ConversationKeys>;
    /** Returns the status of a conversation's keys as this device last knew it, without asking a server. */
    lastStatus(group: string): Promise<ConversationKeys>;
    /**
     * Adds people to a group, and lets them all in at once. Messages from this device wait for that. After a temporary
     * error or a restart, the client continues in the background. People without keys are added too, and stay `chosen`
     * for 7 days.
     */
    add(group: string, people: readonly Newcomer[]): Promise<Addition[]>;
    /** Lets waiting members read from now on. After the error `without_keys`, they stay `chosen` for 7 days. */
    letIn(group: string, users: readonly string[]): Promise<void>;
    /**
     * Replaces all keys of a conversation. Allowed for admins, for both users of a direct chat, and for anybody if no
     * other member has keys.
     */
    restart(group: string): Promise<void>;
    /**
     * Decrypts the field `encrypted` of a Web Push notification. If the result is undefined, show the notification's
     * `body` instead.
     */
    openNotification(group: string, encrypted: PushedMessage): Promise<Message | undefined>;
}
