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
 * The call connects again by itself when the network changes or a node stops, and goes on while the chat has no session,
 * until a minute after the end of an application's token. It never stops your tracks: do that when `state` is `ended`.
 */
export declare class Call extends Emitter<CallEvents> {
    #private;
    /** Text of the group's id. */
    readonly group: string;
    /** Seq of the call's message. */
    readonly seq: number;
    /** The conversation is encrypted, so only the devices of its members hear and see the call. */
    readonly isSealed: boolean;
    state: CallState;
    end: CallEnd | undefined;
    /** Why a node has refused this device, or why the last attempt to connect has failed. */
    error: FolkmootError | undefined;
    /** Names this device among `people`; 0 until a node has answered. */
    seat: bigint;
    /** At most 100, in the order in which they came: this device, all who send or have raised a hand, and then others. */
    people: readonly CallPerson[];
    /** Number of devices in the call. */
    seats: number;
    /** The seats that speak, the loudest first. */
    speaking: readonly bigint[];
    /**
     * False: this device only listens, by the rights of the user or because 50 others talk. Your tracks pass again
     * afterwards, unless you have removed them.
     */
    maySend: boolean;
    isAdmin: boolean;
    /** A wanted picture has stopped, so that the voices stay. */
    lacksBandwidth: boolean;
    hand: boolean;
    /** The voices of the others, and the sound of their screens. Play all of them. Each connection has new ones. */
    sounds: readonly CallTrack[];
    private constructor();
    /**
     * Begins a call and joins it. If one is running in the group, it joins that. Get the microphone first, so that nobody
     * is rung by a caller who cannot talk. Rejects like a message. In an encrypted conversation, the name of the error can
     * also be `cannot_seal`, if the browser is too old, or the `access` of its keys.
     */
    static start(client: Folkmoot, group: string, options?: NewCall & CallOptions): Promise<Call>;
    /** Joins the call of this message. If that fails, the call ends, and `end` says why. */
    static join(client: Folkmoot, { group, seq }: {
        group: string;
        seq: number;
    }, options?: JoinOptions): Call;
    /** A sealed call sends nothing at the moment: it waits for its first key, or for one that a former member lacks. */
    get waitsForKey(): boolean;
    /** The camera or the screen of a seat, while it arrives. The same track can later show somebody else. */
    picture(seat: bigint, screen?: boolean): CallTrack | undefined;
    /** Sends another track. Without one, the source is off, and the others see that. */
    send(source: CallSource, track: CallTrack | undefined): void;
    /** Rings at most 50 members into this call, unless they have answered it before. Rejects like `start`. */
    ring(users: readonly string[]): Promise<void>;
    raiseHand(isRaised: boolean): void;
    /** Says which pictures you show, the most important one first. Others do not arrive. Until then, the node chooses. */
    want(pictures: readonly WantedPicture[]): void;
    /** Turns a microphone off. This and the next two are for admins, against lower roles, and need the state `connected`. */
    mute(seat: bigint): void;
    /** Removes a person with all devices. They cannot return to this call. */
    remove(seat: bigint): void;
    endForAll(): void;
    /** Hangs up. A direct call then ends, and another one with its last person. */
    leave(): void;
}
