/**
 * Encrypts files in numbered pieces, of which the last is marked. Also measures pictures and makes their previews,
 * which a node does in unencrypted conversations.
 */
import type { Attachment } from "../attachments.ts";
import { backgroundTimeout } from "../backoff.ts";
import { encryptionError, protocolError } from "../errors.ts";
import { splitSecret, withSecret } from "../file_secret.ts";
import { randomBytes, sameBytes } from "../ids.ts";
import { MEDIA_KEY_MS } from "../limits.ts";
import { withoutLocation } from "./places.ts";

const PIECE_BYTES = 65_536;
const TAG_BYTES = 16;
/** Maximum number of pieces that are processed at once. */
const BATCH = 64;
const PREVIEW_PIXELS = 640;
/**
 * The media types that a decrypted file may keep. Its URL has the origin of the page, so a type that can run a script
 * must be replaced.
 */
const SAFE_TYPE = /^(image\/(jpeg|png|gif|webp|avif|heic)|(audio|video)\/[a-z0-9.-]+)$/;

export interface SealedFile {
  readonly file: Blob;
  /** The preview picture, which is not encrypted yet. */
  readonly preview: Blob | undefined;
  attachment(id: string): Attachment;
}

/**
 * Encrypts or decrypts a file. Returns the result, and the SHA-256 of the concatenated SHA-256 hashes of all encrypted
 * pieces.
 */
export async function transform(
  way: "encrypt" | "decrypt",
  secret: Uint8Array,
  file: Blob,
): Promise<[Blob, Uint8Array]> {
  const key = await crypto.subtle.importKey("raw", secret as BufferSource, "AES-GCM", false, [way]);
  const size = way === "encrypt" ? PIECE_BYTES : PIECE_BYTES + TAG_BYTES;
  const count = Math.max(1, Math.ceil(file.size / size));
  const hashes = new Uint8Array(32 * count);
  const parts: Blob[] = [];
  for (let first = 0; first < count; first += BATCH) {
    const bytes = new Uint8Array(await file.slice(first * size, (first + BATCH) * size).arrayBuffer());
    const pieces = Array.from({ length: Math.min(BATCH, count - first) }, async (_, at) => {
      const [index, input, iv] = [first + at, bytes.subarray(at * size, (at + 1) * size), new Uint8Array(12)];
      new DataView(iv.buffer).setBigUint64(3, BigInt(index));
      iv[11] = Number(index === count - 1);
      const output = await crypto.subtle[way]({ name: "AES-GCM", iv }, key, input);
      hashes.set(new Uint8Array(await crypto.subtle.digest("SHA-256", way === "encrypt" ? output : input)), 32 * index);
      return output;
    });
    parts.push(new Blob(await Promise.all(pieces)));
  }
  return [new Blob(parts), new Uint8Array(await crypto.subtle.digest("SHA-256", hashes))];
}

/**
 * Returns the size of a picture, and a preview if it is large. Returns an empty object outside browsers, and if the
 * browser cannot decode the picture.
 */
async function measure(file: Blob): Promise<{ width?: number; height?: number; preview?: Blob }> {
  const picture = await globalThis.createImageBitmap?.(file).catch(() => undefined);
  if (picture === undefined) return {};
  const { width, height } = picture;
  try {
    const scale = PREVIEW_PIXELS / Math.max(width, height);
    if (scale >= 1) return { width, height };
    const canvas = new OffscreenCanvas(Math.max(1, Math.round(width * scale)), Math.max(1, Math.round(height * scale)));
    const pen = canvas.getContext("2d") as OffscreenCanvasRenderingContext2D;
    pen.fillStyle = "white";
    pen.fillRect(0, 0, canvas.width, canvas.height);
    pen.drawImage(picture, 0, 0, canvas.width, canvas.height);
    return { width, height, preview: await canvas.convertToBlob({ type: "image/jpeg", quality: 0.8 }) };
  } catch {
    return { width, height };
  } finally {
    picture.close();
  }
}

export async function sealFile(original: Blob, name: string, claimedType: string): Promise<SealedFile> {
  const type = claimedType.split(";")[0] || "application/octet-stream";
  const plain = await withoutLocation(original);
  const key = randomBytes(32);
  const [file, hash] = await transform("encrypt", key, plain);
  const { width, height, preview } = (await (type.startsWith("image/") ? measure(plain) : undefined)) ?? {};
  const unknown = { thumbhash: undefined, duration: undefined, waveform: undefined, thumbnail: undefined };
  const described = { ...unknown, name, type, size: plain.size, width, height };
  const attachment = (id: string): Attachment => {
    // Otherwise a node could append its own key and hash to the id, and the user would sign the node's file.
    if (id.includes("#")) throw protocolError("it gave the file an invalid id");
    return { ...described, object: withSecret(id, { key, hash, type }) };
  };
  return { file, preview, attachment };
}

/**
 * Decrypts a file, and verifies its hash. Every member has the key, so only the hash proves that this is the sender's
 * file.
 */
export async function openFile(sealed: Blob, object: string): Promise<Blob> {
  const { key, hash, type } = splitSecret(object);
  const opened = await transform("decrypt", key, sealed).catch(() => undefined);
  if (opened === undefined || !sameBytes(opened[1], hash))
    throw encryptionError("damaged", "this is not the file that was sent: ask for it again");
  return new Blob([opened[0]], { type: SAFE_TYPE.test(type) ? type : "application/octet-stream" });
}

const addresses = new Map<string, { readonly url: Promise<string>; readonly timer: ReturnType<typeof setTimeout> }>();

/** Returns an object URL for a decrypted file. The URL is revoked half an hour after the last call for that file. */
export function addressOf(object: string, read: () => Promise<Blob>): Promise<string> {
  const known = addresses.get(object);
  clearTimeout(known?.timer);
  const url = known?.url ?? read().then((file) => URL.createObjectURL(file));
  const free = (): void => {
    clearTimeout(timer);
    addresses.delete(object);
    url.then((address) => URL.revokeObjectURL(address)).catch(() => {});
  };
  const timer = backgroundTimeout(free, MEDIA_KEY_MS);
  addresses.set(object, { url, timer });
  url.catch(free);
  return url;
}
