/**
 * The group keys with which this device decrypts. They are only a cache: they can be restored from the user's encrypted
 * copies at the node.
 */
import { create } from "@bufbuild/protobuf";
import { sha256 } from "@noble/hashes/sha2.js";
import { hexToBytes } from "@noble/hashes/utils.js";
import { remember } from "../collections.ts";
import { GetKeyCopiesSchema, type OwnKeyCopy } from "../gen/folkmoot/v1/keys_pb.ts";
import { groupIdBytes, hex } from "../ids.ts";
import { ifRefused } from "./core.ts";
import type { Device } from "./device.ts";
import { ask, type Context } from "./host.ts";
import { nameOf } from "./vault.ts";

const KEYS_PER_GROUP = 1_000;
const GROUPS_IN_MEMORY = 200;
const COPIES_PAGE = 50;

/** A group key, or the reason why this device does not have it. */
export type KeyLookup = Uint8Array | "key_pending" | "before_keys" | "bad_key";

export function keyCheck(key: Uint8Array): bigint {
  const hash = sha256.create().update(new TextEncoder().encode("folkmoot v1 key check")).update(key).digest();
  return BigInt(`0x${hex(hash.subarray(0, 8))}`);
}

export async function readCopies(context: Context, group: string, from: number, to: number): Promise<OwnKeyCopy[]> {
  const copies: OwnKeyCopy[] = [];
  for (let at = BigInt(from); at <= to;) {
    const value = create(GetKeyCopiesSchema, { group: groupIdBytes(group), from: at, to: BigInt(to) });
    const page = await ask(context, { case: "getKeyCopies", value }, "keyCopies");
    copies.push(...page.copies);
    if (page.next <= at) break;
    at = page.next;
  }
  return copies;
}

export class Keyring {
  readonly #context: Context;
  readonly #device: Device;
  readonly #sawExposedKey: (group: string) => void;
  /** The keys in hexadecimal, by group and key number. */
  readonly #groups = new Map<string, Promise<Map<number, string>>>();

  /** `sawExposedKey` is called for a copy of a group key that an ended device could decrypt too. */
  constructor(context: Context, device: Device, sawExposedKey: (group: string) => void) {
    this.#sawExposedKey = sawExposedKey;
    this.#context = context;
    this.#device = device;
  }

  /**
   * Returns the group keys with these numbers, and fetches the missing ones from the node. If `isDoubted`, it fetches
   * even the cached ones: after a restored backup, a number can have another key.
   */
  async find(group: string, numbers: readonly number[], isDoubted: boolean): Promise<Map<number, KeyLookup>> {
    const known = await this.#keysOf(group);
    const found = new Map<number, KeyLookup>();
    for (const number of isDoubted ? [] : numbers) {
      const key = known.get(number);
      if (key !== undefined) found.set(number, hexToBytes(key));
    }
    const missing = [...new Set(numbers)].filter((number) => !found.has(number)).sort((a, b) => a - b);
    let isRefreshed = false;
    try {
      for (const from of missing) {
        if (found.has(from)) continue;
        const wanted = missing.filter((number) => number >= from && number < from + COPIES_PAGE);
        const copies = await this.#context.timers.unlessSlow(group, () =>
          readCopies(this.#context, group, from, Math.max(...wanted)),
        );
        for (const number of wanted) {
          const copy = copies.find((one) => Number(one.number) === number);
          let key = copy && (await this.#open(group, copy));
          if (copy !== undefined && key === "before_keys" && !isRefreshed) {
            await this.#device.refresh(); // another device may just have made the history key
            isRefreshed = true;
            key = await this.#open(group, copy);
          }
          // This device has an earlier key of the group, so the user's keys were not lost, and the copy must be wrong.
          if (key === "before_keys" && [...known.keys()].some((earlier) => earlier < number)) key = "bad_key";
          found.set(number, key ?? "before_keys");
        }
      }
    } catch {
      for (const number of missing) if (!found.has(number)) found.set(number, "key_pending");
    }
    if (missing.length > 0) await this.keep(group, found);
    return found;
  }

  /** Decrypts and keeps a copy of a group key that came with a push, unless this device already has that key. */
  async take(group: string, copy: OwnKeyCopy): Promise<void> {
    const number = Number(copy.number);
    if (!(await this.#keysOf(group)).has(number)) await this.keep(group, [[number, await this.#open(group, copy)]]);
  }

  /** Caches and stores group keys. Returns whether any of them is new. */
  async keep(group: string, keys: Iterable<[number, KeyLookup]>): Promise<boolean> {
    const known = await this.#keysOf(group);
    let isNew = false;
    for (const [number, key] of keys) {
      if (typeof key === "string" || known.get(number) === hex(key)) continue;
      remember(known, number, hex(key), KEYS_PER_GROUP);
      isNew = true;
    }
    if (!isNew) return false;
    const { vault } = this.#context;
    const name = nameOf(group, "keys");
    const store = async (): Promise<void> => {
      const all = new Map([...(await this.#stored(group)), ...known]); // another tab may have added some
      if (this.#device.state === "ready")
        await vault.setJson(name, Object.fromEntries([...all].slice(-KEYS_PER_GROUP)));
    };
    vault.alone(name, store).catch(() => {});
    return true;
  }

  forget(): void {
    this.#groups.clear();
  }

  #keysOf(group: string): Promise<Map<number, string>> {
    const keys = this.#groups.get(group) ?? this.#stored(group).catch(() => new Map());
    remember(this.#groups, group, keys, GROUPS_IN_MEMORY);
    return keys;
  }

  async #stored(group: string): Promise<Map<number, string>> {
    const stored = Object.entries(await this.#context.vault.getJson<Record<string, string>>(nameOf(group, "keys")));
    return new Map(stored.flatMap(([number, key = ""]) => (/^[0-9a-f]{64}$/.test(key) ? [[Number(number), key]] : [])));
  }

  async #open(group: string, { number, copy, check, history }: OwnKeyCopy): Promise<KeyLookup> {
    const { core } = this.#context;
    const input = { group: groupIdBytes(group), number: Number(number), copy };
    const key = await core.call("openCopy", { ...input, own: await this.#device.own() }).catch(ifRefused);
    if (key === undefined) return "before_keys";
    if (history < this.#device.history) this.#sawExposedKey(group);
    return keyCheck(key) === check ? key : "bad_key";
  }
}
