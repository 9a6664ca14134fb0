/** The settings of groups on a real node. */
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import { Code } from "../src/errors.ts";
import { Role } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { Rules, type GroupSettings } from "../src/group_settings.ts";
import { eventually } from "./support/harness.ts";
import { RealNode, idOf } from "./support/real_node.ts";

let node: RealNode;
before(async () => {
  node = await RealNode.start();
});
after(async () => {
  await node.stop();
});

test("the settings of a group reach its members, and rules apply to them", async () => {
  const [ann, bob] = await Promise.all([node.connect("ann"), node.connect("bob")]);
  const anns = await ann.createGroup({ name: "lounge", nick: "ann", open: true });
  const bobs = await bob.joinGroup(anns.id, "bob");
  const said = await bobs.send("hello").done;
  // The leader of a new shard learns a moment later that all nodes know settings.
  await eventually(async () => anns.set({ topic: "Oolong" }).then(() => true, () => false), "the first change");
  let seen: GroupSettings = await bobs.settings();
  bobs.on("settings", (settings) => void (seen = settings));
  assert.deepEqual([seen.name, seen.topic, seen.open, seen.direct, seen.rules], ["lounge", "Oolong", true, false, Rules.none]);

  await assert.rejects(bobs.set({ topic: "Coffee" }), { code: Code.Forbidden });
  await anns.set({ name: "News", pin: said, rules: Rules.channel, open: false, memberCap: 1 });
  await eventually(() => seen.name === "News" && seen.memberCap === 1, "the changed settings");
  assert.deepEqual([seen.pins, seen.rules, seen.open, seen.members], [[said], Rules.channel, false, 2]);
  assert.deepEqual((await bobs.pinned()).map(({ text }) => text), ["hello"]);
  await eventually(() => anns.entries.findLast(({ kind }) => kind === "profile")?.settings?.name === "News", "the entry of the change");
  await assert.rejects(bobs.send("more").done, { code: Code.Forbidden });
  await bobs.send("in the thread", { thread: said }).done;

  await anns.moderation.setRole(idOf(bob), Role.ADMIN);
  await anns.set({ announcement: "Tea at 4." });
  const since = await bobs.settings();
  await anns.set({ announcement: "Tea at 5.", since });
  await bobs.set({ announcement: "Green tea at 4.", since });
  assert.equal((await anns.settings()).announcement, "Green tea at 5.");
  await assert.rejects(anns.set({ announcement: "x".repeat(100_000) }), { code: Code.TooLarge });
  await assert.rejects(anns.set({ announcement: "x".repeat(1_000_000) }), { code: Code.FrameTooLarge });

  await anns.moderation.dissolve();
  await eventually(() => seen.dissolved, "the end of the group");
  await bob.leaveGroup(anns.id);
  await ann.leaveGroup(anns.id);
  await assert.rejects(anns.settings());
});
