import type { Folkmoot } from "../client.js";
import { Emitter } from "../emitter.js";
import { type FolkmootError } from "../errors.js";
import { type NewCall } from "./requests.js";
import type { CallEnd, CallOptions, CallPerson, CallSource, CallState, CallTrack, JoinOptions, WantedPicture } from "./types.js";
export type CallEvents = {
    /** Any field of the call has changed. */
    change: Call;
    /** An admin has turned the microphone off. `send` turns it on again. */
    muted: undefined;
};
/**
 * This device's part in a call. It reconnects by itself when the network changes or a node stops. It also continues
 * while the chat has no session, until a minute after the application's token expires. It never stops your tracks: do
 * that when `state` is `ended`.
 */
export declare class Call extends Emitter<CallEvents> {
    #private;
    /** The group's id, as text. */
    readonly group: string;
    /** Seq of the call's message. */
    readonly seq: number;
    /** The conversation is encrypted, so only the devices of its members hear and see the call. */
    readonly isSealed: boolean;
    state: CallState;
    end: CallEnd | undefined;
    /** Why a node has refused this device, or why the last attempt to connect has failed. */
    error: FolkmootError | undefined;
    /** The id of this device's seat, as in `people`; 0 until a node has answered. */
    seat: bigint;
    /**
     * At most 100 devices in the call, in the order in which they joined. The list always has this device, and prefers
     * those who send or have raised a hand.
     */
    people: readonly CallPerson[];
    /** Number of devices in the call. */
    seats: number;
    /** The seats that speak, the loudest first. */
    speaking: readonly bigint[];
    /**
     * False if this device may only listen, because of the user's rights or because 50 others are talking. When it
     * becomes true, your tracks are sent again, unless you have removed them.
     */
    maySend: boolean;
    isAdmin: boolean;
    /** Whether a video that you want has been stopped, to leave bandwidth for the voices. */
    lacksBandwidth: boolean;
    hand: boolean;
    /** The voices of the others, and the sound of their screens. Play all of them. Each connection has new ones. */
    sounds: readonly CallTrack[];
    private constructor();
    /**
     * Starts a call and joins it, or joins the call that is already running in the group. Get the microphone first, so
     * that nobody is rung by a caller who cannot talk. Rejects with the same errors as sending a message. In an encrypted
     * conversation, the name of the error can also be `cannot_seal`, if the browser is too old, or the `access` of the
     * conversation's keys.
     */
    static start(client: Folkmoot, group: string, options?: NewCall & CallOptions): Promise<Call>;
    /** Joins the call of this message. If that fails, the call ends, and `end` says why. */
    static join(client: Folkmoot, { group, seq }: {
        group: string;
        seq: number;
    }, options?: JoinOptions): Call;
    /**
     * Whether an encrypted call sends nothing at the moment, because it is waiting for its first key, or for a new key
     * that a former member does not have.
     */
    get waitsForKey(): boolean;
    /**
     * Returns the video track of a seat's camera or screen, while this device receives it. The same track can later show
     * somebody else.
     */
    picture(seat: bigint, screen?: boolean): CallTrack | undefined;
    /** Sets the track to send for `source`. Undefined turns the source off, which the others see. */
    send(source: CallSource, track: CallTrack | undefined): void;
    /** Rings at most 50 members into this call, unless they have answered it before. Rejects like `start`. */
    ring(users: readonly string[]): Promise<void>;
    raiseHand(isRaised: boolean): void;
    /**
     * Sets which videos you show, the most important one first. Other videos are not received. Until you call this, the
     * node chooses.
     */
    want(pictures: readonly WantedPicture[]): void;
    /**
     * Turns off the microphone of a seat. Like `remove` and `endForAll`, this is only for admins, works only against
     * lower roles, and needs the state `connected`.
     */
    mute(seat: bigint): void;
    /** Removes a person with all devices. They cannot return to this call. */
    remove(seat: bigint): void;
    endForAll(): void;
    /** Hangs up. This ends a direct call. A group call ends when its last person leaves. */
    leave(): void;
}
