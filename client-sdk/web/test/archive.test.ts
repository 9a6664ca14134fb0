/** A client has 8 entries and misses 200, while the cluster moves old ones into its archive. */
import assert from "node:assert/strict";
import test from "node:test";
import { Code } from "../src/errors.ts";
import { BOB, eventually, GROUP, range, watch, world } from "./support/harness.ts";

for (const { name, archived, refusals, resets } of [
  {
    name: "new messages do not wait for an archive that fails",
    archived: 100,
    refusals: [Code.Unavailable],
    resets: 1,
  },
  { name: "missed messages come from an archive that answers", archived: 100, refusals: [], resets: 0 },
  { name: "a failed page after the archive keeps the timeline", archived: 8, refusals: [Code.Unavailable], resets: 0 },
]) {
  test(name, async (t) => {
    const w = world(6);
    t.after(() => w.close());
    const group = w.connect().group(GROUP);
    const seen = watch(group);
    await eventually(() => group.tip?.seq === 8, "the head");
    w.edge.dropPushes = 200;
    w.edge.gapPushes = true;
    w.edge.refuse = { history: refusals };
    for (const seq of range(9, 208)) {
      if (seq === 208) w.log.archived = archived;
      w.log.append({ sender: BOB, nick: "bob", text: `missed ${seq}` });
    }
    await eventually(() => group.tip?.seq === 208, "the newest message");
    const first = seen.shown[0] ?? 0;
    assert.equal(seen.resets, resets);
    assert.ok(resets > 0 ? first > archived : first === 1);
    assert.deepEqual(seen.shown, range(first, 208));
  });
}

test("a conversation says whether it has archived messages", async (t) => {
  for (const archived of [0, 3]) {
    const w = world(6);
    t.after(() => w.close());
    w.log.archived = archived;
    const { conversations } = w.connect();
    await eventually(() => conversations.list.length === 1, "the list");
    assert.equal(conversations.list[0]?.hasArchive ?? false, archived > 0);
  }
});
