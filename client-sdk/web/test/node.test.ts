/** The client against a real node: connections, tokens and lists of groups. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { request } from "node:https";
import type { AddressInfo } from "node:net";
import test, { after, before } from "node:test";
import { connect as connectTls } from "node:tls";
import { badge } from "../src/badge.ts";
import type { Bumped, ClientState } from "../src/client_types.ts";
import { Code, FolkmootError } from "../src/errors.ts";
import { groupIdText } from "../src/ids.ts";
import { eventually, watch } from "./support/harness.ts";
import { RealNode, idOf } from "./support/real_node.ts";

let node: RealNode;

before(async () => {
  node = await RealNode.start();
});
after(async () => {
  await node.stop();
});

test("the client connects and learns its region and its user id", async () => {
  const states: ClientState[] = [];
  const client = node.client({ token: await node.token("ann"), device: 77n });
  client.on("state", (state) => states.push(state));
  const welcome = await client.ready;
  assert.equal(client.welcome, welcome);
  assert.equal(client.device, 77n);
  assert.equal(client.error, undefined);
  assert.ok(welcome.region.length > 0 && welcome.cluster.length > 0);
  assert.equal(idOf(client), idOf(await node.connect("ann")), "each device of a user has the same user id");
  const pong = await client.request({ case: "ping", value: { $typeName: "folkmoot.v1.Ping" } }, "pong");
  assert.ok(pong.stamp > welcome.stamp);
  client.close();
  assert.deepEqual(states, ["online", "closed"]);
  await assert.rejects(client.listGroups(), /closed/);
});

test("OpenSSL agrees on keys with the node, with and without the post-quantum exchange", async () => {
  const { hostname: host, port } = new URL(node.url);
  for (const ecdhCurve of ["X25519MLKEM768", "X25519", "P-256", "P-384"]) {
    // The node's certificate is self-signed.
    const socket = connectTls({ host, port: Number(port), ecdhCurve, rejectUnauthorized: false });
    await once(socket, "secureConnect");
    assert.equal(socket.getProtocol(), "TLSv1.3");
    socket.destroy();
  }
});

test("createGroup makes a group that others can join", async () => {
  const [ann, bob] = await Promise.all([node.connect("ann"), node.connect("bob")]);
  const lounge = await ann.createGroup({ name: "lounge", nick: "ann", open: true, memberCap: 20 });
  const info = await lounge.info();
  assert.equal(info.value?.name, "lounge");
  assert.equal(info.value?.memberCap, 20);
  const joined = await bob.joinGroup(lounge.id, "bob");
  lounge.send("welcome");
  await eventually(() => joined.entries.at(-1)?.text === "welcome", "bob reads the message");
  const other = await ann.createGroup({ name: "lounge", nick: "ann" });
  assert.notEqual(other.id, lounge.id, "two groups may have the same name");
});

test("openDirect opens the same group for both users", async () => {
  const [cid, dora] = await Promise.all([node.connect("cid"), node.connect("dora")]);
  const direct = await cid.openDirect(idOf(dora));
  direct.send("are you there?");
  const same = await dora.openDirect(idOf(cid));
  assert.equal(same.id, direct.id);
  await eventually(() => same.entries.at(-1)?.text === "are you there?", "dora reads the message");
  same.send("yes");
  await eventually(() => direct.entries.at(-1)?.text === "yes", "cid reads the answer");
  assert.equal((await cid.openDirect(idOf(dora))).id, direct.id, "opening it again makes no new group");
  const isListed = async () => (await dora.listGroups()).groups.some((group) => groupIdText(group.group) === direct.id);
  await eventually(isListed, "dora's list has the group");
});

test("a group can be joined while it is open, and left again", async () => {
  const [ann, bob] = await Promise.all([node.connect("ann"), node.connect("bob")]);
  const lounge = await ann.createGroup({ name: "lounge", nick: "ann", open: true });
  const before = bob.group(lounge.id);
  const refused = await new Promise<FolkmootError>((resolve) => before.on("error", resolve));
  assert.equal(refused.code, Code.NotFound);
  assert.equal(await bob.joinGroup(lounge.id, "bob"), before, "the same object, with its listeners");
  lounge.send("welcome");
  await eventually(() => before.entries.at(-1)?.text === "welcome", "the message to bob");
  assert.deepEqual([...lounge.members.values()].map((member) => member.nick).sort(), ["ann", "bob"]);
  await bob.leaveGroup(lounge.id);
  await eventually(() => lounge.members.size === 1, "bob's leaving");
});

test("a closed group receives no more entries, but its news", async () => {
  const [ann, bea] = await Promise.all([node.connect("ann"), node.connect("bea")]);
  const anns = await ann.createGroup({ name: "news", nick: "ann", open: true });
  const beas = await bea.joinGroup(anns.id, "bea");
  const seen = watch(beas);
  await anns.send("seen").done;
  await eventually(() => beas.entries.at(-1)?.text === "seen", "the message");
  await beas.markRead();
  const shown = seen.shown.length;
  const bumps: Bumped[] = [];
  bea.on("bump", (bump) => bumps.push(bump));
  bea.closeGroup(anns.id);
  await anns.send("unseen").done;
  await anns.send("bea?", { mentions: [idOf(bea)] }).done;
  await eventually(() => bumps.some((bump) => bump.mentioned && bump.unread >= 2), "the news");
  // Nobody else uses this account, so there is no news of other groups.
  assert.deepEqual(new Set(bumps.map((bump) => bump.group)), new Set([anns.id]));
  const counts = async () => (await bea.unread()).groups.map((group) => [groupIdText(group.group), badge(group.unread), group.mentions]);
  await eventually(async () => (await counts()).some(([id, unread, mentions]) => id === anns.id && unread === "2" && mentions === 1n), "the counts");
  const again = bea.group(anns.id);
  await eventually(() => again.entries.at(-1)?.text === "bea?", "the group, opened again");
  assert.equal(seen.shown.length, shown);
});

test("the client connects through a proxy that handles TLS and uses another path", async () => {
  const proxy = createServer();
  proxy.on("upgrade", ({ headers }, browser) => {
    const upstream = request(node.url.replace(/^wss/, "https"), { headers, ca: readFileSync(node.certificate) });
    upstream.on("upgrade", (answer, socket) => {
      const lines = Object.entries(answer.headers).map(([name, value]) => `${name}: ${value}\r\n`);
      browser.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join("")}\r\n`);
      socket.pipe(browser).pipe(socket);
    });
    upstream.end();
  });
  await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  const { port } = proxy.address() as AddressInfo;
  const client = node.client({ urls: [`ws://127.0.0.1:${port}/chat`], token: await node.token("ann") });
  const group = await client.ready.then(() => client.createGroup({ name: "lounge", nick: "ann" }));
  await group.send("hello").done;
  client.close();
  proxy.close();
});

test("a rejected token stops the client, but a token function is called again", async () => {
  const bad = node.client({ token: "nobody" });
  await assert.rejects(bad.ready, (error: unknown) => error instanceof FolkmootError && error.code === Code.TokenMalformed);
  assert.equal(bad.state, "refused");
  const tokens = ["old", await node.shortToken("ann", -60), await node.token("ann")];
  const good = node.client({ token: async () => tokens.shift() ?? "none" });
  await good.ready;
  assert.deepEqual(tokens, []);
});

test("when a fixed token expires, everything that waits fails with the reason", async () => {
  const ann = await node.connect("ann");
  const lounge = await ann.createGroup({ name: "lounge", nick: "ann", open: true });
  const client = node.client({ token: await node.shortToken("bob", 6) });
  await client.ready;
  const group = await client.joinGroup(lounge.id, "bob");
  const unread = await lounge.send("unread").done;
  await eventually(() => client.state !== "online", "the end of the session");
  const waiting = group.send("too late");
  const isExpired = (error: unknown) =>
    error instanceof FolkmootError && error.code === Code.TokenExpired && /pass a function as `token`/.test(error.message);
  await assert.rejects(waiting.done, isExpired);
  assert.equal(client.state, "refused");
  assert.equal(waiting.state, "failed");
  group.retry(waiting);
  assert.equal(waiting.state, "failed", "there will be no session to send it again");
  await assert.rejects(group.send("later").done, isExpired);
  assert.ok(isExpired(client.group(lounge.id).send("later").error));
  await assert.rejects(group.markRead(unread), isExpired);
  await assert.rejects(client.createGroup({ name: "none", nick: "bob" }), isExpired);
});

test("with a token function, the client has the next session before its token expires", async () => {
  const ann = await node.connect("ann");
  const lounge = await ann.createGroup({ name: "lounge", nick: "ann", open: true });
  let asked = 0;
  const client = node.client({ token: () => (asked++ === 0 ? node.shortToken("bob", 20) : node.token("bob")) });
  let welcomes = 0;
  const seen: string[] = [];
  client.on("welcome", () => welcomes++);
  client.on("error", (error) => seen.push(error.name));
  client.on("state", (state) => seen.push(state));
  await client.ready;
  const group = await client.joinGroup(lounge.id, "bob");
  await eventually(() => welcomes === 2, "the next session");
  const seq = await lounge.send("still there?").done;
  await eventually(() => group.tip?.seq === seq, "the message");
  await group.send("still here").done;
  assert.deepEqual([seen, asked], [["online"], 2]);
});
