/** The hooks in React's strict mode, against a real node. */
import assert from "node:assert/strict";
import test, { after, before, type TestContext } from "node:test";
import { BrowserStore, type Folkmoot } from "@folkmoot/client";
import { StrictMode } from "react";
import { act, create } from "react-test-renderer";
import { eventually } from "../../web/test/support/harness.ts";
import { RealNode, idOf } from "../../web/test/support/real_node.ts";
import {
  FolkmootProvider, useConnection, useConversations, useConversationsLoaded, useDraft, useInbox, useMembers, useThreads, useTimeline,
  useBlocked, useConnect, useCounts, useModeratorNotices, useUploadProgress, useViewers, type Timeline,
} from "../src/index.ts";
import { OpenGroups } from "../src/open_groups.ts";

let node: RealNode;
before(async () => (node = await RealNode.start()));
after(() => node.stop());

const texts = ({ messages }: Timeline): string => messages.filter(({ kind }) => kind === "message").map(({ text }) => text).join();

/** Mounts a component that calls `hook`. `current` is what its last render got. */
async function mount<T>(t: TestContext, client: Folkmoot, hook: () => T, keepOpenMs?: number) {
  let current: T | undefined;
  const Probe = ({ use }: { use: () => T }): null => ((current = use()), null);
  const tree = (client: Folkmoot, use: () => T) => (
    <StrictMode><FolkmootProvider client={client} keepOpenMs={keepOpenMs}><Probe use={use} /></FolkmootProvider></StrictMode>
  );
  const root = create(tree(client, hook));
  t.after(() => root.unmount());
  await eventually(() => current !== undefined, "the first render");
  return {
    get current(): T {
      return current as T;
    },
    update: (client: Folkmoot, use: () => T) => root.update(tree(client, use)),
    unmount: () => root.unmount(),
  };
}

test("the connection and the conversations follow the client, and another user's client replaces them", async (t) => {
  const id = await node.createGroup("tea", "ann");
  let signIn!: (token: string) => void;
  const token = new Promise<string>((resolve) => (signIn = resolve));
  const hook = () => ({ ...useConnection(), list: useConversations(), loaded: useConversationsLoaded() });
  const screen = await mount(t, node.client({ token: () => token }), hook);
  assert.deepEqual({ ...screen.current }, { state: "connecting", error: undefined, list: [], loaded: false });
  signIn(await node.token("ann"));
  await eventually(() => screen.current.state === "online" && screen.current.loaded, "the list");
  await (await (await node.connect("bob")).joinGroup(id, "bob")).send("hello").done;
  await eventually(() => screen.current.list[0]?.last?.text === "hello" && screen.current.list[0].unread === 1, "the last line");
  screen.update(node.client({ token: "wrong" }), hook);
  await eventually(() => screen.current.state === "refused", "the refusal");
  assert.deepEqual([screen.current.list, screen.current.error?.temporary], [[], false]);
});

test("a limit loads only the newest conversations, and a higher one loads more", async (t) => {
  const writer = await node.connect("seller");
  for (const name of ["old", "new"]) await (await writer.createGroup({ name, nick: "seller" })).send("paid").done;
  await eventually(async () => (await writer.groups()).length === 2, "both conversations");
  const client = await node.connect("seller");
  const names = (limit: number) => () => useConversations({ limit }).map(({ name }) => name).join();
  const screen = await mount(t, client, names(1));
  await eventually(() => screen.current === "new", "the newest conversation");
  screen.update(client, names(2));
  await eventually(() => screen.current === "new,old", "the older conversation");
});

test("a file, a red packet and a text leave in the order of writing, and the upload shows its progress", async (t) => {
  const id = await node.createGroup("files", "flo");
  const client = node.client({ urls: [`ws://${node.local}/v1/ws`], token: () => node.token("flo") });
  const file = new File(["seven teapots"], "order.txt");
  const upload = client.media(id).upload(file);
  const screen = await mount(t, client, () => ({ ...useTimeline(id), sent: useUploadProgress(upload) }));
  const { post } = screen.current;
  await Promise.all([{ files: [upload] }, { packet: { cents: 100, shares: 1 } }, { text: "after" }].map((one) => post(one).done));
  await eventually(() => screen.current.messages.at(-1)?.text === "after" && screen.current.sent === file.size, "the messages");
  const shown = screen.current.messages.slice(-3).map(({ attachments, packet, text }) => attachments[0]?.name ?? packet?.cents ?? text);
  assert.deepEqual(shown, ["order.txt", 100, "after"]);
});

test("a timeline shows unsent, new and edited messages, keeps unchanged ones, and follows its id", async (t) => {
  const [id, other] = [await node.createGroup("one", "cy"), await node.createGroup("other", "cy")];
  let signIn!: (token: string) => void;
  const token = new Promise<string>((resolve) => (signIn = resolve));
  const client = node.client({ token: () => token });
  const screen = await mount(t, client, () => ({ ...useTimeline(id), members: useMembers(id) }));
  const { send } = screen.current;
  send("first");
  await eventually(() => screen.current.unsent[0]?.state === "sending", "the unsent message");
  signIn(await node.token("cy"));
  await eventually(() => texts(screen.current) === "first" && screen.current.unsent.length === 0 && screen.current.complete, "the message");
  const [first, members] = [screen.current.messages.at(-1), screen.current.members];

  const di = await node.connect("di");
  const theirs = await di.joinGroup(id, "di");
  await theirs.moderation.edit(await theirs.send("secnd").done, "second");
  await eventually(() => texts(screen.current) === "first,second" && screen.current.members.has(idOf(di)), "the edit and the member");
  assert.ok(screen.current.messages.includes(first!) && screen.current.send === send && !members.has(idOf(di)));
  screen.current.markSeen();
  assert.equal(screen.current.group.unread, 0);

  const banned = await mount(t, di, () => useTimeline(id));
  await screen.current.group.moderation.ban(idOf(di));
  await eventually(() => banned.current.lost !== undefined, "the ban");

  await client.group(other).send("elsewhere").done;
  screen.update(client, () => ({ ...useTimeline(other), members: useMembers(other) }));
  await eventually(() => texts(screen.current) === "elsewhere", "the other group");
});

test("a timeline waits for its id, tells a refusal from loading, and posts data", async (t) => {
  const id = await node.createGroup("ticket", "lea");
  const client = await node.connect("max");
  const hooks = (id?: string) => () => ({ ...useTimeline(id), others: [useMembers(id).size, useThreads(id).size, useDraft(id)[0]] });
  const screen = await mount(t, client, hooks());
  for (const { current } of [screen, await mount(t, client, hooks(""))]) {
    assert.deepEqual([current.group, current.messages, current.lost, current.others], [undefined, [], undefined, [0, 0, ""]]);
    assert.throws(() => current.send("too early"), /no group yet/);
    assert.equal(await current.loadOlder(), false);
  }
  screen.update(client, hooks("ticket 7"));
  await eventually(() => screen.current.lost?.name === "invalid", "the malformed id");
  screen.update(client, hooks(id));
  await eventually(() => screen.current.group !== undefined && screen.current.lost !== undefined, "the refusal");
  await client.joinGroup(id, "max");
  await eventually(() => screen.current.lost === undefined, "the end of the refusal");
  screen.current.post({ text: "Order 7", kind: "shop.order", data: { order: 7 } });
  await eventually(() => screen.current.messages.at(-1)?.data?.order === 7, "the data");
});

test("older messages load until the timeline is complete", async (t) => {
  const id = await node.createGroup("older", "ed");
  const client = node.client({ token: await node.token("ed"), maxEntries: 2 });
  const screen = await mount(t, client, () => useTimeline(id));
  for (const text of ["a", "b", "c"]) await screen.current.send(text).done;
  await eventually(() => texts(screen.current) === "c" && !screen.current.complete, "the newest messages");
  await screen.current.loadOlder();
  await eventually(() => texts(screen.current) === "a,b,c" && screen.current.complete, "all messages");
});

test("a reply shows in the threads and in the inbox until it is read", async (t) => {
  const [gus, hal] = [await node.connect("gus"), await node.connect("hal")];
  const group = await gus.createGroup({ name: "threads", nick: "gus", open: true });
  await eventually(() => group.set({ threadsApart: true }).then(async () => (await group.settings()).threadsApart === true, () => false), "the setting");
  const root = await group.send("tea?").done;
  const screen = await mount(t, gus, () => [useThreads(group.id).get(root)?.unread, useInbox().page?.items[0]?.unread].join());
  await (await hal.joinGroup(group.id, "hal")).send("yes", { thread: root }).done;
  await eventually(() => screen.current === "1,1", "the reply");
  await group.threads.markAllRead();
  await eventually(() => screen.current === "0,0", "the mark");
});

test("two components and another device share a draft", async (t) => {
  const id = await node.createGroup("drafts", "fay");
  const [here, there] = [await node.connect("fay"), await node.connect("fay")];
  const [writer, neighbour, device] = await Promise.all([here, here, there].map((client) => mount(t, client, () => useDraft(id))));
  writer?.current[1]("perhaps");
  await eventually(() => [writer, neighbour, device].every((screen) => screen?.current[0] === "perhaps"), "the draft everywhere");
});

test("a group closes after its last component, but not before it has sent everything", async (t) => {
  const id = await node.createGroup("closing", "gus");
  let signIn!: (token: string) => void;
  const token = new Promise<string>((resolve) => (signIn = resolve));
  const client = node.client({ token: () => token });
  const sender = await mount(t, client, () => useTimeline(id), 20);
  const outgoing = sender.current.send("waits");
  sender.unmount();
  await new Promise((resolve) => setTimeout(resolve, 100));
  const [first, second] = [await mount(t, client, () => useTimeline(id), 20), await mount(t, client, () => useTimeline(id), 20)];
  const { group } = first.current;
  assert.equal(group, sender.current.group);
  signIn(await node.token("gus"));
  await outgoing.done;

  first.unmount();
  await new Promise((resolve) => setTimeout(resolve, 100));
  await second.current.send("still open").done;
  await eventually(() => second.current.unsent.length === 0, "the message");
  second.unmount();
  await eventually(() => client.group(id) !== group, "the closed group");
});

test("a component gets the new group after its user has left and joined again", async (t) => {
  const id = await node.createGroup("again", "hal");
  const client = await node.connect("ida");
  await client.joinGroup(id, "ida");
  const screen = await mount(t, client, () => useTimeline(id));
  await screen.current.send("before").done;
  await client.leaveGroup(id);
  const group = await client.joinGroup(id, "ida");
  await eventually(() => screen.current.group === group, "the new group");
  await screen.current.send("back").done;
});

test("the timer of a closed group leaves its successor open", async () => {
  const client = await node.connect("jo");
  const id = await node.createGroup("successor", "jo");
  new OpenGroups(client, 1).open(id);
  client.closeGroup(id);
  const group = client.group(id);
  await new Promise((resolve) => setTimeout(resolve, 100));
  assert.ok(client.group(id) === group);
});

test("a group with an accepted message closes when the message has its result", async (t) => {
  const client = await node.connect("kim");
  const id = await node.createGroup("accepted", "kim");
  const group = new OpenGroups(client, 1).open(id);
  // One node commits at once.
  const outgoing = t.mock.getter(group, "outgoing", () => [{ state: "accepted" }]);
  await new Promise((resolve) => setTimeout(resolve, 100));
  assert.ok(client.group(id) === group);
  outgoing.mock.restore();
  await group.send("committed").done;
  await eventually(() => client.group(id) !== group, "the closed group");
});

test("blocks and the notices of moderators follow the user", async (t) => {
  const [lu, mo] = [await node.connect("lu"), await node.connect("mo")];
  const hook = () => ({ blocked: useBlocked(), notices: useModeratorNotices() });
  const screen = await mount(t, lu, hook);
  const group = await node.createGroup("reported", "lu");
  const seq = await (await mo.joinGroup(group, "mo")).send("buy now").done;
  await Promise.all([lu.reports.send({ group, seq }, "spam"), lu.people.block(idOf(mo), true)]);
  await node.post(`/v1/cases/${group}/${seq}/decide`, { decision: "remove" });
  await eventually(() => screen.current.blocked.has(idOf(mo)) && screen.current.notices[0]?.decision === "acted", "both");
  screen.update(mo, hook);
  await eventually(() => screen.current.blocked.size === 0 && screen.current.notices[0]?.decision === "remove", "those of the author");
});

test("a watcher sees the messages, viewers and counts of a live room, and then joins it", async (t) => {
  const [nia, oz] = [await node.connect("nia"), await node.connect("oz")];
  const room = await nia.createGroup({ name: "live", nick: "nia", open: true });
  await eventually(() => room.set({ watchable: true }).then(() => true, () => false), "the setting");
  await room.send("hello").done;
  // The first hook opens the group without the wish to watch.
  const hook = () => ({ viewers: useViewers(room.id), counts: useCounts(room.id), ...useTimeline(room.id, { watch: true, stayAtEnd: true }) });
  const screen = await mount(t, oz, hook);
  await eventually(() => screen.current.watching && texts(screen.current) === "hello" && screen.current.viewers === 2, "the room");
  for (const sum of [2, 4]) {
    screen.current.group.sendCount("heart", 2);
    await eventually(() => screen.current.counts.get("heart") === sum, "the hearts");
  }
  const { group } = screen.current;
  await oz.joinGroup(room.id, "oz");
  await eventually(() => !screen.current.watching && screen.current.group === group, "the membership");
});

test("useConnect makes one client for each user, and closes it after its last message", async (t) => {
  const id = await node.createGroup("last words", "ned");
  const [stores, renders]: [string[], [string | undefined, Folkmoot | undefined][]] = [[], []];
  function App({ user }: { user?: string }): null {
    const store = (): BrowserStore => {
      const made = new BrowserStore({ name: `${user}` });
      stores.push(`made for ${user}`);
      t.mock.method(made, "close", async () => void stores.push("closed"));
      return made;
    };
    const client = useConnect(user === undefined ? undefined : { user, urls: [node.url], WebSocket: node.WebSocket, token: () => node.token(user), store });
    renders.push([user, client]);
    return null;
  }
  const root = create(<StrictMode><App user="ned" /></StrictMode>);
  t.after(() => root.unmount());
  async function show(user: string): Promise<Folkmoot> {
    const from = renders.length;
    root.update(<StrictMode><App user={user} /></StrictMode>);
    await eventually(() => renders.length > from && renders.at(-1)?.[0] === user && renders.at(-1)?.[1]?.state === "online", `the client of ${user}`);
    return renders.at(-1)?.[1] as Folkmoot;
  }
  const ned = await show("ned");
  assert.ok((await show("ned")) === ned);
  const last = ["one", "two", "three"].map((text) => ned.group(id).send(text));
  const ola = await show("ola");
  assert.deepEqual([ned.state, last.map(({ state }) => state), stores], ["closed", Array(3).fill("committed"), ["made for ned", "closed", "made for ola"]]);
  assert.ok(!renders.some(([user, client]) => user === "ola" && client === ned));
  root.update(<StrictMode><App /></StrictMode>);
  await eventually(() => ola.state === "closed" && stores.length === 4 && renders.at(-1)?.[1] === undefined, "the sign-out");
});

test("a hook without a provider says what is missing", async (t) => {
  Object.assign(globalThis, { IS_REACT_ACT_ENVIRONMENT: true });
  t.after(() => Reflect.deleteProperty(globalThis, "IS_REACT_ACT_ENVIRONMENT"));
  const Alone = (): null => (useConversations(), null);
  await assert.rejects(async () => act(async () => void create(<Alone />)), /needs a <FolkmootProvider/);
});
