// Group settings, pinned messages and channels, with a real node: an owner at a desk, and a member with a phone.
import assert from "node:assert/strict";
import test from "node:test";
import { annAndBob, makeGroup, step, WRITE } from "./user.mjs";

const SETTINGS = ".group-settings";
const field = (label) => `${SETTINGS} label:nth-of-type(${label}) .field`;

test("an owner manages a group", { timeout: 300_000 }, async (t) => {
  const { ann, bob } = await annAndBob(t);

  await step("ann creates a group, and bob joins it", async () => {
    await makeGroup(ann, bob, "Tea");
    await bob.say("Which tea do you like?");
    await ann.reads("Which tea do you like?", ".timeline");
    await ann.say("Oolong, from the shop around the corner");
  });

  await step("ann names the group and writes an announcement", async () => {
    await ann.press("More", ".conversation-head");
    await ann.press("Group settings", ".menu");
    await ann.write("Tea friends", field(1));
    await ann.write("Everything about tea", field(2));
    await ann.write("We meet on Monday at 5 in the tea house.\nBring a friend!", field(3));
    await ann.press("Save", SETTINGS);
    await ann.reads("Tea friends", ".conversation-head");
    await bob.reads("Tea friends", ".conversation-head");
    await bob.reads("We meet on Monday", ".above");
    await bob.reads("ann named the group “Tea friends”", ".timeline");
    await ann.audit("the settings of a group");
    await ann.shot("group-settings");
  });

  await step("both see the pinned message, until it is deleted", async () => {
    await ann.menu(".message", "Which tea do you like?");
    await ann.press("Pin", ".menu");
    await bob.reads("Which tea do you like?", ".above");
    await ann.menu(".message", "Oolong");
    await ann.press("Pin", ".menu");
    await bob.reads("Oolong", ".above");
    await bob.audit("a pinned message in the dark on a phone");
    await bob.shot("group-above-phone");
    await bob.press("Pinned messages: 2", ".above");
    await bob.reads("Which tea do you like?", ".pins");
    await bob.shot("group-pins-phone");
    await bob.sees("document.querySelector('.pins [aria-label=Unpin]') === null", "that only admins unpin");
    await bob.click(".pins li:last-child .found-item");
    await bob.sees("document.querySelector('.panel') === null", "the conversation");
    await ann.menu(".message", "Oolong");
    await ann.press("Delete for everybody", ".menu");
    await ann.press("Delete for everybody", "dialog");
    await bob.reads("Which tea do you like?", ".above");
  });

  await step("bob closes the announcement, also for later", async () => {
    await bob.press("Next: Announcement", ".above");
    await bob.press("Close the announcement", ".above");
    await bob.sees("!document.body.innerText.includes('We meet on Monday')", "that the announcement is gone");
    await bob.reload();
    await bob.reads("Which tea do you like?", ".above");
    await bob.sees("!document.body.innerText.includes('We meet on Monday')", "that the announcement is still gone");
  });

  await step("only admins write in a channel", async () => {
    await ann.press("Only admins", SETTINGS);
    await bob.reads("Only admins write here.", ".composer-gone");
    await ann.say("The tea house is closed on Monday.");
    await bob.menu(".message", "The tea house is closed");
    await bob.press("Reply in a thread", ".menu");
    await bob.say("What a pity", ".panel textarea");
    await ann.reads("1 reply", ".timeline");
    await bob.shot("group-channel-phone");
    await bob.press("Back", ".panel");
  });

  await step("bob reads the settings, and cannot change them", async () => {
    await bob.press("More", ".conversation-head");
    await bob.reads("Notes", ".menu");
    await bob.press("Group settings", ".menu");
    await bob.reads("Only admins can change the group.", SETTINGS);
    assert.equal(await bob.browser.value(`[...document.querySelectorAll('${SETTINGS} .field')].every((one) => one.readOnly || one.disabled)`), true);
    await bob.shot("group-settings-phone");
    await bob.press("Back", ".panel");
  });

  await step("a lower limit removes nobody", async () => {
    await ann.write("1", `${SETTINGS} [type=number]`);
    await ann.reads("Nobody is removed", SETTINGS);
    await ann.press("Save", `${SETTINGS} section`);
    await ann.reads("ann limited the group to 1 member", ".timeline");
    await ann.reads("2 members", ".conversation-head");
  });

  await step("the owner cannot leave, but dissolve the group", async () => {
    await ann.press("More", ".conversation-head");
    await ann.press("Leave the group", ".menu");
    await ann.reads("You own this group", "dialog");
    await ann.shot("group-owner-stays");
    await ann.press("Group settings", "dialog");
    await ann.press("Dissolve the group", SETTINGS);
    await ann.press("Dissolve the group", "dialog");
    for (const user of [ann, bob]) {
      await user.reads("This group was dissolved.", ".composer-gone");
      assert.equal(await user.browser.value(`document.querySelector('${WRITE}')`), null);
      await user.press("Remove from my list", ".composer-gone");
      await user.sees("document.querySelector('.entry') === null", "an empty list");
      assert.deepEqual(user.faults, []);
    }
  });
});
