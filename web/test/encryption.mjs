// Encrypted conversations in the app, with a real node. Ann has a desk and a phone; the others use the SDK. FOLKMOOT
// is the path of the program. If SCREENSHOTS is set, each screen is written to that folder.
import assert from "node:assert/strict";
import test from "node:test";
import { groupIdBytes } from "../../client-sdk/web/dist/folkmoot.js";
import { AppServer } from "./app_server.mjs";
import { Browser, WholeBrowser } from "./browser.mjs";
import { person, servePage } from "./encryption_page.mjs";
import { isFullSize } from "./size.mjs";
import { fullSizeStep, step, User } from "./user.mjs";

const PASSWORD = "analytical engine";
/** Every text that must stay on the devices has this word. */
const SECRET = "quetzal";
const [DESK, PHONE] = [
  [1280, 800],
  [375, 740],
];
const REKEY = 20;
/** Everything that any page has sent, and the bodies of its uploads. */
const [sent, uploads] = [[], []];

/** Opens another page in the same program: a tab, or with `isDevice` one that shares no data with the others. */
async function openPage(t, first, url, view, isDevice) {
  const { port } = new URL(first.browser.socket.url);
  const whole = new Browser();
  await whole.connect((await (await fetch(`http://127.0.0.1:${port}/json/version`)).json()).webSocketDebuggerUrl);
  const context = isDevice ? await whole.call("Target.createBrowserContext") : {};
  const { targetId } = await whole.call("Target.createTarget", { url: "about:blank", newWindow: true, ...context });
  whole.socket.close();
  const user = Object.assign(new User(), { browser: new first.browser.constructor(), view });
  await user.browser.attach(`ws://127.0.0.1:${port}/devtools/page/${targetId}`);
  t.after(() => user.browser.socket.close());
  await user.browser.view(...view, false);
  await record(user);
  await user.browser.go(url);
  return user;
}

async function record({ browser }) {
  await browser.call("Network.enable");
  browser.on("Network.webSocketFrameSent", ({ response }) => sent.push(atob(response.payloadData)));
  browser.on("Network.requestWillBeSent", ({ requestId, request: { url, headers, postData, hasPostData } }) => {
    if (hasPostData && Object.keys(headers).some((name) => /^upload-/i.test(name))) {
      const body = browser.call("Network.getRequestPostData", { requestId });
      uploads.push(body.then(({ postData, base64Encoded }) => (base64Encoded ? atob(postData) : postData), String));
    }
    const names = (headers["upload-metadata"] ?? "").split(",").map((pair) => atob(pair.split(" ")[1] ?? ""));
    sent.push([url, postData, ...names].join());
  });
}

/** The names of what the browser keeps: of a store, those of its values and of its other tables that have rows. */
const kept = (user) =>
  user.browser.value(`(async () => {
    const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const databases = (await indexedDB.databases()).map(({ name }) => name);
    const [rows, readable] = [[], []];
    for (const name of databases.filter((name) => name.startsWith("folkmoot of"))) {
      const db = await result(indexedDB.open(name));
      for (const table of db.objectStoreNames) {
        const keys = await result(db.transaction(table).objectStore(table).getAllKeys());
        rows.push(...keys.map((key) => (table === "state" ? key : table)));
        const values = await result(db.transaction(table).objectStore(table).getAll());
        readable.push(...keys.filter((_, at) => !values[at]?.encrypted).map((key) => name + ": " + key));
      }
      db.close();
    }
    const shown = await (await navigator.serviceWorker.ready).getNotifications();
    const others = [...Object.entries(localStorage).map(String), ...(await caches.keys()), ...shown.map(({ body }) => body)];
    return { databases, rows, readable, others };
  })()`);

/** Waits until the browser has encrypted the keys in a store, and has forgotten the key for that. */
async function encryptsKeys(user, store = "folkmoot of") {
  await until(async () => {
    const { readable, others } = await kept(user);
    const isOfStore = (text) => text.includes(store);
    return !/secret/.test(readable.filter(isOfStore).join()) && !/[0-9a-f]{64}/.test(others.filter(isOfStore).join());
  });
}

async function keepsOnlyKeys(user) {
  await encryptsKeys(user);
  const isOfKeys = (name) => /^(secret (?!.*page$)|(device|owner|claim|instance|key)$)/.test(name);
  await until(async () => !(await kept(user)).rows.some((name) => /^(entries|conversations)$/.test(name)));
  const { rows, others } = await kept(user);
  assert.deepEqual(
    rows.filter((name) => !isOfKeys(name)),
    [],
  );
  assert.ok(rows.includes("secret device"));
  assert.doesNotMatch(others.join("\n"), new RegExp(`${SECRET}|drafts`));
  await until(async () => !/previews/.test((await kept(user)).others.join()));
}

/** Checks a screen for accessibility: as the user has it, or with FULL_SIZE=1 in both widths and both themes. */
async function look(user, name) {
  if (!isFullSize) return user.shot(`encryption-${name}`).then(() => user.audit(name));
  for (const [size, view] of Object.entries({ desk: DESK, phone: PHONE })) {
    for (const theme of ["light", "dark"]) {
      await user.browser.view(...view, theme === "dark");
      await user.sees(`document.documentElement.dataset.theme === "${theme}"`, theme);
      await user.settled();
      await user.shot(`encryption-${name}-${size}-${theme}`);
      await user.audit(`${name}, ${size}, ${theme}`);
    }
  }
  await user.browser.view(...user.view, false);
}

async function submit(user, fields, form = "dialog") {
  for (const [name, text] of Object.entries(fields)) await user.write(text, `${form} [name=${name}]`);
  await user.browser.press("Enter");
}

async function textOf(user, selector) {
  await user.sees(`document.querySelector("${selector}")`, selector);
  return user.browser.value(`(({ value, innerText }) => value ?? innerText)(document.querySelector("${selector}"))`);
}

/** Reads the key off the screen, and answers the question about it. */
async function saveRecoveryKey(user, beforeAnswer) {
  const key = await textOf(user, ".key-text");
  await user.press("I have saved it", "dialog");
  const number = Number(/\d/.exec(await textOf(user, "dialog label:has([name=part])"))[0]);
  await beforeAnswer?.();
  await submit(user, { part: key.split(" ")[number - 1].toLowerCase() });
  return key;
}

async function openSettings(user, row) {
  await user.click(".sidebar .avatar-button");
  await user.press(row, "dialog");
}

async function beginSignOut(user) {
  await openSettings(user, "Sign out");
  await user.click("dialog .is-danger");
  await user.reads("This may be your last device with keys", "dialog");
}

async function closeDialogs(user) {
  await user.sees(
    `[...document.querySelectorAll(".dialog-head .icon-button")].at(-1)?.click() ?? !document.querySelector("dialog")`,
    "no dialog",
  );
}

const open = (user, group) => user.browser.value(`void (location.hash = "#/${group}")`);

/** Returns the group to which `lead` leads. After a dialog, the address follows later than the screen. */
async function groupAfter(user, lead) {
  const before = await user.browser.value("location.hash");
  await lead();
  await user.sees(`location.hash !== "${before}"`, "the address of another group");
  return (await user.browser.value("location.hash")).split("/")[1];
}

async function until(isDone) {
  for (let turn = 0; !(await isDone()); turn++) {
    assert.ok(turn < 1_200, `did not happen: ${isDone}`);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}
const receives = (group, text) => until(() => group.view.messages.some((message) => message.text.includes(text)));

test("ann writes encrypted on two devices, and loses no message", { timeout: 600_000 }, async (t) => {
  const server = await AppServer.start({ accounts: true });
  t.after(() => server.stop());
  const { node, url } = server;
  // A new link replaces the printed one, and lets the cluster serve.
  await node.prints(/the owner's link/);
  const { link: ownerLink } = await node.post("/v1/owner-link", {});
  await until(async () => (await node.connect("first")).welcome.encryption);
  const desk = Object.assign(await User.start(t, WholeBrowser, "about:blank", ...DESK), { view: DESK });
  await record(desk);
  await desk.browser.go(ownerLink);
  await submit(desk, { name: "Ann", password: PASSWORD, team: "Practice" }, ".account-page");
  await desk.reads("Practice", ".conversation-head");
  await desk.press("QR code", ".above");
  const invitation = await textOf(desk, "dialog .field");
  await closeDialogs(desk);
  const [bob, cem] = await Promise.all(["Bob", "Cem"].map((name) => person(node, name)));
  t.after(() => [bob, cem].map(({ client }) => client.close()));
  for (const [name, client] of Object.entries({ Bob: bob.client, Cem: cem.client, Dora: await node.connect("Dora") })) {
    await client.people.setCard({ name });
    await client.joinBy(invitation, name);
  }
  await desk.reads("4 members", ".conversation-head");
  const newChat = async (name) => {
    await desk.press("New conversation", ".sidebar");
    await desk.click("dialog [name=encrypted]");
    await desk.choose("dialog .known-person", name);
  };
  let [recoveryKey, newKey, chat, group, phone] = [];

  await step("the first encrypted chat sets up keys; who has none gets a normal chat", async () => {
    await newChat("Dora");
    await desk.reads("This device makes keys", "dialog");
    await look(desk, "set-up");
    await desk.press("Set up keys", "dialog");
    await desk.reads("Save your recovery key", "dialog");
    await look(desk, "save");
    recoveryKey = await saveRecoveryKey(desk, async () => {
      await submit(desk, { part: "no" });
      await desk.reads("These are other characters", ".problem");
      await look(desk, "check");
    });
    await desk.reads("has not set up keys yet", "dialog");
    await look(desk, "without-keys");
    await desk.press("Open a chat without encryption", "dialog");
    await desk.reads("Dora", ".conversation-head");
    await desk.say("plain toucan");
    await desk.lacks(".message.is-pending, .conversation-head .lock");
  });

  await step("a chat has texts, pictures, reactions, edits and drafts, in two tabs", async () => {
    chat = bob.client.group(await groupAfter(desk, () => newChat("Bob")));
    await desk.reads("Bob", ".conversation-head .line:has(.lock)");
    await desk.say(`one ${SECRET} https://${SECRET}.example/ @${SECRET}`);
    await receives(chat, "one");
    const tab = await openPage(t, desk, `${url}#/${chat.id}`, DESK, false);
    await tab.reads(`one ${SECRET}`, ".timeline");
    await tab.give("paste", `${SECRET}.png`);
    await tab.say(`two ${SECRET}`);
    await receives(chat, "two");
    await tab.browser.go("about:blank");
    assert.deepEqual(tab.faults, []);
    await desk.sees(`document.querySelector(".timeline .picture img[src^=blob]")?.naturalWidth === 192`, "the picture");
    await desk.give("paste", `${SECRET}.png`);
    await desk.say(`three ${SECRET}`);
    await receives(chat, "three");
    const seq = await chat.send(`answer ${SECRET}`).done;
    await desk.menu(".message", "answer");
    await desk.press("React 🎉", ".popover");
    await until(() => chat.view.get(seq)?.reactions[0]?.emoji === "🎉");
    await chat.editText(seq, `better answer ${SECRET}`);
    await desk.reads("better answer", ".entry");
    await desk.write(`draft ${SECRET}`);
    await desk.lacks(".send-later, [aria-label=Notes]");
    await look(desk, "chat");
    assert.equal(chat.entries.filter(({ header }) => header.kind === REKEY).length, 1, "no tab had to enter again");
    assert.ok(uploads.length >= 2);
    for (const body of await Promise.all(uploads)) {
      assert.ok(body.length > 200, body);
      assert.doesNotMatch(body, /IHDR|JFIF|WEBP/);
    }
  });

  await fullSizeStep("two tabs add members at once, and an open page writes its keys again", async () => {
    const page = await servePage(node, "Fay");
    t.after(() => page.close());
    const { browser } = await openPage(t, desk, `${page.origin}/tabs`, DESK, false);
    await browser.until("[0, 1].every((tab) => frames[tab]?.encryption?.state === 'none')", "both tabs");
    await browser.value("frames[0].encryption.setUp()");
    await browser.until("frames[1].encryption.state === 'ready'", "the keys in the other tab");
    const { id } = await browser.value(
      "frames[1].client.createGroup({ name: 'a', nick: 'Fay', encrypted: true }).then(({ id }) => ({ id }))",
    );
    const [first, second] = [0, 1].map((tab) => `frames[${tab}].client.group("${id}")`);
    await browser.value(`${first}.send("one").done`);
    await browser.value(
      `Promise.all([${first}.moderation.add("${bob.user}", "Bob"), ${second}.moderation.add("${cem.user}", "Cem")])`,
    );
    await cem.client.group(id).send("two").done;
    await browser.until(`[0, 1].every((tab) => frames[tab].texts("${id}") === "one,two")`, "the texts in both tabs");
    const rekeys = `${first}.entries.filter(({ header, sender }) => header.kind === ${REKEY} && sender === ${first}.me)`;
    // The two additions may share a rekey.
    assert.ok([2, 3].includes(await browser.value(`${rekeys}.length`)), "no tab had to enter again");
    await browser.call("Storage.clearDataForOrigin", { origin: page.origin, storageTypes: "indexeddb" });
    await until(() => browser.value("frames[0].client.store.secret('device').then(Boolean, () => false)"));
    await browser.go("about:blank");
  });

  await step("reminders, searches and forwarding keep the text here, or ask", async () => {
    await desk.menu(".message", "better answer");
    await desk.press("Remind me", ".popover");
    await desk.click("dialog .menu-item");
    await desk.lacks("dialog");
    await desk.write(SECRET, ".search-box input");
    await desk.reads("better answer", ".hits");
    await desk.reads("Only this device has searched", ".hits");
    await look(desk, "search");
    await desk.write("toucan", ".search-box input");
    await desk.press("Also search on the server", ".sidebar");
    await desk.lacks(".search-server");
    await desk.write(`toucan ${SECRET}`, ".search-box input");
    await desk.reads("Also search on the server", ".sidebar");
    await desk.write("", ".search-box input");
    await desk.press("Search in this conversation", ".conversation-head");
    await desk.write(`three ${SECRET}`, ".panel .field");
    await desk.reads("1 message", ".panel");
    await desk.menu(".message", "better answer");
    await desk.press("Forward", ".popover");
    await desk.choose("dialog .target", "Practice");
    await desk.reads("Forward without encryption", "dialog");
    await look(desk, "forward");
    await closeDialogs(desk);
  });

  await step("the search finds people on the device, and a normal chat leads to the encrypted one", async () => {
    await desk.write("Cem", ".search-box input");
    await desk.reads("Cem", ".sidebar .known-person");
    await desk.reads("Also search on the server", ".sidebar");
    await desk.write("", ".search-box input");
    const { sender: ann } = chat.view.messages.find(({ text }) => text.startsWith("one"));
    await open(desk, (await bob.client.openDirect(ann)).id);
    await desk.choose(".above-text", "This chat is not encrypted");
    await desk.reads("Bob", ".conversation-head .line:has(.lock)");
    await desk.sees(`location.hash === "#/${chat.id}"`, "the address of the encrypted chat");
  });

  await step("the worker opens a push", async () => {
    await desk.browser.keepsApp();
    const seqs = [BigInt(await chat.send(`pushed ${SECRET}`).done)];
    const value = { group: groupIdBytes(chat.id), seqs };
    const [{ header, body }] = (await bob.client.request({ case: "getMessages", value }, "messages")).entries;
    const origin = new URL(url).origin;
    await desk.browser.call("Browser.grantPermissions", { origin, permissions: ["notifications"] });
    await desk.browser.value(`navigator.serviceWorker.ready.then(() => caches.open("push renewal")).then((cache) =>
      cache.put("renewal", Response.json({ account: JSON.parse(localStorage["folkmoot account"]) })))`);
    const found = new Promise((resolve) => desk.browser.on("ServiceWorker.workerRegistrationUpdated", resolve));
    await desk.browser.call("ServiceWorker.enable");
    const [{ registrationId }] = (await found).registrations;
    // The browser's record also has the notifications that the open app closes before the test can look.
    const shown = [];
    desk.browser.on("BackgroundService.backgroundServiceEventReceived", ({ backgroundServiceEvent: event }) => {
      if (event.eventName !== "Notification displayed" || event.instanceId !== "messages") return;
      shown.push(event.eventMetadata.find(({ key }) => key === "Body").value);
    });
    await desk.browser.call("BackgroundService.startObserving", { service: "notifications" });
    await desk.browser.call("BackgroundService.setRecording", { service: "notifications", shouldRecord: true });
    for (const [bytes, text] of [
      [body, `pushed ${SECRET}`],
      [body.map((byte, at) => (at === 40 ? byte ^ 1 : byte)), "Encrypted message"],
    ]) {
      const encrypted = { header: Buffer.from(header).toString("base64"), body: Buffer.from(bytes).toString("base64") };
      const data = JSON.stringify({ title: "Bob", body: "New message", group: chat.id, messages: 1, encrypted });
      await desk.browser.call("ServiceWorker.deliverPushMessage", { origin, registrationId, data });
      await until(() => shown.length > 0);
      assert.equal(shown.shift(), text);
    }
  });

  await step("in a group, who comes by a link waits to be let in", async () => {
    await desk.press("New conversation", ".sidebar");
    await desk.press("New group", "dialog");
    await desk.write("Ward", "dialog .field");
    await desk.click("dialog [name=encrypted]");
    await desk.click("dialog .check input");
    await desk.choose("dialog .known-person", "Bob");
    await look(desk, "new-group");
    const ward = await groupAfter(desk, () => desk.press("Create", "dialog"));
    await desk.reads("Bob can read from here on", ".timeline");
    group = await cem.client.joinGroup(ward, "Cem");
    await desk.reads("Cem is waiting", ".key-bar");
    await desk.reads("1 person waits to be let into Ward", ".key-notices");
    await desk.sees(`/^\\(\\d+\\) Ward/.test(document.title)`, "the count in the title");
    await desk.press("Info", ".conversation-head");
    await desk.reads("Only the members’ devices", ".panel");
    await look(desk, "info");
    await desk.click(".encryption-summary");
    await desk.reads("are not available here", ".panel");
    await look(desk, "readers");
    await desk.press("Let Cem read", ".key-bar");
    await desk.reads("Cem can read from here on", ".timeline");
    await desk.say(`welcome ${SECRET}`);
    await receives(group, "welcome");
  });

  await step("messages wait while a compared safety number has changed", async () => {
    const keys = await cem.client.encryption();
    const picture = await (await fetch(`${url}icon-192.png`)).blob();
    const file = await group.media.upload(picture, { name: "old.png", type: "image/png" }).done;
    await group.post({ text: "with old keys", attach: [{ ...file, width: 192, height: 192 }] }).done;
    await desk.press("Safety number: Cem", ".panel");
    const { digits } = await keys.safetyNumber(group.view.messages.findLast(({ nick }) => nick === "Ann").sender);
    assert.equal(await textOf(desk, ".key-text"), digits);
    await desk.press("They are the same", "dialog");
    await desk.reads("You have compared this number", "dialog");
    await closeDialogs(desk);
    await open(desk, group.id);
    await keys.newKeys(await keys.drawRecoveryKey());
    await keys.finishRekeys();
    await desk.reads("The safety number of Cem has changed", ".key-bar");
    await desk.say(`later ${SECRET}`);
    await desk.reads("are not ready. This is not sent until that changes.", ".message.is-pending");
    await look(desk, "unconfirmed");
    await beginSignOut(desk);
    await submit(desk, { key: recoveryKey });
    await desk.reads("The keys of some conversations could not be checked", "dialog");
    await look(desk, "unfinished");
    await closeDialogs(desk);
    await desk.press("Check", ".key-bar");
    await desk.reads("This is not the number that you compared", "dialog");
    await look(desk, "safety");
    await desk.press("Accept without comparing", "dialog");
    await closeDialogs(desk);
    await receives(group, "later");
    await desk.reads("Cem has new keys", ".timeline");
  });

  await step("a new device says why it cannot read, and gets the keys by its link", async () => {
    await chat.send("still unread").done;
    phone = await openPage(t, desk, url, PHONE, true);
    await submit(phone, { name: "Ann", password: PASSWORD }, ".account-page");
    await phone.reads("This device cannot read your encrypted conversations yet", ".sidebar");
    await look(phone, "locked-list");
    await open(phone, chat.id);
    await phone.reads("This device has no keys for this message", ".timeline");
    await look(phone, "locked");
    await phone.press("Get your keys", ".key-bar");
    await phone.reads("I have neither", "dialog");
    await look(phone, "unlock");
    await phone.choose("dialog .key-way", "Use another device");
    const address = await textOf(phone, "dialog .field");
    await look(phone, "link");
    await desk.browser.go(address);
    await desk.reads("Add Chrome on Linux?", "dialog");
    assert.doesNotMatch(await desk.browser.value("location.href"), /device=/);
    await look(desk, "approve");
    await desk.reads("Bob", ".entry:has(.badge)");
    await desk.press("Add this device", "dialog");
    await phone.reads("better answer", ".timeline");
    await phone.holds(`draft ${SECRET}`);
    await phone.lacks("dialog, .key-bar");
  });

  await step("a browser that has forgotten its keys gets them with the recovery key", async () => {
    const clear = () =>
      phone.browser.call("Storage.clearDataForOrigin", { origin: new URL(url).origin, storageTypes: "indexeddb" });
    await phone.browser.go(`${url}licenses.txt`);
    await clear();
    await phone.browser.go(`${url}#/${group.id}`);
    await phone.reads("This browser forgot its keys", ".key-bar");
    await phone.press("Get your keys", ".key-bar");
    await phone.choose("dialog .key-way", "Enter the recovery key");
    await submit(phone, { key: "1234" });
    await phone.reads("This is not a recovery key", ".problem");
    await submit(phone, { key: recoveryKey.toLowerCase().replaceAll("0", "o") });
    await phone.reads(`welcome ${SECRET}`, ".timeline");
    await phone.reads("Signed with keys that the sender has replaced", ".timeline");
    await desk.reads("A new device has your keys", ".sidebar");
    await open(desk, group.id);
    await desk.reads("You use a new device", ".timeline");
    await look(desk, "new-device");
  });

  await fullSizeStep("a message with former keys keeps its mark outside of the timeline", async () => {
    await phone.menu(".message", "with old keys");
    await phone.press("Forward", ".popover");
    await phone.reads("It is not certain who wrote", "dialog");
    await closeDialogs(phone);
    await open(phone, `${group.id}/search`);
    await phone.write("old keys", ".panel .field");
    await phone.reads("⚠ with old keys", ".panel");
    await open(phone, `${group.id}/shared`);
    await phone.click(".shared-photos .picture:has(.is-doubt)");
    await phone.reads("Signed with keys that the sender has replaced", ".viewer");
    await phone.press("Close", ".viewer");
    await phone.lacks(".viewer");
    await open(phone, group.id);
  });

  await step("ending the other devices also ends their keys", async () => {
    await desk.press("See devices", ".sidebar");
    await desk.reads("Signed out, but still has your keys", "dialog");
    await look(desk, "devices");
    await desk.press("End all others", "dialog");
    await desk.press("End", ".dialog-buttons");
    await desk.sees(`document.querySelectorAll("dialog li").length === 1`, "one device");
    await closeDialogs(desk);
    await phone.sees(`document.querySelector(".account-page")`, "the end of the session");
  });

  await step("a session that is ended elsewhere leaves only encrypted keys, which the next sign-in opens", async () => {
    const tab = await openPage(t, desk, `${url}#/${chat.id}`, DESK, false);
    await tab.reads("better answer", ".timeline");
    const id = await desk.browser.value(`JSON.parse(localStorage.getItem("folkmoot account")).subject`);
    await node.post(`/v1/people/${id}/sign-out`, {});
    for (const user of [desk, tab]) await user.reads("You were signed out on this device", ".account-page");
    await keepsOnlyKeys(desk);
    await tab.browser.go("about:blank");
    await submit(desk, { name: "Ann", password: PASSWORD }, ".account-page");
    await desk.choose(".entry", "Bob");
    await desk.reads("better answer", ".timeline");
  });

  await step("the last device signs out only with the recovery key", async () => {
    await desk.browser.keepsApp();
    await openSettings(desk, "Encrypted conversations");
    await desk.reads("This device has your keys", "dialog");
    await look(desk, "manage");
    await desk.choose("dialog .key-way", "New keys after a theft");
    await look(desk, "theft");
    await desk.press("Make new keys", "dialog");
    newKey = await saveRecoveryKey(desk);
    await desk.reads("You have new keys, and your new recovery key works");
    await closeDialogs(desk);
    const tab = await openPage(t, desk, `${url}#/${chat.id}`, DESK, false);
    await tab.write(`unsent :smil`);
    await tab.sees(
      "indexedDB.databases().then((all) => (window.all = all)) && window.all?.some(({ name }) => /emoji/.test(name))",
      "the emoji",
    );
    await tab.write(`draft ${SECRET}`);
    await beginSignOut(desk);
    await submit(desk, { key: recoveryKey });
    await desk.reads("This recovery key does not open your keys", ".problem");
    await look(desk, "sign-out");
    const loaded = new Promise((resolve) => desk.browser.on("Page.domContentEventFired", resolve));
    await submit(desk, { key: newKey });
    await loaded;
    await tab.sees(`document.querySelector(".account-page")`, "the sign-out in the other tab");
    await until(async () => (await tab.browser.value("indexedDB.databases()")).length === 0);
    assert.doesNotMatch((await kept(tab)).others.join("\n"), new RegExp(`${SECRET}|folkmoot of|Encrypted message`));
    await tab.browser.go("about:blank");

    await submit(desk, { name: "Ann", password: PASSWORD }, ".account-page");
    await desk.press("Get your keys", ".sidebar");
    await desk.choose("dialog .key-way", "Enter the recovery key");
    await submit(desk, { key: newKey });
    await desk.reads(`draft ${SECRET}`, ".entry");
    await open(desk, chat.id);
    await desk.reads("better answer", ".timeline");
  });

  const passwordLink = async (user) => {
    const id = await user.browser.value(`JSON.parse(localStorage["folkmoot account"]).subject`);
    return (await node.post(`/v1/people/${id}/password-link`, {})).link;
  };
  const follow = async (user, link) => {
    await user.browser.go("about:blank");
    await user.browser.go(link);
  };

  await fullSizeStep(
    "a password link ends all sessions, and no keys; a device without a session is no other one",
    async () => {
      await submit(phone, { name: "Ann", password: PASSWORD }, ".account-page");
      await phone.press("Get your keys");
      await phone.choose("dialog .key-way", "Enter the recovery key");
      await submit(phone, { key: newKey });
      await desk.reads("A new device has your keys", ".sidebar");
      await phone.reads("This device has your keys now");
      // As a frozen tab hears of a sign-out from before this session.
      const store = (await kept(desk)).databases.find((name) => name.startsWith("folkmoot of"));
      const reloaded = new Promise((resolve) => desk.browser.on("Page.domContentEventFired", resolve));
      await desk.browser.value(
        `new BroadcastChannel("sign-out of ${store}").postMessage({ ending: "signed out", at: 1 })`,
      );
      await reloaded;
      await desk.reads("better answer", ".timeline");
      const link = await passwordLink(desk);
      for (const user of [desk, phone]) {
        await user.reads("You were signed out on this device", ".account-page");
        await keepsOnlyKeys(user);
      }
      await follow(desk, link);
      await submit(desk, { password: `${PASSWORD} 2` }, ".account-page");
      await desk.choose(".entry", "Bob");
      await desk.reads("better answer", ".timeline");
      await desk.say(`again ${SECRET}`);
      await receives(chat, "again");
      await beginSignOut(desk);
      await closeDialogs(desk);
    },
  );

  await fullSizeStep("the sign-in of another user leaves the keys", async () => {
    await follow(phone, invitation);
    await submit(phone, { name: "Eve", password: PASSWORD }, ".account-page");
    await phone.reads("Practice", ".conversation-head");
    const ann = (await kept(desk)).databases.find((name) => name.startsWith("folkmoot of"));
    await follow(desk, await passwordLink(phone));
    const loaded = new Promise((resolve) => desk.browser.on("Page.domContentEventFired", resolve));
    await submit(desk, { password: `${PASSWORD} 3` }, ".account-page");
    await loaded;
    await desk.reads("Practice", ".sidebar");
    const { databases, rows } = await kept(desk);
    assert.ok(databases.includes(ann) && rows.includes(`secret group.${chat.id}.state`));
    await encryptsKeys(desk, ann);
  });

  const bare = (text) => text.replace(/[ +-]|%20/g, "").toUpperCase();
  assert.ok(!sent.some((text) => [recoveryKey, newKey].some((key) => bare(text).includes(bare(key)))));
  assert.ok(sent.some((text) => text.includes("plain toucan")));
  assert.deepEqual(
    sent.filter((text) => text.includes(SECRET)),
    [],
  );
  assert.deepEqual([...desk.faults, ...phone.faults], []);
});
