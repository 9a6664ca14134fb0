// What the app shows as new, what counts as read, and what notifies. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { fullSizeStep, office, step, User, WRITE } from "./user.mjs";

/** More messages than the timeline loads by itself. */
const MANY = 2_400;

test("ann reads", { timeout: 600_000 }, async (t) => {
  const { server, api, ids, group, newGroup, post } = await office(t);
  const fill = async (into, count) => {
    let next = 0;
    await Promise.all(Array.from({ length: 20 }, async () => {
      while (next < count) await post(`Line ${next++}`, {}, into);
    }));
  };
  const unreadIn = async (within) => (await api("GET", "users/sub:ann/unread")).groups.find(({ id }) => id === within)?.unread;
  const root = await post("Where do we meet?");
  const ann = await User.start(t, Browser, `${server.url}#name=ann`, 390, 780, true);
  const { browser } = ann;
  const hasUnread = `document.title.startsWith("(")`;
  const leave = () => ann.press("Back", ".conversation-head");

  await step("a program cannot pass for a member, and numbers stay as they are", async () => {
    await ann.choose(".entry", "Office");
    await api("POST", `groups/${group}/messages`, { text: "3. Kitchen\n9. Archive" });
    await ann.reads("Archive", ".message:has(.bot-label) li"); // the parser loads after the page
    assert.equal(await browser.value(`document.querySelectorAll(".bot-label").length + " " + [...document.querySelectorAll(".text li")].map((item) => item.value)`), "1 3,9");
    await ann.sees(`!${hasUnread}`, "that all is read");
  });

  await step("a line points to a new reply, which does not keep the group unread", async () => {
    await post("At the gate", { thread: root });
    await ann.reads("Bob: At the gate", ".unread-thread");
    await ann.audit("a new reply");
    await ann.shot("unread-thread");
    await post("And bring a torch");
    await ann.reads("a torch", ".message");
    await ann.sees(`!${hasUnread}`, "that what was on the screen is read");
    await ann.click(".unread-thread .above-text");
    await ann.reads("At the gate", ".panel");
    await ann.lacks(".unread-thread"); // the panel shows the reply before it has found its place and marks it
    await ann.press("Back", ".panel");
    await ann.lacks(".unread-thread");
  });

  await step("an own message does not hide a reply", async () => {
    await post("Or at the door", { thread: root });
    await ann.reads("Or at the door", ".unread-thread");
    await ann.say("Good morning");
    await ann.reads("Good morning", ".message:not(.is-pending)");
    await ann.reads("Or at the door", ".unread-thread");
    await ann.press("Mark all threads as read", ".unread-thread");
    await ann.lacks(".unread-thread");
    await leave();
  });

  await step("reading and editing without a connection show at once, and outlast a reload", async () => {
    const seq = await post("For the train");
    await ann.reads("For the train", ".entry");
    await ann.sees(hasUnread, "the badge");
    for (const table of ["entries", "state"]) await ann.hasStored("ann", table, "For the train");
    await browser.keepsApp();
    server.cut = true;
    await ann.reload();
    await ann.sees(hasUnread, "the stored badge");
    await ann.choose(".entry", "Office");
    await ann.sees(`!${hasUnread}`, "that the stored message is read");
    await ann.menu(".message", "Good morning");
    await ann.press("Edit", ".menu");
    await ann.holds("Good morning");
    await browser.insert(" all");
    await ann.click(".composer .send");
    await ann.reads("Good morning all", ".message");
    await ann.lacks(".about");
    await ann.hasStored("ann", "state", "Good morning all");
    await ann.reload();
    await ann.reads("Good morning all", ".message");
    await ann.sees(`!${hasUnread}`, "that it is still read");
    await leave();
    server.cut = false;
    const other = (await server.node.connect("ann")).group(group);
    const hasArrived = () => other.readTo >= seq && other.view.messages.some(({ text }) => text === "Good morning all");
    for (let turn = 0; turn < 600 && !hasArrived(); turn++) await new Promise((resolve) => setTimeout(resolve, 100));
    assert.ok(hasArrived(), "the mark and the edit on another device");
  });

  await step("jumps lead back and through mentions, and leave unread what they skip", async () => {
    const busy = await newGroup("Busy", ["ann"]);
    const question = await post("The question", {}, busy);
    await fill(busy, 30);
    const client = await server.node.connect("ann");
    await client.group(busy).markRead(await post("Read so far", {}, busy));
    client.close();
    await post("The answer", { reply_to: question }, busy);
    for (const text of ["First call", "Second call"]) {
      await fill(busy, 30);
      await post(text, { mentions: [ids.ann] }, busy);
    }
    await fill(busy, 30);
    await post("The end", {}, busy);
    // An edge passes read marks on once a second.
    while ((await unreadIn(busy)) !== 94) await new Promise((resolve) => setTimeout(resolve, 100));
    await ann.choose(".entry", "Busy");
    await ann.reads("The answer", ".timeline-row:has(.unread-divider)");
    await ann.sees(`document.querySelector(".jump-down .badge")?.innerText < 94`, "that the screen is read");
    await ann.jumpsTo("The question", () => ann.choose(".quote", "The question"));
    await ann.click('.jump-down[title="Back to where you were"]');
    await ann.reads("The answer", ".timeline");
    for (const text of ["First call", "Second call"]) {
      await ann.jumpsTo(text, () => ann.click(".next-mention"));
    }
    await ann.lacks(".next-mention");
    await ann.click('.jump-down[title="Go to the newest message"]');
    await ann.reads("The end", ".timeline");
    await ann.reads("Go to the first of", ".above");
    await ann.audit("skipped messages");
    assert.ok((await unreadIn(busy)) > 31, "the second call and all after it");
    await ann.press("Mark as read", ".above");
    await ann.sees(`!${hasUnread}`, "that all is read");
    await browser.value(`void document.querySelector("${WRITE}").dispatchEvent(new KeyboardEvent("keydown", { key: "PageUp", bubbles: true }))`);
    await ann.sees(`document.querySelector(".jump-down")`, "that Page Up has left the end");
    await leave();
  });

  await step("a mention is read when it was on the screen, and not by writing or by opening its group", async () => {
    const hall = await newGroup("Hall", ["ann"]);
    const hasCounts = async (wanted) => {
      const counts = async () => {
        const { unread = 0, mentions = 0 } = (await api("GET", "users/sub:ann/unread")).groups.find(({ id }) => id === hall) ?? {};
        return [unread, mentions];
      };
      for (let turn = 0; turn < 300 && `${await counts()}` !== `${wanted}`; turn++) await new Promise((resolve) => setTimeout(resolve, 100));
      assert.deepEqual(await counts(), wanted);
    };
    const followMention = async (text) => {
      await ann.click(".next-mention");
      await ann.reads(text, ".message.is-marked");
      await ann.lacks(".next-mention");
      await hasCounts([0, 0]);
      await ann.click(".jump-down");
      await ann.reads("I am back", ".timeline");
      await leave();
    };
    const first = await post("The plan", {}, hall);
    await fill(hall, 30);
    await post("Far down", { mentions: [ids.ann] }, hall);
    await fill(hall, 30);
    // As on a busy device, the scroll to the first unread message (`useMissed`) is not over when ann writes.
    await browser.value(`{
      const real = setInterval;
      window.isBusy = true;
      window.setInterval = (work, ms) => real(() => (isBusy && ms === 150) || work(), ms);
    }; void 0`);
    await ann.choose(".entry", "Hall");
    await ann.reads("The plan", ".timeline-row:has(.unread-divider)");
    server.cut = true;
    await ann.say("I am back");
    await ann.reads("I am back", ".message.is-pending");
    await browser.value("new Promise((resolve) => (isBusy = false, setTimeout(resolve, 300)))");
    server.cut = false;
    await ann.reads("I am back", ".message:not(.is-pending)");
    await hasCounts([0, 1]);
    await ann.reload();
    await ann.reads("I am back", ".timeline");
    await followMention("Far down");

    const bob = await server.node.connect("bob");
    await bob.group(hall).moderation.edit(first, "The plan, Ann", { mentions: [ids.ann] });
    bob.close();
    await ann.reads("Hall", ".entry:has(.is-mention)");
    await ann.choose(".entry", "Hall");
    await ann.reads("I am back", ".timeline");
    await post("Any news?", {}, hall);
    await ann.reads("Any news?", ".timeline");
    await hasCounts([0, 1]);
    await followMention("The plan, Ann");
  });

  await step("a new member begins at the end, and is told of her removal", async () => {
    const old = await newGroup("Old hands", []);
    await fill(old, 80);
    await api("POST", `groups/${old}/members`, { users: ["sub:ann"] });
    await ann.choose(".entry", "Old hands");
    await ann.sees(`!${hasUnread}`, "that nothing is unread");
    await ann.reads("Ann", ".timeline .event");
    await ann.lacks(".unread-divider, .jump-down");
    await leave();
    await api("DELETE", `groups/${old}/members/sub:ann`);
    await ann.reads("no longer a member of “Old hands”", ".notes");
    await ann.press("Close", ".notes");
  });

  await fullSizeStep("a button leads to the first of very many unread messages", async () => {
    await ann.reload(); // an open group would receive all of them
    await post("The first of many");
    await fill(group, MANY);
    await ann.choose(".entry", "Office");
    await ann.reads("Go to the first of 2,401", ".above");
    await ann.shot("far-behind");
    await ann.choose(".above-text", "Go to the first");
    await ann.reads("The first of many", ".timeline-row:has(.unread-divider)");
    await leave();
    await ann.sees(hasUnread, "that the rest is unread");
  });

  await fullSizeStep("in the background, a large group notifies only about mentions", async () => {
    const large = await newGroup("Large", ["ann"]);
    for (const part of [0, 1]) {
      const guests = await Promise.all(Array.from({ length: 100 }, (_, at) => api("POST", "users", { sub: `guest-${part}-${at}`, name: "Guest" })));
      await api("POST", `groups/${large}/members`, { users: guests.map(({ id }) => id) });
    }
    await post("Old news", { mentions: [ids.ann] }, large);
    await browser.call("Browser.grantPermissions", { permissions: ["notifications"] });
    await browser.call("Page.addScriptToEvaluateOnNewDocument", { source: `
      localStorage.setItem("folkmoot preferences", '{"notifications":true,"isPushRefused":true}');
      Object.defineProperty(document, "visibilityState", { value: "hidden" });
      window.shown = [];
      ServiceWorkerRegistration.prototype.showNotification = async (title, { body }) => void shown.push(body);
    ` });
    await ann.reload();
    await ann.sees("document.querySelector('.sidebar-head .online-dot')", "the connection");
    for (const [text, more, into] of [["Small talk", {}, large], ["For Ann", { mentions: [ids.ann] }, large], ["More talk", {}, large], ["In the office", {}, group]]) {
      await post(text, more, into);
      await ann.reads(text, ".entry");
    }
    await ann.sees(`shown.includes("In the office")`, "the last notification");
    assert.deepEqual(await browser.value("shown"), ["For Ann", "In the office"]);
  });
  assert.deepEqual(ann.faults, []);
});
