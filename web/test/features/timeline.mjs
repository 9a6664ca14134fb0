// Threads, the inbox, waiting messages and the way through old messages, on a phone. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { groupIdBytes } from "../../../client-sdk/web/dist/folkmoot.js";
import { Browser } from "../browser.mjs";
import { until } from "../calls/chat_node.mjs";
import { fullSizeStep, office, step, User } from "../user.mjs";

/** Whether the last element with this text is on the screen. */
const shows = (selector, text) =>
  `(({ top, bottom } = {}) => top > 0 && bottom < innerHeight)([...document.querySelectorAll("${selector}")].findLast((one) => one.innerText.includes("${text}"))?.getBoundingClientRect())`;

test("ann keeps up with threads", { timeout: 600_000 }, async (t) => {
  const { server, api, ids } = await office(t);
  const bob = await server.node.connect("bob");
  const group = await bob.createGroup({ name: "Design", nick: "Bob" });
  const { id } = group;
  // A new node knows its newest rules after some seconds.
  while (!(await group.settings()).threadsApart) {
    await group.set({ threadsApart: true }).catch(() => new Promise((resolve) => setTimeout(resolve, 200)));
  }
  await group.moderation.add(ids.ann, "Ann");
  const post = async (text, more = {}, sub = "bob") =>
    (await api("POST", `groups/${id}/messages?as=sub:${sub}`, { text, ...more })).seq;
  const ann = await User.start(t, Browser, `${server.url}#name=ann`, 390, 780);
  const { browser } = ann;
  const open = (path) => browser.value(`void (location.hash = "#/${path}")`);

  await step("a new group shows its name", async () => {
    await ann.choose(".entry", "Design");
    await ann.reads("Design", ".timeline-welcome");
    await ann.audit("a new group");
    await open("");
  });

  const logo = await post("Review of the logo");
  const mention = await post("@Ann which one?", { thread: logo, mentions: [ids.ann] });
  for (let count = 1; count <= 60; count++) await post(`Remark ${count}`, { thread: logo });

  await step("three taps answer a mention in a thread", async () => {
    await ann.reload();
    await ann.reads("1", ".inbox-head .badge");
    await ann.click(".inbox-head");
    await ann.reads("which one?", ".inbox-item.is-unread");
    await ann.audit("the inbox");
    await ann.choose(".inbox-reply", "Reply");
    await ann.hasFocus(".panel textarea");
    await ann.sees(shows(".thread .timeline-row:has(.unread-divider)", "which one?"), "the mention below the line");
    await post("One more", { thread: logo });
    await ann.reads("62 replies", ".thread-count");
    assert.ok(await browser.value(shows(".thread .message", "which one?")), "a new reply does not move the reader");
    await ann.audit("a thread");
    // A mention is read only after a moment on the screen, and sending scrolls it away.
    const laptop = await server.node.connect("ann");
    const request = { case: "getInbox", value: { groups: [groupIdBytes(id)] } };
    await until(
      "the end of the mention",
      async () => (await laptop.request(request, "inbox")).groups[0].unread.length === 0,
    );
    laptop.close();
    await browser.insert("The green one");
    await ann.press("Send", ".panel .composer");
    await ann.sees(shows(".thread .message:not(.is-pending)", "The green one"), "the answer");
    await ann.lacks(".inbox-head .badge, .unread-thread");
  });

  await step("after a reload, a thread opens at its first unread reply", async () => {
    server.cut = true;
    for (let count = 1; count <= 70; count++) await post(`Later ${count}.`, { thread: logo });
    server.cut = false;
    await ann.reload();
    await ann.sees(shows(".thread .timeline-row:has(.unread-divider)", "Later 1."), "the first unread reply");
    await post("The last word", { thread: logo });
    await ann.click(".panel .jump-down");
    await ann.choose(".panel .above-text", "Go to the first of");
    await ann.lacks(".panel .above");
    await ann.click(".panel .jump-down");
    await ann.press("Mark as read", ".panel .above");
    await ann.lacks(".panel .above, .inbox-head .badge");
  });

  await step("the menu in a thread answers there, and an unfollowed thread stays silent", async () => {
    await ann.menu(".thread .message", "The last word");
    await ann.reads("The last word", ".lifted");
    await ann.press("Reply", ".popover");
    await ann.reads("The last word", ".panel .about");
    await ann.press("Unfollow", ".following");
    await ann.reads("only if somebody mentions you", ".following");
    await open(id);
    await post("Unheard", { thread: logo });
    await group.send("Decided: green", { thread: logo, alsoInGroup: true }).done;
    await ann.reads("Review of the logo", ".timeline .thread-origin");
    await ann.lacks(".unread-thread");
    await open(`${id}/message/${mention}`);
    await ann.sees(shows(".thread .message", "which one?"), "the reply of a link");
    await open(id);
  });

  await step("a message that waits can be edited and cancelled, and a reaction shows at once", async () => {
    await ann.lacks(".panel");
    await ann.say("Good");
    await ann.reads("Good", ".timeline .message:not(.is-pending)");
    await group.markRead(await post("Thanks"));
    await ann.reads("Thanks", ".timeline .message");
    await new Promise((resolve) => setTimeout(resolve, 1_500)); // the page shows a message before its store has it
    await ann.sees(`document.querySelectorAll(".timeline .status.is-good").length === 1`, "the receipt");
    await browser.keepsApp();
    server.cut = true;
    await ann.reload();
    await ann.sees(`document.querySelector(".timeline .status.is-good")`, "the receipt without a connection");
    await ann.menu(".message", "Thanks");
    await ann.press("React 👍", ".popover");
    await ann.reads("👍", ".timeline .reaction.is-own");
    await ann.say("For somebody else");
    await ann.say("Helo");
    await ann.menu(".is-pending", "somebody else");
    await ann.press("Cancel sending", ".popover");
    await ann.menu(".is-pending", "Helo");
    await ann.press("Edit", ".popover");
    await ann.holds("Helo");
    await ann.say("Hello");
    await ann.say("*Tea* at :clock4:");
    await ann.holds("");
    await ann.reads("Tea", ".is-pending");
    server.cut = false;
    await browser.value(`void dispatchEvent(new Event("online"))`);
    await ann.reads("Hello", ".message:not(.is-pending)");
    await ann.reads("Tea", ".message:not(.is-pending)");
    const { entries } = await api("GET", `groups/${id}/messages`);
    assert.deepEqual(
      entries.map(({ text }) => text).filter((text) => /else|Hel/.test(text)),
      ["Hello"],
    );
  });

  await step("the date leads to the beginning, and a mark as unread back to its message", async () => {
    for (let count = 1; count <= 30; count++) await post(`Line ${count}`);
    await ann.reads("Line 30", ".message");
    await browser.value(`void (document.querySelector(".timeline").scrollTop -= 300)`);
    await ann.press("Today", ".floating-date.is-shown");
    await ann.audit("the calendar");
    await ann.press("The beginning", "dialog");
    await ann.sees(shows(".timeline .thread-link", "replies"), "the first message");
    await ann.menu(".message", "Thanks");
    await ann.press("Mark as unread", ".popover");
    await ann.sees(`document.querySelector(".shows-list .entry .badge")?.innerText > 30`, "the count in the list");
    await ann.reload();
    await ann.choose(".entry", "Design");
    await ann.sees(shows(".timeline-row:has(.unread-divider)", "Thanks"), "the marked message");
  });

  const pin = await post("The house rules");
  const reply = await post("A footnote", { thread: pin });
  await group.set({ pin });
  const fill = async (count) => {
    const write = async () => {
      while (count-- > 0) await post("Filler");
    };
    await Promise.all(Array.from({ length: 20 }, write));
  };
  const isAt = (text) =>
    `((row, box) => row?.top >= box?.top && row.bottom <= box.bottom)([...document.querySelectorAll(".timeline .message")].find((one) => one.innerText.includes("${text}"))?.getBoundingClientRect(), document.querySelector(".timeline")?.getBoundingClientRect())`;
  const start = async (path) => {
    await browser.go("about:blank");
    await browser.go(`${server.url}#/${id}${path}`);
  };

  await step("a link leads to a stored message", async () => {
    await start(`/message/${pin}`);
    await ann.reads("The house rules", ".message.is-marked");
  });

  await fullSizeStep("the link also leads there if the group has moved far on since", async () => {
    await browser.go("about:blank");
    await fill(2_200); // the pin is then far enough back for a window
    await post("Caught up", {}, "ann");
    await post("One is new");
    await start(`/message/${pin}`);
    await ann.sees(`document.querySelector(".jump-down .badge")?.innerText === "1"`, "the newest page");
    await ann.sees(isAt("The house rules"), "the message of the link");
  });

  await fullSizeStep("at a cold start, links lead to what the store lacks, and a turned phone stays", async () => {
    // The arrow first leads back, if the jump had to be repeated from another place.
    const isAtEnd = `document.querySelector(".timeline").innerText.includes("Caught up")`;
    for (let presses = 0; presses < 3 && !(await browser.value(isAtEnd)); presses++) {
      await browser.value(`void document.querySelector(".jump-down")?.click()`);
      await browser.value("new Promise((resolve) => setTimeout(resolve, 1_000))");
    }
    await ann.reads("Caught up", ".timeline");
    await start(`/message/${reply}`);
    await ann.reads("A footnote", ".thread .message.is-marked");
    await start(`/message/${pin}`);
    await ann.reads("The house rules", ".message.is-marked");
    await ann.lacks(".message.is-marked");
    for (const [width, height] of [
      [844, 390],
      [390, 780],
    ]) {
      await browser.view(width, height);
      await browser.value("new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))");
      await ann.sees(isAt("The house rules"), `the message at a width of ${width}`);
    }
    // Without a gesture, the browser blocks the tab.
    const expression = `void (window.tab = open("#/${id}/message/${pin}"))`;
    await browser.call("Runtime.evaluate", { expression, userGesture: true });
    await ann.sees(`((document) => ${isAt("The house rules")})(tab.document)`, "the message in a second tab");
    await browser.value("void tab.close()");
  });

  await fullSizeStep("without a connection, the pin stays, and leads to its message when there is one", async () => {
    await ann.reads("The house rules", ".above");
    server.cut = true;
    await ann.reload();
    await ann.choose(".above-text", "Pinned message");
    // Whether the store still has the message depends on what the earlier steps have loaded.
    const waits = `document.querySelector(".note")?.innerText.includes("as soon as there is a connection")`;
    await ann.sees(`${waits} || ${isAt("The house rules")}`, "a note, or the message");
    server.cut = false;
    await browser.value(`void dispatchEvent(new Event("online"))`);
    await ann.sees(isAt("The house rules"), "the pinned message");
    await ann.lacks(".note");
  });
  assert.deepEqual(ann.faults, []);
});
