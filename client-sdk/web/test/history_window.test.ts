/** A window far back in a group. */
import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { Code } from "../src/errors.ts";
import { HistoryWindow } from "../src/history_window.ts";
import { BOB, eventually, GROUP, range, world } from "./support/harness.ts";

async function opened(t: TestContext, seq: number) {
  const w = world(600);
  t.after(() => w.close());
  w.log.react(BOB, 200, "🎉");
  const client = w.connect();
  const group = client.group(GROUP);
  await eventually(() => group.view.messages.length > 0, "the newest page");
  const past = await HistoryWindow.open(client, group, seq);
  t.after(() => past.close());
  const asked = (request: string): number => w.edge.requests.filter((one) => one === request).length;
  return { w, client, group, past, asked };
}

test("a window has old and new reactions and replies, without the entries up to the timeline", async (t) => {
  const { w, group, past, asked } = await opened(t, 200);
  const message = () => past.messages.find(({ seq }) => seq === 200);
  const reactions = () => message()?.reactions.map(({ emoji, own }) => `${emoji}${own ? "*" : ""}`);
  assert.deepEqual([past.first, past.last, past.hasOlder, past.hasNewer], [150, 249, true, true]);
  assert.deepEqual([asked("history"), asked("getMessages")], [1, 1]);
  assert.deepEqual(reactions(), ["🎉"]);

  const reacted = group.react(200, "👍");
  assert.deepEqual(reactions(), ["🎉", "👍*"]);
  await reacted;
  const bob = w.connect({ token: "bob" }).group(GROUP);
  await bob.react(200, "🎉", false);
  await bob.send("late", { thread: 200 }).done;
  await eventually(() => reactions()?.join() === "👍*" && message()?.replies === 1, "what bob has done");

  assert.equal(group.view.get(200), message());
  past.close();
  assert.equal(group.view.get(200), undefined);
});

test("a window grows to the first entry and into the timeline, also after a failure", async (t) => {
  const { w, group, past } = await opened(t, 200);
  w.edge.refuse = { getMessages: [Code.Unavailable] };
  await assert.rejects(past.loadOlder(), { code: Code.Unavailable });
  await Promise.all([past.loadOlder(), past.loadOlder(), ...range(1, 5).map(() => past.loadNewer())]);
  assert.deepEqual([past.hasOlder, past.hasNewer], [false, false]);
  assert.deepEqual(
    past.messages.map(({ seq }) => seq),
    range(1, group.head.seq),
  );
});
