// A node in a private network, on the port 443. Chromium sends no UDP there, so its calls need the relay.
import assert from "node:assert/strict";
import test from "node:test";
import { hears, watches } from "./media.mjs";
import { run } from "./network.mjs";
import { call, startScene } from "./scene.mjs";

const ADDRESS = "10.1.2.3";

test("a call at a private address", { timeout: 300_000 }, async (t) => {
  const { person } = await startScene(t, [[`--calls-address=${ADDRESS}:443`]]);
  run(`ip address add ${ADDRESS}/32 dev lo`);
  const [ann, bob] = await Promise.all([person("ann"), person("bob")]);
  await call(ann, bob);
  await Promise.all([ann, bob].flatMap((user) => [hears(user), watches(user)]));
  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
