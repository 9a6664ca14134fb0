// What surrounds the messages, on a phone: the history, banners, the bar, the search and the list.
// FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "../browser.mjs";
import { office, step, User } from "../user.mjs";

test("ann moves between conversations, and misses nothing", { timeout: 300_000 }, async (t) => {
  const { server, ids, group, newGroup, post } = await office(t);
  const cafe = await newGroup("Café", ["ann"]);
  const bob = await server.node.connect("bob");
  t.after(() => bob.close());
  const bobsOffice = bob.group(group);
  const password = await post("The door code is 1234");
  await bobsOffice.set({ pin: password, announcement: "Offsite in January", topic: "All things office" });
  const ann = await User.start(t, Browser, `${server.url}#name=ann`, 390, 780);
  const { browser } = ann;
  await browser.call("Emulation.setTouchEmulationEnabled", { enabled: true });
  const isAt = (path) => ann.sees(`location.hash === "#/${path}"`, `the address ${path}`);

  await step("the back button leads from a link up to the list", async () => {
    await ann.reads("No messages yet", ".entry");
    await browser.go("about:blank");
    await browser.go(`${server.url}#/${group}/members`);
    await ann.reads("Bob", ".member-list");
    await ann.audit("the info");
    await ann.shot("shell-info");
    for (const path of [group, ""]) {
      await browser.value("history.back()");
      await isAt(path);
    }
    await ann.choose(".entry", "Office");
    await ann.reads("All things office", ".conversation-head");
  });

  await step("one bar steps to the pinned message, which follows an edit", async () => {
    await ann.reads("Offsite", ".above");
    await ann.press("Next: Pinned message", ".above");
    await ann.reads("1234", ".above");
    await bobsOffice.moderation.edit(password, "The door code is 5678");
    await ann.reads("5678", ".above");
  });

  await step("a message elsewhere has a banner, a sound and a number on the arrow", async () => {
    await browser.value(`{ const { start } = OscillatorNode.prototype; window.tones = 0;
      OscillatorNode.prototype.start = function (at) { window.tones++; start.call(this, at); }; } void 0`);
    await browser.press("Escape"); // browsers allow sounds after an input
    await post("Cake in the kitchen", {}, cafe);
    await ann.reads("Cake in the kitchen", ".banner");
    await ann.shot("shell-banner");
    await ann.reads("1", ".back-button");
    await ann.sees("window.tones > 0", "the sound");
    await ann.audit("a banner");
    await post("Only one piece is left", {}, cafe);
    await ann.choose(".banner button", "one piece");
    await ann.reads("Café", ".conversation-head");
    await ann.say("Keep it for me");
    await ann.lacks(".is-pending");
    await ann.press("Back", ".conversation-head");
    await isAt("");
  });

  await step("the list shows ticks, and a muted group counts only its mentions", async () => {
    await ann.sees("document.querySelector('.entry .ticks[aria-label=Sent]')", "one tick");
    await post("Done", {}, cafe);
    await ann.menu(".entry", "Office");
    await ann.reads("Turn notifications off", ".menu");
    await ann.shot("shell-sheet");
    await ann.settled();
    const y = await browser.value("document.querySelector('.menu .sheet-handle').getBoundingClientRect().y + 12");
    await browser.touch([0, 30, 60, 120].map((down) => ({ x: 195, y: y + down })));
    await ann.lacks(".popover");
    await ann.menu(".entry", "Office");
    await ann.press("Turn notifications off", ".menu");
    await ann.sees("document.querySelector('.entry [title^=Notifications]')", "the muted group");
    await post("The printer is out of paper");
    await post("Ann, is the printer yours?", { mentions: ["sub:ann"] });
    await ann.reads("@", ".entry");
    await ann.sees("document.title.startsWith('(2)')", "the message and the mention in the title");
    await ann.reads("2", ".list-filter");
    await ann.audit("the list");
    await ann.shot("shell-list");
  });

  await step("the search keeps its words, and arrows lead to the other hits", async () => {
    await ann.choose(".entry", "Office");
    await ann.reads("yours?", ".timeline");
    await ann.press("Search in this conversation");
    await ann.write("printer", ".panel .field");
    await ann.reads("2 messages", ".panel");
    await ann.choose(".hit", "yours?");
    await ann.reads("1 of 2", ".search-steps");
    await ann.press("Next result");
    await ann.reads("out of paper", ".is-marked");
    await ann.shot("shell-search");
    await ann.click(".search-steps .above-text");
    await ann.holds("printer", ".panel .field");
    await ann.press("Back", ".panel");
    await ann.press("End the search");
  });

  await step("somebody who is online in a group is online in a new direct chat", async () => {
    await ann.click(".message .avatar-button");
    await ann.press("Send a message", ".popover");
    await ann.reads("Online", ".conversation-head");
    await ann.press("Back", ".conversation-head");
  });

  await step("after a ban and a reload, the group has its name and no composer", async () => {
    await ann.choose(".entry", "Office");
    await bobsOffice.moderation.ban(ids.ann, new Date(Date.now() + 86_400_000), "Ate the cake");
    await ann.reads("no longer a member", ".composer-gone");
    await ann.press("Close", ".notes");
    await ann.reload();
    await ann.reads("Office", ".conversation-head");
    await ann.reads("Reason: Ate the cake", ".composer-gone");
    await ann.lacks(".composer");
    await ann.shot("shell-banned");
  });
  assert.deepEqual(ann.faults, []);
});
