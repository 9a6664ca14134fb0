/** Reports, the notices of moderators, refused words, frozen groups and erased people with a real node. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import test, { after, before } from "node:test";
import { create, toBinary } from "@bufbuild/protobuf";
import type { Folkmoot } from "../src/client.ts";
import { readEntry } from "../src/entry.ts";
import { SendSchema } from "../src/gen/folkmoot/v1/client_pb.ts";
import { ContentSchema, Kind } from "../src/gen/folkmoot/v1/entry_pb.ts";
import { groupIdBytes, newClientMsgId } from "../src/ids.ts";
import type { ReportReason } from "../src/moderator_notice.ts";
import { SqliteStore } from "../src/store/sqlite.ts";
import { eventually } from "./support/harness.ts";
import { Phone } from "./support/phone.ts";
import { idOf, RealNode } from "./support/real_node.ts";

let node: RealNode;
const phone = new Phone();
const succeeds = (call: Promise<unknown>): Promise<boolean> => call.then(() => true).catch(() => false);

before(async () => {
  node = await RealNode.start({ flags: ["--sends-per-second=10000", "--sends-burst=10000"] });
  // A new cluster learns it after some seconds.
  const list = { name: "ads", action: "refuse", words: ["casino"], message: "No ads, please" };
  await eventually(() => succeeds(node.post("/v1/word-lists", list)), "the word list");
});
after(async () => {
  await node.stop();
  phone.remove();
});

/** Ann's group, with a message of Bob. */
async function chat(name: string) {
  const [ann, bob] = await Promise.all([node.connect(`ann-${name}`), node.connect(`bob-${name}`)]);
  const tea = await ann.createGroup({ name, nick: "Ann", open: true });
  await eventually(() => succeeds(node.post(`/v1/groups/${tea.id}/freeze`, { frozen: false })), "the new rules");
  const bobs = await bob.joinGroup(tea.id, "Bobolink");
  return { ann, bob, tea, bobs, group: tea.id, seq: await bobs.send("buy now").done };
}

/** Runs the app on a phone. Without a token, it stays offline. */
async function onPhone(
  file: string,
  token: string | undefined,
  use: (client: Folkmoot, store: SqliteStore) => Promise<void>,
) {
  const store = new SqliteStore(() => phone.expoSqlite(file));
  const client = node.client({
    platform: phone.platform,
    store,
    token: token ?? (() => Promise.reject(new Error("offline"))),
  });
  try {
    await use(client, store);
  } finally {
    client.close();
    await store.written;
    await store.close();
  }
}

async function caseOf(group: string, seq: number) {
  const headers = { authorization: `Bearer ${node.keyOf("admin")}` };
  const response = await fetch(`http://${node.admin}/v1/cases/${group}/${seq}`, { headers });
  return (await response.json()) as {
    open: boolean;
    allowed: string[];
    decisions: { until_ms: number | null }[];
    reasons: object;
    quote: string;
    comments: { text: string }[];
    answer?: { text: string };
  };
}

async function noticeOf({ reports }: Folkmoot, at = 0) {
  await eventually(() => reports.notices.length > at, "the notice");
  return reports.notices[at] ?? assert.fail();
}

test("reporter and author learn the decision, and the banned author answers once", async () => {
  const { ann, bob, group, seq } = await chat("ban");
  for (let times = 0; times < 2; times++) await ann.reports.send({ group, seq }, "harassment", "a casino again");
  await assert.rejects(ann.reports.send({ group, seq }, "spam", "and pills"), { name: "already_exists" });
  const { reasons, comments } = await caseOf(group, seq);
  assert.deepEqual([reasons, comments[0]?.text], [{ harassment: 1 }, "a casino again"]);
  await node.post(`/v1/cases/${group}/${seq}/decide`, { decision: "ban", seconds: 3_600, reason: "Be kind" });

  const thanks = await noticeOf(ann);
  assert.deepEqual([thanks.decision, thanks.isAuthor, thanks.text, thanks.reason], ["acted", false, "", undefined]);
  await assert.rejects(ann.reports.answer(thanks.id, "harder"), { name: "forbidden" });
  await ann.reports.markSeen(thanks.id);
  await eventually(() => ann.reports.notices[0]?.seen === true, "the mark");

  const { id, time, until, endsAt = 0, ...told } = await noticeOf(bob);
  assert.ok(time < endsAt && endsAt < until);
  assert.deepEqual(told, {
    about: "message",
    group,
    seq,
    name: "ban",
    text: "Be kind",
    decision: "ban",
    reason: "harassment",
    isAuthor: true,
    mayAnswer: true,
    seen: false,
  });
  const laptop = await node.connect("bob-ban");
  assert.equal((await noticeOf(laptop)).id, id);
  await assert.rejects(bob.reports.answer(id, " "), { name: "invalid" });
  await bob.reports.answer(id, "It was a joke");
  await eventually(() => laptop.reports.notices[0]?.mayAnswer === false, "the answer on the other device");
  await assert.rejects(laptop.reports.answer(id, "Really"), { name: "forbidden" });
  const { open, answer } = await caseOf(group, seq);
  assert.deepEqual([open, answer?.text], [true, "It was a joke"]);
});

test("a store has the notices offline, and repairs those that an older version has kept", async () => {
  const { ann, bob } = await chat("person");
  const [user, token] = [idOf(bob), await node.token("ann-person")];
  await ann.reports.send({ user }, "other");
  await node.post(`/v1/cases/s${user.slice(1)}/0/decide`, { decision: "dismiss" });
  const notice = await noticeOf(ann);
  assert.deepEqual([notice.about, notice.user, notice.group, notice.decision], ["person", user, undefined, "dismiss"]);
  const hasIt = async (client: Folkmoot) => assert.deepEqual(await noticeOf(client), notice);
  await onPhone("notices", token, hasIt);
  await onPhone("notices", undefined, async (client, store) => {
    await hasIt(client);
    await store.keepList("own", `${await store.list("own")}`.replace('"moderatorNotices"', '"notices"'));
  });
  await onPhone("notices", token, hasIt);
});

test("a wrong report says why, and a long quote is cut between characters", async () => {
  const { ann, bob, bobs, group, seq } = await chat("input");
  const { reports } = ann;
  await assert.rejects(reports.send({ group, seq }, "rude" as ReportReason), /one of: spam/);
  for (const unsent of [0, -1, undefined])
    await assert.rejects(reports.send({ group, seq: unsent as number }, "spam"), /its seq/);
  await assert.rejects(reports.send({ group, seq }, "spam", "x".repeat(2_000_000)), { name: "too_large" });
  await assert.rejects(reports.send({ group, seq: seq + 50 }, "spam"), { name: "target_not_found" });
  await assert.rejects(bob.reports.send({ group, seq }, "spam"), { name: "invalid" });
  await assert.rejects((await node.connect("stranger")).reports.send({ group, seq }, "spam"), { name: "not_found" });
  await bobs.moderation.recall(seq);
  await reports.send({ group, seq, quote: "🫖".repeat(5_000) }, "spam", "🫖".repeat(300));
  assert.equal((await caseOf(group, seq)).quote, "🫖".repeat(4_000));
});

test("the sender sees why a word or a frozen group stops a message", async () => {
  const { bob, tea, bobs, group } = await chat("freeze");
  const [refused, next] = [bobs.send("CASINO"), bobs.send("sorry")];
  await next.done;
  assert.deepEqual(
    [refused.state, refused.error?.name, refused.error?.message],
    ["failed", "forbidden", "No ads, please"],
  );

  let { frozen } = await bobs.settings();
  assert.equal(frozen, false);
  bobs.on("settings", (settings) => ({ frozen } = settings));
  await bob.reports.send({ group }, "illegal");
  await node.post(`/v1/cases/${group}/0/decide`, { decision: "freeze" });
  await eventually(() => frozen === true, "the freeze");
  assert.equal((await noticeOf(bob)).about, "group");
  const stopped = tea.send("hello?");
  await assert.rejects(stopped.done, /frozen/);
  await node.post(`/v1/groups/${group}/freeze`, { frozen: false });
  await eventually(() => frozen === false, "its end");
  tea.retry(stopped);
  await stopped.done;
});

test("the name of an erased person leaves the view, the list and the store of a phone that was off", async () => {
  const { ann, bob, tea, bobs, group, seq } = await chat("erase");
  const [user, token] = [idOf(bob), await node.token("ann-erase")];
  const stays = await tea.send("welcome").done;
  await bobs.editText(seq, "buy later");
  const last = await bobs.moderation.recall(await bobs.send("oops").done);
  const names = (value: unknown) =>
    JSON.stringify(value, (_, field) => (typeof field === "bigint" ? 0 : field)).includes("Bobolink");
  const shows = (client: Folkmoot) => names([client.group(group).view.messages, client.conversations.list]);
  const isOnDisk = () =>
    readdirSync(phone.folder).some(
      (file) => file.startsWith("erase") && readFileSync(phone.file(file)).includes("Bobolink"),
    );
  await onPhone("erase", token, (client) =>
    eventually(() => shows(client) && client.group(group).entries.at(-1)?.seq === last, "the name"),
  );
  assert.ok(shows(ann) && isOnDisk());
  const { conversations } = await node.connect("ann-erase");
  await eventually(() => names(conversations.list), "the last line of a group that is not open");

  const states: string[] = [];
  bob.on("state", (state) => states.push(state));
  await node.post(`/v1/people/${user}/erase`, { all_groups: false });
  await eventually(() => bob.state === "refused", "the end of the session");
  assert.deepEqual(states, ["refused"], "another attempt could make a new account");
  await eventually(() => !names(tea.view.messages), "the view without the name");
  await eventually(() => !names(ann.conversations.list), "the list without it");
  await eventually(() => !tea.members.has(user), "the leave");
  assert.equal((await ann.people.details([user])).get(user)?.erased, true);
  await assert.rejects(ann.people.ask(user), /no such user/);
  await eventually(() => !names(conversations.list), "that line without the name");
  const end = await tea.send("goodbye").done;
  for (const file of ["erase", "new"]) {
    await onPhone(file, token, async (client, store) => {
      const { view } = client.group(group);
      await eventually(() => client.conversations.list[0]?.last?.seq === end, "the new last line");
      await eventually(() => view.get(end) !== undefined && !shows(client), `the log on the phone ${file}`);
      assert.deepEqual([view.get(seq)?.recalled, view.get(stays)?.text], [true, "welcome"]);
      await store.written;
      const stored = (await store.page(group, undefined, end)).map(readEntry);
      assert.deepEqual([stored.length, names(stored)], [end, false]);
    });
  }
  assert.ok(!isOnDisk());
});

test("a list drops the last line of a spammer whose recalls fill more than a page", async () => {
  const { ann, bob, group } = await chat("sweep");
  ann.closeGroup(group);
  const send = (n: number) => {
    const body = toBinary(ContentSchema, create(ContentSchema, { text: `spam ${n}` }));
    const clientMsgId = newClientMsgId(bob.welcome?.stamp ?? 0n);
    return bob.request(
      {
        case: "send",
        value: create(SendSchema, { group: groupIdBytes(group), kind: Kind.MESSAGE, clientMsgId, body }),
      },
      "sent",
    );
  };
  for (let round = 0; round < 11; round++) await Promise.all(Array.from({ length: 50 }, (_, n) => send(n)));
  const token = await node.token("ann-sweep");
  const showsSpam = ({ conversations }: Folkmoot) => conversations.list[0]?.last?.text.startsWith("spam") === true;
  await onPhone("sweep", token, (client) => eventually(() => showsSpam(client), "the spam"));
  await node.post(`/v1/people/${idOf(bob)}/sweep`, { seconds: null });
  await eventually(
    () => bob.group(group).view.messages.at(-1)?.recalled === true && (bob.group(group).tip?.seq ?? 0) > 1_100,
    "the sweep",
  );
  await onPhone("sweep", token, (client) =>
    eventually(() => client.conversations.loaded && !showsSpam(client), "the list without it"),
  );
});

test("a second report says that it is not kept, also for an edit and in a closed case", async () => {
  const { ann, bobs, group, seq } = await chat("twice");
  const edit = await bobs.moderation.edit(seq, "buy today");
  await ann.reports.send({ group, seq }, "spam", "pills");
  await assert.rejects(ann.reports.send({ group, seq: edit }, "spam", "and more"), { name: "already_exists" });
  await node.post(`/v1/cases/${group}/${seq}/decide`, { decision: "dismiss" });
  await assert.rejects(ann.reports.send({ group, seq }, "spam", "look again"), { name: "already_exists" });
  assert.equal((await caseOf(group, seq)).open, false);
});

test("a short ban does not end a longer one, until that is lifted", async () => {
  const { ann, bobs, group, seq } = await chat("long");
  const second = await bobs.send("buy more").done;
  for (const one of [seq, second]) await ann.reports.send({ group, seq: one }, "spam");
  const ban = (one: number, seconds?: number) =>
    node.post(`/v1/cases/${group}/${one}/decide`, { decision: "ban", seconds });
  const endsOfSecond = async () => (await caseOf(group, second)).decisions.map((decision) => decision.until_ms);
  await ban(seq);
  for (let times = 0; times < 2; times++) await ban(second, 3_600);
  assert.deepEqual(await endsOfSecond(), [null, null]);
  await node.post(`/v1/cases/${group}/${second}/decide`, { decision: "lift" });
  await ban(second, 3_600);
  assert.equal((await endsOfSecond()).filter((end) => end !== null).length, 1);
});

test("a case offers no mute for somebody who has left", async () => {
  const { ann, bob, group, seq } = await chat("left");
  await ann.reports.send({ group, seq }, "spam");
  assert.ok((await caseOf(group, seq)).allowed.includes("mute"));
  await bob.leaveGroup(group);
  await eventually(async () => !(await caseOf(group, seq)).allowed.includes("mute"), "the case without a mute");
});
