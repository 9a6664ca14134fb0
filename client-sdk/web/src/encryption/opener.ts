/** Opens entries. For each one that stays closed it says why, and tries again while that can help. */
import { create, fromBinary } from "@bufbuild/protobuf";
import type { Opened, Sealed } from "../../wasm/keys.ts";
import { asError, encryptionError } from "../errors.ts";
import { Cipher, type EntryHeader, Kind, type SealedEntry } from "../gen/folkmoot/v1/entry_pb.ts";
import { EncryptedBodySchema, ReportUnreadableSchema, UnreadableReason } from "../gen/folkmoot/v1/keys_pb.ts";
import { groupIdBytes, hex, isDirect, PLACED_LEN, sameBytes, userIdBytes } from "../ids.ts";
import { HOLDS_POLL } from "../limits.ts";
import { openings, type Unreadable, unreadable } from "../opened.ts";
import type { Device } from "./device.ts";
import { boundOf, fetchEntries, headerOf, WRITTEN } from "./entries.ts";
import { ask, type Context, remember } from "./host.ts";
import type { Keyring } from "./keyring.ts";
import { isChatOf } from "./tree_update.ts";

const MESSAGES_IN_MEMORY = 5_000;
/** Closed entries of a group that are tried again. One for each key and sender is enough to notice a change. */
const SAMPLES = 50;
const SAMPLED_GROUPS = 2_000;
const RETRY_MS = 1_000;

type Reason = Unreadable["reason"];

const COUNTED: readonly [Reason, UnreadableReason][] = [
  ["bad_key", UnreadableReason.NO_KEY],
  ["damaged", UnreadableReason.DAMAGED],
  ["forged", UnreadableReason.SIGNATURE],
];

/** An opened message, for its reactions and votes. */
export interface KnownMessage {
  readonly key: Uint8Array;
  /** Its client message id. */
  readonly message: Uint8Array;
  /** Only if it has a poll. */
  readonly content: Uint8Array | undefined;
}

interface Item {
  readonly entry: SealedEntry;
  readonly header: EntryHeader;
  readonly sealed: Sealed | undefined;
  key?: Uint8Array;
  opened?: Opened;
  reason: Reason;
  /** Of the keys, after the last attempt. */
  code?: string;
}

function sealedOf(
  { body }: SealedEntry,
  { key, sender, clientMsgId, mentions, target, thread, replyTo }: EntryHeader,
): Sealed | undefined {
  if ([sender, clientMsgId, ...mentions].some((id) => id.length !== PLACED_LEN)) return undefined;
  if ([key, target, thread, replyTo].some((number) => number > Number.MAX_SAFE_INTEGER)) return undefined;
  try {
    const { salt, box } = fromBinary(EncryptedBodySchema, body);
    return { number: Number(key), check: 0n, salt, sealed: box };
  } catch {
    return undefined;
  }
}

export class Opener {
  readonly #context: Context;
  readonly #device: Device;
  readonly #keyring: Keyring;
  readonly #sawLeave: (group: string, seq: number) => void;
  /** By group and seq. */
  readonly #known = new Map<string, KnownMessage>();
  readonly #counted = new Map<string, true>();
  /** The senders whose devices this run has read. */
  readonly #met = new Map<string, true>();
  readonly #samples = new Map<string, Map<string, SealedEntry>>();

  constructor(context: Context, device: Device, keyring: Keyring, sawLeave: (group: string, seq: number) => void) {
    this.#context = context;
    this.#device = device;
    this.#keyring = keyring;
    this.#sawLeave = sawLeave;
  }

  /** Afterwards `readEntry` has their texts, or the reasons. */
  async open(group: string, entries: readonly SealedEntry[]): Promise<void> {
    const items = await this.#open(group, entries);
    const canOpen = ({ reason }: Item): boolean =>
      reason === "key_pending" || (reason === "no_keys" && this.#device.state === "ready");
    if (items.some((item) => !item.opened && canOpen(item))) this.retry(group, RETRY_MS);
  }

  /** The messages that this device can open, by seq. */
  async messages(group: string, seqs: readonly bigint[]): Promise<Map<bigint, KnownMessage | undefined>> {
    const found = new Map(seqs.map((seq) => [seq, this.#known.get(`${group} ${seq}`)]));
    const missing = seqs.filter((seq) => found.get(seq) === undefined);
    await this.open(group, (await fetchEntries(this.#context, group, missing)).entries);
    for (const seq of missing) found.set(seq, this.#known.get(`${group} ${seq}`));
    return found;
  }

  /** Lets the client read a group again if one of its closed entries has another result now. */
  retry(group: string, ms = 0): void {
    const { timers, host } = this.#context;
    const reasons = (entries: SealedEntry[]) => entries.map((entry) => openings.get(entry)?.unreadable?.reason);
    timers.run(`open ${group}`, ms, async () => {
      if (host.session() === undefined) return; // the next session tries
      const entries = [...(this.#samples.get(group)?.values() ?? [])];
      const before = reasons(entries);
      this.#samples.delete(group);
      await this.#open(group, entries);
      const after = reasons(entries);
      if (after.some((reason, at) => reason !== before[at] && reason !== "key_pending")) host.gotKeys(group, true);
      if (after.includes("key_pending")) throw encryptionError("key_pending", "a key is still missing", true);
    });
  }

  /** Whether this device has opened another message under this seq. */
  isExchanged(group: string, entry: SealedEntry): boolean {
    const { seq, clientMsgId } = headerOf(entry);
    return (
      entry.bodyHash.length === 0 && !sameBytes(this.#known.get(`${group} ${seq}`)?.message ?? clientMsgId, clientMsgId)
    );
  }

  waitsForKey(group: string): boolean {
    return [...(this.#samples.get(group)?.values() ?? [])].some(
      (entry) => openings.get(entry)?.unreadable?.next === "wait",
    );
  }

  retryAll(): void {
    for (const group of this.#samples.keys()) this.retry(group);
  }

  /** Forgets the messages of one group, or of all. */
  forget(group = ""): void {
    for (const name of this.#known.keys()) if (name.startsWith(group)) this.#known.delete(name);
  }

  async #open(group: string, entries: readonly SealedEntry[]): Promise<Item[]> {
    const items: Item[] = [];
    for (const entry of entries) {
      const header = headerOf(entry);
      if (header.kind === Kind.LEAVE || header.kind === Kind.BAN) this.#sawLeave(group, Number(header.seq));
      if (entry.bodyHash.length > 0 || !(WRITTEN.has(header.kind) || header.kind === Kind.NOTICE)) continue;
      if (header.kind === Kind.NOTICE || header.cipher !== Cipher.MLS) {
        openings.set(entry, { isHidden: true });
        continue;
      }
      const sealed = sealedOf(entry, header);
      items.push({ entry, header, sealed, reason: sealed === undefined ? "damaged" : "key_pending" });
    }
    const wellFormed = items.filter(({ sealed }) => sealed !== undefined);
    try {
      await this.#attempt(group, wellFormed);
      await this.#attempt(
        group,
        items.filter(({ code }) => code === "wrong_key"),
        true,
      );
      await this.#attempt(group, await this.#meetSenders(items.filter((item) => this.#hasUnknownSender(item))));
    } catch (error) {
      for (const item of wellFormed) item.reason = asError(error).name === "no_keys" ? "no_keys" : "key_pending";
    }
    for (const item of items) this.#record(group, item);
    this.#count(
      group,
      items.filter(({ opened }) => opened === undefined),
    );
    return items;
  }

  async #attempt(group: string, items: readonly Item[], isKeyDoubted = false): Promise<void> {
    if (items.length === 0) return;
    await this.#device.own();
    const keys = await this.#keyring.find(
      group,
      items.map(({ header }) => Number(header.key)),
      isKeyDoubted,
    );
    const id = groupIdBytes(group);
    const tried = items.flatMap((item) => {
      const { header, sealed } = item;
      const key = keys.get(Number(header.key)) ?? "key_pending";
      if (typeof key === "string") item.reason = key;
      if (typeof key === "string" || sealed === undefined) return [];
      return [{ item, message: { key, sealed, header: boundOf(id, header.sender, header.device, header) } }];
    });
    const messages = tried.map(({ message }) => message);
    const results = await this.#context.core.call("open", { own: await this.#device.own(), messages });
    for (const [at, { item, message }] of tried.entries()) {
      const result = this.#mayWrite(group, item.header.sender)
        ? results[at]
        : ({ kind: "failed", value: "forged" } as const);
      item.key = message.key;
      item.opened = result?.kind === "opened" ? result.value : undefined;
      item.code = result?.kind === "failed" ? result.value : undefined;
      item.reason = item.code === "forged" || item.code === "unknown_signer" ? "forged" : "damaged";
    }
  }

  /** With a forged copy, a node could write into a direct chat from an account of its own. */
  #mayWrite(group: string, sender: Uint8Array): boolean {
    if (!isDirect(group)) return true;
    const me = this.#context.host.session()?.welcome.user ?? userIdBytes(this.#device.notes.user ?? "");
    return sameBytes(sender, me) || isChatOf(groupIdBytes(group), me, sender);
  }

  #hasUnknownSender({ code, opened, header }: Item): boolean {
    return code === "unknown_signer" || (opened?.signer === "unconfirmed" && !this.#met.has(hex(header.sender)));
  }

  /** Returns the items for whose sender the node has answered. */
  async #meetSenders(items: readonly Item[]): Promise<Item[]> {
    const senders = new Map(items.map(({ header }) => [hex(header.sender), header.sender]));
    await Promise.all([...senders].map(([name, user]) => this.#device.meet(user).catch(() => senders.delete(name))));
    for (const name of senders.keys()) remember(this.#met, name, true, MESSAGES_IN_MEMORY);
    for (const item of items) item.reason = "key_pending";
    return items.filter(({ header }) => senders.has(hex(header.sender)));
  }

  #record(group: string, { entry, header, opened, key, reason }: Item): void {
    if (opened !== undefined && key !== undefined) {
      const { content } = opened;
      openings.set(entry, opened);
      const known = {
        key,
        message: header.clientMsgId.slice(),
        content: header.holds & HOLDS_POLL ? content : undefined,
      };
      // No signature covers the seq, so a later entry must not take the place of the shown one.
      const name = `${group} ${header.seq}`;
      remember(this.#known, name, this.#known.get(name) ?? known, MESSAGES_IN_MEMORY);
      return;
    }
    openings.set(entry, { unreadable: unreadable(reason) });
    if (reason === "damaged" || reason === "forged") return;
    const samples = this.#samples.get(group) ?? new Map<string, SealedEntry>();
    remember(samples, `${header.key} ${hex(header.sender)}`, entry, SAMPLES);
    remember(this.#samples, group, samples, SAMPLED_GROUPS);
  }

  /** Tells the node's metric of the messages that this device should have read. */
  #count(group: string, closed: readonly Item[]): void {
    for (const [name, reason] of COUNTED) {
      const fresh = closed.filter((item) => item.reason === name && !this.#counted.has(`${group} ${item.header.seq}`));
      if (fresh.length === 0) continue;
      for (const { header } of fresh) remember(this.#counted, `${group} ${header.seq}`, true, MESSAGES_IN_MEMORY);
      this.#context.log(`${fresh.length} unreadable from entry ${fresh[0]?.header.seq} on: ${name}`, group);
      const value = create(ReportUnreadableSchema, { reason, count: fresh.length });
      ask(this.#context, { case: "reportUnreadable", value }, "ok").catch(() => {});
    }
  }
}
