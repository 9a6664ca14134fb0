/** Seals and opens the frames of one device in one call. `docs/protocol-calls.md` has the format. */
import { remember } from "../collections.ts";
import { type Bytes, decrypt, deriveKey, encrypt, type FrameKey, joined, numberOf, readHeader } from "./sframe.ts";
import type { CallKey, CallSource } from "./types.ts";

/** How long a replaced or revoked key still decrypts frames, because the others may not have the next key yet. */
const OLD_KEY_MS = 10_000;
const KEYS_MAX = 16;
/** Maximum number of received streams for each key. A further stream evicts the least recently used one. */
const STREAMS_MAX = 2_000;
/**
 * The replay window: a frame is accepted if its counter is less than this far behind the highest one. The layers of a
 * camera share one counter.
 */
const WINDOW = 1_024n;

/** The sources of tracks. The index of a source is its number in an SFrame key id (KID). */
const TRACKS: readonly CallSource[] = ["microphone", "camera", "screen", "screenSound"];

export const isPicture = (source: CallSource): boolean => source === "camera" || source === "screen";
export const isKeyFrame = (frame: Uint8Array): boolean => ((frame[0] ?? 1) & 1) === 0;
/**
 * Returns how many leading bytes of a frame stay unencrypted. Forwarders and browsers read the first bytes of VP8
 * before the frame is decrypted.
 */
const clearBytes = (frame: Bytes, isVideo: boolean): number => (!isVideo ? 0 : isKeyFrame(frame) ? 10 : 3);
const randomNumber = (bytes: number): bigint => numberOf(crypto.getRandomValues(new Uint8Array(bytes)));

interface SendStream {
  readonly key: Promise<FrameKey>;
  counter: bigint;
}

interface ReceiveStream {
  readonly key: FrameKey;
  highest: bigint;
  /** A bitmap against replays: bit n is set if the frame with the counter `highest` - n was decrypted. */
  seen: bigint;
}

interface EpochKey {
  /** The lowest 16 bits of the number of the group key. */
  readonly number: bigint;
  readonly baseKey: Bytes;
  readonly sent: Map<CallSource, SendStream>;
  readonly received: Map<bigint, ReceiveStream>;
  /** When the key expires, as a `Date.now()`. It is no timer, because timers stand still while a device sleeps. */
  until: number;
}

/** Records the counter of a frame. Returns false for a replay, or if the counter is too old to tell. */
function acceptCounter(stream: ReceiveStream, counter: bigint): boolean {
  const ahead = counter - stream.highest;
  if (ahead > 0n) {
    stream.seen = ahead < WINDOW ? BigInt.asUintN(Number(WINDOW), stream.seen << ahead) : 0n;
    stream.highest = counter;
  }
  const age = stream.highest - counter;
  if (age >= WINDOW || (stream.seen >> age) & 1n) return false;
  stream.seen |= 1n << age;
  return true;
}

export class Frames {
  /** The keys of the call, the newest first. */
  #keys: EpochKey[] = [];
  #sends = false;
  readonly #lacksKey: () => void;

  /** Calls `lacksKey` for each frame that names a key which this device does not have. */
  constructor(lacksKey: () => void) {
    this.#lacksKey = lacksKey;
  }

  take({ number, baseKey, sends }: CallKey): void {
    const [newest] = this.#keys;
    this.#sends = sends;
    const [isSame, soon] = [newest?.baseKey.join() === baseKey.join(), Date.now() + OLD_KEY_MS];
    if (newest !== undefined) newest.until = isSame && sends ? Infinity : Math.min(newest.until, soon);
    if (isSame) return;
    const streams = { sent: new Map(), received: new Map() };
    const held = {
      number: BigInt(number) & 0xffffn,
      baseKey: baseKey.slice(),
      until: sends ? Infinity : soon,
      ...streams,
    };
    this.#keys = [held, ...this.#keys].slice(0, KEYS_MAX);
  }

  /** Encrypts a frame. Resolves with undefined if the frame must not be sent. */
  async seal(source: CallSource, frame: Bytes): Promise<Bytes | undefined> {
    const [held, clear] = [this.#keys[0], clearBytes(frame, isPicture(source))];
    if (held === undefined || !this.#sends || frame.length <= clear) return undefined;
    // The stream's id and first counter are random, because a node could give two devices the same seat, and a page
    // forgets its counters.
    const stream = held.sent.get(source) ?? {
      key: deriveKey(held.baseKey, (randomNumber(5) << 24n) | (BigInt(TRACKS.indexOf(source)) << 16n) | held.number),
      counter: randomNumber(7),
    };
    held.sent.set(source, stream);
    const [counter, start] = [stream.counter++, frame.subarray(0, clear)];
    return joined(start, await encrypt(await stream.key, counter, start, frame.subarray(clear)));
  }

  /** Decrypts a frame. Resolves with undefined if the frame must not be played. */
  async open(isVideo: boolean, frame: Bytes): Promise<{ kid: bigint; plain: Bytes } | undefined> {
    const clear = clearBytes(frame, isVideo);
    const [start, sealed] = [frame.subarray(0, clear), frame.subarray(clear)];
    const header = readHeader(sealed);
    if (header === undefined) return undefined;
    const { kid, counter } = header;
    const source = TRACKS[Number((kid >> 16n) & 0xffn)];
    if (source === undefined || isPicture(source) !== isVideo) return undefined;
    // Drop expired keys. The newest key stays with its counters, because it may become valid again.
    this.#keys = this.#keys.filter(({ until }, at) => at === 0 || Date.now() < until);
    const held = this.#keys.find(({ number, until }) => number === (kid & 0xffffn) && Date.now() < until);
    if (held === undefined) return void this.#lacksKey();
    const { received, baseKey } = held;
    const key = received.get(kid)?.key ?? (await deriveKey(baseKey, kid));
    const plain = await decrypt(key, header, start, sealed);
    if (plain === undefined) return undefined;
    // Record the stream only after decryption, so that nobody without the key can evict another stream.
    const stream = received.get(kid) ?? { key, highest: counter, seen: 0n };
    remember(received, kid, stream, STREAMS_MAX);
    return acceptCounter(stream, counter) ? { kid, plain: joined(start, plain) } : undefined;
  }
}
