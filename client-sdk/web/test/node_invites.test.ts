/** Links, invitations and approvals on a real node. */
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import type { Folkmoot } from "../src/client.ts";
import { Code } from "../src/errors.ts";
import { Role } from "../src/gen/folkmoot/v1/entry_pb.ts";
import type { Group } from "../src/group.ts";
import { eventually } from "./support/harness.ts";
import { RealNode, idOf } from "./support/real_node.ts";

let node: RealNode;
before(async () => {
  node = await RealNode.start();
});
after(async () => {
  await node.stop();
});

/** Creates a closed group, and waits until it can have links: a new cluster learns it after some seconds. */
async function closed(client: Folkmoot, name: string): Promise<Group> {
  const group = await client.createGroup({ name, nick: "owner" });
  await eventually(async () => group.invites.link({ uses: 1 }).then(() => true, () => false), "the first link");
  return group;
}

test("a link shows the group, and lets as many users join as it allows", async () => {
  const [ann, bob, cid] = await Promise.all([node.connect("ann"), node.connect("bob"), node.connect("cid")]);
  const group = await closed(ann, "tea");
  const link = await group.invites.link({ uses: 1, validFor: 60_000 });
  const { name, members, approval, member } = await bob.preview(`https://chat.example/app/#/${link}`);
  assert.deepEqual([name, members, approval, member], ["tea", 1, false, false]);
  const joined = await bob.joinBy(link, "bob");
  await joined?.send("hello").done;
  await assert.rejects(cid.joinBy(link, "cid"), { code: Code.NotFound });
  await assert.rejects(cid.preview(group.id), { code: Code.NotFound });
  await assert.rejects(cid.preview("hello"), TypeError);

  const valid = await group.invites.list();
  assert.deepEqual(valid.map((one) => [one.by, one.uses, one.used]), [[idOf(ann), 1, 0]]);
  await assert.rejects(bob.group(group.id).invites.link(), { code: Code.Forbidden });
  const [first] = valid;
  assert.ok(first?.link);
  await group.invites.withdraw(first);
  await assert.rejects(cid.joinBy(first.link), { code: Code.NotFound });
});

test("the admins answer users who ask to join", async () => {
  const [dot, eve] = await Promise.all([node.connect("dot"), node.connect("eve")]);
  const group = await closed(dot, "chess");
  const link = await group.invites.link({ approval: true });
  await group.settings();
  assert.equal(await eve.joinBy(link, "eve", "I play well"), undefined);
  assert.equal((await eve.preview(link)).asked, true);
  await eventually(() => group.knownSettings?.applicants === 1, "the number of applicants");
  await eventually(() => dot.conversations.list.some(({ applicants }) => applicants === 1), "the number in the list");
  const [applicant] = await group.invites.applicants();
  assert.deepEqual([applicant?.user, applicant?.reason], [idOf(eve), "I play well"]);
  await group.invites.answer(idOf(eve), false);
  assert.deepEqual(await group.invites.applicants(), []);
  const phone = await node.connect("eve");
  const refusals = () => [eve, phone].map(({ joinRefusals }) => joinRefusals.map(({ name }) => name).join()).join();
  await eventually(() => refusals() === "chess,chess", "the refusal on both devices");
  const events: number[] = [];
  eve.on("joinRefusals", ({ length }) => events.push(length));
  await phone.dismissJoinRefusal(group.id);
  await eventually(() => refusals() === ",", "the dismissal on both devices");
  assert.deepEqual(events, [0]);

  // An admin who is not the owner, and has not opened the group.
  const ida = await node.connect("ida");
  await group.moderation.add(idOf(ida), "ida");
  await group.moderation.setRole(idOf(ida), Role.ADMIN);
  await eventually(() => group.entries.at(-1)?.role === Role.ADMIN, "the role in its entry");
  await eventually(() => ida.conversations.list[0]?.headSeq === group.head.seq, "the group in the admin's list");
  await eve.joinBy(link, "eve", "Please!");
  await eventually(() => ida.conversations.list[0]?.applicants === 1, "the number in the admin's list");
  await group.invites.answer(idOf(eve), true);
  await eventually(() => eve.conversations.list.some((one) => one.group === group.id), "the group in the list");
});

test("a list that is already loaded follows the requests to join an open group", async () => {
  const [jan, kim] = await Promise.all([node.connect("jan"), node.connect("kim")]);
  const group = await closed(jan, "club");
  const link = await group.invites.link({ approval: true });
  await group.settings();
  const applicants = () => jan.conversations.list[0]?.applicants;
  await eventually(() => applicants() === 0, "the group in the list");
  // An update that is still due could bring one change by chance, but not all of them.
  for (let round = 0; round < 2; round++) {
    await kim.joinBy(link, "kim");
    await eventually(() => applicants() === 1, "the request in the list");
    await group.invites.answer(idOf(kim), false);
    await eventually(() => applicants() === 0, "the answer in the list");
  }
});

test("an invited user declines, or joins", async () => {
  const [fay, gus] = await Promise.all([node.connect("fay"), node.connect("gus")]);
  const group = await closed(fay, "books");
  const invitations = () => gus.people.contacts.get(idOf(fay)).invitations;
  await group.invites.user(idOf(gus));
  await eventually(() => invitations()[0]?.name === "books", "the invitation");
  await gus.people.decline(idOf(fay), group.id);
  assert.deepEqual(invitations(), []);
  await group.invites.user(idOf(gus));
  await eventually(() => invitations().length === 1, "the second invitation");
  const joined = await gus.joinBy(group.id);
  assert.equal(joined?.id, group.id);
  await eventually(() => invitations().length === 0, "the end of the invitation");
});
