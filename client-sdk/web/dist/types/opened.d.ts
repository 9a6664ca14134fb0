/**
 * The results of decrypting entries on this device. They are kept apart from the entries, which must stay unchanged for
 * their chain and for the store.
 */
import type { EntryHeader, SealedEntry } from "./gen/folkmoot/v1/entry_pb.js";
/** Why an encrypted message has no text on this device. */
export interface Unreadable {
    /**
     * - `no_keys`: this device lacks the user's keys.
     * - `key_pending`: the key has not been fetched or loaded yet.
     * - `before_keys`: it was written for keys that the user has lost, or while the user waited to be let in.
     * - `bad_key`: the user's copy of its key is wrong.
     * - `damaged`: it was changed on the way, or its sender has encrypted it wrongly.
     * - `forged`: the named sender has not signed it.
     */
    readonly reason: "no_keys" | "key_pending" | "before_keys" | "bad_key" | "damaged" | "forged";
    /**
     * What happens next. `unlock`: the message becomes readable once this device has the keys. `wait`: the client tries
     * again. `ask_sender`: it stays unreadable.
     */
    readonly next: "unlock" | "wait" | "ask_sender";
}
/**
 * Which keys the sender has signed with: the current ones, former ones, or ones that this user has not accepted.
 * `non_reader` means that neither this device nor the device that linked it has seen the sender as a reader. Either the
 * sender left before this device joined, or a node has forged the message.
 */
export type Signer = "current" | "former" | "unconfirmed" | "non_reader";
export interface Opening {
    /** The entry's decoded header, kept to avoid decoding it again. */
    readonly header?: EntryHeader;
    /** An encoded `Content`. */
    readonly content?: Uint8Array;
    readonly signer?: Signer;
    /** The signed bytes with their signature, for a report. They end with the content. */
    readonly proof?: Uint8Array;
    /** The time after which the message disappears, as signed by the sender, in milliseconds. */
    readonly keepMs?: number;
    readonly unreadable?: Unreadable;
    /**
     * Whether the entry is hidden because it is plain text in an encrypted conversation. Anybody at a node could have
     * written it.
     */
    readonly isHidden?: boolean;
}
export declare const openings: WeakMap<SealedEntry, Opening>;
export declare function unreadable(reason: Unreadable["reason"]): Unreadable;
