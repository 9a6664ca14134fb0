// A call opens no port. `ss` sees the node and the test, but no browser: each has its own network.
import assert from "node:assert/strict";
import test from "node:test";
import { step } from "../user.mjs";
import { until } from "./chat_node.mjs";
import { Crowd, names } from "./crowd.mjs";
import { hears } from "./media.mjs";
import { run } from "./network.mjs";
import { joinGroupCall, startGroupCall, startScene } from "./scene.mjs";

const PEOPLE = 50;

function ports() {
  const addressesOf = (command) =>
    run(`${command} --no-header`)
      .trim()
      .split("\n")
      .map((line) => line.split(/\s+/)[3])
      .sort();
  return { udp: addressesOf("ss -lun"), tcp: addressesOf("ss -ltn") };
}

test(`a call with ${PEOPLE} people opens no port`, { timeout: 900_000 }, async (t) => {
  const scene = await startScene(t);
  const [node] = scene.nodes;
  const guests = names(PEOPLE - 2);
  const group = await scene.group("Hall", guests);
  const [ann, bob] = await Promise.all(["ann", "bob"].map((name) => scene.person(name, { shows: "Hall" })));
  const crowd = await Crowd.open(await scene.stranger(), node);
  const before = ports();
  assert.deepEqual(before.udp, ["0.0.0.0:443", "0.0.0.0:7444"], "QUIC and gossip");

  await step("all join", async () => {
    await startGroupCall(ann);
    // Her voice would take the cores that the others need to connect.
    await ann.press("Mute", ".call");
    await crowd.join(guests, group);
    await joinGroupCall(bob);
    for (const user of [ann, bob])
      await user.sees(`document.querySelector('[aria-label="In the call: ${PEOPLE}"]')`, "everybody");
    assert.equal(await node.metric("folkmoot_call_seats"), PEOPLE);
  });

  await step("all hear Ann", async () => {
    await ann.press("Unmute", ".call");
    await Promise.all([hears(bob), crowd.receives("audio", "packetsReceived", 50)]);
    assert.deepEqual(ports(), before);
    await ann.press("Mute", ".call");
  });

  await step("all leave", async () => {
    await crowd.leave();
    for (const user of [bob, ann]) await user.press("Hang up", ".call");
    await until("the end of the call", async () => (await node.metric("folkmoot_calls")) === 0);
    await ann.reads(`${PEOPLE} people`, ".call-line");
    assert.deepEqual(ports(), before);
  });

  t.diagnostic(`before, during and after the call: ${JSON.stringify(before)}`);
  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
