// Where UDP is closed, calls pass through TURN over TLS on the port of HTTPS.
import assert from "node:assert/strict";
import test from "node:test";
import { step } from "../user.mjs";
import { hears, statsOf, watches } from "./media.mjs";
import { NODE_NAME } from "./network.mjs";
import { call, hangUp, startScene } from "./scene.mjs";

/** The candidate of this user that carries the call. */
async function wayOf(user) {
  const [{ selectedCandidatePairId }] = await statsOf(user, "transport");
  const pair = (await statsOf(user, "candidate-pair")).find(({ id }) => id === selectedCandidatePairId);
  return (await statsOf(user, "local-candidate")).find(({ id }) => id === pair.localCandidateId);
}

async function testsCalls(user, result) {
  await user.press("Settings", ".sidebar");
  await user.press("Test calls", "dialog");
  const said = `/Calls (do not )?work.*/.exec(document.querySelector("dialog").innerText)?.[0]`;
  await user.sees(said, "the result of the test");
  assert.match(await user.browser.value(said), result);
}

test("a call without UDP", { timeout: 300_000 }, async (t) => {
  const { person } = await startScene(t);
  const before = ({ computer }) => computer.closeUdp();
  const [ann, bob] = await Promise.all([person("ann", { before }), person("bob", { before })]);

  await step("voices and pictures arrive through TLS", async () => {
    await call(ann, bob);
    await Promise.all([ann, bob].flatMap((user) => [hears(user), watches(user)]));
    for (const user of [ann, bob]) {
      const { candidateType, relayProtocol, url } = await wayOf(user);
      assert.deepEqual([candidateType, relayProtocol, url], ["relay", "tls", `turns:${NODE_NAME}:443?transport=tcp`]);
      assert.ok(user.computer.dropped > 0, "the browser has not tried UDP");
    }
    await hangUp(ann, bob);
  });

  await step("the test of calls names the way", async () => {
    bob.computer.openUdp();
    await Promise.all([testsCalls(ann, /^Calls work: through HTTPS/), testsCalls(bob, /^Calls work: direct/)]);
  });

  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
