// Polls in the app, with a real node and two users. FOLKMOOT is the path of the program. If SCREENSHOTS is set,
// screenshots are written to that folder.
import assert from "node:assert/strict";
import test from "node:test";
import { annAndBob, fullSizeStep, makeGroup, step } from "./user.mjs";

const vote = (user, option) => user.click(`.poll-option:nth-of-type(${option})`);
const votes = "[...document.querySelectorAll('.poll-votes')].map((one) => one.textContent).join()";

test("two users vote", { timeout: 300_000 }, async (t) => {
  const { far, ann, bob } = await annAndBob(t);

  await step("ann creates a group, and bob joins it", async () => {
    await makeGroup(ann, bob, "Lunch");
  });

  const ask = async (user, question, options) => {
    await user.press("Files and polls", ".composer");
    await user.press("New poll", ".menu");
    await user.write(question, "dialog .field");
    for (const [at, option] of options.entries()) await user.write(option, `dialog [aria-label="Option ${at + 1}"]`);
  };

  await step("ann asks, after she has corrected what was wrong", async () => {
    await ann.press("Files and polls", ".composer");
    await ann.press("New poll", ".menu");
    await ann.sees("document.querySelector('dialog .button')?.disabled", "that an empty poll cannot be sent");
    await ann.press("Close", "dialog");
    await ask(ann, "Where do we eat?", ["Noodles", "Noodles"]);
    await ann.press("Send", "dialog");
    await ann.reads("Two options are the same.", "dialog");
    await ann.write("Pizza from the place around the corner", 'dialog [aria-label="Option 2"]');
    await ann.write("Salad", 'dialog [aria-label="Option 3"]');
    await ann.audit("a new poll");
    await ann.shot("poll-new");
    await ann.press("Send", "dialog");
    await bob.reads("Where do we eat?", ".poll");
    await bob.reads("No votes yet", ".poll");
  });

  await step("they vote, change their votes and see them at once", async () => {
    await vote(bob, 1);
    await ann.sees(`${votes} === "1,0,0"`, "the vote of bob");
    await vote(ann, 3);
    await bob.sees(`${votes} === "1,0,1"`, "the vote of ann");
    await vote(bob, 3);
    await ann.sees(`${votes} === "0,0,2"`, "that bob has changed his mind");
    assert.equal(await ann.browser.value("document.querySelectorAll('.poll-option[aria-pressed=true]').length"), 1);
    await ann.press("2 people voted", ".poll");
    await ann.reads("bob", "dialog .people");
    const tabs = await ann.browser.value(`[...document.querySelectorAll("dialog [role=tab]")].map((one) => one.textContent)`);
    assert.deepEqual(tabs, ["Noodles 0", "Pizza from the place around the corner 0", "Salad 2"]);
    await ann.audit("the voters");
    await ann.choose("dialog [role=tab]", "Noodles");
    await ann.lacks("dialog .person");
    await ann.press("Close", "dialog");
    await vote(bob, 3);
    await ann.sees(`${votes} === "0,0,1"`, "that bob has withdrawn his vote");
    await vote(bob, 1);
    await ann.sees(`${votes} === "1,0,1"`, "the last vote of bob");
    await ann.audit("a poll");
    await bob.audit("a poll in the dark on a phone");
    await ann.shot("poll");
    await bob.shot("poll-phone");
  });

  await fullSizeStep("without a connection, the poll and its votes stay", async () => {
    await bob.browser.value("new Promise((resolve) => setTimeout(resolve, 1500))"); // the store keeps votes once a second
    await bob.browser.keepsApp();
    far.cut = true;
    await bob.reload();
    await bob.sees(`${votes} === "1,0,1"`, "the votes from the store");
    far.cut = false;
    await bob.sees("document.querySelector('.poll-option.is-own')", "the own vote");
  });

  await step("ann closes the poll, and nobody can vote", async () => {
    await ann.menu(".message", "Where do we eat?");
    await ann.press("Close the poll", ".menu");
    await ann.press("Close the poll", "dialog");
    await bob.reads("This poll is closed", ".poll");
    await bob.sees("[...document.querySelectorAll('.poll-option')].every((one) => one.disabled)", "that bob cannot vote");
    await bob.shot("poll-closed-phone");
  });

  await step("a deleted poll disappears", async () => {
    await ann.menu(".message", "Where do we eat?");
    await ann.press("Delete for everybody", ".menu");
    await ann.press("Delete for everybody", "dialog");
    await bob.sees("document.querySelector('.poll') === null", "that the poll is gone");
  });
});
