// `kill -9` during a call.
import assert from "node:assert/strict";
import test from "node:test";
import { step } from "../user.mjs";
import { runningCall, sdk, until } from "./chat_node.mjs";
import { hears, statsOf, watches } from "./media.mjs";
import { call, hangUp, startScene } from "./scene.mjs";

const CAMERA = { width: 320, height: 180, frameRate: 5 };
const HAS_LENGTH = `/^Video call, \\d+ (second|minute)/m`;

/** Runs in the page: `noticed` then gets each change of the connection, and each warning of the call. */
function watchForTrouble() {
  window.first = window.peer;
  window.noticed = [];
  window.peer.addEventListener("connectionstatechange", () => window.noticed.push(window.first.connectionState));
  new MutationObserver(() => {
    const warning = /Reconnecting|Connecting/.exec(document.querySelector(".call")?.textContent ?? "Connecting");
    if (warning) window.noticed.push(warning[0]);
  }).observe(document.body, { subtree: true, childList: true, characterData: true });
}

const voiceOf = async (user, counter) =>
  (await statsOf(user, "inbound-rtp")).reduce((sum, one) => sum + (one.kind === "audio" ? one[counter] : 0), 0);

const linesWithLength = (count) =>
  `[...document.querySelectorAll(".call-line")].filter((line) => ${HAS_LENGTH}.test(line.innerText)).length === ${count}`;

test("nodes die during a call", { timeout: 900_000 }, async (t) => {
  const flags = ["--shards=1", "--voters=3", "--swim=lan"];
  const { nodes, direct, person } = await startScene(t, [flags, flags, flags]);
  const hasThreeVoters = async (node) =>
    (await node.admin("shards")).shards.every(
      ({ voters, next, joint }) => voters.length === 3 && next.length === 0 && !joint,
    );
  await until("three voters", () => hasThreeVoters(nodes[0]));
  /** Nodes are numbered from 1, in the order in which they have joined. */
  const leaderAt = (node) =>
    until("a leader", async () => {
      const [{ shard }, { shards }] = await Promise.all([node.admin(`groups/${direct}`), node.admin("shards")]);
      return nodes[shards.find((one) => one.shard === shard).leader - 1];
    });
  const leader = await leaderAt(nodes[0]);
  const [forwarder, third] = nodes.filter((node) => node !== leader);
  const [ann, bob] = await Promise.all([
    person("ann", { at: forwarder, camera: CAMERA }),
    person("bob", { at: third, camera: CAMERA }),
  ]);
  const both = (work) => Promise.all([ann, bob].map(work));

  async function talk() {
    await call(ann, bob);
    await both((user) => Promise.all([hears(user), watches(user)]));
    assert.equal(await forwarder.metric("folkmoot_call_seats"), 2);
  }

  await step("the leader of the shard dies, and nobody notices", async () => {
    await talk();
    await both((user) => user.browser.value(`(${watchForTrouble})()`));
    const lost = await both((user) => voiceOf(user, "packetsLost"));
    assert.equal(await leaderAt(forwarder), leader, "the shard has chosen another leader by itself");
    await leader.kill();
    await ann.say("Only a new leader commits this");
    await bob.reads("Only a new leader commits this", ".timeline");
    // The new leader ends a call whose node does not answer two questions, 20 seconds apart.
    const heard = await voiceOf(bob, "packetsReceived");
    await until(
      "45 seconds of Ann's voice",
      async () => (await voiceOf(bob, "packetsReceived")) > heard + 45 * 50,
      300,
    );
    await both((user) => Promise.all([hears(user), watches(user)]));
    assert.deepEqual(await both((user) => user.browser.value("[peer === first, ...noticed]")), [[true], [true]]);
    assert.deepEqual(await both((user) => voiceOf(user, "packetsLost")), lost, "lost packets of the voices");
  });

  await step("the line gets its length", async () => {
    await hangUp(ann, bob);
    await both((user) => user.sees(linesWithLength(1), "the length of the call"));
  });

  await step("the forwarder and all clients die, and the call ends", async () => {
    await leader.start();
    await talk();
    assert.deepEqual([...ann.faults, ...bob.faults], []);
    const onlooker = await third.connect("bob");
    await runningCall(onlooker, direct);
    await Promise.all([forwarder.kill(), ann.browser.kill(), bob.browser.kill()]);
    const killed = performance.now();
    const { readCall } = await sdk();
    await until("the end of the call", () =>
      readCall(onlooker, direct).then(
        (call) => call === undefined,
        () => false,
      ),
    );
    t.diagnostic(`the call has ended ${Math.round((performance.now() - killed) / 1_000)} seconds after the kill`);
    const again = await person("bob", { at: third, shows: "Ann" });
    await again.sees(linesWithLength(2), "the length of the second call");
    await again.lacks(".call-banner");
  });
});
