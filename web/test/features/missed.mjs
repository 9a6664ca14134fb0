// What happens while the user is not looking. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Browser } from "../browser.mjs";
import { fullSizeTest, isFullSize } from "../size.mjs";
import { office, step, User } from "../user.mjs";

/** Longer than the app takes to mark the screen as read. */
const READ_MS = 1_200;
const ALL_READ = `!document.title.startsWith("(")`;

async function start(t) {
  const place = await office(t);
  const root = await place.post("Good morning");
  const ann = await User.start(t, Browser, `${place.server.url}#name=ann`, 390, 780);
  await ann.choose(".entry", "Office");
  await ann.reads("Good morning", ".message");
  await ann.sees(ALL_READ, "that all is read");
  const hide = (isHidden) =>
    ann.browser.value(`{
      Object.defineProperty(document, "visibilityState", { value: "${isHidden ? "hidden" : "visible"}", configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
    }`);
  const open = (path) => ann.browser.value(`void (location.hash = "#/${path}")`);
  return { ...place, root, ann, hide, open };
}

test("what ann has missed stays unread", { timeout: 300_000 }, async (t) => {
  const { server, ids, group, post, root, ann, hide, open } = await start(t);
  const cut = async (isCut) => {
    server.cut = isCut;
    if (!isCut) await ann.browser.value(`dispatchEvent(new Event("online"))`);
  };
  const blur = (isBlurred) =>
    ann.browser.value(`{
      document.hasFocus = () => ${!isBlurred};
      dispatchEvent(new Event("${isBlurred ? "blur" : "focus"}"));
    }`);
  const cover = async (isCovered) => {
    await open(isCovered ? `${group}/thread/${root}` : group);
    await sleep(READ_MS);
  };
  const close = async (isClosed) => {
    await open(isClosed ? "" : group);
    if (isClosed) await ann.lacks(".timeline"); // until then, she reads what arrives
  };
  const miss = (name, leave, count, { thread, tail = "" } = {}) =>
    step(name, async () => {
      const part = thread ? ".panel" : ".conversation";
      await leave(true);
      await post(`First ${name}${tail}`, { thread, mentions: [ids.ann] });
      for (let sent = 0; sent < count; sent += 4)
        await Promise.all([0, 1, 2, 3].map((at) => post(`Line ${sent + at}${tail}`, { thread })));
      await sleep(300);
      await leave(false);
      await ann.reads(`First ${name}`, `${part} .timeline-row:has(.unread-divider)`).catch(async () => {
        assert.fail(await ann.browser.value(`document.title + document.querySelector("${part}").textContent`));
      });
      await sleep(READ_MS);
      const top = await ann.browser.value(
        `document.querySelector("${part} .unread-divider").getBoundingClientRect().top`,
      );
      assert.ok(top > 50 && top < 700, `the line is at ${top}`);
      if (count > 0) {
        assert.equal(await ann.browser.value(ALL_READ), false);
        await ann.click(`${part} .jump-down`);
        if (count >= 60) await ann.press("Mark as read", `${part} .above`);
      }
      for (let at = 0; at < 20; at++) await post(`Live ${name} ${at}`, { thread });
      await ann.reads(`Live ${name} 19`, `${part} .message`);
      await ann.lacks(`${part} .jump-down`);
      await sleep(READ_MS);
      // Whether the arrow has skipped one of a few messages depends on their heights.
      const dismiss = `[...document.querySelectorAll(".above button")].find((one) => (one.ariaLabel ?? one.innerText) === "Mark as read")?.click()`;
      await ann.sees(count > 0 && count < 60 ? `(${dismiss}, ${ALL_READ})` : ALL_READ, "that all is read");
    });
  await miss("hidden", hide, 80);
  await miss("offline", cut, 80);
  if (isFullSize) {
    await miss("in another window", blur, 60);
    await miss("alone", hide, 0);
    await miss("few and high", cut, 4, { tail: "\nx".repeat(12) });
    await miss("few and high in a closed group", close, 4, { tail: "\nx".repeat(12) });
    await miss("behind a panel", cover, 60);
    await cover(true);
    await miss("offline in a thread", cut, 60, { thread: root });
    await miss("hidden in a thread", hide, 60, { thread: root });
    await miss("offline for long in a thread", cut, 1_100, { thread: root });
    await cover(false);
    await ann.give("paste", "logo.png");
    await ann.say("Our logo");
    const view = async (isOpen) => {
      if (!isOpen) return ann.press("Close", ".viewer");
      await ann.click(".message[data-seq]:not(.is-pending) button img");
      await ann.sees(`document.querySelector(".viewer[open]")`, "the photo");
    };
    await miss("behind a photo", view, 60);
    await miss("offline for long", cut, 1_100);
  }
  assert.deepEqual(ann.faults, []);
});

fullSizeTest("captions, marks, pushes and removals follow what has changed", { timeout: 300_000 }, async (t) => {
  const { server, api, group, newGroup, post, root, ann, hide, open } = await start(t);
  await step("an edit removes a caption and keeps the photo", async () => {
    await ann.give("paste", "logo.png");
    await ann.say("Our logo");
    await ann.menu(".message[data-seq]:not(.is-pending)", "Our logo");
    await ann.press("Edit", ".popover");
    await ann.holds("Our logo");
    await ann.write("");
    await ann.press("Save", ".composer");
    await ann.sees(`!/Our logo|\\[photo/.test(document.querySelector(".timeline").innerText)`, "no caption");
    await ann.sees(`document.querySelector(".message img")`, "the photo");
    await open("");
    await ann.sees(`/photo/i.test(document.querySelector(".entry").innerText)`, "the photo in the list");
  });

  await step("a reply that is marked as unread counts once, and opens again", async () => {
    await post("For later", { thread: root });
    for (const text of ["One", "Two"]) await post(text);
    await open(group);
    await ann.reads("Two", ".message");
    await sleep(READ_MS);
    await open(`${group}/thread/${root}`);
    await ann.menu(".panel .message", "For later");
    await ann.press("Mark as unread", ".popover");
    await sleep(READ_MS);
    await ann.sees(`document.title.startsWith("(1)")`, "the mark");
    await ann.choose(".entry", "Office");
    await ann.reads("For later", ".panel");
    await ann.sees(ALL_READ, "the end of the mark");
    await open("");
  });

  await step("removals share one note, and her own leaving has none", async () => {
    for (const name of ["Left", "Tea", "Chess"]) {
      const id = await newGroup(name, ["ann"]);
      await ann.choose(".entry", name);
      await ann.reads("Ann", ".timeline");
      await open("");
      if (name === "Left") await (await server.node.connect("ann")).leaveGroup(id);
      else await api("DELETE", `groups/${id}/members/sub:ann`);
      await ann.sees(`document.querySelectorAll(".entry").length === 1`, "the list without it");
    }
    const notes = await ann.browser.value(`document.querySelector(".questions").innerText`);
    assert.deepEqual(notes.match(/no longer.*/g), ["no longer a member of “Chess” and 1 more."]);
  });

  await step("a pushed notification follows an edit, and closes when another device reads it", async () => {
    await ann.browser.call("Browser.grantPermissions", { permissions: ["notifications"] });
    const source = `
      localStorage.setItem("folkmoot preferences", '{"notifications":true}');
      PushManager.prototype.getSubscription = () => new Promise(() => {});
      window.shown = [];
      window.show = async (title, options) => void (shown = [{ title, ...options, close: () => (shown = []) }]);
      Object.assign(ServiceWorkerRegistration.prototype, { showNotification: show, getNotifications: async () => shown });`;
    await ann.browser.call("Page.addScriptToEvaluateOnNewDocument", { source });
    await ann.reload();
    await sleep(READ_MS);
    await hide(true);
    const seq = await post("Lunch at 12");
    await ann.reads("Lunch at 12", ".entry");
    await ann.browser.value(
      `show("Bob", { body: "Lunch at 12", tag: "messages", data: { group: "${group}", seq: ${seq}, messages: 1 } })`,
    );
    await api("PATCH", `groups/${group}/messages/${seq}?as=sub:bob`, { text: "Lunch at 2" });
    await ann.sees(`shown[0].body === "Lunch at 2" && shown[0].silent`, "the new text");
    const desk = await User.start(t, Browser, `${server.url}#name=ann`, 1280, 800);
    await desk.choose(".entry", "Office");
    await ann.sees("shown.length === 0", "the end of the notification");
  });
  assert.deepEqual(ann.faults, []);
});

fullSizeTest("the counts and the view follow what ann reads", { timeout: 120_000 }, async (t) => {
  const { ids, group, post, ann, open } = await start(t);
  const gap = `(({ scrollHeight, scrollTop, clientHeight }) => scrollHeight - scrollTop - clientHeight)(document.querySelector(".timeline"))`;
  await step("a mention ends when she has read it, although later messages are unread", async () => {
    const hasMention = `document.querySelector(".entry .is-mention") !== null`;
    await open("");
    await post("For Ann", { mentions: [ids.ann] });
    for (let at = 0; at < 80; at++) await post(`Line ${at}`);
    await ann.sees(hasMention, "the mention");
    await open(group);
    await ann.reads("For Ann", ".message");
    await ann.sees(`!(${hasMention})`, "no mention");
    await open("");
    await ann.reads("Office", ".entry");
    assert.equal(await ann.browser.value(ALL_READ), false);
  });

  await step("after a mark as read, the group opens at its end", async () => {
    await ann.menu(".entry", "Office");
    await ann.press("Mark as read", ".popover");
    await ann.sees(ALL_READ, "that all is read");
    await open(group);
    await sleep(READ_MS);
    await ann.sees(`${gap} < 2`, "the end");
  });

  await step("a long draft keeps the end in view, and what arrives there never counts", async () => {
    await ann.browser.value(`{
      window.counted = [];
      new MutationObserver(() => ${ALL_READ} || counted.push(document.title))
        .observe(document.head, { subtree: true, childList: true, characterData: true });
      document.querySelector(".composer textarea").focus();
    }`);
    for (const text of "a\nb\nc\nd\ne\nf") {
      await ann.browser.call("Input.insertText", { text });
      await sleep(100);
    }
    for (const text of ["One", "Two", "Three"]) {
      await post(text);
      await sleep(READ_MS);
      await ann.sees(`${gap} < 2`, "the end");
    }
    assert.deepEqual(await ann.browser.value("counted"), []);
  });
  assert.deepEqual(ann.faults, []);
});
