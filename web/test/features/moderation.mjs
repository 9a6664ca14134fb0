// What admins do in the app. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { twoRegions } from "../regions.mjs";

test("ann and bob keep order", { timeout: 600_000 }, async (t) => {
  const { api, inBothBrowsers } = await twoRegions(t, { others: { cat: "Cat" } });
  await inBothBrowsers("Rules", async (admin, member, group) => {
    const show = (panel) => admin.browser.value(`void (location.hash = "#/${group}${panel}")`);
    const onCard = async (command) => {
      await show("/members");
      await admin.choose(".member-list .person", member.name);
      await admin.press(command, ".popover");
    };
    const rule = async (ms, why, action) => {
      await admin.write(why, "dialog input");
      await admin.browser.value(`void Object.assign(document.querySelector("dialog select"), { value: ${ms} }).dispatchEvent(new Event("change", { bubbles: true }))`);
      await admin.press(action, "dialog");
      await admin.lacks("dialog");
    };

    await admin.write("@al");
    await admin.reads("Notifies everybody", ".suggestions");
    await admin.say("@all please read the rules");
    await member.reads("@all", ".is-for-me .mention.is-me");
    // For others than admins, it is only a word.
    await member.say("@all why?");
    await admin.reads("@all why?", ".message:not(.is-for-me)");

    await onCard("Mute in this group");
    await admin.reads("For how long", "dialog");
    await admin.audit("the question about a mute");
    await rule(600_000, "Too loud", "Mute");
    await member.reads("You can write again", ".composer");
    await member.reads(`${admin.name} muted ${member.name} until`, ".event");
    await member.reads("Reason: Too loud", ".event");
    await admin.reads("Muted", ".member-list");
    await onCard("Let them write again");
    await member.lacks(".composer-muted");

    await show("/settings");
    await admin.choose(".moderation button", "Slow mode");
    await rule(300_000, "Calm down", "Save");
    await member.reads("5 minutes between messages. Reason: Calm down", ".event");
    await member.reads("5 minutes between", ".composer");
    await member.say("One");
    await member.reads("you can write again in", ".composer");
    await member.say("Two");
    await member.reads("Slow mode", ".notes");
    await member.holds("Two");

    await onCard("Ban from the group");
    await rule(86_400_000, "Spam", "Ban");
    await member.reads("no longer a member");
    const add = () => api("POST", `groups/${group}/members`, { users: [`sub:${member.sub}`] });
    await assert.rejects(add, /banned/);
    await show("/settings");
    await admin.press("Banned people", ".moderation");
    await admin.reads("Until ", "dialog .person");
    await admin.press("End the ban", "dialog");
    await admin.reads("Nobody is banned", "dialog");
    await admin.press("Close", "dialog");
    await add();
    await show("");
    await admin.reads("Reason: Spam", ".event");
  });
});
