/**
 * Converts ids between bytes and text. The text is a letter for the kind of id, followed by the other bytes in
 * Crockford's base 32, lower case. The wire crate's `id` and `id_text` do the same.
 */

const ALPHABET = "0123456789abcdefghjkmnpqrstvwxyz";

/** Length of a user or group id, in bytes. */
export const PLACED_LEN = 16;
/** Length of a message id, in bytes. */
export const MESSAGE_ID_LEN = 12;
/** Length of the id of an uploaded file, in bytes. */
const OBJECT_ID_LEN = 20;
const CLASS_AT = 4;
const CLASSES: Record<number, string> = { 1: "g", 2: "d", 3: "s", 4: "u", 5: "e", 6: "x" };

/** Encodes bytes, most significant bits first. */
export function base32Encode(bytes: Uint8Array): string {
  let text = "";
  let window = 0;
  let bits = 0;
  for (const byte of bytes) {
    window = ((window << 8) | byte) & 0xfff;
    bits += 8;
    while (bits >= 5) {
      bits -= 5;
      text += ALPHABET[(window >> bits) & 31];
    }
  }
  if (bits > 0) text += ALPHABET[(window << (5 - bits)) & 31];
  return text;
}

/**
 * Decodes `text` into `length` bytes. Returns undefined if `base32Encode` would not write these bytes in exactly this
 * way: each id has only one text.
 */
export function base32Decode(text: string, length: number): Uint8Array | undefined {
  if (text.length !== Math.ceil((length * 8) / 5)) return undefined;
  const bytes = new Uint8Array(length);
  let window = 0;
  let bits = 0;
  let at = 0;
  for (const c of text) {
    const value = ALPHABET.indexOf(c);
    if (value < 0) return undefined;
    window = ((window << 5) | value) & 0xfff;
    bits += 5;
    if (bits >= 8) {
      bits -= 8;
      bytes[at++] = (window >> bits) & 255;
    }
  }
  return at === length && (window & ((1 << bits) - 1)) === 0 ? bytes : undefined;
}

function placedText(id: Uint8Array, what: string, classes: string): string {
  const letter = CLASSES[id[CLASS_AT] ?? 0];
  if (id.length !== PLACED_LEN || letter === undefined || !classes.includes(letter)) {
    throw new TypeError(`not a ${what}: ${id.length} bytes of class ${id[CLASS_AT]}`);
  }
  const rest = new Uint8Array(15);
  rest.set(id.subarray(0, CLASS_AT));
  rest.set(id.subarray(CLASS_AT + 1), CLASS_AT);
  return letter + base32Encode(rest);
}

function placedBytes(text: string, what: string, classes: string): Uint8Array {
  const letter = text.slice(0, 1);
  const rest = base32Decode(text.slice(1), 15);
  if (rest === undefined || letter === "" || !classes.includes(letter)) {
    throw new TypeError(
      `not a ${what}: ${JSON.stringify(text)} (a letter of "${classes}" and 24 characters of 0-9 a-z without i l o u)`,
    );
  }
  const id = new Uint8Array(PLACED_LEN);
  id.set(rest.subarray(0, CLASS_AT));
  id[CLASS_AT] = Number(Object.keys(CLASSES).find((k) => CLASSES[Number(k)] === letter));
  id.set(rest.subarray(CLASS_AT), CLASS_AT + 1);
  return id;
}

/** Returns the text of a user id. Throws a TypeError if the bytes are not a user id. */
export const userIdText = (id: Uint8Array): string => placedText(id, "user id", "u");
/** Like `userIdText`, but returns an empty text for the empty id, which stands for the system. */
export const userIdOrEmpty = (id: Uint8Array): string => (id.length === 0 ? "" : userIdText(id));
/** Returns the bytes of a user id. Throws a TypeError if the text is not a user id. */
export const userIdBytes = (text: string): Uint8Array => placedBytes(text, "user id", "u");
/** Returns the text of the id of a group of any kind. Throws a TypeError if the bytes are not a group id. */
export const groupIdText = (id: Uint8Array): string => placedText(id, "group id", "gdesx");
/** Returns the bytes of a group id. Throws a TypeError if the text is not a group id. */
export const groupIdBytes = (text: string): Uint8Array => placedBytes(text, "group id", "gdesx");

/** Returns whether this is the id of a chat of two users, encrypted or not. */
export const isDirect = (group: string): boolean => group.startsWith("d") || group.startsWith("x");
/** Returns whether this is the id of a conversation that only the devices of its members can read. */
export function isEncrypted(group: string | Uint8Array): boolean {
  const letter = typeof group === "string" ? group[0] : CLASSES[group[CLASS_AT] ?? 0];
  return letter === "e" || letter === "x";
}

/** Returns the bytes of the id of a user's private group. */
export function selfGroupBytes(user: Uint8Array): Uint8Array {
  const group = user.slice();
  group[CLASS_AT] = 3;
  return group;
}

/** Returns the text of a message id. Throws a TypeError if the bytes are not a message id. */
export function messageIdText(id: Uint8Array): string {
  if (id.length !== MESSAGE_ID_LEN) throw new TypeError(`a message id is 12 bytes, got ${id.length}`);
  return `m${base32Encode(id)}`;
}

/** Returns the bytes of a message id. Throws a TypeError if the text is not a message id. */
export function messageIdBytes(text: string): Uint8Array {
  const id = text.startsWith("m") ? base32Decode(text.slice(1), MESSAGE_ID_LEN) : undefined;
  if (id === undefined) {
    throw new TypeError(`not a message id: ${JSON.stringify(text)} (m and 20 characters of 0-9 a-z without i l o u)`);
  }
  return id;
}

/** Returns the text of the id of an uploaded file. Throws a TypeError if the bytes are not such an id. */
export function objectIdText(id: Uint8Array): string {
  if (id.length !== OBJECT_ID_LEN) throw new TypeError(`an object id is ${OBJECT_ID_LEN} bytes, got ${id.length}`);
  return `f${base32Encode(id)}`;
}

/** Like `objectIdText`, but returns undefined for the empty id, which stands for no file. */
export const objectIdIfAny = (id: Uint8Array): string | undefined => (id.length === 0 ? undefined : objectIdText(id));

/** Returns the bytes of the id of an uploaded file. Throws a TypeError if the text is not such an id. */
export function objectIdBytes(text: string): Uint8Array {
  const id = text.startsWith("f") ? base32Decode(text.slice(1), OBJECT_ID_LEN) : undefined;
  if (id === undefined) throw new TypeError(`not an object id: ${JSON.stringify(text)} (f and 32 characters of 0-9 a-z without i l o u)`);
  return id;
}

/** Returns the text of a client message id. */
export const clientMsgIdText = (id: Uint8Array): string => `c${base32Encode(id)}`;

/** Makes a client message id: the latest stamp of the edge, big endian, and 8 random bytes. */
export function newClientMsgId(stamp: bigint, random: Uint8Array = randomBytes(8)): Uint8Array {
  const id = new Uint8Array(16);
  new DataView(id.buffer).setBigUint64(0, stamp);
  id.set(random.subarray(0, 8), 8);
  return id;
}

let fillRandom: ((bytes: Uint8Array) => unknown) | undefined;

/** @internal Sets the secure generator for the whole program, which runs on one platform. */
export function setRandomSource(fill: (bytes: Uint8Array) => unknown): void {
  fillRandom = fill;
}

/** Returns random bytes from the platform's secure generator. */
export function randomBytes(length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  if (fillRandom === undefined) crypto.getRandomValues(bytes);
  else fillRandom(bytes);
  return bytes;
}

/** Makes a random device id. Store it, and pass it to `Folkmoot.connect` each time. */
export function newDevice(): bigint {
  // React Native has no secure generator before its first client. A device id is no secret: each entry shows it.
  const isSecure = fillRandom !== undefined || globalThis.crypto?.getRandomValues !== undefined;
  const bytes = isSecure ? randomBytes(8) : new Uint8Array(8).map(() => Math.random() * 256);
  return new DataView(bytes.buffer).getBigUint64(0);
}

/** Returns the time of a hybrid logical clock value: its upper 48 bits are milliseconds since 1970. */
export const hlcMillis = (hlc: bigint): number => Number(hlc >> 16n);

/** Returns an HLC in hex: such texts sort like the times. */
export const hlcText = (hlc: bigint): string => hlc.toString(16).padStart(16, "0");

/** Returns the bytes as lower-case hexadecimal digits. */
export const hex = (bytes: Uint8Array): string =>
  Array.from(bytes, (b) => b.toString(16).padStart(2, "0")).join("");

/** Returns whether two byte arrays are equal. */
export function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, i) => byte === b[i]);
}
