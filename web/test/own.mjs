// What a user keeps for themselves, on a desk and a phone in two regions. FOLKMOOT is the path of the program. If
// SCREENSHOTS is set, screenshots are written to that folder.
import assert from "node:assert/strict";
import test from "node:test";
import { AppServer } from "./app_server.mjs";
import { Browser } from "./browser.mjs";
import { makeGroup, step, User, WRITE } from "./user.mjs";

test("drafts and deleted messages follow bob, and ann notices nothing", { timeout: 300_000 }, async (t) => {
  const flags = ["--sign-in-by-name", "loopback"];
  const eu = await AppServer.start({ region: "eu", flags });
  const us = await AppServer.start({ region: "us", join: eu.node, flags });
  t.after(() => Promise.all([eu, us].map((region) => region.stop())));
  const ann = await User.start(t, Browser, `${eu.url}#name=ann`, 1280, 800);
  const desk = await User.start(t, Browser, `${eu.url}#name=bob`, 1280, 800);
  await ann.reads("No conversations yet");
  await desk.reads("No conversations yet");
  await makeGroup(ann, desk, "Tea");
  const phone = await User.start(t, Browser, `${us.url}#name=bob`, 390, 780, true);
  const written = (text) => `document.querySelector(${JSON.stringify(WRITE)})?.value === ${JSON.stringify(text)}`;

  await step("a draft appears on the phone, and vanishes when it is sent", async () => {
    await desk.write("Shall we meet at the");
    await phone.reads("Draft: Shall we meet at the", ".entry");
    await phone.shot("own-draft-phone");
    await phone.choose(".entry", "Tea");
    await phone.sees(written("Shall we meet at the"), "the draft on the phone");
    await phone.write("Shall we meet at the harbour?");
    await desk.sees(written("Shall we meet at the harbour?"), "the rest of the text at the desk");
    await phone.press("Send", ".conversation .composer");
    await ann.reads("Shall we meet at the harbour?", ".timeline");
    await desk.sees(written(""), "the end of the draft");
  });

  await step("bob deletes a message for himself", async () => {
    await ann.say("At noon");
    await ann.say("No, at one");
    await phone.reads("No, at one", ".timeline");
    await desk.menu(".message", "At noon");
    await desk.shot("own-menu");
    await desk.press("Delete for me", ".menu");
    await desk.reads("Others still see it.", "dialog");
    await desk.audit("the question before a message is deleted");
    await desk.press("Delete for me", "dialog");
    for (const device of [desk, phone]) {
      await device.sees(`!document.querySelector(".timeline").innerText.includes("At noon")`, "the timeline without the message");
      await device.reads("No, at one", ".timeline");
    }
    await ann.reads("At noon", ".timeline");
  });

  await step("ann tells bob something that nobody else sees", async () => {
    await ann.click(".message:not(.is-continued) .avatar-button");
    await ann.press("Send a private notice", ".profile");
    await ann.write("Bring the blue cups", "dialog .field");
    await ann.audit("the dialog for a private notice");
    await ann.shot("own-notice-dialog");
    await ann.press("Send", "dialog");
    for (const device of [desk, phone]) await device.reads("ann: Bring the blue cups", ".event.is-private");
    await phone.audit("a private notice in the dark on a phone");
    await phone.shot("own-notice-phone");
    await desk.shot("own-notice");
    assert.equal(await ann.browser.value(`document.querySelector(".timeline").innerText.includes("blue cups")`), false);
  });

  await step("bob clears the conversation", async () => {
    await phone.press("More", ".conversation-head");
    await phone.shot("own-conversation-menu-phone");
    await phone.press("Delete all messages for me", ".menu");
    await phone.reads("you cannot get them back", "dialog");
    await phone.shot("own-clear-phone");
    await phone.press("Delete all", "dialog");
    for (const device of [desk, phone]) await device.reads("No messages yet", ".conversation");
    await desk.shot("own-cleared");
    await ann.say("Are you there?");
    for (const device of [desk, phone]) await device.reads("Are you there?", ".timeline");
    await desk.reload();
    await desk.reads("Are you there?", ".timeline");
    assert.equal(await desk.browser.value(`document.querySelector(".timeline").innerText.includes("harbour")`), false);
    await ann.reads("Shall we meet at the harbour?", ".timeline");
  });

  await step("bob wants no notifications for some hours", async () => {
    await desk.press("More", ".conversation-head");
    await desk.press("Pause them for 8 hours", ".menu");
    await phone.press("Back", ".conversation-head");
    for (const device of [desk, phone]) await device.sees(`document.querySelector('.entry [title="Notifications are off"]')`, "that the group is muted");
    await desk.press("More", ".conversation-head");
    await desk.press("Turn notifications on", ".menu");
    await phone.sees(`!document.querySelector('.entry [title="Notifications are off"]')`, "that the group is no longer muted");
  });
  assert.deepEqual([...desk.faults, ...phone.faults, ...ann.faults], []);
});
