// The built `@folkmoot/react/web` inside the page of another application. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { serve } from "./package.mjs";
import { office, step, User } from "./user.mjs";

const PAGE = `<!doctype html><html lang="fr"><title>Shop</title><link rel="icon" href="data:,">
  <style>body { text-align: center } .button { background: rgb(255, 0, 0) } textarea { display: none } .wide::part(chat) { --accent: rgb(1, 2, 3) }</style>
  <body><div id="shop"></div><script type="module" src="page.js"></script></body></html>`;

test("a conversation works inside another page, and leaves that page alone", { timeout: 300_000 }, async (t) => {
  const { server, group, newGroup, post } = await office(t);
  const other = await newGroup("Orders", ["ann"]);
  await post("Welcome to the shop");
  const query = new URLSearchParams({ url: `ws://${server.node.local}/v1/ws`, token: await server.node.token("ann"), wide: group, narrow: other });
  const address = `${await serve(t, "components_page.tsx", PAGE)}?${query}#own`;
  const ann = await User.start(t, Browser, address, 1000, 900);
  const { browser } = ann;
  const entries = await browser.value("history.length");
  const inside = (box, selector) => `document.querySelector(".${box}")?.shadowRoot?.querySelector(${JSON.stringify(selector)})`;
  const reads = (box, selector, text) => ann.sees(`${inside(box, selector)}?.innerText.includes(${JSON.stringify(text)})`, `${text} in ${selector}`);
  const act = async (box, selector, call) => {
    await ann.sees(inside(box, selector), selector);
    await browser.value(`void ${inside(box, selector)}.${call}`);
  };
  const say = async (text) => {
    await browser.insert(text);
    await browser.press("Enter");
  };

  await step("it shows the messages without taking the focus, and each side keeps its styles", async () => {
    await reads("wide", ".timeline", "Welcome to the shop");
    await reads("narrow", "h1", "Orders");
    await browser.press("x");
    await ann.hasFocus("#buy");
    const style = (element, name) => browser.value(`getComputedStyle(${element}).${name}`);
    assert.equal(await style("document.querySelector('#buy')", "backgroundColor"), "rgb(255, 0, 0)");
    assert.equal(await style("document.body", "margin"), "8px");
    assert.equal(await style(inside("wide", ".timeline"), "textAlign"), "start");
    assert.equal(await style(inside("wide", ".timeline"), "getPropertyValue('--accent')"), "rgb(1, 2, 3)");
    assert.notEqual(await style(inside("wide", ".stage"), "backgroundColor"), await style(inside("narrow", ".stage"), "backgroundColor"));
  });

  await step("a message reaches the hooks of the page too", async () => {
    await act("wide", ".composer textarea", "focus()");
    await say("One teapot, please");
    await ann.reads("One teapot, please", "output");
  });

  await step("the keyboard leads through a menu into a thread", async () => {
    await act("wide", ".message", `dispatchEvent(new MouseEvent("contextmenu", { bubbles: true, cancelable: true, composed: true, clientX: 200, clientY: 200 }))`);
    await ann.sees(inside("wide", ".popover :focus"), "the focus in the menu");
    await browser.press("ArrowDown");
    await browser.press("ArrowDown");
    await reads("wide", ".menu-item:focus", "thread");
    await browser.press("Enter");
    await ann.sees(inside("wide", ".panel textarea:focus"), "the focus in the thread");
    await say("In blue");
    await reads("wide", ".panel", "In blue");
    assert.equal(await browser.value(inside("narrow", ".panel")), null);
  });

  await step("a note has its editor, with undo", async () => {
    await act("wide", ".conversation-head [aria-label=Notes]", "click()");
    await act("wide", ".pages > .button", "click()");
    await ann.sees(inside("wide", ".cm-content:focus"), "the focus in the note");
    await say("Wishes");
    await reads("wide", ".page-message", "Wishes");
    await act("wide", ".page-bar [aria-label=Checklist]", "click()");
    await ann.sees(inside("wide", ".cm-content input"), "a box");
    await browser.press("z", "Control");
    await ann.sees(`!${inside("wide", ".cm-content input")}`, "the end of the box");
  });

  await step("a narrow one has emoji and members, and opens a direct chat", async () => {
    await act("narrow", ".composer textarea", "focus()");
    await browser.insert(":teapot");
    await reads("narrow", ".suggestions", "🫖");
    await act("narrow", ".conversation-title", "click()");
    await reads("narrow", ".member-list", "Bob");
    await ann.shot("components");
    await act("narrow", ".member-list li:not(:has(.quiet)) button", "click()");
    await act("narrow", ".profile .button", "click()");
    await reads("narrow", "h1", "Bob");
    await act("narrow", ".conversation-head [aria-label=Back]", "click()");
    await reads("narrow", "h1", "Orders");
  });

  const page = await browser.value(`({
    address: location.href, entries: history.length, state: history.state, title: document.title, kept: localStorage.length,
    html: document.documentElement.cloneNode().outerHTML, body: document.body.cloneNode().outerHTML,
    children: [document.head.children.length, document.body.children.length],
  })`);
  assert.deepEqual(page, { address, entries, state: null, title: "Shop", kept: 0, html: '<html lang="fr"></html>', body: "<body></body>", children: [3, 2] });
  assert.deepEqual(ann.faults, []);
});

/** Runs in the page. While its address has `stalls`, no upload gets an answer. */
function stallUploads() {
  if (!new URLSearchParams(location.search).has("stalls")) return;
  const { fetch } = window;
  window.fetch = (url, ...more) => (String(url).includes("/v1/media/") ? new Promise(() => {}) : fetch(url, ...more));
}

/** Runs in the page. Counts the stored files of unsent messages, and returns the names, texts and contents. */
async function readWaiting() {
  if (!(await indexedDB.databases()).some(({ name }) => name === "shop files")) return { count: 0, text: "" };
  const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
  const read = async (name, table) => {
    const db = await result(indexedDB.open(name));
    const rows = result(db.transaction(table).objectStore(table).getAll());
    db.close();
    return rows;
  };
  const [messages, files] = await Promise.all([read("shop", "outbox"), read("shop files", "files")]);
  const textOf = async (value) => {
    if (value instanceof Blob) return `${value.name} ${await value.text()}`;
    if (value instanceof Uint8Array) return new TextDecoder().decode(value);
    return value instanceof Object ? (await Promise.all(Object.values(value).map(textOf))).join() : value;
  };
  return { count: files.length, text: await textOf([messages, files]) };
}

test("a message whose file still uploads belongs to the client's store", { timeout: 300_000 }, async (t) => {
  const { server, api, group } = await office(t);
  const page = await serve(t, "components_files_page.tsx", PAGE);
  const user = await User.start(t, Browser, "about:blank", 1000, 900);
  const { browser } = user;
  await browser.call("Page.addScriptToEvaluateOnNewDocument", { source: `(${stallUploads})()` });
  const inside = (selector) => `document.querySelector(".chat")?.shadowRoot?.querySelector(${JSON.stringify(selector)})`;
  const shows = (text) => `${inside(".timeline")}?.innerText.includes(${JSON.stringify(text)})`;
  const waiting = () => browser.value(`(${readWaiting})()`);
  const stores = (count) => user.sees(`(${readWaiting})().then(({ count }) => count === ${count})`, `${count} stored messages`);
  const open = async (name, more = {}) => {
    const query = { url: `ws://${server.node.local}/v1/ws`, token: await server.node.token(name), group, ...more };
    await browser.value("void (window.isOld = true)");
    await browser.go(`${page}?${new URLSearchParams(query)}`);
    await user.sees("!window.isOld && window.client", "the new page");
  };
  const send = async (text, count = 1) => {
    await user.sees(inside(".composer input[type=file]"), "the composer");
    await browser.value(`{
      const data = new DataTransfer();
      data.items.add(new File(["seven teapots"], "order.txt", { type: "text/plain" }));
      const input = ${inside(".composer input[type=file]")};
      input.files = data.files;
      input.dispatchEvent(new Event("change", { bubbles: true }));
      ${inside(".composer textarea")}.focus();
    }`);
    await user.sees(inside(".composer .chosen"), "the chosen file");
    await browser.insert(text);
    await browser.press("Enter");
    await stores(count);
    await user.sees("dispatchEvent(new Event('beforeunload', { cancelable: true }))", "that the page may close");
  };
  /** Waits until this page has sent all, and checks the texts and files in the group. */
  const groupHas = async (...texts) => {
    await user.sees("client.state === 'online'", "the connection");
    await stores(0);
    await browser.value("client.flush()");
    const { entries } = await api("GET", `groups/${group}/messages`);
    const orders = entries.filter(({ text }) => /order/i.test(text));
    const found = orders.map(({ text, files }) => [text, ...files.flatMap(({ name, size }) => [name, size])]);
    assert.deepEqual(found.sort(), texts.map((text) => [text, "order.txt", 13]));
  };
  const isRefused = () => user.sees("client.state === 'refused' && client.error.name === 'wrong_store'", "the refusal");

  await step("it is stored when the user sends it", async () => {
    await open("ann", { stalls: 1 });
    await send("First order");
  });

  await step("another user neither sees it, nor sends it, nor deletes it by signing out", async () => {
    await open("bob");
    await isRefused();
    assert.ok(!(await browser.value(shows("First order"))));
    await browser.value("client.signOut()");
    assert.equal((await waiting()).count, 1);
  });

  await step("its owner sends it once", async () => {
    for (let visit = 0; visit < 2; visit++) {
      await open("ann");
      await groupHas("First order");
    }
  });

  await step("what another user writes while the store is open without proof is taken back", async () => {
    await open("ann", { stalls: 1 });
    await send("Second order");
    await open("bob", { offline: 1 });
    await send("Order of Bob", 2);
    await browser.value("void (window.isOffline = false, client.reconnectNow())");
    await isRefused();
    await user.sees(`!${shows("Second order")}`, "the end of the owner's message");
    assert.equal((await waiting()).count, 1);
    await open("ann");
    await groupHas("First order", "Second order");
  });

  await step("closeKeepingUnsent keeps it, and signOut deletes it", async () => {
    await open("ann", { stalls: 1 });
    await send("Withdrawn order");
    assert.equal(await browser.value("client.close(), client.store.closeKeepingUnsent()"), true);
    await open("ann", { stalls: 1 });
    await user.sees(shows("Withdrawn order"), "the message that waits");
    await browser.value("client.signOut()");
    assert.deepEqual(await browser.value("indexedDB.databases().then((all) => all.filter(({ name }) => name.startsWith('shop')))"), []);
  });

  await step("the key of the store seals it", async () => {
    await open("ann", { stalls: 1, sealed: 1 });
    await send("Third order");
    assert.doesNotMatch((await waiting()).text, /Third order|order\.txt|teapots/);
    await open("ann", { sealed: 1 });
    await groupHas("First order", "Second order", "Third order");
  });

  await step("the next owner does not inherit it if the application deletes the database by its name", async () => {
    await open("ann", { stalls: 1, sealed: 1 });
    await send("Forgotten order");
    await browser.value("client.close(), client.store.close().then(() => void indexedDB.deleteDatabase('shop'))");
    await open("bob", { sealed: 1 });
    await groupHas("First order", "Second order", "Third order");
  });
  assert.deepEqual(user.faults, []);
});
