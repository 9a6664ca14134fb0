/** The frames of sealed calls. */
import assert from "node:assert/strict";
import test from "node:test";
import { Frames } from "../src/calls/frames.ts";
import { type Bytes, decrypt, deriveKey, encrypt, readHeader, writeHeader } from "../src/calls/sframe.ts";
import { baseKeyOf } from "../src/encryption/call_keys.ts";
import { hex } from "../src/ids.ts";
import { GROUP } from "./support/harness.ts";

const bytes = (text: string): Bytes => Uint8Array.from(Buffer.from(text, "hex"));
const keyOf = (number: number, sends = true) => ({ number, baseKey: new Uint8Array(32).fill(number), sends });

const VOICE = bytes("78".repeat(40));
const KEY_FRAME = bytes(`1002009d012a80026801${"55".repeat(40)}`);
const OTHER_FRAME = bytes(`110200${"55".repeat(40)}`);

function device(...numbers: number[]): Frames {
  const frames = new Frames(() => {});
  for (const number of numbers) frames.take(keyOf(number));
  return frames;
}

const spoken = async (sender: Frames): Promise<Bytes> => (await sender.seal("microphone", VOICE)) ?? assert.fail();
const hears = async (receiver: Frames, frame: Bytes): Promise<boolean> =>
  (await receiver.open(false, frame)) !== undefined;

test("SFrame gives the test vector of RFC 9605 for its cipher suite 4", async () => {
  const key = await deriveKey(bytes("000102030405060708090a0b0c0d0e0f"), 0x123n);
  const [metadata, plain] = [
    bytes("4945544620534672616d65205747"),
    bytes("64726166742d696574662d736672616d652d656e63"),
  ];
  const sealed = await encrypt(key, 0x4567n, metadata, plain);
  assert.equal(hex(key.salt), "75234edefe07819026751816");
  assert.equal(hex(sealed), "9901234567b7412c2513a1b66dbb48841bbaf17f598751176ad847681a69c6d0b091c07018ce4adb34eb");
  assert.deepEqual(await decrypt(key, readHeader(sealed) ?? assert.fail(), metadata, sealed), plain);
});

test("a header of SFrame is as short as its numbers allow", () => {
  for (const [kid, counter, header] of [
    [7n, 7n, "77"],
    [8n, 0n, "8008"],
    [0xffn, 0x100n, "89ff0100"],
    [0n, 2n ** 64n - 1n, "0fffffffffffffffff"],
  ] as const) {
    assert.equal(hex(writeHeader(kid, counter)), header);
    assert.deepEqual(readHeader(bytes(header)), { kid, counter, length: header.length / 2 });
    assert.equal(readHeader(bytes(header.slice(0, -2))), undefined);
  }
});

test("each call of each conversation has its own base key", () => {
  const [groupKey, other] = [new Uint8Array(32).fill(1), new Uint8Array(32).fill(2)];
  const all = [
    baseKeyOf(groupKey, GROUP, 7),
    baseKeyOf(groupKey, GROUP, 8),
    baseKeyOf(groupKey, `e${GROUP.slice(1)}`, 7),
    baseKeyOf(other, GROUP, 7),
    groupKey,
  ];
  assert.equal(new Set(all.map(hex)).size, all.length);
});

test("a sealed frame shows only the start of VP8, and opens only as it was sent", async () => {
  const [ann, bob] = [device(1), device(1)];
  for (const [source, frame, clear] of [
    ["microphone", VOICE, 0],
    ["screenSound", VOICE, 0],
    ["camera", KEY_FRAME, 10],
    ["screen", OTHER_FRAME, 3],
  ] as const) {
    const [sealed, isVideo] = [(await ann.seal(source, frame)) ?? assert.fail(), clear > 0];
    assert.deepEqual(sealed.subarray(0, clear), frame.subarray(0, clear));
    assert.ok(!hex(sealed).includes(hex(frame.subarray(-6))));
    for (const at of sealed.keys()) {
      assert.equal(await bob.open(isVideo, sealed.with(at, (sealed[at] ?? 0) ^ 4)), undefined);
      assert.equal(await bob.open(isVideo, sealed.slice(0, at)), undefined);
    }
    assert.equal(await bob.open(!isVideo, sealed), undefined);
    assert.equal(await bob.open(isVideo, frame), undefined, "a frame without a seal");
    assert.deepEqual((await bob.open(isVideo, sealed))?.plain, frame);
  }
});

test("nothing leaves without a key, or with one that a former member has", async () => {
  const ann = device();
  assert.equal(await ann.seal("microphone", VOICE), undefined);
  ann.take(keyOf(1, false));
  assert.equal(await ann.seal("camera", KEY_FRAME), undefined);
  assert.ok(await hears(ann, await spoken(device(1))));
});

test("no KID and counter repeat, whatever happens to a device", async () => {
  const [ann, reloaded] = [device(1), device(1)];
  const frames = await Promise.all([ann, ann, reloaded].map(spoken));
  for (const key of [keyOf(1, false), keyOf(1), keyOf(2), keyOf(1)]) {
    ann.take(key);
    if (key.sends) frames.push(await spoken(ann), (await ann.seal("screenSound", VOICE)) ?? assert.fail());
  }
  const headers = frames.map((frame) => readHeader(frame) ?? assert.fail());
  assert.equal(new Set(headers.map(({ kid, counter }) => `${kid} ${counter}`)).size, 9);
  assert.equal(new Set(headers.map(({ kid }) => kid)).size, 7);
});

test("after a rekey, the old key opens frames for 10 seconds, and the new frames are not for it", async (t) => {
  t.mock.timers.enable({ apis: ["Date"] });
  let lacks = 0;
  const [slow, removed, bob] = [device(1), new Frames(() => lacks++), device(1, 2)];
  removed.take(keyOf(1));
  assert.equal(await hears(removed, await spoken(bob)), false);
  assert.equal(lacks, 1);
  t.mock.timers.tick(9_999);
  assert.ok(await hears(bob, await spoken(slow)));
  t.mock.timers.tick(1);
  assert.equal(await hears(bob, await spoken(slow)), false);
  slow.take(keyOf(2));
  assert.ok(await hears(bob, await spoken(slow)));
});

test("without a rekey, an unfit key opens frames for 10 seconds, and again when it is confirmed", async (t) => {
  t.mock.timers.enable({ apis: ["Date"] });
  const [removed, bob, cem] = [device(1), device(1), device(1)];
  for (const one of [bob, cem]) one.take(keyOf(1, false));
  t.mock.timers.tick(9_999);
  bob.take(keyOf(1, false));
  cem.take(keyOf(2));
  const last = await spoken(removed);
  assert.deepEqual([await hears(bob, last), await hears(cem, last)], [true, true]);
  t.mock.timers.tick(1);
  const late = await spoken(removed);
  assert.deepEqual([await hears(bob, late), await hears(cem, late)], [false, false]);
  bob.take(keyOf(1));
  assert.deepEqual([await hears(bob, last), await hears(bob, late)], [false, true]);
});

test("a frame may come late, but not twice", async () => {
  const [ann, bob] = [device(1), device(1)];
  const [first, second, third] = [await spoken(ann), await spoken(ann), await spoken(ann)];
  const heard = [];
  for (const frame of [third, second, third, second]) heard.push(await hears(bob, frame));
  assert.deepEqual(heard, [true, true, false, false]);
  const later = await Promise.all(Array.from({ length: 1_022 }, () => spoken(ann)));
  assert.ok(await hears(bob, later.at(-1) ?? assert.fail()));
  assert.deepEqual([await hears(bob, first), await hears(bob, second)], [false, false]);
  assert.ok(await hears(bob, later[0] ?? assert.fail()));
});
