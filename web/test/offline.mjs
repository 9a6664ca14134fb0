// The client's store in headless browsers: a page that works without a connection, and tabs that share one session.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { connect, createServer as createTcpServer } from "node:net";
import { dirname, join } from "node:path";
import test, { after, before } from "node:test";
import { Browser } from "./browser.mjs";
import { Firefox } from "./firefox.mjs";
import { realNode, require } from "./bundle.mjs";
import { fullSizeTest, size } from "./size.mjs";

const { RealNode } = await realNode();
const LOOPBACK = "127.0.0.1";
const PAGE = '<!doctype html><body><script type="module" src="main.js"></script>';
const TABS = '<!doctype html><body><iframe id="one" src="/"></iframe><iframe id="two" src="/"></iframe>';
const MAIN = `
  import { BrowserStore, Folkmoot } from "./folkmoot.js";
  const { url, token, group } = await (await fetch("/settings.json")).json();
  window.visit = (options, as = token) => {
    window.store = new BrowserStore(options);
    window.client = Folkmoot.connect({ urls: [url], token: as, store, carriers: ["websocket"] });
    window.room = client.group(group);
  };
  visit();
  window.texts = () => room.view.messages.filter((m) => m.entry.kind === "message").map((m) => m.text).join();
`;

let node;
let visits = 0;
before(async () => (node = await RealNode.start()));
after(() => node.stop());

const listening = (server, port = 0) => new Promise((resolve) => server.listen(port, LOOPBACK, () => resolve(server.address().port)));

/** A way to the node that can be cut. */
async function cable(t) {
  const sockets = new Set();
  let open = true;
  const server = createTcpServer((near) => {
    if (!open) return near.destroy();
    const far = connect(new URL(node.url).port, LOOPBACK);
    for (const [from, to] of [[near, far], [far, near]]) from.pipe(to).on("error", () => from.destroy());
    near.on("error", () => far.destroy()).on("close", () => (far.destroy(), sockets.delete(near)));
    far.on("close", () => near.destroy()); // Firefox leaves its half open
    sockets.add(near);
  });
  const port = await listening(server);
  t.after(() => server.close());
  return {
    url: `wss://${LOOPBACK}:${port}/v1/ws`,
    get connections() {
      return sockets.size;
    },
    set open(now) {
      open = now;
      if (!now) for (const socket of sockets) socket.destroy();
    },
  };
}

/** Opens a page of a new user's application, and a group with Bob in it. */
async function visit(t, Kind, url, path = "/") {
  const user = `ann${++visits}`;
  const group = await node.createGroup("offline", user);
  const files = {
    "/": ["text/html", PAGE],
    "/tabs": ["text/html", TABS],
    "/main.js": ["text/javascript", MAIN],
    "/folkmoot.js": ["text/javascript", readFileSync(join(dirname(require.resolve("./package.json")), "dist/folkmoot.js"))],
    "/settings.json": ["application/json", JSON.stringify({ url, token: await node.token(user), group })],
  };
  const server = createServer((request, response) => {
    const [type, body] = files[request.url] ?? ["text/plain", ""];
    response.writeHead(200, { "content-type": type }).end(body);
  });
  const browser = await Kind.start();
  t.after(async () => {
    await browser.close();
    server.close();
  });
  await browser.go(`http://${LOOPBACK}:${await listening(server)}${path}`);
  const bob = await node.connect("bob");
  return { browser, user, bob, room: await bob.joinGroup(group, "bob") };
}

/** Waits until `look` finds something after one of these events. */
const until = (emitter, look) => new Promise((resolve) => {
  const check = () => look() && resolve();
  emitter.on("change", check);
  check();
});

async function reload(browser) {
  await browser.value("void (window.old = true)");
  await browser.reload();
  await browser.until("!window.old", "the new page");
}

for (const Kind of size([Browser], [Browser, Firefox])) {
  test(`a page reads, searches and writes without a connection, and sends each message once, in ${Kind.title}`, { timeout: 180_000 }, async (t) => {
    const way = await cable(t);
    const { browser, user, bob, room } = await visit(t, Kind, way.url);
    const wrong = await room.send("helo").done;
    await room.send("a secret").done;
    await room.moderation.edit(wrong, "hello");
    await browser.until(`window.texts?.() === "hello,a secret"`, "the messages");
    const shown = `client.conversations.list.map((one) => one.name + ": " + one.last?.text).join()`;
    await browser.until(`${shown} === "offline: a secret"`, "the conversation");
    const phone = await node.connect(user);
    const second = phone.group(room.id);
    way.open = false;

    await reload(browser);
    await browser.until(`window.texts?.() === "hello,a secret"`, "the messages from the store");
    await browser.until(`${shown} === "offline: a secret"`, "the conversation from the store");
    assert.equal(await browser.value(`store.search("HELL").then((found) => found.map((m) => m.text).join())`), "hello");
    // Closing the store finishes its writes.
    await browser.value(`(async () => {
      for (const text of ["one", "two", "three"]) room.send(text);
      room.setDraft("perhaps");
      client.close();
      await store.close();
    })()`);
    await reload(browser);
    await browser.until(`window.room?.outgoing.length === 3 && room.draft === "perhaps"`, "the unsent messages and the draft");
    assert.equal(await browser.value("store.problem ?? ''"), "");

    await room.moderation.recall(wrong + 1);
    way.open = true;
    await browser.until(`window.texts?.() === "hello,,one,two,three" && room.outgoing.length === 0`, "all messages in the log");
    assert.equal(await browser.value(`store.search("secret").then((found) => found.length)`), 0);
    await browser.until(`${shown} === "offline: three"`, "the last line");
    await browser.until(`client.conversations.list[0].draft === "perhaps"`, "the draft in the list");
    const last = await room.send("done").done;
    for (const [client, group] of [[phone, second], [bob, room]]) {
      await until(group.view, () => group.view.get(last) !== undefined);
      const texts = group.view.messages.filter((message) => message.entry.kind === "message").map((message) => message.text);
      assert.deepEqual(texts, ["hello", "", "one", "two", "three", "done"]);
      // The user's other device has the draft too.
      const draft = client === phone ? "perhaps" : undefined;
      await until(client.conversations, () => client.conversations.list[0]?.last?.text === "done" && client.conversations.list[0].draft === draft);
      assert.equal(group.draft, draft ?? "");
    }
  });

  test(`two tabs share one session, and the second one takes over when the first is closed, in ${Kind.title}`, { timeout: 180_000 }, async (t) => {
    const way = await cable(t);
    const { browser, room } = await visit(t, Kind, way.url, "/tabs");
    const shows = (tab, texts) => browser.until(`${tab}.contentWindow.texts?.() === ${JSON.stringify(texts)}`, `${texts} in ${tab}`);
    await room.send("to both").done;
    await shows("one", "to both");
    await shows("two", "to both");
    assert.equal(way.connections, 1);
    await browser.value(`void one.contentWindow.room.send("from one")`);
    await shows("two", "to both,from one");
    await browser.value(`void two.contentWindow.room.send("from two")`);
    await shows("one", "to both,from one,from two");
    // Either tab can lead, so both are closed and opened again.
    for (const [closed, other] of [["one", "two"], ["two", "one"]]) {
      await browser.value(`void ${closed}.remove()`);
      const text = `without ${closed}`;
      await browser.value(`void ${other}.contentWindow.room.send(${JSON.stringify(text)})`);
      await browser.until(`${other}.contentWindow.texts().endsWith(${JSON.stringify(text)})`, text);
      await browser.value(`void document.body.append(Object.assign(document.createElement("iframe"), { id: "${closed}", src: "/" }))`);
      await browser.until(`${closed}.contentWindow.texts?.().endsWith(${JSON.stringify(text)})`, `${text} in the new tab`);
      assert.equal(way.connections, 1);
    }
  });

  test(`a store that cannot be used does not stop the client, in ${Kind.title}`, { timeout: 180_000 }, async (t) => {
    const { browser, room } = await visit(t, Kind, node.url);
    await room.send("hello").done;
    const works = () => browser.until(`client.state === "online" && texts() === "hello"`, "the message");
    await browser.until("window.texts", "the page");
    await works();
    // Entries of another history replace those that the store has.
    const other = "store.page(room.id, undefined, 9).then((all) => store.keep(room.id, [{ ...all.at(-1), chain: new Uint8Array(32) }]))";
    // The client may still be storing what it has just received.
    let left;
    for (let turn = 0; turn < 50 && left !== 1; turn++) left = await browser.value(`${other}.then(() => store.page(room.id, undefined, 9)).then((left) => left.length)`);
    assert.equal(left, 1);
    await browser.value(`client.close(), store.close(), new Promise((done) => (indexedDB.open("newer", 99).onsuccess = done)).then(() => visit({ name: "newer" }))`);
    await works();
    assert.match(await browser.value("store.problem"), /version/);

    await browser.value(`client.close(), (window.key = crypto.getRandomValues(new Uint8Array(32))), visit({ name: "sealed", key })`);
    await works();
    // The client shows a message before it has sealed and stored it.
    const found = () => browser.value(`store.search("hello").then((found) => found.length)`);
    for (let turn = 0; turn < 300 && (await found()) === 0; turn++) await new Promise((resolve) => setTimeout(resolve, 100));
    assert.equal(await found(), 1);
    await browser.value(`client.close(), store.close(), visit({ name: "sealed" })`);
    await works();
    assert.match(await browser.value("store.problem"), /sealed with another key/);
    await browser.value(`client.close(), visit({ name: "sealed", key })`);
    await browser.until(`texts() === "hello"`, "the sealed message");
    assert.equal(await browser.value("store.problem ?? ''"), "");

    const bob = JSON.stringify(await node.token("bob"));
    await browser.until(`client.state === "online"`, "the session");
    await browser.value(`client.close(), store.close(), visit({ name: "sealed", key }, ${bob})`);
    await browser.until(`client.state === "refused"`, "the refusal");
    assert.equal(await browser.value("client.error.name"), "wrong_store");

    // A page in the background has no connection to its database. It signs out, and does not wait for `close`.
    await browser.value(`client.close(), visit({ name: "deleted" })`);
    await works();
    const names = await browser.value(`(async () => {
      client.close();
      store.pause();
      await store.written;
      void store.keepDraft(room.id, "a secret");
      await Promise.all([store.close(), new Promise((done) => (indexedDB.deleteDatabase("deleted").onsuccess = done))]);
      return (await indexedDB.databases()).map(({ name }) => name);
    })()`);
    assert.ok(!names.includes("deleted"), "the last writes do not bring a deleted database back");
  });
}

/** The texts of the unsent messages in the database itself, or why it cannot be read now. */
const UNSENT = `new Promise((resolve) => {
  const opening = indexedDB.open("folkmoot");
  opening.onupgradeneeded = () => (opening.transaction.abort(), resolve(""));
  opening.onerror = () => resolve(String(opening.error));
  opening.onsuccess = () => {
    const reading = opening.result.transaction("outbox").objectStore("outbox").getAll();
    reading.onerror = () => resolve(String(reading.error));
    opening.result.close();
    reading.onsuccess = () => resolve(reading.result.sort((a, b) => a.order - b.order).map((row) => JSON.parse(new TextDecoder().decode(row.bytes)).text.slice(0, 9)).join());
  };
})`;

async function keeps(browser, texts) {
  for (let turn = 0; turn < 600 && (await browser.value(UNSENT)) !== texts; turn++) await new Promise((resolve) => setTimeout(resolve, 100));
  assert.equal(await browser.value(UNSENT), texts);
}

test("a store keeps unsent messages when the browser deletes it, breaks its connection or has no space", { timeout: 180_000 }, async (t) => {
  const way = await cable(t);
  const { browser, room } = await visit(t, Browser, way.url);
  await browser.until(`window.client?.state === "online"`, "the session");
  way.open = false;
  await browser.until(`client.state !== "online"`, "the end of the session");
  await browser.value(`room.send("before"), room.setDraft("perhaps")`);
  await keeps(browser, "before");
  const origin = await browser.value("location.origin");
  await browser.call("Storage.clearDataForOrigin", { origin, storageTypes: "indexeddb" });
  await keeps(browser, "before");
  assert.equal(await browser.value("store.device().then((device) => device === client.device)"), true);

  // Safari sends no event.
  await browser.value(`{
    const { transaction } = IDBDatabase.prototype;
    IDBDatabase.prototype.transaction = function (...all) {
      IDBDatabase.prototype.transaction = transaction;
      this.close();
      return this.transaction(...all);
    };
    void room.send("broken");
  }`);
  await browser.until(`IDBDatabase.prototype.transaction.name === "transaction"`, "the broken connection");
  await keeps(browser, "before,broken");

  // There is no space even without entries, and later there is.
  await browser.value(`{
    window.put = IDBObjectStore.prototype.put;
    IDBObjectStore.prototype.put = () => { throw new DOMException("no space", "QuotaExceededError"); };
    void room.send("full");
  }`);
  await browser.until(`/no space/.test(store.problem)`, "the problem");
  await browser.value("void (IDBObjectStore.prototype.put = put)");
  await keeps(browser, "before,broken,full");
  await browser.until("store.problem === undefined", "the end of the problem");

  await reload(browser);
  await browser.until(`window.room?.draft === "perhaps"`, "the draft");
  way.open = true;
  await until(room.view, () => room.view.messages.filter(({ kind }) => kind === "message").map(({ text }) => text).join() === "before,broken,full");

  // The oldest entries make room.
  await browser.until(`texts() === "before,broken,full"`, "the messages");
  await keeps(browser, "");
  const count = "store.written.then(() => store.page(room.id, undefined, 99)).then((all) => all.length)";
  const before = await browser.value(count);
  await browser.value(`{
    const { put } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.put = function (...all) {
      if (all[1] !== "draft other") return put.apply(this, all);
      IDBObjectStore.prototype.put = put;
      throw new DOMException("no space", "QuotaExceededError");
    };
    store.keepDraft("other", "fits");
  }`);
  assert.equal(await browser.value(`store.drafts().then((drafts) => drafts.get("other"))`), "fits");
  assert.equal(await browser.value(count), before - 1);

  // The user signs out in another tab.
  await browser.value(`new Promise((resolve) => (indexedDB.deleteDatabase("folkmoot").onsuccess = () => resolve())).then(() => store.keepDraft("other", "secret"))`);
  assert.equal(await browser.value("indexedDB.databases().then((all) => all.length)"), 0);
});

fullSizeTest("a tab takes the lead from one that is frozen or silent, which then follows it", { timeout: 180_000 }, async (t) => {
  const way = await cable(t);
  const { browser, room } = await visit(t, Browser, way.url, "/tabs");
  const says = async (tab, text) => {
    await browser.value(`void ${tab}.contentWindow.room.send("${text}")`);
    await browser.until(`${tab}.contentWindow.texts().endsWith("${text}")`, `${text} in ${tab}`);
  };
  const tell = (tab, event) => browser.value(`${tab}.contentDocument.dispatchEvent(new Event("${event}"))`);
  await room.send("hello").done;
  await browser.until(`[one, two].every((tab) => tab.contentWindow.texts?.() === "hello")`, "both tabs");
  // Either tab can lead, so both freeze.
  for (const [frozen, other] of [["one", "two"], ["two", "one"]]) {
    await tell(frozen, "freeze");
    await browser.until(`${other}.contentWindow.client.state === "online"`, "the other tab");
    await says(other, `without ${frozen}`);
    await tell(frozen, "resume");
    await says(frozen, `${frozen} is back`);
    assert.equal(way.connections, 1);
  }
  await browser.value(`void navigator.locks.request("folkmoot folkmoot", { steal: true }, () => new Promise(() => {})).catch(() => (window.stolen = true))`);
  await browser.until("window.stolen", "a tab that takes the lead from the silent page");
  await says("one", "after");
  await says("two", "the silence");
});
