// src/collections.ts
function remember(map, key, value, most) {
  map.delete(key);
  map.set(key, value);
  if (map.size > most) map.delete(map.keys().next().value);
}

// src/calls/sframe.ts
var SUITE = [0, 4];
var KEY_BYTES = 16;
var NONCE_BYTES = 12;
var EXTENDED = 8;
function joined(...parts) {
  const all = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
var numberOf = (bytes) => bytes.reduce((sum, byte) => sum << 8n | BigInt(byte), 0n);
var bytesOf = (number, length) => Uint8Array.from({ length }, (_, at) => Number(number >> BigInt(8 * (length - 1 - at)) & 0xffn));
function encodeField(number) {
  if (number < EXTENDED) return [Number(number), new Uint8Array()];
  const length = Math.ceil(number.toString(16).length / 2);
  return [EXTENDED + length - 1, bytesOf(number, length)];
}
function writeHeader(kid, counter) {
  const [[high, kidBytes], [low, counterBytes]] = [encodeField(kid), encodeField(counter)];
  return joined([high << 4 | low], kidBytes, counterBytes);
}
function readHeader(sealed) {
  const first = sealed[0] ?? 0;
  let length = 1;
  const take = (bits) => {
    if (bits < EXTENDED) return BigInt(bits);
    const start = length;
    length += bits - EXTENDED + 1;
    return numberOf(sealed.subarray(start, length));
  };
  const [kid, counter] = [take(first >> 4), take(first & 15)];
  return length > sealed.length ? void 0 : { kid, counter, length };
}
async function deriveKey(baseKey, kid) {
  const base = await crypto.subtle.importKey("raw", baseKey, "HKDF", false, ["deriveBits"]);
  const expand = (what, length) => {
    const info = joined(new TextEncoder().encode(`SFrame 1.0 Secret ${what} `), bytesOf(kid, 8), SUITE);
    return crypto.subtle.deriveBits({ name: "HKDF", hash: "SHA-256", salt: new Uint8Array(), info }, base, 8 * length);
  };
  const key = await crypto.subtle.importKey("raw", await expand("key", KEY_BYTES), "AES-GCM", false, [
    "encrypt",
    "decrypt"
  ]);
  return { kid, key, salt: new Uint8Array(await expand("salt", NONCE_BYTES)) };
}
function parameters({ salt }, counter, header, metadata) {
  const iv = bytesOf(numberOf(salt) ^ counter, NONCE_BYTES);
  return { name: "AES-GCM", iv, additionalData: joined(header, metadata) };
}
async function encrypt(key, counter, metadata, plain) {
  const header = writeHeader(key.kid, counter);
  const box = await crypto.subtle.encrypt(parameters(key, counter, header, metadata), key.key, plain);
  return joined(header, new Uint8Array(box));
}
function decrypt(key, header, metadata, sealed) {
  const cipher = parameters(key, header.counter, sealed.subarray(0, header.length), metadata);
  return crypto.subtle.decrypt(cipher, key.key, sealed.subarray(header.length)).then(
    (plain) => new Uint8Array(plain),
    () => void 0
  );
}

// src/calls/frames.ts
var OLD_KEY_MS = 1e4;
var KEYS_MAX = 16;
var STREAMS_MAX = 2e3;
var WINDOW = 1024n;
var TRACKS = ["microphone", "camera", "screen", "screenSound"];
var isPicture = (source) => source === "camera" || source === "screen";
var isKeyFrame = (frame) => ((frame[0] ?? 1) & 1) === 0;
var clearBytes = (frame, isVideo) => !isVideo ? 0 : isKeyFrame(frame) ? 10 : 3;
var randomNumber = (bytes) => numberOf(crypto.getRandomValues(new Uint8Array(bytes)));
function acceptCounter(stream, counter) {
  const ahead = counter - stream.highest;
  if (ahead > 0n) {
    stream.seen = ahead < WINDOW ? BigInt.asUintN(Number(WINDOW), stream.seen << ahead) : 0n;
    stream.highest = counter;
  }
  const age = stream.highest - counter;
  if (age >= WINDOW || stream.seen >> age & 1n) return false;
  stream.seen |= 1n << age;
  return true;
}
var Frames = class {
  /** The keys of the call, the newest first. */
  #keys = [];
  #sends = false;
  #lacksKey;
  /** Calls `lacksKey` for each frame that names a key which this device does not have. */
  constructor(lacksKey) {
    this.#lacksKey = lacksKey;
  }
  take({ number, baseKey, sends }) {
    const [newest] = this.#keys;
    this.#sends = sends;
    const [isSame, soon] = [newest?.baseKey.join() === baseKey.join(), Date.now() + OLD_KEY_MS];
    if (newest !== void 0) newest.until = isSame && sends ? Infinity : Math.min(newest.until, soon);
    if (isSame) return;
    const streams = { sent: /* @__PURE__ */ new Map(), received: /* @__PURE__ */ new Map() };
    const held = {
      number: BigInt(number) & 0xffffn,
      baseKey: baseKey.slice(),
      until: sends ? Infinity : soon,
      ...streams
    };
    this.#keys = [held, ...this.#keys].slice(0, KEYS_MAX);
  }
  /** Encrypts a frame. Resolves with undefined if the frame must not be sent. */
  async seal(source, frame) {
    const [held, clear] = [this.#keys[0], clearBytes(frame, isPicture(source))];
    if (held === void 0 || !this.#sends || frame.length <= clear) return void 0;
    const stream = held.sent.get(source) ?? {
      key: deriveKey(held.baseKey, randomNumber(5) << 24n | BigInt(TRACKS.indexOf(source)) << 16n | held.number),
      counter: randomNumber(7)
    };
    held.sent.set(source, stream);
    const [counter, start] = [stream.counter++, frame.subarray(0, clear)];
    return joined(start, await encrypt(await stream.key, counter, start, frame.subarray(clear)));
  }
  /** Decrypts a frame. Resolves with undefined if the frame must not be played. */
  async open(isVideo, frame) {
    const clear = clearBytes(frame, isVideo);
    const [start, sealed] = [frame.subarray(0, clear), frame.subarray(clear)];
    const header = readHeader(sealed);
    if (header === void 0) return void 0;
    const { kid, counter } = header;
    const source = TRACKS[Number(kid >> 16n & 0xffn)];
    if (source === void 0 || isPicture(source) !== isVideo) return void 0;
    this.#keys = this.#keys.filter(({ until }, at) => at === 0 || Date.now() < until);
    const held = this.#keys.find(({ number, until }) => number === (kid & 0xffffn) && Date.now() < until);
    if (held === void 0) return void this.#lacksKey();
    const { received, baseKey } = held;
    const key = received.get(kid)?.key ?? await deriveKey(baseKey, kid);
    const plain = await decrypt(key, header, start, sealed);
    if (plain === void 0) return void 0;
    const stream = received.get(kid) ?? { key, highest: counter, seen: 0n };
    remember(received, kid, stream, STREAMS_MAX);
    return acceptCounter(stream, counter) ? { kid, plain: joined(start, plain) } : void 0;
  }
};

// src/calls/worker.ts
var ASK_MS = 2e3;
var notifyPage = (news) => postMessage(news);
var askedAt = -Infinity;
var frames = new Frames(() => {
  if (performance.now() - askedAt < ASK_MS) return;
  askedAt = performance.now();
  notifyPage("lacksKey");
});
function frameTransformOf(transformer) {
  const { purpose } = transformer.options;
  if (purpose !== "voice" && purpose !== "picture") return (frame) => frames.seal(purpose, frame);
  let lastKid;
  return async (frame) => {
    const opened = await frames.open(purpose === "picture", frame);
    if (opened === void 0) return void 0;
    if (purpose === "picture" && opened.kid !== lastKid && !isKeyFrame(frame))
      transformer.sendKeyFrameRequest?.().catch(() => {
      });
    lastKid = opened.kid;
    return opened.plain;
  };
}
addEventListener("message", ({ data }) => frames.take(data));
addEventListener("rtctransform", (event) => {
  const { transformer } = event;
  const change = frameTransformOf(transformer);
  const stream = new TransformStream({
    async transform(frame, next) {
      const changed = await change(new Uint8Array(frame.data));
      if (changed === void 0) return;
      frame.data = changed.buffer;
      next.enqueue(frame);
    }
  });
  transformer.readable.pipeThrough(stream).pipeTo(transformer.writable).catch(() => {
  });
});
notifyPage("ready");
/*!

*/
