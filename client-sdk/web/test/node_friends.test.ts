/** Friends and blocked users with a real node. */
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import type { Folkmoot } from "../src/client.ts";
import type { Contact } from "../src/contacts.ts";
import { Code } from "../src/errors.ts";
import { eventually } from "./support/harness.ts";
import { RealNode, idOf } from "./support/real_node.ts";

let node: RealNode;

before(async () => {
  node = await RealNode.start();
});
after(async () => {
  await node.stop();
});

/** Asks until the node knows friends: a new cluster learns it after some seconds. */
const ask = (client: Folkmoot, user: string, text: string): Promise<void> =>
  eventually(async () => client.people.ask(user, text).then(() => true, () => false), "the request");
const relation = (client: Folkmoot, user: string): Contact["relation"] => client.people.contacts.get(user).relation;

test("a request makes two users friends, who see each other online", async () => {
  const [ann, bob] = await Promise.all([node.connect("ann"), node.connect("bob")]);
  assert.deepEqual(bob.people.contacts.list, []);
  await ask(ann, idOf(bob), "I am Ann");
  await eventually(() => relation(bob, idOf(ann)) === "asks", "the request at bob");
  assert.equal(bob.people.contacts.get(idOf(ann)).text, "I am Ann");
  await bob.people.answer(idOf(ann), true);
  await eventually(() => relation(ann, idOf(bob)) === "friend", "the answer at ann");
  ann.people.watch([idOf(bob)]);
  await eventually(() => ann.people.contacts.online.has(idOf(bob)), "that bob is online");
  assert.equal((await ann.people.remark(idOf(bob), "Bo")).remark, "Bo");
  // Another device learns all of it.
  const phone = await node.connect("ann");
  await eventually(() => phone.people.contacts.get(idOf(bob)).remark === "Bo", "the contact on another device");
  await bob.people.answer(idOf(ann), false);
  await eventually(() => relation(phone, idOf(bob)) === "none", "the end of the friendship");
  await eventually(() => ann.people.contacts.online.size === 0, "that the first device no longer sees bob online");
});

test("blocked users and strangers cannot write", async () => {
  const [cid, dot] = await Promise.all([node.connect("cid"), node.connect("dot")]);
  await ask(cid, idOf(dot), "");
  await cid.people.answer(idOf(dot), false);
  await cid.people.setCard({ name: "Cid", friendsOnly: true });
  await eventually(() => cid.people.contacts.card?.friendsOnly === true, "the new setting");
  await assert.rejects(dot.openDirect(idOf(cid)), { code: Code.Forbidden });
  await cid.people.setCard({ name: "Cid", friendsOnly: false });
  const direct = await dot.openDirect(idOf(cid));
  await cid.people.block(idOf(dot), true);
  await eventually(async () => direct.send("are you there?").done.then(() => false, ({ code }) => code === Code.Muted), "the refusal");
  await assert.rejects(cid.people.ask(idOf(dot)), { code: Code.Forbidden });
  await assert.rejects(cid.people.ask(idOf(cid)), { code: Code.Invalid });
  await cid.people.block(idOf(dot), false);
  await eventually(async () => direct.send("and now?").done.then(() => true, () => false), "the message");
});
