// A notification reaches a closed app: from a real node, through a push service, to Firefox. FOLKMOOT is the path of the
// program.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import test from "node:test";
import { AppServer } from "./app_server.mjs";
import { Browser } from "./browser.mjs";
import { require } from "./bundle.mjs";
import { withCamera } from "./calls/media.mjs";
import { Firefox } from "./firefox.mjs";
import { fullSizeTest } from "./size.mjs";
import { fullSizeStep, makeGroup, step, User } from "./user.mjs";

/** A push service for Firefox: the browser connects with a WebSocket, and the node posts notifications. */
async function pushService(t) {
  const channels = new Map();
  let browser;
  const server = createServer((request, response) => {
    const parts = [];
    request.on("data", (part) => parts.push(part)).on("end", () => {
      const channelID = channels.get(request.url);
      const data = Buffer.concat(parts).toString("base64url");
      browser.send(JSON.stringify({ messageType: "notification", channelID, version: randomUUID(), data, headers: { encoding: request.headers["content-encoding"] } }));
      response.writeHead(201).end();
    });
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = `127.0.0.1:${server.address().port}`;
  const { WebSocketServer } = require("ws");
  const sockets = new WebSocketServer({ server, handleProtocols: ([first]) => first });
  sockets.on("connection", (socket) => {
    browser = socket;
    socket.on("message", (text) => {
      const { messageType, channelID } = JSON.parse(text);
      const answer = { messageType, channelID, status: 200 };
      if (messageType === "hello") Object.assign(answer, { uaid: randomUUID().replaceAll("-", ""), use_webpush: true, broadcasts: {} });
      if (messageType === "register") {
        const path = `/${randomUUID()}`;
        channels.set(path, channelID);
        answer.pushEndpoint = `http://${address}${path}`;
      }
      if (["hello", "register", "unregister"].includes(messageType)) socket.send(JSON.stringify(answer));
    });
  });
  t.after(() => {
    for (const socket of sockets.clients) socket.terminate();
    server.closeAllConnections();
    server.close();
  });
  return address;
}

test("bob closes the app, and a notification leads him back to the conversation", { timeout: 300_000 }, async (t) => {
  const service = await pushService(t);
  const eu = await AppServer.start({ region: "eu", flags: ["--sign-in-by-name", "loopback", "--push-networks", "127.0.0.0/8"] });
  t.after(() => eu.stop());
  const ann = await User.start(t, withCamera(Browser), `${eu.url}#name=ann`, 1280, 800);
  const WithPush = { withView: (...view) => Firefox.withView(...view, {
    "dom.push.connection.enabled": true, "dom.push.serverURL": `ws://${service}/`, "dom.push.testing.allowInsecureServerURL": true,
    "dom.push.testing.ignorePermission": true, "permissions.default.desktop-notification": 1, "alerts.useSystemBackend": false,
    "dom.webnotifications.disable_open_click_delay": 60_000,
  }) };
  const bob = await User.start(t, WithPush, `${eu.url}#name=bob`, 1280, 800);
  await ann.reads("No conversations yet");
  await bob.reads("No conversations yet");
  await makeGroup(ann, bob, "Tea");
  const { browser } = bob;
  const group = await browser.value("location.hash");

  await step("bob turns notifications on", async () => {
    await bob.press("Settings", ".sidebar");
    await bob.reads("also while the app is closed", "dialog");
    await bob.click("dialog [name=notifications]");
    await bob.reads("Saved", ".notes");
    await bob.shot("push-settings");
  });

  const shown = `(() => { const [one] = Services.wm.getEnumerator("alert:alert"); const texts = [...one?.document.querySelectorAll("#alertTitleLabel, #alertTextLabel") ?? []].map((label) => label.textContent || label.value); return texts.length === 2 && texts.every(Boolean) && texts.join(": "); })()`;

  await step("ann writes after bob has left", async () => {
    await browser.go("about:blank");
    await ann.say("The kettle is on");
    await ann.say("Come over!");
  });

  await step("the notification opens the conversation", async () => {
    assert.equal(await browser.untilInside(shown), "Tea: 2 new messages");
    await browser.valueInside(`void [...Services.wm.getEnumerator("alert:alert")][0].onAlertClick()`);
    await browser.useNewTab(group);
    await bob.reads("Come over!", ".timeline");
  });

  await fullSizeStep("a call rings the closed app and an open one, and an answer there ends both rings", async () => {
    await bob.say("Call me");
    await browser.go("about:blank");
    const desk = await User.start(t, withCamera(Browser), `${eu.url}#name=bob`, 1280, 800);
    await desk.reads("Tea", ".entry");
    await ann.press("Voice call", ".conversation-head");
    await ann.reads("1 chosen", "dialog");
    await ann.press("Start the call", "dialog");
    await desk.reads("is calling in Tea", ".incoming");
    assert.match(await browser.untilInside(shown), / · Tea: Incoming voice call$/);
    await desk.press("Accept", ".incoming");
    await browser.untilInside(`!${shown}`);
  });
  assert.deepEqual([...ann.faults, ...bob.faults], []);
});

fullSizeTest("the app asks once whether the user wants notifications", { timeout: 300_000 }, async (t) => {
  const eu = await AppServer.start({ region: "eu", flags: ["--sign-in-by-name", "loopback"] });
  t.after(() => eu.stop());
  const ann = await User.start(t, Firefox, `${eu.url}#name=ann`, 1280, 800);
  const bob = await User.start(t, Browser, `${eu.url}#name=bob`, 390, 780);
  await ann.reads("No conversations yet");
  await bob.reads("No conversations yet");
  await makeGroup(ann, bob, "Tea");
  assert.equal(await ann.browser.value("document.querySelector('.notes').innerText"), "", "not before she has written something");
  await ann.say("Is anybody there?");
  await ann.reads("when somebody answers", ".notes");
  await ann.audit("the question about notifications");
  await ann.shot("push-question");
  await ann.press("Not now", ".notes");
  await ann.say("Hello?");
  await bob.reads("Hello?", ".timeline");
  assert.equal(await ann.browser.value("document.querySelector('.notes').innerText"), "");
});
