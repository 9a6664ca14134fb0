import type { Folkmoot } from "../client.js";
/** Resolves with false if the call has ended, or another device of this user has answered first. */
export declare function answerRing(client: Folkmoot, group: string, seq: number, accept: boolean, busy?: boolean): Promise<boolean>;
export declare function ringInto(client: Folkmoot, group: string, seq: number, users: readonly string[]): Promise<void>;
export interface NewCall {
    /** A video call. The tracks decide what this device sends. */
    readonly camera?: boolean | undefined;
    /** Ids of at most 50 members. A direct conversation always rings the other person. */
    readonly ring?: readonly string[] | undefined;
    /** An `AbortSignal`. After it, no further attempt leaves this device. One that is under way can still succeed. */
    readonly signal?: {
        readonly aborted: boolean;
    } | undefined;
}
/** Begins a call, or accepts the one that is running: two people may call each other at once. Resolves with its seq. */
export declare function startCall(client: Folkmoot, group: string, { camera, ring, signal }: NewCall, random?: () => number): Promise<number>;
