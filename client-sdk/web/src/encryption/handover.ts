/**
 * When a device approves a link request, it hands over the readers that it has seen, so that the new device can tell
 * former members from accounts of a node. The list travels in the new device's `KeyDevice`, encrypted like a draft and
 * bound to the link. No node sees the link, so no node can forge the list, even with the history key of an ended
 * device.
 */
import { sha256 } from "@noble/hashes/sha2.js";
import { hexToBytes } from "@noble/hashes/utils.js";
import { groupIdBytes, hex, PLACED_LEN } from "../ids.ts";
import { ifRefused } from "./core.ts";
import type { Context } from "./host.ts";

const HANDOVER_RECORD = "group.handover";
const PAIR_LEN = 2 * PLACED_LEN;
/**
 * Number of (group, user) pairs in a handover, which fill half of the row of devices. A shorter list is padded to this
 * length, because other users can read that row.
 */
const PAIRS = 768;

export interface SeenReader {
  readonly group: string;
  /** The user's id, in hexadecimal. */
  readonly user: string;
}

/**
 * Returns the tag that binds a handover to its link. Both devices derive it from the text of the link, or from a URL
 * that ends with that text.
 */
export function linkTag(link: string): string {
  const text = link.trim().split(/[#/=]/).at(-1);
  return hex(sha256(new TextEncoder().encode(`folkmoot v1 handover ${text}`)).subarray(0, PLACED_LEN));
}

/** Encrypts the list of readers for a new device. Only the first `PAIRS` readers are included. */
export async function sealHandover(
  { core }: Context,
  own: Uint8Array,
  tag: string,
  readers: readonly SeenReader[],
): Promise<Uint8Array> {
  if (readers.length === 0) return new Uint8Array();
  const bytes = new Uint8Array(PAIRS * PAIR_LEN);
  for (const [at, { group, user }] of readers.slice(0, PAIRS).entries())
    bytes.set([...groupIdBytes(group), ...hexToBytes(user)], at * PAIR_LEN);
  return core.call("sealDraft", { own, group: hexToBytes(tag), bytes });
}

/** Decrypts a handover and stores its readers. Stores nothing if somebody has tampered with it. */
export async function takeHandover(context: Context, own: Uint8Array, tag: string, sealed: Uint8Array): Promise<void> {
  const bytes = await context.core.call("openDraft", { own, group: hexToBytes(tag), bytes: sealed }).catch(ifRefused);
  if (bytes === undefined) return context.log("the readers from the other device do not open");
  const groups: Record<string, string[]> = {};
  for (let at = 0; at + PAIR_LEN <= bytes.length; at += PAIR_LEN) {
    const pair = bytes.subarray(at, at + PAIR_LEN);
    if (pair.every((byte) => byte === 0)) break;
    const group = hex(pair.subarray(0, PLACED_LEN));
    groups[group] = [...(groups[group] ?? []), hex(pair.subarray(PLACED_LEN))];
  }
  await context.vault.setJson(HANDOVER_RECORD, groups);
}

/** Returns the ids, in hexadecimal, of the group's readers that were handed over when this device was linked. */
export async function handedReaders({ vault }: Context, group: string): Promise<readonly string[]> {
  return (await vault.getJson<Record<string, string[]>>(HANDOVER_RECORD))[hex(groupIdBytes(group))] ?? [];
}
