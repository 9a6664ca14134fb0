/** Reactions, threads, names, and what a user sets for a conversation. */
import assert from "node:assert/strict";
import test from "node:test";
import { create } from "@bufbuild/protobuf";
import { Conversations } from "../src/conversations.ts";
import { Own } from "../src/own.ts";
import { Code } from "../src/errors.ts";
import { GroupSummarySchema } from "../src/gen/folkmoot/v1/client_pb.ts";
import { Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import type { Group } from "../src/group.ts";
import { groupIdBytes, userIdBytes, userIdText } from "../src/ids.ts";
import type { Session } from "../src/session.ts";
import { ANN, BOB, eventually, GROUP, groupOf, until, world, type World } from "./support/harness.ts";

/** The reactions as text, such as `👍2* 🎉1`: the user has added those with a star. */
const reactions = (group: Group, seq: number): string =>
  (group.view.get(seq)?.reactions ?? []).map(({ emoji, count, own }) => `${emoji}${count}${own ? "*" : ""}`).join(" ");
const asked = (w: World, request: string): number => w.edge.requests.filter((one) => one === request).length;

test("members see the reactions to a message, old and new ones", async () => {
  const w = world(5);
  w.log.react(BOB, 4, "🎉");
  const [ann, bob] = [w.connect().group(GROUP), w.connect({ token: "bob" }).group(GROUP)];
  await until(() => reactions(ann, 4) === "🎉1" && reactions(bob, 4) === "🎉1*", "the old reaction");
  const changes: string[] = [];
  ann.view.on("change", (some) => changes.push(...some.map((one) => ("seq" in one ? `${one.kind} ${one.seq}` : one.kind))));
  await ann.react(4, "👍");
  await bob.react(4, "👍");
  await bob.react(4, "🎉", false);
  await until(() => reactions(ann, 4) === "👍2*" && reactions(bob, 4) === "👍2*", "the new reactions");
  assert.deepEqual(new Set(changes), new Set(["responses 4"]));
  await ann.moderation.recall(4);
  await until(() => ann.view.get(4)?.recalled === true, "the recall");
  assert.equal(reactions(ann, 4), "");
  w.close();
});

test("a reaction that overtakes the answer of the server stays", async () => {
  const w = world(5);
  w.edge.isOlder = true;
  const group = w.connect().group(GROUP);
  await until(() => group.tip?.seq === 7, "the head");
  w.edge.pageDelay = 20;
  assert.equal(reactions(group, 5), "");
  await until(() => asked(w, "getResponses") === 1, "the request");
  w.log.react(BOB, 5, "👍");
  await until(() => reactions(group, 5) === "👍1", "the push");
  await new Promise((resolve) => setTimeout(resolve, 40)); // the answer is older than the reaction
  assert.equal(reactions(group, 5), "👍1");
  w.close();
});

test("reactions from a time without connection appear after the reconnect, and the client asks for older pages too", async () => {
  const w = world(300);
  w.log.react(BOB, 10, "👍");
  w.log.react(BOB, 300, "👍");
  const client = w.connect();
  const group = client.group(GROUP);
  await until(() => reactions(group, 300) === "👍1", "the newest page");
  while (await group.loadOlder());
  await until(() => reactions(group, 10) === "👍1", "the older page");
  w.network.cut();
  await until(() => client.state !== "online", "the disconnect");
  w.log.react(BOB, 300, "👍", true);
  w.log.react(BOB, w.log.append({ sender: BOB, nick: "bob", text: "new" }), "🎉");
  await until(() => reactions(group, 303) === "🎉1" && reactions(group, 300) === "", "the missed changes");
  w.close();
});

test("the client asks for reactions only if the application uses the view", async () => {
  const w = world(5);
  const group = w.connect().group(GROUP);
  await until(() => asked(w, "getCursors") === 1 && group.tip?.seq === 7, "the group");
  assert.equal(asked(w, "getResponses"), 0);
  w.close();
});

test("after a refused request for reactions, the view counts the replies that it has", async () => {
  const w = world(300);
  w.log.append({ sender: BOB, nick: "bob", text: "yes", thread: 290 });
  w.edge.refuse = { getResponses: [Code.Forbidden] };
  const group = w.connect().group(GROUP);
  await until(() => group.view.get(290)?.replies === 1, "the reply");
  await until(() => asked(w, "getResponses") === 1, "the request");
  await group.send("no", { thread: 290 }).done;
  await until(() => group.view.get(290)?.replies === 2, "the second reply");
  assert.equal(group.view.get(290)?.lastReply, 304);
  assert.equal(asked(w, "getResponses"), 1);
  w.close();
});

test("a reaction is sent until a server accepts or refuses it", async () => {
  const w = world(5);
  const client = w.connect();
  const group = client.group(GROUP);
  await until(() => group.tip?.seq === 7, "the head");
  w.edge.refuse = { reactTo: [Code.Busy] };
  await group.react(5, "👍");
  w.network.cut();
  await Promise.all([group.react(5, "🎉"), group.react(5, "👍", false)]);
  assert.deepEqual([...w.log.reactions.users(5)], [[ANN, ["🎉"]]]);
  await assert.rejects(group.react(99, "👍"), { name: "target_not_found" });
  client.close();
  await assert.rejects(group.react(5, "👍"), { name: "closed" });
  w.close();
});

test("reactors() lists who reacted, one page at a time", async () => {
  const w = world(5);
  w.log.react(ANN, 4, "👍");
  w.log.react(BOB, 4, "🎉");
  w.log.react(BOB, 4, "👍");
  const client = w.connect();
  const group = client.group(GROUP);
  await client.ready;
  const first = await group.reactors(4, { emoji: "🎉" });
  assert.deepEqual(first.reactors, []);
  const second = await group.reactors(4, { emoji: "🎉", page: first.next! });
  assert.deepEqual(second, { reactors: [{ user: BOB, emoji: ["🎉"], choices: [], share: undefined }], next: undefined });
  w.close();
});

test("a thread has the current texts of its replies, and none that was recalled", async () => {
  const w = world(1);
  const say = (text: string, thread = 3): number => w.log.append({ sender: BOB, nick: "bob", text, thread });
  const [first, wrong, secret, last] = [say("one"), say("tow"), say("secret"), say("three")];
  w.log.append({ kind: Kind.EDIT, sender: BOB, nick: "bob", text: "two", target: wrong });
  w.log.append({ kind: Kind.RECALL, sender: BOB, nick: "bob", target: secret });
  for (let i = 0; i < 300; i++) say("something else", 0);
  const client = w.connect();
  const group = client.group(GROUP);
  await client.ready;
  const page = await group.thread(3, { limit: 2 });
  assert.deepEqual([page.messages.map((message) => message.text), page.more], [["two", "three"], true]);
  const rest = await group.thread(3, { before: wrong });
  assert.deepEqual([rest.messages.map((message) => message.seq), rest.more], [[first], false]);

  await until(() => group.view.get(last + 290) !== undefined, "the newest page");
  assert.equal(group.view.get(wrong), undefined);
  assert.equal((await group.message(wrong))?.text, "two");
  assert.deepEqual([(await group.message(secret))?.recalled, (await group.message(secret))?.text], [true, ""]);
  assert.equal(await group.message(9_999), undefined);
  assert.equal(await group.message(last + 290), group.view.get(last + 290));
  while (await group.loadOlder());
  await until(() => group.view.get(3)?.replies === 3, "the number of replies");
  assert.equal(group.view.get(3)?.lastReply, last);
  w.close();
});

test("pinned conversations come first, and a change of one setting keeps the others", async () => {
  const w = world(1);
  const other = w.cluster.log(groupOf(2));
  other.append({ kind: Kind.JOIN, sender: ANN, nick: "ann" });
  for (let i = 0; i < 9; i++) other.append({ sender: BOB, nick: "bob", text: "newer" });
  const client = w.connect();
  const { conversations } = client;
  const order = (): string[] => conversations.list.map((one) => one.group);
  await until(() => order().length === 2, "the list");
  assert.deepEqual(order(), [other.id, GROUP]);
  w.log.set(ANN, { muted: true, pinned: false, hidden: false });

  const group = client.group(GROUP);
  await Promise.all([group.setOwn({ pinned: true }), group.setOwn({ hidden: true })]);
  assert.deepEqual(order(), [GROUP, other.id]);
  const { muted, pinned, hidden } = conversations.list[0]!;
  assert.deepEqual({ muted, pinned, hidden }, { muted: true, pinned: true, hidden: true });
  await group.setOwn({ muted: false, hidden: false });
  const { hlc, ...own } = w.log.own.get(ANN)!;
  assert.ok(hlc > 0n);
  assert.deepEqual(own, { muted: false, pinned: true, hidden: false });
  w.close();
});

test("the list of conversations does not count what the user has read here, even if the server's answer is older", async () => {
  const w = world(3);
  const client = w.connect();
  const { conversations } = client;
  const unread = (): number | undefined => conversations.list[0]?.unread;
  await until(() => unread() === 3, "the list");
  const group = client.group(GROUP);
  await until(() => group.tip?.seq === 5, "the messages");
  await group.markRead();
  assert.equal(unread(), 0);
  w.log.append({ sender: BOB, nick: "bob", text: "new" });
  await eventually(() => unread() === 1, "the new message");
  w.close();
});

test("the list of conversations shows the drafts", async () => {
  const w = world(1);
  const client = w.connect();
  const group = client.group(GROUP);
  group.setDraft("dear b");
  await until(() => client.conversations.list[0]?.draft === "dear b", "the draft in the list");
  group.setDraft("dear bob");
  assert.equal(group.draft, "dear bob");
  assert.equal(client.conversations.list[0]?.draft, "dear bob");
  group.setDraft("");
  assert.equal(client.conversations.list[0]?.draft, undefined);
  w.close();
});

test("the list of conversations shows each page at once, and drops groups that the user has left after the last one", async () => {
  const page = (n: number, next: number[]) => ({ groups: [create(GroupSummarySchema, { group: groupIdBytes(groupOf(n)) })], next: Uint8Array.from(next) });
  const answers: ((answer: unknown) => void)[] = [];
  const session = { welcome: {}, request: () => new Promise((resolve) => answers.push(resolve)) } as unknown as Session;
  const conversations = new Conversations(() => session, undefined, new Own(undefined, () => {}));
  const shows = async (...groups: number[]): Promise<void> => {
    await until(() => conversations.list.map((one) => one.group).sort().join() === groups.map(groupOf).join(), `the groups ${groups.join()}`);
  };
  const answer = async (n: number, next: number[]): Promise<void> => {
    await eventually(() => answers.length > 0, "the request"); // there is a pause between them
    answers.shift()?.(page(n, next));
  };
  await answer(1, [1]);
  await shows(1);
  await answer(2, []);
  await shows(1, 2);
  conversations.refresh();
  await answer(3, []);
  await shows(3);
});

test("people have names", async () => {
  const w = world();
  const { people, ready } = w.connect();
  await ready;
  const many = Array.from({ length: 150 }, (_, at) => {
    const bytes = userIdBytes(ANN);
    bytes[14] = at + 1;
    return userIdText(bytes);
  });
  const names = await people.get([ANN, BOB, BOB, ...many]);
  assert.deepEqual([names.size, names.get(BOB), names.get(many[0]!)], [152, "bob", ""]);
  assert.equal(asked(w, "getPeople"), 2);
  assert.deepEqual(await people.find("bob"), { user: BOB, name: "bob" });
  assert.equal(await people.find("nobody"), undefined);
  await people.setCard({ name: "Ann Lee" });
  assert.equal((await people.get([ANN])).get(ANN), "Ann Lee");
  w.close();
});
