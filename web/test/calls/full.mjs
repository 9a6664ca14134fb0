// The 501st person. The others have a seat and a real offer, but never connect: a node keeps such seats for 30 seconds.
import assert from "node:assert/strict";
import test from "node:test";
import { step } from "../user.mjs";
import { joinWith, runningCall, sdk, until } from "./chat_node.mjs";
import { names } from "./crowd.mjs";
import { hears } from "./media.mjs";
import { joinGroupCall, startGroupCall, startScene } from "./scene.mjs";

const SEATS = 500;
const RENEW_MS = 15_000;

/** Runs in the page. */
async function listenersOffer() {
  const peer = new (Object.getPrototypeOf(RTCPeerConnection))({ bundlePolicy: "max-bundle" });
  peer.addTransceiver("audio", { direction: "recvonly" });
  const { sdp } = await peer.createOffer();
  peer.close();
  return sdp;
}

test("a full call refuses one more person", { timeout: 900_000 }, async (t) => {
  const scene = await startScene(t);
  const [node] = scene.nodes;
  const subjects = names(SEATS - 1);
  const group = await scene.group("Hall", subjects);
  const guests = [];
  for (const subject of subjects) guests.push({ client: await node.connect(subject), seat: 0n });
  const [ann, bob] = await Promise.all(["ann", "bob"].map((name) => scene.person(name, { shows: "Hall" })));
  const offer = await ann.browser.value(`(${listenersOffer})()`);
  await startGroupCall(ann);
  const call = await runningCall(guests[0].client, group);

  /** Takes a seat, and returns to it before it becomes free. */
  async function sit(guest) {
    guest.seat = (await joinWith(guest.client, call, offer, guest.seat)).seat;
    // A failure shows in the number of seats.
    guest.timer = setTimeout(() => sit(guest).catch(() => {}), RENEW_MS).unref();
  }
  const hasSeats = (count) => until(`${count} seats`, async () => (await node.metric("folkmoot_call_seats")) === count);

  await step("Bob is the 501st", async () => {
    for (const guest of guests) await sit(guest);
    await hasSeats(SEATS);
    await joinGroupCall(bob);
    await bob.reads("The call is full.", ".notes");
    await bob.lacks(".call");
    await bob.sees("tracks.every((track) => track.readyState === 'ended')", "that the microphone is off");
    await ann.sees(`document.querySelector('[aria-label="In the call: ${SEATS}"]')`, "all the others");
  });

  await step("he gets the seat of somebody who leaves", async () => {
    const [{ client, seat, timer }] = guests;
    clearTimeout(timer);
    const named = { group: (await sdk()).groupIdBytes(group), seq: BigInt(call.seq) };
    await client.request({ case: "leaveCall", value: { $typeName: "folkmoot.v1.LeaveCall", ...named, seat } }, "ok");
    await hasSeats(SEATS - 1);
    await joinGroupCall(bob);
    await hears(bob);
  });

  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
