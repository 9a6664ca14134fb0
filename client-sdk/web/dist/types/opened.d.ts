/** What this device has made of encrypted entries. The entries stay as they are, for their chain and for the store. */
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
    /** `unlock`: it opens once this device has the keys. `wait`: the client tries again. `ask_sender`: it stays unreadable. */
    readonly next: "unlock" | "wait" | "ask_sender";
}
/**
 * With which keys the sender has signed: the present ones, earlier ones, or ones that this user has not accepted.
 * `non_reader`: neither this device nor its approver has seen the sender as a reader. Either they left before it came,
 * or a node has put the message there.
 */
export type Signer = "current" | "former" | "unconfirmed" | "non_reader";
export interface Opening {
    /** Saves decoding it again. */
    readonly header?: EntryHeader;
    /** An encoded `Content`. */
    readonly content?: Uint8Array;
    readonly signer?: Signer;
    /** The signed bytes with their signature, for a report. They end with the content. */
    readonly proof?: Uint8Array;
    /** The timer that the sender has signed, in milliseconds. */
    readonly keepMs?: number;
    readonly unreadable?: Unreadable;
    /** A plain text in an encrypted conversation. Anybody at a node could have written it. */
    readonly isHidden?: boolean;
}
export declare const openings: WeakMap<SealedEntry, Opening>;
export declare function unreadable(reason: Unreadable["reason"]): Unreadable;
