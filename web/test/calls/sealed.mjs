// Calls in encrypted conversations. Ann and Bob have the app. Cem owns a group and has the SDK: with his keys, the test
// opens what the node forwards, as docs/protocol-calls.md describes it.
import assert from "node:assert/strict";
import { createDecipheriv, hkdfSync } from "node:crypto";
import test from "node:test";
import { Folkmoot, groupIdBytes, userIdText } from "../../../client-sdk/web/dist/folkmoot.js";
import { step } from "../user.mjs";
import { until } from "./chat_node.mjs";
import { hears, watches } from "./media.mjs";
import { loadLink, playsPlainFrames } from "./plain_forwarder.mjs";
import { APP, hangUp, LOCAL, startScene, tokenOf } from "./scene.mjs";

/** Runs in the worker of a call before its own code, and copies the frames that arrive. */
function tap() {
  const copies = new BroadcastChannel("frames");
  const { get } = Object.getOwnPropertyDescriptor(RTCRtpScriptTransformer.prototype, "readable");
  Object.defineProperty(RTCRtpScriptTransformer.prototype, "readable", {
    get() {
      const { purpose } = this.options;
      const transform = (frame, next) => {
        copies.postMessage({ purpose, bytes: frame.data.slice(0) });
        next.enqueue(frame);
      };
      return get.call(this).pipeThrough(new TransformStream({ transform }));
    },
  });
}

/** Gives the page `arrived`, with the latest frames from the node. */
function installTap(source) {
  window.arrived = { voice: [], picture: [] };
  window.copies = new BroadcastChannel("frames");
  window.copies.onmessage = ({ data: { purpose, bytes } }) => {
    if (purpose in window.arrived)
      window.arrived[purpose] = [...window.arrived[purpose].slice(-9), new Uint8Array(bytes)];
  };
  window.Worker = class extends Worker {
    constructor(url, options) {
      const tapped = new Blob([`(${source})(); await import("${url}");`], { type: "text/javascript" });
      super(String(url).endsWith("call-worker.js") ? URL.createObjectURL(tapped) : url, options);
    }
  };
}

async function withTap({ browser }) {
  await browser.call("Page.setBypassCSP", { enabled: true });
  const source = `(${installTap})(${JSON.stringify(String(tap))})`;
  await browser.call("Page.addScriptToEvaluateOnNewDocument", { source });
}

/** The next ten frames of each kind, in their parts. */
async function nextFrames(user) {
  await user.browser.value("void (window.arrived = { voice: [], picture: [] })");
  await user.sees("arrived.voice.length === 10 && arrived.picture.length === 10", "frames of both kinds");
  const list = (kind) => user.browser.value(`arrived.${kind}.map((bytes) => [...bytes])`);
  const [voices, pictures] = [await list("voice"), await list("picture")];
  return [
    ...voices.map((bytes) => partsOf(bytes, 0)),
    ...pictures.map((bytes) => partsOf(bytes, bytes[0] & 1 ? 3 : 10)),
  ];
}

function partsOf(bytes, clear) {
  const [start, sealed] = [Buffer.from(bytes.slice(0, clear)), Buffer.from(bytes.slice(clear))];
  const kidEnd = 2 + ((sealed[0] >> 4) & 7);
  const end = kidEnd + 1 + (sealed[0] & 7);
  const padded = (from, to, length) => Buffer.concat([Buffer.alloc(length - (to - from)), sealed.subarray(from, to)]);
  const [kid, counter] = [padded(1, kidEnd, 8), padded(kidEnd, end, 12)];
  return {
    start,
    kid,
    counter,
    header: sealed.subarray(0, end),
    box: sealed.subarray(end),
    number: kid.readUInt16BE(6),
  };
}

function opens({ start, kid, counter, header, box }, groupKey, group, seq) {
  const derive = (key, parts, length) => Buffer.from(hkdfSync("sha256", key, "", Buffer.concat(parts), length));
  const call = Buffer.alloc(8);
  call.writeBigUInt64BE(BigInt(seq));
  const base = derive(groupKey, [Buffer.from("folkmoot v1 call"), groupIdBytes(group), call], 32);
  const secret = (what, length) =>
    derive(base, [Buffer.from(`SFrame 1.0 Secret ${what} `), kid, Buffer.of(0, 4)], length);
  const nonce = secret("salt", 12).map((byte, at) => byte ^ counter[at]);
  const cipher = createDecipheriv("aes-128-gcm", secret("key", 16), nonce);
  cipher
    .setAAD(Buffer.concat([header, start]))
    .setAuthTag(box.subarray(-16))
    .update(box.subarray(0, -16));
  try {
    cipher.final();
    return true;
  } catch {
    return false;
  }
}

async function withSdk(t, subject) {
  const values = new Map();
  const client = Folkmoot.connect({
    urls: [`ws://${LOCAL}/v1/ws`],
    token: await tokenOf(subject),
    keys: { get: (key) => values.get(key), set: (key, value) => values.set(key, value), names: () => values.keys() },
    encryption: () => import("../../../client-sdk/web/dist/encryption.js"),
  });
  t.after(() => client.close());
  const { user } = await client.ready;
  const encryption = await client.encryption();
  await encryption.setUp();
  /** All group keys that this device has ever had. */
  const keysOf = (group) => {
    const [, stored] = [...values].find(([name]) => name.includes(group) && name.endsWith("keys"));
    return Object.values(JSON.parse(Buffer.from(stored))).map((key) => Buffer.from(key, "hex"));
  };
  return { client, encryption, keysOf, user: userIdText(user) };
}

async function setUpKeys(user) {
  await user.press("Set up keys", ".key-bar");
  await user.press("Set up keys", "dialog");
  await user.sees(`document.querySelector(".key-text")`, "the recovery key");
  const key = await user.browser.value(`document.querySelector(".key-text").innerText`);
  await user.press("I have saved it", "dialog");
  await user.sees(`document.querySelector("dialog [name=part]")`, "the question");
  const question = await user.browser.value(`document.querySelector("dialog label:has([name=part])").innerText`);
  await user.write(key.split(" ")[Number(/\d/.exec(question)[0]) - 1], "dialog [name=part]");
  await user.browser.press("Enter");
  await user.lacks(".key-text, dialog [name=part]");
  await user.sees(
    `document.querySelector(".dialog-head .icon-button")?.click() ?? !document.querySelector("dialog")`,
    "no dialog",
  );
}

/** A few pictures could be those from before a rekey. */
async function talk(...users) {
  for (let turn = 0; turn < 5; turn++) await Promise.all(users.flatMap((user) => [hears(user), watches(user)]));
}

test("calls in encrypted conversations", { timeout: 400_000 }, async (t) => {
  const { api, direct, nodes, person, stranger } = await startScene(t);
  const [ann, bob] = await Promise.all([person("ann"), person("bob", { before: withTap })]);
  for (const sub of ["cem", "dora"]) await api("POST", "users", { sub, name: sub });
  const [cem, dora] = [await withSdk(t, "cem"), await withSdk(t, "dora")];
  const group = await cem.client.createGroup({ name: "Practice", nick: "Cem", encrypted: true });
  const readsWith = (member, frames, seq) =>
    frames.filter((frame) => member.keysOf(group.id).some((key) => opens(frame, key, group.id, seq))).length;

  await step("a normal call does not say that it is encrypted", async () => {
    await ann.press("Voice call", ".conversation-head");
    await bob.reads("Ann is calling", ".incoming");
    await bob.press("Ignore", ".incoming");
    await bob.reads("Ann is calling", ".call-banner");
    await ann.reads("Ringing…", ".call");
    await ann.lacks(".call-sealed");
    await ann.shot("call-voice");
    await ann.press("Hang up", ".call");
  });

  await step("the list marks a written mention in a direct chat, and no missed call", async () => {
    await api("POST", `groups/${group.id}/members`, { members: ["sub:ann", "sub:bob"] });
    await bob.choose(".entry", "Practice");
    await ann.press("Voice call", ".conversation-head");
    await bob.reads("Ann is calling", ".incoming");
    await ann.press("Hang up", ".call");
    await bob.reads("Missed", ".entry.is-unread");
    await bob.lacks(".entry .is-mention");
    await api("POST", `groups/${direct}/messages?as=sub:ann`, { text: "@Bob, look", mentions: ["sub:bob"] });
    await bob.reads("@Bob, look", ".entry:has(.is-mention)");
  });

  await step("Ann, Bob and Dora get keys, and Cem lets them in", async () => {
    for (const user of [ann, bob]) {
      await user.choose(".entry", "Practice");
      await setUpKeys(user);
    }
    await cem.encryption.letIn(group.id, (await cem.encryption.status(group.id)).waiting);
    await group.moderation.add(dora.user, "Dora");
    await dora.client.group(group.id).send("Good morning").done;
    await bob.say("Call me");
    await ann.reads("Call me", ".timeline");
  });

  let seq;
  await step("Ann and Bob hear and see each other, and the node forwards only sealed frames", async () => {
    await ann.press("Video call", ".conversation-head");
    await ann.reads("3 chosen", "dialog");
    await ann.press("Start the call", "dialog");
    await bob.press("With video", ".incoming");
    await talk(ann, bob);
    for (const user of [ann, bob]) await user.reads("End-to-end encrypted", ".call-head");
    await Promise.all([ann.shot("call-sealed"), ann.audit("a sealed call")]);
    const line = await until("the line of the call", () => group.view.messages.find(({ call }) => call));
    assert.equal(line.signer, "current");
    ({ seq } = line);
    const frames = await nextFrames(bob);
    assert.deepEqual([readsWith(cem, frames, seq), readsWith(dora, frames, seq)], [20, 20]);
  });

  await step("after a ban the call goes on, with a key that Dora lacks", async () => {
    const [{ number }] = await nextFrames(bob);
    await group.moderation.ban(dora.user);
    await until("the next key", async () => (await nextFrames(bob)).every((frame) => frame.number > number));
    await talk(ann, bob);
    await group.send("She has gone").done;
    const frames = await nextFrames(bob);
    assert.deepEqual([readsWith(cem, frames, seq), readsWith(dora, frames, seq)], [20, 0]);
  });

  await step("a new connection is sealed too", async () => {
    await ann.browser.value(`(window.broken = peer).close(); broken.dispatchEvent(new Event("connectionstatechange"))`);
    await ann.sees("peer !== broken && peer.connectionState === 'connected'", "a new connection");
    await talk(ann, bob);
    assert.equal(readsWith(cem, await nextFrames(bob), seq), 20);
    for (const user of [ann, bob]) await user.press("Hang up", ".call");
    await bob.reads("Video call, ", ".call-line");
  });

  await step("a call gets its key after a member's deletion and a restart of the node", async () => {
    await api("POST", "users", { sub: "eve", name: "eve" });
    const eve = await withSdk(t, "eve");
    await group.moderation.add(eve.user, "Eve");
    await eve.client.group(group.id).send("Goodbye").done;
    await bob.reads("Goodbye", ".timeline");
    await api("DELETE", `users/${eve.user}`);
    await until("the end of Eve's membership", () => !group.members.has(eve.user));
    await nodes[0].kill();
    await nodes[0].start();
    await group.send("The node is back").done;
    for (const user of [ann, bob]) await user.reads("The node is back", ".timeline");
    await ann.press("Video call", ".conversation-head");
    await ann.press("Start the call", "dialog");
    await bob.press("With video", ".incoming");
    await talk(ann, bob);
    for (const user of [ann, bob])
      await user.sees(`!document.querySelector(".call").innerText.includes("Waiting for the key")`, "a key");
    const line = await until("the new line", () => group.view.messages.find((one) => one.call && one.seq > seq));
    const frames = await nextFrames(bob);
    assert.deepEqual([readsWith(cem, frames, line.seq), readsWith(eve, frames, line.seq)], [20, 0]);
    for (const user of [ann, bob]) await user.press("Hang up", ".call");
    await Promise.all([ann, bob].map((user) => user.lacks(".call, .call-banner")));
  });

  const locked = await stranger();
  await step("a device without keys cannot answer a direct call, and the other one rings on", async () => {
    await ann.press("New conversation", ".sidebar");
    await ann.click("dialog [name=encrypted]");
    await ann.choose("dialog .known-person", "Bob");
    await ann.reads("Bob", ".conversation-head .line:has(.lock)");
    await ann.say("Only us");
    await bob.choose(".entry", "Only us");
    await bob.say("Yes");
    await ann.reads("Yes", ".timeline");
    await locked.browser.go(`${APP}#name=bob`);
    await locked.reads("Practice", ".entry");
    await ann.press("Voice call", ".conversation-head");
    await locked.press("Accept", ".incoming");
    await locked.reads("This device does not have your keys", ".notes");
    assert.deepEqual(await locked.browser.value("[typeof peer, tracks.length]"), ["undefined", 0]);
    await bob.press("Accept", ".incoming");
    await Promise.all([hears(ann), hears(bob)]);
    await ann.browser.view(390, 844, false);
    await ann.shot("call-sealed-phone");
    await hangUp(bob, ann);
    await bob.reads("Call, ", ".call-line");
    await bob.reads("Call, ", ".entry.is-current");
  });

  await step("whatever a forwarder answers, no frame bypasses the transform", async () => {
    await loadLink(bob);
    const plays = (lie, how) => playsPlainFrames(bob, { lie, isChecked: true, ...how });
    assert.deepEqual(await plays("none", { hasTransform: false }), { voice: true, picture: true });
    assert.ok((await plays("otherStream", { hasTransform: false, isChecked: false })).voice);
    // A picture reaches its place only if the answer names it, so "none" is the case that tests its transform.
    for (const lie of ["none", "otherStream", "noStream"])
      assert.deepEqual(await plays(lie), { voice: false, picture: false }, lie);
    await assert.rejects(plays("unused"), /does not use each place for a voice/);
  });

  await step("a browser without the transform starts no call", async () => {
    await bob.browser.value("delete window.RTCRtpScriptTransform; window.lastPeer = peer");
    await bob.press("Voice call", ".conversation-head");
    await bob.reads("This browser cannot encrypt calls.", ".notes");
    await bob.lacks(".call");
    assert.equal(await bob.browser.value(`peer === lastPeer && document.querySelectorAll(".call-line").length`), 1);
  });

  assert.deepEqual([...ann.faults, ...bob.faults, ...locked.faults], []);
});
