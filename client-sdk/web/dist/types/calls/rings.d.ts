/** Finds the incoming calls for which this device rings, and ends each ring once it is answered, ignored or over. */
import type { Folkmoot } from "../client.js";
import { Emitter } from "../emitter.js";
import type { Group } from "../group.js";
import { type CallInfo } from "./read.js";
export interface RingsOptions {
    /**
     * Opens a group. Only open groups learn that another device has answered. Default: `client.group`, and the group then
     * stays open.
     */
    readonly open?: ((group: string) => Group) | undefined;
}
export type RingsEvents = {
    /** A ring has begun or ended: `list` is a new array. */
    change: readonly CallInfo[];
};
/**
 * Tracks the calls for which this device rings. Create one for each client. It ends with the client, or with `close`.
 */
export declare class Rings extends Emitter<RingsEvents> {
    #private;
    constructor(client: Folkmoot, { open }?: RingsOptions);
    /** The calls that ring now, the oldest first. */
    get list(): readonly CallInfo[];
    /**
     * Asks a server whether a call in this group rings for the user. Call it when you learn of a call in another way,
     * such as by a push notification.
     */
    check(group: string): void;
    /**
     * Accepts a call, which ends the ring on all devices of the user. Call it before you ask for the microphone, and then
     * call `Call.join`. Resolves with false if the call has ended, or another device was first. If this device cannot
     * encrypt the calls of an encrypted conversation, it rejects as `Call.start` does, and the other devices keep
     * ringing.
     */
    accept(call: CallInfo): Promise<boolean>;
    /**
     * Declines a call, which ends the ring on all devices of the user, and ends a direct call. `busy` tells the caller
     * that the user is in another call.
     */
    decline(call: CallInfo, { busy }?: {
        readonly busy?: boolean;
    }): Promise<void>;
    /** Ends the ring only on this device. The caller does not notice. */
    ignore({ group, seq, rangSeq }: Pick<CallInfo, "group" | "seq" | "rangSeq">): void;
    close(): void;
}
