import type { Folkmoot } from "../client.js";
/**
 * Accepts or declines a ringing call. Resolves with false if the call has ended, or another device of this user has
 * answered first.
 */
export declare function answerRing(client: Folkmoot, group: string, seq: number, accept: boolean, busy?: boolean): Promise<boolean>;
export declare function ringInto(client: Folkmoot, group: string, seq: number, users: readonly string[]): Promise<void>;
export interface NewCall {
    /** Whether it is a video call. The tracks decide what this device actually sends. */
    readonly camera?: boolean | undefined;
    /** The user ids of at most 50 members to ring. A direct conversation always rings the other person. */
    readonly ring?: readonly string[] | undefined;
    /**
     * An `AbortSignal`. Once it is aborted, no further attempt is sent. An attempt that is under way can still succeed.
     */
    readonly signal?: {
        readonly aborted: boolean;
    } | undefined;
}
/** Begins a call, or accepts the one that is running: two people may call each other at once. Resolves with its seq. */
export declare function startCall(client: Folkmoot, group: string, { camera, ring, signal }: NewCall, random?: () => number): Promise<number>;
