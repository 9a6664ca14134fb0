/** `cancel` while the news of an attempt has not reached the client that cancels. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { readEntry } from "../src/entry.ts";
import { Code, closedError } from "../src/errors.ts";
import { bareOutbox } from "./support/bare_outbox.ts";
import { fakeBrowser } from "./support/fake_browser.ts";
import { eventually, GROUP, world } from "./support/harness.ts";

const PACKET = { cents: 100, shares: 1, greeting: "luck" };

function browser(t: TestContext) {
  const w = world();
  const { openTab } = fakeBrowser(t, w);
  const open = async () => {
    const tab = openTab();
    const group = tab.client.group(GROUP);
    await eventually(() => group.tip?.seq === 2, "the head");
    return { ...tab, group };
  };
  const kinds = () => w.log.entries.slice(2).map((sealed) => readEntry(sealed).kind);
  return { w, open, kinds };
}

/** Holds back all messages between tabs. Returns a function that delivers them. */
function holdNotes(t: TestContext): () => void {
  const { mock } = t.mock.method(BroadcastChannel.prototype, "postMessage", () => {});
  return () => {
    const calls = [...mock.calls];
    mock.restore();
    for (const call of calls) (call.this as BroadcastChannel).postMessage(call.arguments[0]);
  };
}

for (const [what, text, packet] of [
  ["a red packet", "", PACKET],
  ["a command for a bot", "/deploy", undefined],
] as const) {
  test(`${what} that another client has sent from the store does not count as cancelled`, async (t) => {
    const { w, open, kinds } = browser(t);
    const { store } = await open();
    // This outbox leads, but has no session.
    const { outbox, post } = bareOutbox(() => assert.fail("no session"), store);
    t.after(() => outbox.close(closedError()));
    holdNotes(t);
    const item = post({ text, packet });
    await store.written;
    w.network.cut(); // the other client reads the store when it connects
    await eventually(() => kinds().length === 1, "the entry");
    assert.equal(item.clientMsgId, undefined);
    assert.deepEqual([outbox.cancel(item), item.error?.name], [false, "outcome_unknown"]);
  });

  test(`${what} that an offline user cancels is removed and never sent`, async (t) => {
    const { w, open, kinds } = browser(t);
    const { client, group, store } = await open();
    w.network.down.add("ws://a");
    w.network.cut();
    await eventually(() => client.state !== "online", "the lost connection");
    const [unsent, later] = [group.post({ text, ...(packet && { packet }) }), group.send("later")];
    assert.deepEqual([group.cancel(unsent), unsent.error?.name, group.outgoing], [false, "outcome_unknown", [later]]);
    w.network.down.clear();
    await client.flush();
    await store.written;
    assert.deepEqual([kinds(), await later.done, await store.unsent()], [["message"], 3, []]);
  });
}

test("a refused red packet that another tab has sent again does not count as cancelled", async (t) => {
  const { w, open, kinds } = browser(t);
  const [leader, follower] = [await open(), await open()];
  w.edge.refuseSends = [Code.Forbidden];
  const packet = follower.group.post({ packet: PACKET });
  await assert.rejects(packet.done, { name: "forbidden" });
  holdNotes(t);
  leader.group.retry(leader.group.outgoing[0] ?? assert.fail());
  await eventually(() => kinds().length === 1, "the payment");
  assert.deepEqual([follower.group.cancel(packet), packet.error?.name], [false, "outcome_unknown"]);
});

test("the refusal of a later attempt does not prove that a red packet is unpaid", async (t) => {
  const { w, kinds } = browser(t);
  const group = w.connect().group(GROUP);
  await eventually(() => group.tip?.seq === 2, "the head");
  w.edge.refuseSends = [Code.Deadline, Code.Forbidden];
  const packet = group.post({ packet: PACKET });
  await assert.rejects(packet.done, { name: "forbidden" });
  assert.deepEqual([group.cancel(packet), packet.error?.name, kinds()], [false, "outcome_unknown", []]);
});

test("a cancelled message is recalled if another tab has sent it again with a new id", async (t) => {
  const { w, open, kinds } = browser(t);
  const [leader, follower] = [await open(), await open()];
  w.edge.refuseSends = [Code.Forbidden];
  const wrong = follower.group.send("wrong");
  await assert.rejects(wrong.done, { name: "forbidden" });
  const deliver = holdNotes(t);
  leader.group.retry(leader.group.outgoing[0] ?? assert.fail());
  await eventually(() => kinds().length === 1, "the message");
  assert.equal(follower.group.cancel(wrong), true);
  deliver();
  await eventually(() => kinds().length === 2, "the recall");
  assert.deepEqual(kinds(), ["message", "recall"]);
});
