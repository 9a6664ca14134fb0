import { type Packet as WirePacket, type PacketValue } from "./gen/folkmoot/v1/entry_pb.js";
/** Money for the members of a group. */
export interface NewPacket {
    /** The amount: 1 to 20,000 for each share, on average. */
    readonly cents: number;
    /** 1 to 100. Each member can take one. */
    readonly shares: number;
    /** Whether all shares are the same. By default, they are random. */
    readonly equal?: boolean;
    /** At most 200 characters. */
    readonly greeting?: string;
    /** The sender gets the rest back after this time. Default: 24 hours. */
    readonly seconds?: number;
}
/** The red packet of a message. */
export interface Packet {
    readonly greeting: string;
    readonly cents: number;
    readonly shares: number;
    readonly equal: boolean;
    /** `waiting`: the ledger has not confirmed the payment yet. `unpaid`: it refused the payment. `ended`: the sender got the rest back. */
    readonly state: "waiting" | "open" | "ended" | "unpaid";
    /** Number of members who took a share. */
    readonly taken: number;
    readonly takenCents: number;
    /** From when on nobody can take a share, in milliseconds since 1970; 0: not known yet. */
    readonly endsAt: number;
    /** The share of this user in cents. */
    readonly own: number | undefined;
}
export declare function packetFromWire({ greeting, cents, shares, equal }: WirePacket): Packet;
/** The state of a packet, as a server sends it. */
export declare function packetToWire({ state, taken, takenCents, endsAt }: Packet): PacketValue;
export declare function sharedOut(packet: Packet, told: PacketValue, own: bigint): Packet;
export declare function samePacket(one: Packet | undefined, other: Packet | undefined): boolean;
