// A picture crosses to a region once, however many watch it there.
import assert from "node:assert/strict";
import test from "node:test";
import { step } from "../user.mjs";
import { until } from "./chat_node.mjs";
import { Crowd, names } from "./crowd.mjs";
import { hears, statsOf, watches } from "./media.mjs";
import { NODE_ADDRESS, run } from "./network.mjs";
import { joinGroupCall, startGroupCall, startScene } from "./scene.mjs";

/** Chromium sends it in one layer, so all viewers get the same. */
const CAMERA = { width: 320, height: 180, frameRate: 10 };
/** A measurement lasts for so many packets of the picture. */
const PACKETS = 300;

/** Counts all that the nodes send each other, also for the chat. Returns a function that reads the bytes. */
function countBetweenNodes() {
  run("nft add table inet nodes");
  run("nft add chain inet nodes input { type filter hook input priority 0 ; }");
  run(`nft add rule inet nodes input iifname lo ip daddr ${NODE_ADDRESS} counter`);
  return () => Number(/bytes (\d+)/.exec(run("nft list table inet nodes"))[1]);
}

test("a call in three regions", { timeout: 900_000 }, async (t) => {
  const flags = ["eu", "us", "ap"].map((region) => [`--region=${region}`, "--shards=1", "--survival-goal=node"]);
  const scene = await startScene(t, flags);
  const [eu, us, ap] = scene.nodes;
  const guests = names(10);
  const group = await scene.group("Hall", ["cem", ...guests]);
  const at = (name, node) => scene.person(name, { at: node, shows: "Hall", camera: CAMERA });
  const [ann, bob, cem] = await Promise.all([at("ann", eu), at("bob", us), at("cem", ap)]);
  const crowd = await Crowd.open(await scene.stranger(), us);
  const seats = () => Promise.all(scene.nodes.map((node) => node.metric("folkmoot_call_seats")));
  const betweenNodes = countBetweenNodes();

  /** Bytes for each byte of the picture that Ann sends. */
  async function measure(when) {
    async function read() {
      const layers = (await statsOf(ann, "outbound-rtp")).filter(({ kind }) => kind === "video");
      const sum = (name) => layers.reduce((all, layer) => all + layer[name], 0);
      return {
        packets: sum("packetsSent"),
        picture: sum("bytesSent") + sum("headerBytesSent"),
        fromEu: await eu.metric('folkmoot_call_sent_bytes_total{to="nodes"}'),
        inUs: await us.metric('folkmoot_call_sent_bytes_total{to="devices"}'),
        all: betweenNodes(),
      };
    }
    const before = await read();
    const after = await until(
      "enough of the picture",
      () => read().then((now) => now.packets >= before.packets + PACKETS && now),
      300,
    );
    const [fromEu, inUs, all] = ["fromEu", "inUs", "all"].map(
      (name) => (after[name] - before[name]) / (after.picture - before.picture),
    );
    t.diagnostic(
      `${when}, in pictures: ${fromEu.toFixed(2)} from eu to both other nodes, ${all.toFixed(2)} between all nodes on ` +
        `the wire, ${inUs.toFixed(2)} from us to its viewers`,
    );
    return { fromEu, inUs, all };
  }

  await step("each hears the two others, and they see Ann", async () => {
    await startGroupCall(ann);
    for (const user of [bob, cem]) await joinGroupCall(user);
    await Promise.all([ann, bob, cem].map((user) => hears(user, 2)));
    for (const user of [ann, bob, cem]) await user.press("Mute", ".call");
    await ann.press("Turn the camera on", ".call");
    await Promise.all([watches(bob), watches(cem)]);
    assert.deepEqual(await seats(), [1, 1, 1]);
  });

  await step("ten more watch in one region", async () => {
    const one = await measure("one viewer in us");
    await crowd.join(guests, group, CAMERA.height);
    await crowd.receives("video", "framesDecoded", 3);
    assert.deepEqual(await seats(), [1, 11, 1]);
    const eleven = await measure("eleven viewers in us");
    assert.ok(eleven.inUs > 5, "the viewers get no picture");
    assert.ok(eleven.fromEu < 3, "Ann's node sends more than one picture to each of the two others");
    assert.ok(eleven.all < one.all + 1, "the traffic between the nodes has grown by a picture");
  });

  assert.deepEqual([...ann.faults, ...bob.faults, ...cem.faults], []);
});
