/** Recalling the recent messages of one user. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { readEntry } from "../src/entry.ts";
import { Code } from "../src/errors.ts";
import { Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { SenderRecall } from "../src/sender_recall.ts";
import { ANN, BOB, eventually, GROUP, range, world } from "./support/harness.ts";

const SINCE = 1_400_000_000_000;

/** Bob has written 5 messages before `SINCE`, and from seq 8 on `count` later ones. 600 of Ann follow. */
async function spammed(t: TestContext, count: number) {
  const w = world(5);
  t.after(() => w.close());
  for (let n = 0; n < count; n++) w.log.append({ sender: BOB, nick: "bob", text: "spam" }, SINCE);
  for (let n = 0; n < 600; n++) w.log.append({ sender: ANN, nick: "ann", text: "talk" });
  const client = w.connect();
  await eventually(() => client.group(GROUP).view.messages.length > 0, "the newest page");
  const recalls = () => w.log.entries.map((one) => readEntry(one)).filter(({ kind }) => kind === "recall");
  const targets = () => recalls().map(({ header }) => Number(header.target));
  return { w, targets, recall: new SenderRecall(client, GROUP, BOB, SINCE) };
}

test("only the sender's recent messages are recalled, each once, also behind the loaded ones", async (t) => {
  const { w, targets, recall } = await spammed(t, 4);
  w.log.append({ kind: Kind.RECALL, sender: BOB, nick: "bob", target: 9 });
  w.edge.refuseSends.push(Code.Forbidden, Code.TooManyRequests);
  assert.equal(await recall.run(), true);
  assert.deepEqual([targets(), recall.recalled, recall.refused], [[9, 10, 8], 2, 1]);
});

test("a run that is stopped, fails or reaches its limit is continued by the next one", async (t) => {
  const { w, targets, recall } = await spammed(t, 1_002);
  assert.equal(await recall.run(AbortSignal.abort()), false);
  w.edge.refuseSends.push(Code.Invalid);
  await assert.rejects(recall.run(), { code: Code.Invalid });
  assert.deepEqual([await recall.run(), recall.recalled], [false, 1_000]);
  assert.equal(await recall.run(), true);
  assert.deepEqual(targets(), range(8, 1_009).reverse());
});
