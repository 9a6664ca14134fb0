/**
 * Caches the decrypted and verified messages of a conversation's newest stored page, because checking their signatures
 * takes several times as long as the rest of a timeline. The record is encrypted with a hash of this device's keys, its
 * contacts and every byte of the page. So it can be read only if a new check would give the same result, and never
 * after a recall or after the device has ended.
 */
import { concatBytes } from "@noble/hashes/utils.js";
import type { SealedEntry } from "../gen/folkmoot/v1/entry_pb.ts";
import { randomBytes } from "../ids.ts";
import { nameOf, type Vault } from "./vault.ts";

const IV_BYTES = 12;
const KEY_BYTES = 32;
/** Maximum size of a record, in bytes. A larger page is not cached, and is checked each time. */
const RECORD_MAX = 262_144;
const LABEL = "folkmoot v1 checked page";

/** A message whose signature was verified: a reader of the conversation has made it with their current keys. */
export interface Checked {
  readonly key: Uint8Array;
  /** The proof of the message, whose last bytes are `content`. */
  readonly proof: Uint8Array;
  readonly content: Uint8Array;
  readonly keepMs: number;
}

/** The result for each entry of the page, in order. */
type Results = readonly (Checked | undefined)[];

/** Concatenates the parts, each prefixed with its length in four bytes. */
function joined(parts: readonly Uint8Array[]): Uint8Array<ArrayBuffer> {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + 4 + length, 0));
  const view = new DataView(all.buffer);
  let at = 0;
  for (const part of parts) {
    view.setUint32(at, part.length);
    all.set(part, at + 4);
    at += 4 + part.length;
  }
  return all;
}

function split(all: ArrayBuffer): Uint8Array[] {
  const [view, parts] = [new DataView(all), [] as Uint8Array[]];
  for (let at = 0; at < all.byteLength; at += 4 + view.getUint32(at))
    parts.push(new Uint8Array(all, at + 4, view.getUint32(at)));
  return parts;
}

function encode(results: Results): Uint8Array<ArrayBuffer> {
  const numbers = results.map((one) => one && [one.content.length, one.keepMs]);
  const bytes = results.map((one) => Uint8Array.from(one ? [...one.key, ...one.proof] : []));
  return joined([new TextEncoder().encode(JSON.stringify(numbers)), ...bytes]);
}

function decode(record: ArrayBuffer): Results {
  const [first, ...parts] = split(record);
  const numbers = JSON.parse(new TextDecoder().decode(first)) as ([number, number] | null)[];
  return parts.map((part, at) => {
    const [length, keepMs = 0] = numbers[at] ?? [];
    if (length === undefined) return undefined;
    const content = part.subarray(part.length - length);
    return { key: part.slice(0, KEY_BYTES), proof: part.subarray(KEY_BYTES), content, keepMs };
  });
}

export class CheckedPage {
  readonly #vault: Vault;
  readonly #name: string;
  readonly #key: Promise<CryptoKey>;

  /** `own` is the saved state of this device, with its keys and contacts. */
  constructor(vault: Vault, own: Uint8Array, group: string, entries: readonly SealedEntry[]) {
    this.#vault = vault;
    this.#name = nameOf(group, "page");
    const page = entries.flatMap(({ header, body, bodyHash }) => [header, body, bodyHash]);
    this.#key = crypto.subtle
      .digest("SHA-256", joined([new TextEncoder().encode(`${LABEL} ${group}`), own, ...page]))
      .then((hash) => crypto.subtle.importKey("raw", hash, "AES-GCM", false, ["encrypt", "decrypt"]));
  }

  /** Reads the cached results. Returns an empty list if there is no record of this page. */
  async read(): Promise<Results> {
    try {
      const [key, record] = await Promise.all([this.#key, this.#vault.get(this.#name)]);
      if (record === undefined) return [];
      return decode(
        await crypto.subtle.decrypt({ name: "AES-GCM", iv: record.slice(0, IV_BYTES) }, key, record.slice(IV_BYTES)),
      );
    } catch {
      return [];
    }
  }

  async write(results: Results): Promise<void> {
    if (results.reduce((sum, one) => sum + (one?.proof.length ?? 0), 0) > RECORD_MAX) return;
    const iv = randomBytes(IV_BYTES) as Uint8Array<ArrayBuffer>;
    const sealed = await crypto.subtle.encrypt({ name: "AES-GCM", iv }, await this.#key, encode(results));
    await this.#vault.set(this.#name, concatBytes(iv, new Uint8Array(sealed)));
  }
}
