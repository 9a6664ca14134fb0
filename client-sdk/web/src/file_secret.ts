/**
 * The `object` of an encrypted file is its id, followed by `#` and the secret that decrypts it. So whatever stores an
 * attachment also stores its key, and a URL that is built from `object` by mistake does not send the key.
 */
import { hexToBytes } from "@noble/hashes/utils.js";
import { hex } from "./ids.ts";

export interface FileSecret {
  readonly key: Uint8Array;
  readonly hash: Uint8Array;
  /** The file's media type, as claimed by the sender. */
  readonly type: string;
}

export const withSecret = (id: string, { key, hash, type }: FileSecret): string =>
  `${id}#${hex(key)}#${hex(hash)}#${type}`;

/** Splits an `object` into its id and its secret. `key` and `hash` are empty for an unencrypted file. */
export function splitSecret(object: string): FileSecret & { readonly id: string } {
  const [id = "", key = "", hash = "", type = ""] = object.split("#");
  return { id, key: hexToBytes(key), hash: hexToBytes(hash), type };
}
