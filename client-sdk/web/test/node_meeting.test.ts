/** Groups made face to face, with two real nodes of one region. */
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import type { Folkmoot } from "../src/client.ts";
import { Code } from "../src/errors.ts";
import type { Meeting, Place } from "../src/meetings.ts";
import { eventually } from "./support/harness.ts";
import { RealNode, idOf } from "./support/real_node.ts";

let first: RealNode;
let second: RealNode;

before(async () => {
  first = await RealNode.start({ region: "eu", flags: ["--shards=4"] });
  second = await RealNode.start({ region: "eu", join: first });
  // A shard forgets its meetings when it moves to the new node.
  await first.shardsSharedBy(2);
});
after(async () => {
  await second.stop();
  await first.stop();
});

/** A place this many metres north of the others. */
const place = (north: number): Place => ({ latitude: 52.52 + north / 111_195, longitude: 13.405, accuracy: 10 });
/** Asks until the client is connected: a new node may send its clients away once. */
async function meet(client: Folkmoot, north: number): Promise<Meeting> {
  let meeting: Meeting | undefined;
  await eventually(async () => (meeting = await client.meet("4711", place(north)).catch(() => undefined)) !== undefined, "a meeting");
  return meeting as Meeting;
}
const users = (meeting: Meeting): string[] => meeting.people.map(({ user }) => user);

test("two devices at two nodes meet, and one 200 m away does not", async () => {
  const [ann, bob, carl] = await Promise.all([first.connect("ann"), second.connect("bob"), second.connect("carl")]);
  const [annsId, bobsId] = [idOf(ann), idOf(bob)];
  const anns = await meet(ann, 0);
  const bobs = await meet(bob, 30);
  const carls = await meet(carl, 200);
  assert.deepEqual(users(bobs), [annsId]);
  await eventually(() => users(anns).includes(bobsId), "bob at ann");
  assert.deepEqual([users(carls), anns.count, carls.count], [[], 2, 1]);

  // Both press the button at the same moment.
  const [atAnn, atBob] = await Promise.all([anns.enter(), bobs.enter()]);
  assert.equal(atAnn.id, atBob.id);
  await Promise.all([atAnn.send("hello").done, atBob.send("hi").done]);
  assert.equal(anns.over, true);
  assert.notEqual((await carls.enter()).id, atAnn.id);

  // A later person sees the members, and can follow them.
  const dot = await first.connect("dot");
  const dots = await meet(dot, -20);
  assert.deepEqual(dots.people.map(({ entered }) => entered), [true, true]);
  assert.equal((await dots.enter()).id, atAnn.id);
});

test("people who leave disappear, and wrong digits or places are refused", async () => {
  const [eve, finn] = await Promise.all([first.connect("eve"), second.connect("finn")]);
  const eves = await eve.meet("0000", place(0));
  const finns = await finn.meet("0000", place(0));
  await eventually(() => users(eves).length === 1, "finn at eve");
  finns.leave();
  await eventually(() => users(eves).length === 0, "that finn has gone");
  eves.leave();
  await assert.rejects(eve.meet("12", place(0)), { code: Code.Invalid });
  await assert.rejects(eve.meet("1234", { ...place(0), accuracy: 10_000 }), { code: Code.Invalid });
  await assert.rejects(eve.meet("1234", { ...place(0), latitude: NaN }), { code: Code.Invalid });
  const all = async (): Promise<void> => {
    for (let digits = 1000; digits < 2000; digits++) (await eve.meet(String(digits), place(0))).leave();
  };
  await assert.rejects(all(), { code: Code.TooManyRequests });
});
