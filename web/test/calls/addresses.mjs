// In a direct call, nobody learns the address of the other. Each search also looks for something that must be there,
// which shows that it can find an address.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createInterface } from "node:readline";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { hears, watches } from "./media.mjs";
import { NODE_ADDRESS } from "./network.mjs";
import { call, hangUp, startScene } from "./scene.mjs";

/** STUN hides addresses by XOR with these bytes. */
const COOKIE = Buffer.from("2112a442", "hex");
const bytesOf = (address) => Buffer.from(address.split(".").map(Number));
const contains = (data, address) => data.includes(address) || data.includes(bytesOf(address));

/** Runs in the page, before the app. */
function keepMessages() {
  // Without it, the app asks for no compressed frames, in which a search would find nothing.
  window.DecompressionStream = undefined;
  window.messages = [];
  const create = RTCPeerConnection.prototype.createDataChannel;
  RTCPeerConnection.prototype.createDataChannel = function (...options) {
    const channel = create.apply(this, options);
    channel.addEventListener("message", ({ data }) => window.messages.push([...new Uint8Array(data)]));
    return channel;
  };
}

/** Collects the frames of the user's line in `packets`, and those that its WebSockets receive in `frames`. */
async function record(t, user) {
  Object.assign(user, { packets: [], frames: [] });
  const capture = user.computer.spawn(process.env.PYTHON, fileURLToPath(new URL("capture.py", import.meta.url)));
  t.after(() => capture.kill());
  const lines = createInterface({ input: capture.stdout });
  await once(lines, "line");
  lines.on("line", (line) => user.packets.push(Buffer.from(line, "hex")));
  user.browser.on("Network.webSocketFrameReceived", ({ response: { opcode, payloadData } }) => {
    user.frames.push(Buffer.from(payloadData, opcode === 1 ? "utf8" : "base64"));
  });
  await user.browser.call("Network.enable");
  await user.browser.call("Page.addScriptToEvaluateOnNewDocument", { source: `(${keepMessages})()` });
}

const isIpv4 = (packet) => packet.readUInt16BE(12) === 0x0800;
const endsOf = (packet) => [26, 30].map((at) => packet.subarray(at, at + 4).join("."));
const isStun = (packet) => isIpv4(packet) && packet[23] === 17 && packet.subarray(46, 50).equals(COOKIE);

function stunNames(packet, address) {
  const hidden = bytesOf(address).map((byte, at) => byte ^ COOKIE[at]);
  const body = packet.subarray(42);
  return contains(body, address) || body.includes(hidden);
}

test("a direct call hides the addresses", { timeout: 300_000 }, async (t) => {
  const { person } = await startScene(t);
  const before = (user) => record(t, user);
  const [ann, bob] = await Promise.all([person("ann", { before }), person("bob", { before })]);
  await call(ann, bob);
  await Promise.all([ann, bob].flatMap((user) => [hears(user), watches(user)]));
  for (const user of [ann, bob]) {
    user.answer = await user.browser.value("peer.remoteDescription.sdp");
    user.stats = await user.browser.value("peer.getStats().then((all) => JSON.stringify([...all.values()]))");
  }
  await hangUp(ann, bob);

  for (const [user, other] of [
    [ann, bob],
    [bob, ann],
  ]) {
    const [own, secret] = [user.computer.address, other.computer.address];
    const ends = new Set(user.packets.filter(isIpv4).flatMap(endsOf));
    // Browsers announce themselves to their own network, by multicast.
    const single = [...ends].filter((address) => Number.parseInt(address, 10) < 224);
    assert.deepEqual(single.sort(), [own, NODE_ADDRESS].sort(), "the senders and receivers of packets");
    // Four bytes would also occur by chance in what is encrypted, so only STUN is searched for them.
    assert.ok(!user.packets.some((packet) => packet.includes(secret)), "a packet has the address as text");
    const checks = user.packets.filter(isStun);
    const isInChecks = (address) => checks.some((packet) => stunNames(packet, address));
    assert.deepEqual([own, secret].map(isInChecks), [true, false], "the addresses in STUN");

    const isInFrames = (address) => user.frames.some((frame) => contains(frame, address));
    assert.deepEqual([NODE_ADDRESS, secret].map(isInFrames), [true, false], "the addresses in the WebSocket");
    for (const text of [user.answer, user.stats]) {
      assert.ok(text.includes(NODE_ADDRESS) && !text.includes(secret), text);
    }
    const messages = (await user.browser.value("messages")).map((bytes) => Buffer.from(bytes));
    const hasNames = messages.some((message) => message.includes("Ann") && message.includes("Bob"));
    assert.ok(hasNames, "the data channel does not name the people");
    assert.ok(!messages.some((message) => contains(message, secret)), "the data channel has the address");
    t.diagnostic(
      `${own}: ${user.packets.length} packets, ${checks.length} of them STUN; ${user.frames.length} frames of the ` +
        `WebSocket; ${messages.length} messages of the data channel`,
    );
  }
  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
