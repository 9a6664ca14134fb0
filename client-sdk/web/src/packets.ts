/** Red packets with what members took out of them. This module does no I/O. */
import { create } from "@bufbuild/protobuf";
import { PacketState, PacketValueSchema, type Packet as WirePacket, type PacketValue } from "./gen/folkmoot/v1/entry_pb.ts";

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

const STATES: Record<number, Packet["state"]> = {
  [PacketState.WAITING]: "waiting", [PacketState.OPEN]: "open", [PacketState.ENDED]: "ended", [PacketState.UNPAID]: "unpaid",
};

export function packetFromWire({ greeting, cents, shares, equal }: WirePacket): Packet {
  return { greeting, cents: Number(cents), shares, equal, state: "waiting", taken: 0, takenCents: 0, endsAt: 0, own: undefined };
}

/** The state of a packet, as a server sends it. */
export function packetToWire({ state, taken, takenCents, endsAt }: Packet): PacketValue {
  const code = Object.entries(STATES).find(([, name]) => name === state)?.[0];
  return create(PacketValueSchema, { state: Number(code), taken, takenCents: BigInt(takenCents), rules: { endsAtMs: BigInt(endsAt) } });
}

export function sharedOut(packet: Packet, told: PacketValue, own: bigint): Packet {
  return {
    ...packet, state: STATES[told.state] ?? "ended", taken: told.taken, takenCents: Number(told.takenCents),
    endsAt: Number(told.rules?.endsAtMs ?? 0n), own: own === 0n ? undefined : Number(own),
  };
}

export function samePacket(one: Packet | undefined, other: Packet | undefined): boolean {
  if (one === undefined || other === undefined) return one === other;
  return one.state === other.state && one.taken === other.taken && one.endsAt === other.endsAt && one.own === other.own;
}
