/** Decrypts entries. For each entry that stays unreadable, it records why, and retries while that can help. */
import { fromBinary } from "@bufbuild/protobuf";
import type { Sealed } from "../../wasm/keys.ts";
import { remember } from "../collections.ts";
import { asError, encryptionError } from "../errors.ts";
import { Cipher, type EntryHeader, Kind, type SealedEntry } from "../gen/folkmoot/v1/entry_pb.ts";
import { EncryptedBodySchema, UnreadableReason } from "../gen/folkmoot/v1/keys_pb.ts";
import { groupIdBytes, hex, isDirect, PLACED_LEN, sameBytes } from "../ids.ts";
import { HOLDS_POLL } from "../limits.ts";
import { openings, type Signer, type Unreadable, unreadable } from "../opened.ts";
import { type Checked, CheckedPage } from "./checked_page.ts";
import type { Device } from "./device.ts";
import { boundHeaderOf, ENCRYPTED_KINDS, fetchEntries, headerOf } from "./entries.ts";
import { ask, type Context } from "./host.ts";
import type { Keyring } from "./keyring.ts";
import type { Readers } from "./readers.ts";
import { isChatOf } from "./tree_update.ts";

const MESSAGES_IN_MEMORY = 5_000;
/**
 * Maximum number of unreadable or doubted entries of a group that are kept for retries. One for each key and sender is
 * enough to notice a change.
 */
const SAMPLES = 50;
const SAMPLED_GROUPS = 2_000;
const RETRY_MS = 1_000;

type Reason = Unreadable["reason"];

const REPORTED_REASONS: readonly [Reason, UnreadableReason][] = [
  ["bad_key", UnreadableReason.NO_KEY],
  ["damaged", UnreadableReason.DAMAGED],
  ["forged", UnreadableReason.SIGNATURE],
];

/** What is remembered of a decrypted message, to encrypt and decrypt its reactions and votes. */
export interface KnownMessage {
  readonly key: Uint8Array;
  /** Its client message id. */
  readonly message: Uint8Array;
  /** The message's content, kept only if it has a poll. */
  readonly content: Uint8Array | undefined;
  /** Whether there is no proof that only readers have the message's key. */
  readonly isDoubted: boolean;
  /** Whether the node has also sent a different message for the same seq. */
  readonly isContested: boolean;
}

interface Item {
  readonly entry: SealedEntry;
  readonly header: EntryHeader;
  readonly sealed: Sealed | undefined;
  key?: Uint8Array;
  opened?: Omit<Checked, "key"> & { readonly signer: Signer };
  reason: Reason;
  /** The error code of the WebAssembly module from the last attempt to decrypt. */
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

/** Whether a node could have made a message with this signer, using a key of its own. */
const isDoubted = (signer: Signer): boolean => signer === "unconfirmed" || signer === "non_reader";

export class Opener {
  readonly #context: Context;
  readonly #device: Device;
  readonly #keyring: Keyring;
  readonly #readers: Readers;
  readonly #sawLeaves: (group: string, leaves: readonly EntryHeader[]) => Promise<void>;
  /** The decrypted messages, by group and seq. */
  readonly #known = new Map<string, KnownMessage>();
  readonly #reported = new Map<string, true>();
  /** The senders whose lists of devices were fetched since the client started. */
  readonly #fetchedSenders = new Map<string, true>();
  readonly #retrySamples = new Map<string, Map<string, SealedEntry>>();

  constructor(
    context: Context,
    device: Device,
    keyring: Keyring,
    readers: Readers,
    sawLeaves: (group: string, leaves: readonly EntryHeader[]) => Promise<void>,
  ) {
    this.#context = context;
    this.#device = device;
    this.#keyring = keyring;
    this.#readers = readers;
    this.#sawLeaves = sawLeaves;
  }

  /** Decrypts entries. Afterwards `readEntry` returns the text of each, or the reason why it is unreadable. */
  async open(group: string, entries: readonly SealedEntry[]): Promise<void> {
    this.#retryUnreadable(group, await this.#open(group, entries));
  }

  /**
   * Like `open`, but for the newest page of the store. It caches the results, so that the page is verified only once.
   */
  async openPage(group: string, entries: readonly SealedEntry[]): Promise<void> {
    const own = entries.length === 0 ? undefined : await this.#device.own().catch(() => undefined);
    if (own === undefined) return this.open(group, entries);
    const page = new CheckedPage(this.#context.vault, own, group, entries);
    const before = await page.read();
    const items = await this.#open(group, entries, before);
    this.#retryUnreadable(group, items);
    const checked = new Map(
      items.map(({ entry, key, opened }) => [
        entry,
        key && opened?.signer === "current" ? { ...opened, key } : undefined,
      ]),
    );
    const after = entries.map((entry) => checked.get(entry));
    if (after.some((one, at) => one && !before[at])) page.write(after).catch(() => {});
  }

  /**
   * Returns the messages with these seqs, fetching and decrypting unknown ones. A seq maps to undefined if this device
   * cannot decrypt it.
   */
  async messages(group: string, seqs: readonly bigint[]): Promise<Map<bigint, KnownMessage | undefined>> {
    const found = new Map(seqs.map((seq) => [seq, this.#known.get(`${group} ${seq}`)]));
    const missing = seqs.filter((seq) => found.get(seq) === undefined);
    await this.open(group, (await fetchEntries(this.#context, group, missing)).entries);
    for (const seq of missing) found.set(seq, this.#known.get(`${group} ${seq}`));
    return found;
  }

  /**
   * Decrypts a group's unreadable or doubted entries again after `ms`. If a result has changed, it tells the client to
   * read the group again.
   */
  retry(group: string, ms = 0): void {
    const { timers, host } = this.#context;
    const reasons = (entries: SealedEntry[]) =>
      entries.map((entry) => openings.get(entry)).map((one) => one?.unreadable?.reason ?? one?.signer);
    timers.run(`open ${group}`, ms, async () => {
      if (host.session() === undefined) return; // the next session tries
      const entries = [...(this.#retrySamples.get(group)?.values() ?? [])];
      const before = reasons(entries);
      this.#retrySamples.delete(group);
      await this.#open(group, entries);
      const after = reasons(entries);
      if (after.some((reason, at) => reason !== before[at] && reason !== "key_pending")) host.gotKeys(group, true);
      if (after.includes("key_pending")) throw encryptionError("key_pending", "a key is still missing", true);
    });
  }

  /** Whether a node has swapped this entry: this device has already decrypted another message with its seq. */
  isExchanged(group: string, entry: SealedEntry): boolean {
    const { seq, clientMsgId } = headerOf(entry);
    return (
      entry.bodyHash.length === 0 && !sameBytes(this.#known.get(`${group} ${seq}`)?.message ?? clientMsgId, clientMsgId)
    );
  }

  waitsForKey(group: string): boolean {
    return [...(this.#retrySamples.get(group)?.values() ?? [])].some(
      (entry) => openings.get(entry)?.unreadable?.next === "wait",
    );
  }

  retryAll(): void {
    for (const group of this.#retrySamples.keys()) this.retry(group);
  }

  /** Forgets the messages of one group, or of all. */
  forget(group = ""): void {
    for (const name of this.#known.keys()) if (name.startsWith(group)) this.#known.delete(name);
  }

  #retryUnreadable(group: string, items: readonly Item[]): void {
    const canOpen = ({ reason }: Item): boolean =>
      reason === "key_pending" || (reason === "no_keys" && this.#device.state === "ready");
    if (items.some((item) => !item.opened && canOpen(item))) this.retry(group, RETRY_MS);
  }

  /** Decrypts and verifies entries. `checked` has cached results, at the same indexes as their entries. */
  async #open(
    group: string,
    entries: readonly SealedEntry[],
    checked: readonly (Checked | undefined)[] = [],
  ): Promise<Item[]> {
    const items: Item[] = [];
    const leaves: EntryHeader[] = [];
    for (const [at, entry] of entries.entries()) {
      const [header, known] = [headerOf(entry), checked[at]];
      if (known !== undefined) {
        const opened = { ...known, signer: "current" } as const;
        items.push({ entry, header, sealed: undefined, key: known.key, opened, reason: "damaged" });
        continue;
      }
      if (header.kind === Kind.LEAVE || header.kind === Kind.BAN) leaves.push(header);
      if (entry.bodyHash.length > 0 || !(ENCRYPTED_KINDS.has(header.kind) || header.kind === Kind.NOTICE)) continue;
      if (header.kind === Kind.NOTICE || header.cipher !== Cipher.MLS) {
        openings.set(entry, { isHidden: true });
        continue;
      }
      const sealed = sealedOf(entry, header);
      items.push({ entry, header, sealed, reason: sealed === undefined ? "damaged" : "key_pending" });
    }
    if (leaves.length > 0) await this.#sawLeaves(group, leaves);
    const wellFormed = items.filter(({ sealed }) => sealed !== undefined);
    try {
      await this.#tryDecrypt(group, wellFormed);
      await this.#tryDecrypt(
        group,
        items.filter(({ code }) => code === "wrong_key"),
        true,
      );
      await this.#tryDecrypt(group, await this.#fetchSenderKeys(items.filter((item) => this.#hasUnknownSender(item))));
    } catch (error) {
      for (const item of wellFormed) item.reason = asError(error).name === "no_keys" ? "no_keys" : "key_pending";
    }
    await this.#markNonReaders(group, wellFormed);
    for (const item of items) this.#record(group, item);
    this.#reportUnreadable(
      group,
      items.filter(({ opened }) => opened === undefined),
    );
    return items;
  }

  async #tryDecrypt(group: string, items: readonly Item[], isKeyDoubted = false): Promise<void> {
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
      return [{ item, message: { key, sealed, header: boundHeaderOf(id, header.sender, header.device, header) } }];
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

  /**
   * Whether `sender` may write in the group. In a direct chat only its two users may: with a forged copy of a key, a
   * node could write there from an account of its own.
   */
  #mayWrite(group: string, sender: Uint8Array): boolean {
    return (
      !isDirect(group) ||
      sameBytes(sender, this.#device.user) ||
      isChatOf(groupIdBytes(group), this.#device.user, sender)
    );
  }

  /**
   * Marks the messages in a group chat whose senders are not known readers. As in `#mayWrite`, a node may have forged
   * them, but here the sender may also have left before this device joined.
   */
  async #markNonReaders(group: string, items: readonly Item[]): Promise<void> {
    const others = items.filter(
      ({ opened, header }) => opened && !isDirect(group) && !sameBytes(header.sender, this.#device.user),
    );
    const written = others.map(({ header }) => ({ sender: hex(header.sender), key: Number(header.key) }));
    const verdicts = await this.#readers.judge(group, written);
    for (const [at, item] of others.entries()) {
      if (verdicts[at] === "reader") continue;
      item.opened = verdicts[at] === "non_reader" && item.opened ? { ...item.opened, signer: "non_reader" } : undefined;
      item.reason = "key_pending";
    }
  }

  #hasUnknownSender({ code, opened, header }: Item): boolean {
    return (
      code === "unknown_signer" || (opened?.signer === "unconfirmed" && !this.#fetchedSenders.has(hex(header.sender)))
    );
  }

  /** Fetches the current keys of the items' senders. Returns the items for whose sender that succeeded. */
  async #fetchSenderKeys(items: readonly Item[]): Promise<Item[]> {
    const senders = new Map(items.map(({ header }) => [hex(header.sender), header.sender]));
    await Promise.all(
      [...senders].map(([name, user]) => this.#device.fetchKeysOf(user).catch(() => senders.delete(name))),
    );
    for (const name of senders.keys()) remember(this.#fetchedSenders, name, true, MESSAGES_IN_MEMORY);
    for (const item of items) item.reason = "key_pending";
    return items.filter(({ header }) => senders.has(hex(header.sender)));
  }

  #record(group: string, { entry, header, opened, key, reason }: Item): void {
    if (opened !== undefined && key !== undefined) {
      const { content, signer, proof, keepMs } = opened;
      openings.set(entry, { header, content, signer, proof, keepMs });
      this.#rememberMessage(`${group} ${header.seq}`, {
        key,
        message: header.clientMsgId.slice(),
        content: header.holds & HOLDS_POLL ? content : undefined,
        isDoubted: isDoubted(signer),
        isContested: false,
      });
      if (!isDoubted(signer)) return;
    } else {
      openings.set(entry, { unreadable: unreadable(reason) });
      if (reason === "damaged" || reason === "forged") return;
    }
    const samples = this.#retrySamples.get(group) ?? new Map<string, SealedEntry>();
    remember(samples, `${header.key} ${hex(header.sender)}`, entry, SAMPLES);
    remember(this.#retrySamples, group, samples, SAMPLED_GROUPS);
  }

  /**
   * Remembers a decrypted message. If its seq already has a different one, that one stays and is marked as contested:
   * no signature covers the seq, so a later entry must not replace the one that was shown.
   */
  #rememberMessage(name: string, next: KnownMessage): void {
    const first = this.#known.get(name) ?? next;
    const isSame = !first.isContested && sameBytes(first.message, next.message) && sameBytes(first.key, next.key);
    remember(this.#known, name, isSame ? next : { ...first, isContested: true }, MESSAGES_IN_MEMORY);
  }

  /**
   * Reports to the node, for its metrics, how many messages this device should have been able to read but could not.
   */
  #reportUnreadable(group: string, closed: readonly Item[]): void {
    for (const [name, reason] of REPORTED_REASONS) {
      const fresh = closed.filter((item) => item.reason === name && !this.#reported.has(`${group} ${item.header.seq}`));
      if (fresh.length === 0) continue;
      for (const { header } of fresh) remember(this.#reported, `${group} ${header.seq}`, true, MESSAGES_IN_MEMORY);
      this.#context.log(`${fresh.length} unreadable from entry ${fresh[0]?.header.seq} on: ${name}`, group);
      ask(this.#context, { case: "reportUnreadable", value: { reason, count: fresh.length } }, "ok").catch(() => {});
    }
  }
}
