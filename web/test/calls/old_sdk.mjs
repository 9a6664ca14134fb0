// A client of an earlier release uses QUIC on the port that also carries a call. OLD_SDK is the program of old_sdk.rs.
import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import test from "node:test";
import { step } from "../user.mjs";
import { until } from "./chat_node.mjs";
import { hears, watches } from "./media.mjs";
import { NODE_NAME } from "./network.mjs";
import { call, hangUp, startScene } from "./scene.mjs";

const MESSAGES = 10;

/** Starts the program. What it returns follows what the program prints. */
function startClient(t, computer, ...words) {
  const program = computer.spawn(process.env.OLD_SDK, `${NODE_NAME}:443`, ...words);
  t.after(() => program.kill());
  const client = { texts: [], sent: 0, lost: 0, say: (text) => program.stdin.write(`${text}\n`) };
  createInterface({ input: program.stdout }).on("line", (line) => {
    if (line.startsWith("shows: ")) client.texts = JSON.parse(line.slice("shows: ".length));
    client.sent += Number(/^quinn: sending \d+ bytes in (\d+) datagrams/.exec(line)?.[1] ?? 0);
    client.lost += /^quinn: packets lost: \[(.*)\]/.exec(line)?.[1].split(",").length ?? 0;
  });
  client.shows = (text) => until(`${text} in the old client`, () => client.texts.includes(text));
  return client;
}

test("an old client beside a call", { timeout: 600_000 }, async (t) => {
  const { network, nodes, authority, direct, person } = await startScene(t);
  const [ann, bob, computer] = await Promise.all([person("ann"), person("bob"), network.addComputer()]);
  const old = startClient(t, computer, authority, await nodes[0].tokenOf("bob"), direct);
  await old.shows("Hello");
  const talk = () => Promise.all([ann, bob].flatMap((user) => [hears(user), watches(user)]));

  await step("it shows the call as a message", async () => {
    await call(ann, bob);
    await talk();
    await old.shows("📞 Call");
  });

  await step("it loses no packet", async () => {
    const forwarded = () => nodes[0].metric('folkmoot_call_packets_total{what="sent"}');
    const [sent, ofCall] = [old.sent, await forwarded()];
    for (let number = 1; number <= MESSAGES; number++) {
      old.say(`Message ${number}`);
      await old.shows(`Message ${number}`);
    }
    await ann.reads(`Message ${MESSAGES}`, ".timeline");
    await talk();
    t.diagnostic(
      `${old.sent - sent} datagrams of QUIC, ${old.lost} lost, beside ${(await forwarded()) - ofCall} packets of the call`,
    );
    assert.ok(old.sent - sent >= 100 * MESSAGES, "its requests have not passed through QUIC");
    assert.equal(old.lost, 0);
  });

  await step("it would have reported a loss", async () => {
    await hangUp(ann, bob);
    computer.loseUploads();
    old.say("Over a bad line");
    await until("a lost packet", () => old.lost > 0);
  });

  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
