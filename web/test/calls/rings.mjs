// Bob has the app open in two browsers, and closed in a third that has a push subscription. Chromium subscribes only
// at Google's push service. So here the page gets a subscription of the test's own service, which decrypts what the
// node sends, and gives it to the service worker as the browser would.
import assert from "node:assert/strict";
import { createDecipheriv, createECDH, hkdfSync, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { buffer } from "node:stream/consumers";
import test from "node:test";
import { step } from "../user.mjs";
import { until } from "./chat_node.mjs";
import { hears } from "./media.mjs";
import { APP, hangUp, startScene } from "./scene.mjs";

/** Opens a message of Web Push (RFC 8291), which has one record. */
function decrypt(message, keys, secret) {
  const [salt, sender, record] = [message.subarray(0, 16), message.subarray(21, 86), message.subarray(86)];
  const about = Buffer.concat([Buffer.from("WebPush: info\0"), keys.getPublicKey(), sender]);
  const common = hkdfSync("sha256", keys.computeSecret(sender), secret, about, 32);
  const derive = (name, length) =>
    Buffer.from(hkdfSync("sha256", Buffer.from(common), salt, `Content-Encoding: ${name}\0`, length));
  const cipher = createDecipheriv("aes-128-gcm", derive("aes128gcm", 16), derive("nonce", 12));
  cipher.setAuthTag(record.subarray(-16));
  const padded = Buffer.concat([cipher.update(record.subarray(0, -16)), cipher.final()]);
  return padded.subarray(0, padded.lastIndexOf(2)).toString();
}

/** Runs in the page, before the app. */
function replacePushManager(endpoint, keys) {
  let subscription = null;
  PushManager.prototype.getSubscription = async () => subscription;
  PushManager.prototype.subscribe = async (options) => {
    subscription = { endpoint, options, getKey: (name) => new Uint8Array(keys[name]).buffer };
    return subscription;
  };
}

/** Starts the push service of this browser. Its messages appear in `user.pushes`. */
async function servePushes(t, user) {
  const { browser } = user;
  const [keys, secret, origin] = [createECDH("prime256v1"), randomBytes(16), new URL(APP).origin];
  const shown = { p256dh: [...keys.generateKeys()], auth: [...secret] };
  let registrationId;
  user.pushes = [];
  const server = createServer(async (request, response) => {
    const data = decrypt(await buffer(request), keys, secret);
    user.pushes.push(JSON.parse(data));
    response.writeHead(201).end();
    await browser.call("ServiceWorker.deliverPushMessage", { origin, registrationId, data });
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  t.after(() => server.close().closeAllConnections());
  browser.on("ServiceWorker.workerRegistrationUpdated", ({ registrations }) => {
    registrationId = registrations[0]?.registrationId ?? registrationId;
  });
  await browser.call("ServiceWorker.enable");
  await browser.call("Browser.grantPermissions", { origin, permissions: ["notifications"] });
  const endpoint = `http://127.0.0.1:${server.address().port}/bob`;
  const source = `(${replacePushManager})(...${JSON.stringify([endpoint, shown])})`;
  await browser.call("Page.addScriptToEvaluateOnNewDocument", { source });
}

const RINGS = `navigator.serviceWorker.ready.then((worker) => worker.getNotifications())
  .then((all) => all.filter(({ data }) => data.call).map(({ title, body }) => title + ": " + body))`;

/** Resolves with the time at which the page finds that this expression has become false. */
const endOf = (user, expression) =>
  user.browser.value(`(async () => {
    for (let turn = 0; turn < 1_500; turn++) {
      if (!(await ${expression})) return Date.now();
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    throw new Error("it rings on");
  })()`);

test("all devices ring, until one answers", { timeout: 600_000 }, async (t) => {
  const { person } = await startScene(t, [["--push-networks=127.0.0.0/8"]]);
  const [ann, desk, laptop, closed] = await Promise.all([
    person("ann"),
    person("bob"),
    person("bob"),
    person("bob", { before: (user) => servePushes(t, user) }),
  ]);

  await step("Bob turns notifications on in one browser, and closes the app there", async () => {
    await closed.browser.value("navigator.serviceWorker.ready.then(() => {})");
    await closed.press("Settings", ".sidebar");
    await closed.reads("also while the app is closed", "dialog");
    await closed.click("dialog [name=notifications]");
    await closed.reads("Saved", ".notes");
    // Any page of the origin can read its notifications.
    await closed.browser.go(`${APP}readyz`);
  });

  await step("all three ring", async () => {
    await ann.press("Voice call", ".conversation-head");
    for (const device of [desk, laptop]) await device.reads("Ann is calling", ".incoming");
    await until("a notification", async () => (await closed.browser.value(RINGS)).length > 0, 30);
    assert.deepEqual(await closed.browser.value(RINGS), ["Ann: Incoming voice call"]);
  });

  await step("he answers in one, and the others stop", async () => {
    const ends = [
      endOf(laptop, `document.querySelector(".incoming")`),
      endOf(closed, `${RINGS}.then((all) => all.length)`),
    ];
    await desk.browser.value(`addEventListener("click", () => (window.clicked = Date.now()), true)`);
    await desk.press("Accept", ".incoming");
    const clicked = await desk.browser.value("clicked");
    const [page, notification] = (await Promise.all(ends)).map((time) => time - clicked);
    t.diagnostic(`the other page stops ${page} ms after the click, and the notification goes after ${notification} ms`);
    assert.ok(page >= 0 && notification >= 0, "a ring has ended before the answer");
    await Promise.all([hears(ann), hears(desk)]);
    await hangUp(ann, desk);
    await laptop.reads("Call, ", ".call-line");
    assert.equal(closed.pushes.filter(({ call }) => call).length, 1);
  });

  assert.deepEqual(
    [ann, desk, laptop, closed].flatMap((user) => user.faults),
    [],
  );
});
