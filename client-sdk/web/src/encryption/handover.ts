/**
 * A device that approves a link passes on the readers whom it has seen, so that the new one can tell former members from
 * accounts of a node. They travel in the new device's `KeyDevice`, encrypted like a draft and bound to the link. No node
 * sees the link, so none can forge them, not even with the history key of an ended device.
 */
import { sha256 } from "@noble/hashes/sha2.js";
import { hexToBytes } from "@noble/hashes/utils.js";
import { groupIdBytes, hex, PLACED_LEN } from "../ids.ts";
import { ifRefused } from "./core.ts";
import type { Context } from "./host.ts";

const NAME = "group.handover";
const PAIR_LEN = 2 * PLACED_LEN;
/** Half of the row of devices. Other users can read that row, so the length is always the same. */
const PAIRS = 768;

export interface SeenReader {
  readonly group: string;
  /** In hexadecimal. */
  readonly user: string;
}

/** Both devices derive it from the text of a link, or from an address that ends with it. */
export function linkTag(link: string): string {
  const text = link.trim().split(/[#/=]/).at(-1);
  return hex(sha256(new TextEncoder().encode(`folkmoot v1 handover ${text}`)).subarray(0, PLACED_LEN));
}

/** Takes the first readers that fit. */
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

/** Stores the readers, unless somebody has changed them. */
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
  await context.vault.setJson(NAME, groups);
}

/** The readers of a group whom this device has got with its link, in hexadecimal. */
export async function handedReaders({ vault }: Context, group: string): Promise<readonly string[]> {
  return (await vault.getJson<Record<string, string[]>>(NAME))[hex(groupIdBytes(group))] ?? [];
}
