/** The key of a phone, and the sealed push notifications that it opens. Bundlers leave this out of apps that do not call it. */
import { gcm } from "@noble/ciphers/aes.js"; // React Native has no WebCrypto
import { randomBytes } from "./ids.ts";

const KEY_BYTES = 32;
const NONCE_BYTES = 12;
/** The associated data. It names the format. */
const FORMAT = "folkmoot push 1";

/** A notification about one conversation, or about several. */
export interface PushNotification {
  readonly kind: "message";
  /** The notification replaces the one with the same tag. */
  readonly tag: string;
  /** The names of the sender and the group. */
  readonly title: string;
  /** The beginning of the newest message. */
  readonly body: string;
  /** The conversation to open, with the seq and the sender of its newest message. Undefined: there are several. */
  readonly group: string | undefined;
  readonly seq: number | undefined;
  readonly sender: string | undefined;
  /** The number of messages that the notification stands for, and of their conversations. */
  readonly messages: number;
  readonly conversations: number;
  /** The number for the icon. Undefined: leave it as it is. */
  readonly badge: number | undefined;
  /** When the node sent the push, in milliseconds since 1970. Pushes can overtake each other. */
  readonly atMs: number;
  /** Set if the message has begun a call, which rang for `ringMs` more at `atMs`. Pass `group` to `Rings.check`. */
  readonly call?: { readonly camera: boolean; readonly ringMs: number } | undefined;
}

/** The user has read messages elsewhere: show nothing, remove the notifications with these tags, and set the number. */
export interface PushClearing {
  readonly kind: "clear";
  readonly tags: readonly string[];
  readonly badge: number;
  readonly atMs: number;
}

export type OpenedPush = PushNotification | PushClearing;

/**
 * Makes a key for `client.push.register`. Make one for each user of the phone, and keep it in the system's store for secrets.
 * In React Native, call it after `Folkmoot.connect`, which gets the platform's random numbers.
 */
export function newPushKey(): Uint8Array {
  return randomBytes(KEY_BYTES);
}

/**
 * Opens the field `sealed` of a push. Needs no client and no network. Returns undefined if the push is for another key,
 * damaged, or of a newer kind.
 */
export function openPush(key: Uint8Array, sealed: string): OpenedPush | undefined {
  try {
    const bytes = Uint8Array.from(atob(sealed), (letter) => letter.charCodeAt(0));
    const cipher = gcm(key, bytes.subarray(0, NONCE_BYTES), new TextEncoder().encode(FORMAT));
    const content = JSON.parse(new TextDecoder().decode(cipher.decrypt(bytes.subarray(NONCE_BYTES))));
    const { kind, tag, tags, title, body, group, seq, sender, messages, conversations, badge, call, at_ms: atMs } = content;
    if (kind === "clear") return { kind, tags, badge, atMs };
    if (kind !== "message") return undefined;
    return {
      kind, tag, title, body, messages, conversations, atMs,
      group: group ?? undefined, seq: seq ?? undefined, sender: sender ?? undefined, badge: badge ?? undefined,
      ...(call && { call: { camera: call.camera, ringMs: call.ring_ms } }),
    };
  } catch {
    return undefined;
  }
}
