// Chromium and Firefox call each other.
import assert from "node:assert/strict";
import test from "node:test";
import { step } from "../user.mjs";
import { hears, statsOf, watches } from "./media.mjs";
import { call, hangUp, startScene } from "./scene.mjs";

/** Waits for more pictures than a key frame alone would give. */
async function watchesOn(user) {
  for (let turn = 0; turn < 10; turn++) await watches(user);
  await user.sees("document.querySelector('.call-tile:not(.is-own) video')?.videoWidth > 0", "the other's picture");
}

async function summaryOf(user) {
  const tracks = (await statsOf(user, "inbound-rtp")).filter((one) => one.framesDecoded || one.totalAudioEnergy);
  const told = tracks.map(({ kind, packetsReceived, packetsLost, framesDecoded, frameHeight }) => {
    const pictures = kind === "video" ? `, ${framesDecoded} pictures, ${frameHeight} high` : "";
    return `${kind} ${packetsReceived} packets, ${packetsLost} lost${pictures}`;
  });
  return told.join("; ");
}

test("a call between Chromium and Firefox", { timeout: 300_000 }, async (t) => {
  const { person } = await startScene(t);
  const [ann, bob] = await Promise.all([person("ann"), person("bob", { isFirefox: true })]);

  async function talk(caller, other) {
    await call(caller, other);
    await step("Chromium hears", () => hears(ann));
    await step("Firefox hears", () => hears(bob));
    await step("Chromium watches", () => watchesOn(ann));
    await step("Firefox watches", () => watchesOn(bob));
    t.diagnostic(`Chromium: ${await summaryOf(ann)}`);
    t.diagnostic(`Firefox: ${await summaryOf(bob)}`);
    await hangUp(caller, other);
  }
  await step("Chromium calls", () => talk(ann, bob));
  await step("Firefox calls, and UDP is closed for it", () => {
    bob.computer.closeUdp();
    return talk(bob, ann);
  });

  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
