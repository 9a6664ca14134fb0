// The marketplace's own tests, against a real node.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import test, { after, type TestContext } from "node:test";
import { Folkmoot } from "@folkmoot/client";
import { Chat } from "./chat.ts";
import { Mailer } from "./mailer.ts";
import * as market from "./market.ts";
import { startNode, until } from "./throwaway.ts";

const CONVERSATIONS = process.env.FULL_SIZE ? 1500 : 60;
const OPEN = { state: "open" };
const LONG_AGO = Date.UTC(2024, 0, 1);

const node = await startNode();
after(node.stop);
const chat = new Chat(node);

const range = (length: number) => Array.from({ length }, (_, n) => n);

async function createUsers(...subs: string[]): Promise<void> {
  const users = subs.map((sub) => ({ sub, name: sub.toUpperCase() }));
  assert.deepEqual(await market.syncUsers(chat, users), []);
}

/** Connects as the user's browser would, which gets its token from your server. */
async function connect(t: TestContext, sub: string): Promise<Folkmoot> {
  const urls = [`${node.url.replace("http", "ws")}/v1/ws`];
  const client = Folkmoot.connect({ urls, token: () => chat.signToken(sub) });
  t.after(() => client.close());
  await client.ready;
  return client;
}

const say = (group: string, sub: string, text: string) =>
  chat.api("POST", `groups/${group}/messages?as=sub:${sub}`, { text });

/** The name of the API's error, or "ok". */
const outcome = (request: Promise<unknown>): Promise<string> =>
  request.then(
    () => "ok",
    (error) => error.cause?.name ?? Promise.reject(error),
  );

/** The messages of a conversation, the oldest first. */
async function history(group: string) {
  type Entry = { seq: number; sub: string | null; time_ms: number; text: string };
  const all: Entry[] = [];
  for (let page: string | null = ""; page !== null;) {
    const path: string = `groups/${group}/messages?events=false${page && `&page=${page}`}`;
    const { entries, next } = await chat.api<{ entries: Entry[]; next: string | null }>("GET", path);
    all.push(...entries);
    page = next;
  }
  return all.sort((a, b) => a.seq - b.seq).map(({ sub, time_ms, text }) => ({ author: sub, time_ms, text }));
}

test("a migration can be resumed and repeated, and leaves nothing unread", async () => {
  await createUsers("mia", "max");
  const sofa = { id: 9001, title: "Sofa", seller: "mia" };
  const said = range(600).map((n) => ({ author: n % 2 ? "mia" : "max", time_ms: LONG_AGO + n, text: `Offer ${n}` }));
  const old = said.map((message, n) => ({ id: `old-${n}`, ...message }));
  // The first run ends early, as after a crash.
  assert.equal(await market.migrate(chat, new Set(), sofa, "max", old.slice(0, 50)), 50);
  const done = new Set<string>();
  assert.equal(await market.migrate(chat, done, sofa, "max", old), 550);
  assert.equal(await market.migrate(chat, done, sofa, "max", old), 0);
  assert.deepEqual(await history(await market.openConversation(chat, sofa, "max")), said);
  const row = await until(async () => (await market.inbox(chat, "mia", OPEN)).conversations[0] ?? false);
  assert.deepEqual([row.last_message?.text, row.unread], ["Offer 599", 0]);

  await market.deleteListing(chat, sofa);
  assert.equal(await market.migrate(chat, done, sofa, "max", old), 0);
  assert.deepEqual((await market.inbox(chat, "mia", {})).conversations, []);
});

test("2,000 users take 20 requests, and a bad one fails alone", async (t) => {
  const users = range(2000).map((n) => ({ sub: `user-${n}`, name: n === 7 ? "x".repeat(500) : `User ${n}` }));
  const requests = t.mock.method(globalThis, "fetch").mock;
  const failed = await market.syncUsers(chat, users);
  assert.equal(requests.callCount(), 20);
  assert.deepEqual([failed.length, failed[0]?.sub, failed[0]?.error.name], [1, "user-7", "invalid"]);
  assert.equal((await chat.api<market.User>("GET", "users/sub:user-1999")).name, "User 1999");
});

test("the seller's 20 newest open conversations take one request, and the SDK shows the same", async (t) => {
  await createUsers("sam", "bea");
  const listing = (id: number) => ({ id, title: `Bike ${id}`, seller: "sam" });
  const question = (id: number) => ({ id: "1", author: "bea", time_ms: LONG_AGO + id, text: `Is bike ${id} there?` });
  // Conversations are independent, so 20 workers share the migration.
  const waiting = range(CONVERSATIONS).values();
  const done = new Set<string>();
  const work = async () => {
    for (const id of waiting) await market.migrate(chat, done, listing(id), "bea", [question(id)]);
  };
  await Promise.all(range(20).map(work));
  const newest = CONVERSATIONS - 1;
  const twentieth = async () => (await market.inbox(chat, "sam", OPEN)).conversations[19]?.data.listing;
  await until(async () => (await twentieth()) === newest - 19);
  await market.markSold(chat, listing(newest));
  const [seller, buyer] = [await connect(t, "sam"), await connect(t, "bea")];
  await buyer.group(await market.openConversation(chat, listing(0), "bea")).send("Would you take 90?").done;
  await until(async () => (await market.unreadTotal(chat, "sam")) === 1);

  const requests = t.mock.method(globalThis, "fetch").mock;
  const { conversations, missing } = await market.inbox(chat, "sam", OPEN);
  assert.deepEqual([requests.callCount(), missing], [1, null]);
  const older = range(19).map((n) => newest - 1 - n);
  const expected = [[0, "BEA", "Would you take 90?", 1], ...older.map((id) => [id, "BEA", `Is bike ${id} there?`, 0])];
  const rows = conversations.map((row) => [row.data.listing, row.others[0]?.name, row.last_message?.text, row.unread]);
  assert.deepEqual(rows, expected);

  const page = await seller.queryConversations({ data: OPEN, limit: 20 });
  const shown = page.conversations.map((row) => [row.data?.listing, row.others?.[0]?.name, row.last?.text, row.unread]);
  assert.deepEqual(shown, expected);
  assert.equal((await seller.unreadTotal({ muted: false })).unread, 1);
});

test("unread messages cause one e-mail, also if the event comes twice", async (t) => {
  await createUsers("eve", "ed");
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const lamp = await market.openConversation(chat, { id: 9002, title: "Lamp", seller: "eve" }, "ed");
  const secret = await node.run("hook", "add", url, "--kind=unread", "--unread-after-seconds=1", `--group=${lamp}`);
  const mailer = new Mailer(secret, ":memory:");
  const statuses: number[] = [];
  server.on("request", async (request, response) => {
    const status = await mailer.receive(request);
    // The first answer gets lost, so the node sends the event again.
    response.writeHead(statuses.push(status) === 1 ? 503 : status).end();
  });

  await say(lamp, "ed", "Does it work?");
  await until(() => statuses.length >= 2);
  assert.deepEqual(statuses.slice(0, 2), [204, 204]);

  const now = String(Math.floor(Date.now() / 1000));
  const headers = { "webhook-id": "1", "webhook-timestamp": now, "webhook-signature": `v1,${"A".repeat(43)}=` };
  const body = JSON.stringify({ id: "1", type: "folkmoot.unread", data: { sub: "eve", message: { text: "Pay me" } } });
  assert.equal((await fetch(url, { method: "POST", headers, body })).status, 401);
  assert.deepEqual(mailer.mails(), [{ user: "eve", subject: "1 unread about Lamp", text: "Does it work?" }]);
});

test("a block holds in each conversation of the pair, until it ends", async () => {
  await createUsers("kim", "kai");
  const open = (id: number) => market.openConversation(chat, { id, title: "Chair", seller: "kim" }, "kai");
  const first = await open(9003);
  assert.equal(await open(9003), first);
  await market.setBlock(chat, "kim", "kai", true);
  await until(async () => (await outcome(say(first, "kai", "Hello?"))) === "muted");
  const second = await open(9004);
  assert.equal(await outcome(say(second, "kai", "Hello?")), "muted");
  assert.equal(await outcome(say(second, "kim", "Please stop.")), "ok");
  await market.setBlock(chat, "kim", "kai", false);
  await until(async () => (await outcome(say(first, "kai", "Sorry."))) === "ok");
});

test("an erased buyer's messages stay, and those about a deleted listing go", async () => {
  await createUsers("dan", "dot", "del");
  const desk = { id: 9005, title: "Desk", seller: "dan" };
  const open = (buyer: string) => market.openConversation(chat, desk, buyer);
  const [withDot, withDel] = [await open("dot"), await open("del")];
  await say(withDot, "dot", "How wide is it?");
  await say(withDel, "del", "I have paid.");
  await until(async () => (await market.unreadTotal(chat, "dan")) === 2);

  const { id } = await chat.api<{ id: string }>("GET", "users/sub:del");
  await market.eraseUser(chat, "del");
  await until(async () => (await chat.api<{ state: string }>("GET", `users/${id}/erasure`)).state === "done");
  const kept = (await history(withDel)).map(({ author, text }) => [author, text]);
  assert.deepEqual(kept, [[null, "I have paid."]]);

  // The buyer returns with the same `sub`, and can write to the seller again.
  await until(async () => (await market.syncUsers(chat, [{ sub: "del", name: "Del" }])).length === 0);
  const again = await open("del");
  assert.notEqual(again, withDel);
  assert.equal(await outcome(say(again, "del", "I am back.")), "ok");
  await until(async () => (await market.inbox(chat, "dan", {})).conversations.length === 3);

  await market.deleteListing(chat, desk);
  for (const group of [withDot, withDel]) assert.equal(await outcome(history(group)), "not_found");
  assert.deepEqual((await market.inbox(chat, "dan", {})).conversations, []);
  assert.deepEqual(await history(await open("dot")), []);
});
