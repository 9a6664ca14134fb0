/** Followed threads, answers and the inbox with a real node. */
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import type { Folkmoot } from "../src/client.ts";
import type { Group } from "../src/group.ts";
import { HistoryWindow } from "../src/history_window.ts";
import { type InboxState, readUnreadMentions, watchInbox } from "../src/inbox_watch.ts";
import { readNewReplies } from "../src/notify.ts";
import { readCurrent, readEditMentions, readNewestUnread } from "../src/notify_messages.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import { eventually } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";
import { idOf, RealNode } from "./support/real_node.ts";

let node: RealNode;
before(async () => {
  node = await RealNode.start();
  const client = await node.connect("operator");
  const group = await client.createGroup({ name: "first", nick: "operator" });
  const isApart = async () => {
    await group.set({ threadsApart: true });
    return (await group.settings()).threadsApart === true;
  };
  await eventually(() => isApart().catch(() => false), "a node that counts threads apart");
});
after(() => node.stop());

async function pair(name: string) {
  const [ann, bob] = await Promise.all([node.connect(`ann of ${name}`), node.connect(`bob of ${name}`)]);
  const anns = await ann.createGroup({ name, nick: "ann", open: true, threadsApart: true });
  return { ann, bob, anns, bobs: await bob.joinGroup(anns.id, "bob") };
}

const unreadRoots = (group: Group): string =>
  [...group.threads.followed.values()].flatMap(({ root, unread }) => (unread > 0 ? [root] : [])).join();

/** Unread messages, threads, and mentions in threads. */
function counts(client: Folkmoot, group: Group): string {
  const { unread, threads, threadMentions } = client.conversations.list.find((one) => one.group === group.id) ?? {};
  return [unread, threads, threadMentions].join();
}

test("an old mention opens in a window, which follows edits, recalls and the user's own deletions", async () => {
  const { ann, bob, anns, bobs } = await pair("window");
  const mention = (text: string) => anns.send(text, { mentions: [idOf(bob)] }).done;
  const [first, second, third] = [await mention("one"), await mention("two"), await mention("three")];
  await anns.editText(first, "first");
  await bobs.markRead(first);
  await eventually(async () => `${await readUnreadMentions(bob, anns.id)}` === `${second},${third}`, "the mentions");
  await Promise.all(Array.from({ length: 55 }, (_, at) => bobs.send(`line ${at}`).done));
  await eventually(() => anns.view.messages.some(({ text }) => text === "line 54"), "all messages");

  ann.closeGroup(anns.id);
  const group = ann.group(anns.id);
  await eventually(() => group.view.messages.length > 0, "the newest page");
  const past = await HistoryWindow.open(ann, group, first);
  const texts = () => past.messages.filter(({ seq }) => seq >= first && seq <= third).map(({ text }) => text);
  assert.ok(past.last >= third);
  assert.deepEqual(texts(), ["first", "two", "three"]);
  await group.editText(first, "again");
  await group.moderation.recall(second);
  await group.hide([third]);
  await eventually(() => texts().join() === "again,", "the changes");
  past.close();
});

test("an alert finds its reply, a mention that an edit adds, and what has become of its message", async () => {
  const { bob, anns, bobs } = await pair("alerts");
  const root = await bobs.send("question").done;
  const mention = await anns.send("urgent", { thread: root, mentions: [idOf(bob)] }).done;
  await anns.send("later", { thread: root }).done;
  const newest = async (isInThread: boolean, isMention: boolean) =>
    (await readNewestUnread(bob, bobs.id, { isInThread, isMention }))?.text;
  assert.deepEqual(
    [await newest(true, true), await newest(true, false), await newest(false, true)],
    ["urgent", "later", undefined],
  );
  await anns.moderation.edit(mention, "redacted");
  assert.equal((await readCurrent(bob, bobs.id, mention))?.text, "redacted");
  await anns.moderation.recall(mention);
  assert.equal(await readCurrent(bob, bobs.id, mention), undefined);

  const plain = await anns.send("please review").done;
  const named = await anns.send("bob?", { mentions: [idOf(bob)] }).done;
  assert.equal(await newest(false, true), "bob?");
  await eventually(() => bobs.view.get(named) !== undefined, "the messages");
  await bobs.markRead(named);
  for (const seq of [plain, named]) await anns.moderation.edit(seq, "for bob", { mentions: [idOf(bob)] });
  const edited = async (since: number) =>
    (await readEditMentions(bob, bobs.id, idOf(bob), since)).map(({ seq }) => seq);
  assert.deepEqual([await edited(0), await edited(Date.now() + 86_400_000)], [[plain], []]);
  await bobs.hide([plain]);
  assert.deepEqual([await edited(0), await readCurrent(bob, bobs.id, plain)], [[], undefined], "deleted for bob");
});

test("the mentions of a blocked user do not count in an open group", async () => {
  const { ann, bob, anns, bobs } = await pair("blocked mentions");
  const row = () => bob.conversations.list.find(({ group }) => group === bobs.id);
  const has = (unread: number, mentions: number) =>
    eventually(() => row()?.unread === unread && row()?.mentions === mentions, `${mentions} of ${unread}`);
  const mention = () => anns.send("bob!", { mentions: [idOf(bob)] }).done;
  await mention();
  await has(1, 1);
  await bob.people.block(idOf(ann), true);
  await has(1, 0);
  await mention();
  await has(2, 0);
  await bob.people.block(idOf(ann), false);
  await has(2, 2);
});

test("the replies of a blocked user do not count in a thread, but those of others do", async () => {
  const { ann, bob, anns, bobs } = await pair("blocked replies");
  const cats = await (await node.connect("cat of blocked replies")).joinGroup(anns.id, "cat");
  await bob.people.block(idOf(ann), true);
  const thread = await bobs.send("question").done;
  const pester = async () => {
    await anns.send("bob!", { thread, mentions: [idOf(bob)] }).done;
    await anns.send("and again", { thread }).done;
  };
  await pester();
  await eventually(() => bobs.threads.followed.get(thread)?.lastReply === thread + 2, "both replies");
  assert.equal(unreadRoots(bobs), "");
  const answer = await cats.send("an answer", { thread, mentions: [idOf(bob)] }).done;
  await pester();
  await eventually(() => counts(bob, bobs) === "0,1,1", "the thread");
  const items = (await bob.inbox()).items.map(({ seq, kind, unread }) => [seq, kind, unread]);
  assert.deepEqual(items, [[answer, "mention", 1]]);
  assert.deepEqual(await readNewReplies(bob, bobs.id, answer), []);
});

test("counts and the inbox follow recalls, and the mentions that edits add and remove", async () => {
  const { bob, anns, bobs } = await pair("changes");
  const phone = await node.connect("bob of changes");
  const listed = (client: Folkmoot) => client.conversations.list.map((one) => [one.unread, one.mentions]).join();
  const shows = (unread: number, mentions: number) =>
    eventually(
      () => bobs.unread === unread && [bob, phone].every((client) => listed(client) === `${unread},${mentions}`),
      `${unread} unread messages and ${mentions} mentions`,
    );
  const kept = await anns.send("bob?", { mentions: [idOf(bob)] }).done;
  const mistake = await anns.send("mistake").done;
  await shows(2, 1);
  await anns.moderation.recall(mistake);
  await shows(1, 1);
  await anns.moderation.edit(kept, "anybody?", { removedMentions: [idOf(bob)] });
  await shows(1, 0);
  await eventually(() => bobs.view.get(kept)?.mentions.length === 0, "the edit");
  await bobs.markRead();
  await eventually(async () => (await bob.unreadCounts()).groups.length === 0, "the cursor");
  const edit = await anns.moderation.edit(kept, "bob!", { mentions: [idOf(bob)] });
  await shows(0, 1);
  assert.equal((await phone.inbox()).items.find(({ seq }) => seq === kept)?.unread, 1);
  await bobs.markRead(edit);
  await shows(0, 0);
});

test("a mention stays unread on all devices until it is seen or marked, whatever the user sends", async () => {
  const { bob, anns, bobs } = await pair("unseen");
  const phone = await node.connect("bob of unseen");
  const listed = ({ conversations: { list } }: Folkmoot) =>
    list.map((one) => [one.unread, one.mentions, one.mentionsAll, one.threadMentions]).join();
  const shows = (counts: string) => eventually(() => [bob, phone].every((client) => listed(client) === counts), counts);
  const mentions = [idOf(bob)];
  const [first, second] = [await anns.send("one", { mentions }).done, await anns.send("two", { mentions }).done];
  const forAll = await anns.send("all", { mentionsAll: true }).done;
  const reply = await anns.send("reply", { thread: first, mentions }).done;
  await shows("3,2,1,1");
  bobs.markMentionsSeen([second]);
  assert.equal(listed(bob), "3,1,1,1", "a mention after the read position");

  await bobs.send("in the thread", { thread: first }).done;
  const own = await bobs.send("in the group").done;
  await shows("0,1,1,1");
  const items = (await phone.inbox()).items.flatMap(({ seq, unread }) => (unread > 0 ? [seq] : []));
  assert.deepEqual(items, [reply, first]);
  bobs.markMentionsSeen([forAll, reply]);
  await shows("0,1,0,0");
  await eventually(() => bobs.readTo === own, "the cursor at his message");
  await bobs.markRead();
  await shows("0,0,0,0");
});

test("all devices count the messages from a mark as unread on", async () => {
  const { anns, bobs } = await pair("marks");
  const phone = await node.connect("bob of marks");
  await anns.send("before").done;
  const marked = await anns.send("marked").done;
  await anns.send("in a thread", { thread: marked }).done;
  await anns.moderation.recall(await anns.send("recalled").done);
  await bobs.send("own").done;
  await bobs.hide([await bobs.send("own and deleted").done]);
  await anns.send("after").done;
  await bobs.setOwn({ markedUnread: true, unreadFrom: marked });
  await eventually(() => phone.conversations.list[0]?.markedCount === 2, "the count");
  await anns.send("new").done;
  await eventually(() => phone.conversations.list[0]?.markedCount === 3, "the new message");
  await bobs.setOwn({ markedUnread: false });
  await eventually(() => phone.conversations.list[0]?.markedCount === undefined, "the end of the mark");
});

test("all devices know which thread is read, a recall clears the other, and an unfollowed one stays silent", async () => {
  const { bob, anns, bobs } = await pair("devices");
  const phone = await node.connect("bob of devices");
  const [first, second] = [await bobs.send("one").done, await bobs.send("two").done];
  assert.equal(unreadRoots(bobs), "");
  const reply = await anns.send("about one", { thread: first }).done;
  await anns.send("about two", { thread: second, mentions: [idOf(bob)] }).done;
  await eventually(() => counts(phone, bobs) === "0,2,1" && unreadRoots(bobs) === `${first},${second}`, "both threads");
  assert.deepEqual(bobs.view.get(first)?.repliers, [anns.me]);

  await bobs.threads.markRead(second);
  await bobs.send("in the group").done;
  await eventually(() => counts(phone, bobs) === "0,1,0", "only the other thread on the phone");
  await anns.moderation.recall(reply);
  await eventually(() => counts(phone, bobs) === "0,0,0" && unreadRoots(bobs) === "", "the recall");

  await bobs.threads.follow(first, false);
  await anns.send("more about one", { thread: first }).done;
  await anns.send("more about two", { thread: second }).done;
  await eventually(() => unreadRoots(bobs) === `${second}`, "only the followed thread");
  await anns.send("for all", { thread: first, alsoInGroup: true }).done;
  await eventually(() => counts(phone, bobs) === "1,1,0", "a reply that counts in the group");
  await bobs.threads.markAllRead();
  await eventually(() => counts(phone, bobs) === "1,0,0", "that all threads are read");
});

test("two devices mark different threads without a connection, and send the marks after a restart", async (t) => {
  const { bob, anns, bobs } = await pair("offline");
  const roots = [await bobs.send("one").done, await bobs.send("two").done, await bobs.send("three").done];
  let last = 0;
  for (const thread of roots) last = await anns.send("yes", { thread }).done;
  await eventually(() => counts(bob, bobs) === "0,3,0", "three threads");
  const phone = new Phone();
  const ends: (() => Promise<void>)[] = [];
  t.after(() => Promise.all(ends.map((end) => end())).then(() => phone.remove()));
  const start = (file: string, token: () => Promise<string>) => {
    const store = new SqliteStore(() => phone.expoSqlite(file));
    const client = node.client({ store, token });
    const end = async (): Promise<void> => {
      client.close();
      await store.close();
    };
    ends.push(end);
    return { client, store, end };
  };
  for (const root of roots.slice(0, 2)) {
    const { client, store, end } = start(`${root}.db`, () => Promise.reject(new Error("no network")));
    const refused = assert.rejects(client.group(bobs.id).threads.markRead(root, last), { name: "closed" });
    await eventually(async () => (await store.unsent()).length === 1, "the stored mark");
    await end();
    await refused;
  }
  const stores = roots.slice(0, 2).map((root) => start(`${root}.db`, () => node.token("bob of offline")).store);
  await eventually(
    () => unreadRoots(bobs) === `${roots[2]}`,
    "both marks, although neither device has opened the group",
  );
  for (const store of stores) await eventually(async () => (await store.unsent()).length === 0, "an empty store");
});

test("the inbox has a mention, an answer and a thread, until each is read or the user leaves", async (t) => {
  const { ann, bob, anns, bobs } = await pair("inbox");
  const question = await anns.send("Friday?").done;
  await bobs.send("hello", { mentions: [idOf(ann)] }).done;
  const answer = await bobs.send("yes", { replyTo: question }).done;
  const reply = await bobs.send("but", { thread: question }).done;
  await anns.moderation.recall(question);
  let state: InboxState = {};
  t.after(watchInbox(ann, (now) => (state = now)));
  const shown = () => state.page?.items.map(({ kind, message, unread }) => `${kind} ${message?.text} ${unread}`).join();
  await eventually(() => shown() === "thread but 1,answer yes 1,mention hello 1", "three items");
  assert.equal(state.page?.items[0]?.first?.recalled, true);
  await anns.threads.markRead(question, reply);
  await eventually(() => shown() === "thread but 0,answer yes 1,mention hello 1", "the read thread");
  await anns.markRead(answer);
  const unread = (await ann.inbox()).items.map((item) => item.unread);
  assert.deepEqual(unread, [0, 0, 0], "the node accepts a read position before the group's home has it");
  await eventually(() => shown() === "thread but 0,answer yes 0,mention hello 0", "the read messages");

  const root = await bobs.send("mine").done;
  await anns.send("before he leaves", { thread: root }).done;
  await eventually(() => counts(bob, bobs) === "0,1,0", "his thread");
  await bob.leaveGroup(bobs.id);
  await eventually(async () => (await bob.inbox()).items.length === 0, "an empty inbox");
  await anns.send("while he is away", { thread: root }).done;
  const again = await bob.joinGroup(anns.id, "bob");
  const newest = await anns.send("welcome back", { thread: root, mentions: [idOf(bob)] }).done;
  await eventually(() => again.threads.followed.get(root)?.mention === newest, "the mention after his return");
  await again.threads.markRead(root, newest);
  await eventually(() => counts(bob, again) === "0,0,0", "that nothing stays unread");
});

test("a forwarded message keeps its first author, a mark as unread its message, and a time finds its entry", async () => {
  const { bob, anns, bobs } = await pair("ways");
  const seq = await anns.send("tea").done;
  await eventually(() => bobs.view.get(seq) !== undefined, "the message");
  const forward = async (message: Parameters<Group["forward"]>[0]) => {
    const [copy] = await bobs.forward(message, bobs);
    const at = (await copy?.done) ?? 0;
    return { at, from: (await bobs.message(at))?.forwardedFrom };
  };
  const named = await forward({ seq, author: "Ann" });
  const [again, unnamed] = [await forward({ seq: named.at, author: "Bob" }), await forward(named.at)];
  assert.deepEqual([named.from, again.from, unnamed.from], ["Ann", "Ann", undefined]);
  await bobs.setOwn({ markedUnread: true, unreadFrom: seq });
  await eventually(() => bob.conversations.list[0]?.unreadFrom === seq, "the mark");
  assert.deepEqual([await bobs.seqAt(0), await bobs.seqAt(Date.now() + 86_400_000)], [1, unnamed.at]);
});

test("the list knows an empty group, and leads to a further reply in an unread thread", async () => {
  const { bob, anns, bobs } = await pair("further");
  const listed = () => bob.conversations.list.find(({ group }) => group === bobs.id);
  await eventually(() => listed()?.isEmpty === true, "the empty group");
  const root = await bobs.send("question").done;
  await bobs.hide([root]);
  bob.closeGroup(bobs.id);
  const first = await anns.send("one", { thread: root }).done;
  await eventually(() => listed()?.headSeq === first, "the first reply");
  assert.deepEqual([listed()?.last, listed()?.isEmpty], [undefined, false]);
  await anns.send("elsewhere").done;
  assert.deepEqual(await readNewReplies(bob, bobs.id, first), []);
  const second = await anns.send("two", { thread: root }).done;
  await eventually(() => listed()?.headSeq === second, "the second reply");
  assert.deepEqual(await readNewReplies(bob, bobs.id, first), [{ sender: anns.me, thread: root }]);

  await bobs.queueReaction(second, "👍"); // its group is closed
  await eventually(() => anns.view.get(second)?.reactions.length === 1, "the reaction");
});
