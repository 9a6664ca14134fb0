/** SFrame (RFC 9605) with the cipher suite 4: AES-128-GCM and SHA-256. This module does no I/O. */

export type Bytes = Uint8Array<ArrayBuffer>;

const SUITE = [0, 4];
const KEY_BYTES = 16;
const NONCE_BYTES = 12;
/** A key id or counter below this value fits into the first byte of a header. Larger ones need extra bytes. */
const EXTENDED = 8;

export interface Header {
  readonly kid: bigint;
  readonly counter: bigint;
  /** The length of the encoded header, in bytes. */
  readonly length: number;
}

/** The key and salt that are derived from a base key for one key id (KID). */
export interface FrameKey {
  readonly kid: bigint;
  readonly key: CryptoKey;
  readonly salt: Bytes;
}

export function joined(...parts: readonly ArrayLike<number>[]): Bytes {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

export const numberOf = (bytes: Uint8Array): bigint => bytes.reduce((sum, byte) => (sum << 8n) | BigInt(byte), 0n);

/** Encodes a number as `length` big-endian bytes. */
const bytesOf = (number: bigint, length: number): Bytes =>
  Uint8Array.from({ length }, (_, at) => Number((number >> BigInt(8 * (length - 1 - at))) & 0xffn));

/** Encodes a key id or counter for a header. Returns its four bits for the first byte, and its extra bytes. */
function encodeField(number: bigint): [number, Bytes] {
  if (number < EXTENDED) return [Number(number), new Uint8Array()];
  const length = Math.ceil(number.toString(16).length / 2);
  return [EXTENDED + length - 1, bytesOf(number, length)];
}

export function writeHeader(kid: bigint, counter: bigint): Bytes {
  const [[high, kidBytes], [low, counterBytes]] = [encodeField(kid), encodeField(counter)];
  return joined([(high << 4) | low], kidBytes, counterBytes);
}

/** Parses the header at the start of `sealed`. Returns undefined if the header is truncated. */
export function readHeader(sealed: Uint8Array): Header | undefined {
  const first = sealed[0] ?? 0;
  let length = 1;
  const take = (bits: number): bigint => {
    if (bits < EXTENDED) return BigInt(bits);
    const start = length;
    length += bits - EXTENDED + 1;
    return numberOf(sealed.subarray(start, length));
  };
  const [kid, counter] = [take(first >> 4), take(first & 0xf)];
  return length > sealed.length ? undefined : { kid, counter, length };
}

export async function deriveKey(baseKey: Bytes, kid: bigint): Promise<FrameKey> {
  const base = await crypto.subtle.importKey("raw", baseKey, "HKDF", false, ["deriveBits"]);
  const expand = (what: string, length: number): Promise<ArrayBuffer> => {
    const info = joined(new TextEncoder().encode(`SFrame 1.0 Secret ${what} `), bytesOf(kid, 8), SUITE);
    return crypto.subtle.deriveBits({ name: "HKDF", hash: "SHA-256", salt: new Uint8Array(), info }, base, 8 * length);
  };
  const key = await crypto.subtle.importKey("raw", await expand("key", KEY_BYTES), "AES-GCM", false, [
    "encrypt",
    "decrypt",
  ]);
  return { kid, key, salt: new Uint8Array(await expand("salt", NONCE_BYTES)) };
}

function parameters({ salt }: FrameKey, counter: bigint, header: Bytes, metadata: Bytes): AesGcmParams {
  const iv = bytesOf(numberOf(salt) ^ counter, NONCE_BYTES);
  return { name: "AES-GCM", iv, additionalData: joined(header, metadata) };
}

/** Encrypts a frame, and returns header, ciphertext and tag. Never use the same counter twice with one key. */
export async function encrypt(key: FrameKey, counter: bigint, metadata: Bytes, plain: Bytes): Promise<Bytes> {
  const header = writeHeader(key.kid, counter);
  const box = await crypto.subtle.encrypt(parameters(key, counter, header, metadata), key.key, plain);
  return joined(header, new Uint8Array(box));
}

/** Decrypts a frame. Resolves with undefined if the key is wrong, or a byte was changed. */
export function decrypt(key: FrameKey, header: Header, metadata: Bytes, sealed: Bytes): Promise<Bytes | undefined> {
  const cipher = parameters(key, header.counter, sealed.subarray(0, header.length), metadata);
  return crypto.subtle.decrypt(cipher, key.key, sealed.subarray(header.length)).then(
    (plain) => new Uint8Array(plain),
    () => undefined,
  );
}
