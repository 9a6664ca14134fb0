// The notifications of the page, and the way back to a draft in a thread. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { WholeBrowser } from "../browser.mjs";
import { office, step, User } from "../user.mjs";

/** A browser without a push service, whose page is hidden while `isHidden` is set. It lists its notifications in `shown`. */
const WITHOUT_PUSH = `
  localStorage.setItem("folkmoot preferences", '{"notifications":true,"isPushRefused":true}');
  PushManager.prototype.subscribe = () => Promise.reject(new Error("no push service"));
  Object.defineProperty(document, "visibilityState", { get: () => (window.isHidden ? "hidden" : "visible") });
  window.shown = [];
  ServiceWorkerRegistration.prototype.getNotifications = async ({ tag } = {}) => shown.filter((one) => !tag || one.tag === tag);
  ServiceWorkerRegistration.prototype.showNotification = async (title, options) => {
    const close = () => void (shown = shown.filter(({ tag }) => tag !== options.tag));
    close();
    shown.push({ title, ...options, close });
  };
`;

test("notifications follow their messages, and a draft outlasts its thread", { timeout: 300_000 }, async (t) => {
  const { server, api, ids } = await office(t);
  const bob = await server.node.connect("bob");
  const group = await bob.createGroup({ name: "Design", nick: "Bob" });
  // A new node knows its newest rules after some seconds.
  while (!(await group.settings()).threadsApart) {
    await group.set({ threadsApart: true }).catch(() => new Promise((resolve) => setTimeout(resolve, 200)));
  }
  await group.moderation.add(ids.ann, "Ann");
  const post = async (text, more = {}, sub = "bob") =>
    (await api("POST", `groups/${group.id}/messages?as=sub:${sub}`, { text, ...more })).seq;
  const ann = await User.start(t, WholeBrowser, "about:blank", 390, 780);
  const { browser } = ann;
  await browser.call("Browser.grantPermissions", { permissions: ["notifications"] });
  await browser.call("Page.addScriptToEvaluateOnNewDocument", { source: WITHOUT_PUSH });
  await browser.go(`${server.url}#name=ann`);
  await ann.reads("Design", ".entry");
  await ann.browser.keepsApp();
  const hide = (isHidden) =>
    browser.value(`window.isHidden = ${isHidden}, void document.dispatchEvent(new Event("visibilitychange"))`);
  const notified = (text) => ann.sees(`shown.map(({ body }) => body).join() === "${text}"`, `the notification ${text}`);

  for (const place of ["", group.id]) {
    await step(place === "" ? "in the list" : "in the open group", async () => {
      await hide(false);
      await browser.value(`void (location.hash = "#/${place}")`);
      if (place !== "") await ann.reads("Review, Ann", ".timeline");
      await hide(true);
      const secret = await post("The password is hunter2");
      await notified("The password is hunter2");
      await group.moderation.edit(secret, "Redacted");
      await notified("Redacted");
      await group.moderation.recall(secret);
      await notified("");

      const review = await post("Review");
      await notified("Review");
      await post("Who writes has read everything", {}, "ann");
      await notified("");
      await group.moderation.edit(review, "Review, Ann", { mentions: [ids.ann] });
      await notified("Review, Ann");
      await api("PUT", `groups/${group.id}/members/sub:ann/read`);
      await notified("");
    });
  }

  await step("a notification names the reply in a thread, and leads there", async () => {
    const root = await post("Topic", {}, "ann");
    await post("Urgent", { thread: root, mentions: [ids.ann] });
    await notified("Urgent");
    assert.deepEqual(await browser.value("[shown[0].title, shown[0].data.thread]"), ["Bob · Design", root]);
    await hide(false);
  });

  await step("a deleted message still leads to the draft in its thread", async () => {
    const root = await post("Wrong group");
    await ann.menu(".message", "Wrong group");
    await ann.press("Reply in a thread", ".popover");
    await ann.write("My long draft", ".panel textarea");
    await ann.reads("Design", ".panel-head small");
    await ann.shot("alerts-thread");
    await ann.press("Back", ".panel-head");
    await ann.lacks(".panel");
    await group.moderation.recall(root);
    await ann.sees(`document.querySelector(".is-recalled + .draft")`, "the mark");
    await ann.audit("the mark of a draft");
    await ann.shot("alerts-draft");
    await ann.press("Draft in the thread", ".timeline");
    await ann.holds("My long draft", ".panel textarea");
    await browser.value(`void (location.hash = "#/${group.id}/threads")`);
    await ann.reads("My long draft", ".thread-list");
  });

  await step("the author learns that a mention in an edit can be missed", async () => {
    await browser.value(`void (location.hash = "#/${group.id}")`);
    await ann.menu(".timeline .message", "Topic");
    await ann.press("Edit", ".popover");
    await ann.holds("Topic");
    await ann.write("Topic for @Bob ");
    await ann.press("Save", ".conversation .composer");
    await ann.reads("may miss this mention");
  });
  assert.deepEqual(ann.faults, []);
});
