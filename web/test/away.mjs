// A forgotten page does not silence the user's devices. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import { createECDH, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { WholeBrowser } from "./browser.mjs";
import { office, step, User } from "./user.mjs";

/** Opens the app with notifications on and a subscription at this address. The page records its own notifications in `shown`. */
async function subscribed(t, url, endpoint) {
  const keys = { p256dh: [...createECDH("prime256v1").generateKeys()], auth: [...randomBytes(16)] };
  const user = await User.start(t, WholeBrowser, "about:blank", 1280, 800);
  await user.browser.call("Browser.grantPermissions", { permissions: ["notifications"] });
  // The app clears `isPushRefused` when the node has the subscription.
  await user.browser.call("Page.addScriptToEvaluateOnNewDocument", { source: `
    localStorage.setItem("folkmoot preferences", '{"notifications":true,"isPushRefused":true}');
    PushManager.prototype.getSubscription = async () => null;
    PushManager.prototype.subscribe = async () => ({ endpoint: "${endpoint}", getKey: (name) => new Uint8Array(${JSON.stringify(keys)}[name]).buffer });
    window.shown = [];
    ServiceWorkerRegistration.prototype.showNotification = async (title, { body }) => void shown.push(body);
  ` });
  await user.browser.go(url);
  await user.sees("navigator.serviceWorker.controller && document.querySelector('.sidebar-head .online-dot')", "the worker and the connection");
  await user.reload();
  await user.sees(`!JSON.parse(localStorage.getItem("folkmoot preferences")).isPushRefused`, "the subscription");
  return user;
}

test("a page that is left alone lets notifications through, and one in use holds them back", { timeout: 300_000 }, async (t) => {
  const got = { "/ann": 0, "/cat": 0 };
  const service = createServer((request, response) => (got[request.url]++, response.writeHead(201).end())).listen(0, "127.0.0.1");
  await once(service, "listening");
  t.after(() => service.close().closeAllConnections());
  const address = `http://127.0.0.1:${service.address().port}`;
  const reaches = async (path, count) => {
    for (let turn = 0; turn < 600 && got[path] < count; turn++) await sleep(100);
    assert.equal(got[path], count, `notifications for ${path}`);
  };
  const { server, group, newGroup, post } = await office(t, { cat: "Cat" }, ["--push-networks", "127.0.0.0/8"]);
  const garden = await newGroup("Garden", ["ann", "cat"]);
  const ann = await subscribed(t, `${server.url}#name=ann`, `${address}/ann`);
  const cat = await subscribed(t, `${server.url}#name=cat`, `${address}/cat`);
  await ann.browser.value(`void (location.hash = "#/${group}")`);
  await ann.reads("Office", ".conversation-head");
  /** Moves the page's clock, and waits until the page has told the node that its user is away. */
  const leaveAlone = (user) => user.browser.value(`new Promise((resolve) => {
    const [now, send] = [Date.now, WebSocket.prototype.send];
    Date.now = () => now() + 240_000;
    WebSocket.prototype.send = function (frame) {
      send.call(this, frame);
      if (frame.slice(-5).join() === "170,2,2,8,1") resolve(); // field 37 of a ClientFrame: SetAway, with true
    };
  })`);

  await step("both leave their pages alone for four minutes, ann with the conversation on screen", async () => {
    await Promise.all([ann, cat].map(leaveAlone));
    await post("Are you there?");
    await ann.reads("Are you there?", ".timeline");
    await reaches("/ann", 1);
    await reaches("/cat", 1);
  });

  await step("ann moves the mouse first", async () => {
    await ann.browser.call("Input.dispatchMouseEvent", { type: "mouseMoved", x: 600, y: 300 });
    // When cat has the second notification, the node has long decided about the first.
    for (const count of [2, 3]) {
      await post("The roses are out", {}, garden);
      await reaches("/cat", count);
    }
    assert.equal(got["/ann"], 1);
  });

  for (const user of [ann, cat]) assert.deepEqual(await user.browser.value("shown"), [], "the page shows none beside those of the push service");
  assert.deepEqual([...ann.faults, ...cat.faults], []);
});
