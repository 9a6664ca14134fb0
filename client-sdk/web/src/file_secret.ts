/**
 * The `object` of an encrypted file is its id, then `#` and what opens it. So whatever keeps an attachment keeps its key,
 * and an address that is made of it by mistake does not send the key.
 */
import { hexToBytes } from "@noble/hashes/utils.js";
import { hex } from "./ids.ts";

export interface FileSecret {
  readonly key: Uint8Array;
  readonly hash: Uint8Array;
  /** As the sender claims it. */
  readonly type: string;
}

export const withSecret = (id: string, { key, hash, type }: FileSecret): string =>
  `${id}#${hex(key)}#${hex(hash)}#${type}`;

/** Key and hash are empty for a plain file. */
export function splitSecret(object: string): FileSecret & { readonly id: string } {
  const [id = "", key = "", hash = "", type = ""] = object.split("#");
  return { id, key: hexToBytes(key), hash: hexToBytes(hash), type };
}
