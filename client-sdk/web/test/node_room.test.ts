/** A viewer of a large group on a real node: its requests, and the row of the list that it computes. */
import assert from "node:assert/strict";
import test, { after, before } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { fromBinary } from "@bufbuild/protobuf";
import type { Folkmoot } from "../src/client.ts";
import { type Conversation, Conversations } from "../src/conversations.ts";
import { ClientFrameSchema } from "../src/gen/folkmoot/v1/client_pb.ts";
import { Role } from "../src/gen/folkmoot/v1/entry_pb.ts";
import type { Group } from "../src/group.ts";
import { Own } from "../src/own.ts";
import { Scheduled } from "../src/scheduled.ts";
import type { Session, Socket } from "../src/session.ts";
import { eventually, range } from "./support/harness.ts";
import { idOf, RealNode } from "./support/real_node.ts";
import { forEach, HIGH_LIMITS } from "./support/tickets.ts";

let node: RealNode;
let key: string;
before(async () => {
  node = await RealNode.start({ flags: HIGH_LIMITS });
  key = await node.key("users", "groups");
});
after(() => node.stop());

async function post(route: string, value: object): Promise<void> {
  const headers = { authorization: `Bearer ${key}`, "content-type": "application/json" };
  const request = { method: "POST", headers, body: JSON.stringify(value) };
  await eventually(async () => {
    const answer = await fetch(`http://${node.local}/v1/${route}`, request);
    const text = await answer.text();
    assert.ok(answer.ok || answer.status === 429 || answer.status === 503, text);
    return answer.ok;
  }, route);
}

/** An open group with this many further members. */
async function roomOf(owner: Folkmoot, members: number): Promise<Group> {
  const group = await owner.createGroup({ name: "Room", nick: "host", open: true, threadsApart: true });
  for (let from = 1; from <= members; from += 100) {
    const subs = range(from, Math.min(members, from + 99)).map((n) => `member${n}`);
    await forEach(subs, (sub) => post("users", { sub }));
    await post(`groups/${group.id}/members`, { members: subs.map((sub) => `sub:${sub}`) });
  }
  return group;
}

async function viewerOf(subject: string) {
  const requests: string[] = [];
  const sockets: Socket[] = [];
  class WebSocket extends node.WebSocket {
    override send(data: Uint8Array): void {
      const name = fromBinary(ClientFrameSchema, data).request.case ?? "";
      if (name === "hello") sockets.push(this);
      if (name !== "ping") requests.push(name);
      super.send(data);
    }
  }
  const client = node.client({ token: await node.token(subject), WebSocket, random: () => 0 });
  client.people.contacts.get("");
  const { conversations } = client;
  await client.ready;
  return {
    client,
    row: () => conversations.list[0],
    /** The requests since the last call. */
    asked: () => requests.splice(0).sort(),
    cut: () => sockets.at(-1)?.close(),
  };
}

/** The row of a list that has no open group. */
async function serversRow(client: Folkmoot): Promise<Conversation | undefined> {
  const session = { request: client.request.bind(client), welcome: client.welcome } as Session;
  const list = new Conversations(() => session, undefined, new Own(undefined, () => {}));
  await list.whenLoaded();
  return list.list[0];
}

test("a viewer arrives with at most 8 requests, answers messages with read marks, and returns with at most 4", async () => {
  const owner = await node.connect("ann");
  const host = await roomOf(owner, 210);
  await Promise.all(range(1, 60).map((n) => host.send(`earlier ${n}`).done));
  const { client, row, asked, cut } = await viewerOf("bob");
  const group = await client.joinGroup(host.id, "bob");
  const { view, threads } = group;
  assert.equal(threads.followed.size, 0);
  const cached = { cached: true };
  await Promise.all([group.settings(cached), new Scheduled(client, group.id).list(cached), client.inbox(cached)]);
  const reads = async (seq: number) => {
    await eventually(() => view.get(seq) !== undefined && row()?.headSeq === seq, "the message and its row");
    group.markSeen();
    await group.flush();
  };
  await reads(await host.send("welcome").done);
  assert.match(asked().join(" "), /^activate hello history listGroups (listGroups )?markRead send$/);
  assert.deepEqual([...group.members.keys()].sort(), [idOf(owner), idOf(client)].sort());
  assert.deepEqual(
    [client.people.own?.name, client.people.hasFaces],
    [(await owner.people.get([idOf(client)])).get(idOf(client)), true],
  );

  await owner.people.setCard({ name: "Ann Smith" });
  await reads(await host.send("news").done);
  await eventually(() => client.people.face(idOf(owner))?.name === "Ann Smith", "the face");
  assert.deepEqual(asked(), ["markRead"]);

  cut();
  await reads(await host.send("missed").done);
  assert.match(asked().join(" "), /^hello (history )?listGroups markRead$/);

  const seq = await host.send("last").done;
  await eventually(() => group.tip?.seq === seq, "the last message");
  group.markSeen();
  client.close();
  const isRead = async () => (await host.refreshCursors([group.me ?? ""])).get(group.me ?? "")?.seq === seq;
  await eventually(isRead, "the mark before the Goodbye");
});

test("the row that the client computes is that of the server", async () => {
  const [owner, device] = await Promise.all([node.connect("cy"), node.connect("di")]);
  const host = await roomOf(owner, 25);
  const me = idOf(device);
  await host.moderation.add(me, "di");
  const say = (text: string, options = {}) => host.send(text, options).done;
  const unloaded = await say("not loaded", { mentions: [me] });
  await Promise.all(range(1, 60).map((n) => say(`earlier ${n}`)));
  await eventually(async () => (await serversRow(device))?.unread === 61, "the listed group");
  const { client, row, asked } = await viewerOf("di");
  const group = client.group(host.id);
  /** Returns how often the client has asked for the row. */
  const check = async (what: string, expected: Partial<Conversation>): Promise<number> => {
    let wanted: object | undefined;
    const isSame = async () => {
      // The client does not compute the number of members.
      wanted = { ...(await serversRow(device)), memberCount: row()?.memberCount };
      return isDeepStrictEqual(row(), wanted) && isDeepStrictEqual(wanted, { ...wanted, ...expected });
    };
    await eventually(isSame, what).catch(() =>
      assert.deepEqual([row(), wanted], [wanted, { ...wanted, ...expected }], what),
    );
    return asked().filter((request) => request === "listGroups").length;
  };
  /** The server reports each change of the user's own mentions, and the client then asks. */
  const checkMention = async (what: string, expected: Partial<Conversation>): Promise<void> => {
    await eventually(() => asked().includes("listGroups"), `the request after ${what}`);
    await check(what, expected);
  };
  await eventually(() => group.tip !== undefined, "the first page");
  await check("the arrival", { unread: 61, mentions: 1 });

  // The user has not read the messages before the timeline.
  await host.moderation.recall(await say("recalled", { mentionsAll: true }));
  const named = await say("for di", { mentions: [me] });
  await checkMention("a mention", { unread: 62, mentions: 2 });
  const forAll = await say("for all", { mentionsAll: true });
  await say("a reply", { thread: named });
  await host.editText(await say("typo"), "€".repeat(100));
  await (await node.connect("ed")).joinGroup(host.id, "ed");
  await host.set({ name: "Hall" });
  await host.setData({ floor: 2 });
  const pushed = { name: "Hall", data: { floor: 2 } };
  assert.equal(await check("new entries", { ...pushed, unread: 64, mentions: 2, mentionsAll: 1 }), 0);
  assert.equal(row()?.last?.text, "€".repeat(66));

  await host.moderation.recall(unloaded);
  assert.equal(await check("a recall before the timeline", { unread: 63, mentions: 1 }), 1);

  group.markSeen(named);
  assert.deepEqual([row()?.unread, row()?.mentions, row()?.mentionsAll], [2, 0, 1]);
  await checkMention("a read mention", { mentions: 0 });
  await host.editText(forAll, "for nobody", { removesMentionOfAll: true });
  await host.moderation.recall(await say("the last line"));
  // The edge that took the mark reports it too.
  assert.ok((await check("a mark and a recalled last line", { unread: 2, mentionsAll: 0 })) <= 1);
  assert.equal(row()?.last?.recalled, true);

  await group.hide([await say("hidden")]);
  await host.moderation.setRole(me, Role.ADMIN);
  await host.set({ open: false });
  await (await node.connect("flo")).joinBy(await host.invites.link({ approval: true }));
  assert.equal(await check("a hidden message and an applicant", { unread: 2, applicants: 1 }), 0);

  const timer = await say("gone soon", { keepFor: 1_000 });
  await eventually(() => group.tip?.seq === timer, "the message with a timer");
  group.markSeen();
  await eventually(() => group.entries.at(-1)?.seq !== timer, "its end");
  assert.equal(await check("the line before an expired one", { unread: 0 }), 0);

  const own = await group.send("mine").done;
  await say("an answer", { replyTo: own });
  await checkMention("an answer", { unread: 1, mentions: 1 });

  // The server reports these two, and the client asks.
  await say("in my thread", { thread: own });
  await host.editText(forAll, "for di now", { mentions: [me] });
  await check("a thread and a mention in a read message", { unread: 1, mentions: 2, threads: 1 });
  group.markSeen();
  await check("all is read", { unread: 0, mentions: 0 });

  await client.leaveGroup(host.id);
  await eventually(() => row() === undefined, "the end of the row");
});
