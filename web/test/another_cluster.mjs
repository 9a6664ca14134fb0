// A server that starts without its disk answers as another cluster. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { AppServer } from "./app_server.mjs";
import { Browser } from "./browser.mjs";
import { office, User } from "./user.mjs";

const STORES = `indexedDB.databases().then((all) => all.map(({ name }) => name).filter((name) => name.startsWith("folkmoot of ann")))`;
const HAS_UNSENT = `new Promise((resolve) => (indexedDB.open("folkmoot of ann").onsuccess = ({ target: { result: db } }) => {
  db.transaction("outbox").objectStore("outbox").count().onsuccess = ({ target }) => resolve(target.result > 0);
  db.close();
}))`;

test("unsent messages wait for their cluster, and a sign-out deletes the stores of all clusters", async (t) => {
  const [{ server, api, group }, empty] = await Promise.all([office(t), AppServer.start()]);
  t.after(() => empty.stop());
  const ann = await User.start(t, Browser, `${server.url}#name=ann`, 1280, 800);
  /** Exchanges the nodes behind the two addresses. The page stays at the first one. */
  const exchangeNodes = () => {
    server.cut = true;
    [server.node, empty.node] = [empty.node, server.node];
    server.cut = false;
  };
  await ann.choose(".entry", "Office");
  await ann.browser.keepsApp();
  server.cut = true;
  await ann.reads("No connection", ".connection");
  await ann.say("Before the reload");
  await ann.sees(`(void ${HAS_UNSENT}.then((has) => (window.isStored = has)), window.isStored)`, "the stored message");
  await ann.reload();
  await ann.say("After the reload");
  await ann.reads("After the reload", ".is-pending");

  exchangeNodes();
  await ann.reads("No conversations yet");
  await ann.lacks(".connection");

  exchangeNodes();
  await ann.choose(".entry", "Office");
  await ann.reads("After the reload", ".timeline");
  await ann.lacks(".is-pending");
  const history = JSON.stringify(await api("GET", `groups/${group}/messages`));
  assert.deepEqual(history.match(/\w+ the reload/g).sort(), ["After the reload", "Before the reload"]);

  assert.ok((await ann.browser.value(STORES)).includes("folkmoot of ann 1"));
  await ann.press("Settings");
  await ann.press("Sign out", "dialog");
  // A question to a page that is just ending would fail.
  const loaded = new Promise((resolve) => ann.browser.on("Page.domContentEventFired", resolve));
  await ann.click("dialog .is-danger");
  await loaded;
  await ann.sees(`document.querySelector(".sign-in")`, "the page for signing in");
  assert.deepEqual(await ann.browser.value(STORES), []);
});
