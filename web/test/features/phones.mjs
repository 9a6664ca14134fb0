// What fingers do on a phone. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { twoRegions } from "../regions.mjs";

test("ann and bob use their thumbs", { timeout: 600_000 }, async (t) => {
  const { ann, inBothBrowsers } = await twoRegions(t);
  await ann.browser.view(390, 780, false);
  await ann.browser.call("Emulation.setTouchEmulationEnabled", { enabled: true });

  await inBothBrowsers("Gestures", async (actor, other, group) => {
    const { browser } = actor;
    await other.say("Shall we meet at noon?");
    await actor.reads("at noon", ".message");
    assert.equal(await browser.value("document.activeElement.tagName"), "BODY", "no keyboard opens by itself");

    // The first tap starts a timer, and a busy machine can deliver the second one after it.
    await browser.value(`(() => {
      const set = (window.usualTimeout = window.setTimeout);
      window.setTimeout = (run, ms) => set(run, window.event?.type === "click" ? 60_000 : ms);
    })()`);
    await actor.tap(".text", "at noon", 2);
    await other.reads("❤️", ".reaction");
    await browser.value("void (window.setTimeout = window.usualTimeout)");
    await actor.reads("❤️", ".reaction.is-own");
    await actor.tap(".text", "at noon");
    await actor.reads("Reply in a thread", ".popover");
    await browser.value("history.back()");
    await actor.lacks(".popover");

    await actor.swipe(".text", "at noon", -90);
    await actor.reads(`Reply to ${other.name}`, ".composer .about");
    await actor.say("Yes");
    await other.reads("at noon", ".message .quote");
    await actor.lacks(".is-pending");
    const [theirs, own] = await browser.value(`[...document.querySelectorAll(".message-main")].map((bubble) => (({ left, right }) => [left, innerWidth - right])(bubble.getBoundingClientRect()))`);
    assert.ok(own[1] < 20 && own[0] > theirs[0] && theirs[1] > own[1], `the own bubble is on the right: ${own}, ${theirs}`);

    for (const name of ["first.png", "second.png"]) {
      await actor.give("paste", name);
      await actor.reads(name, ".composer .chosen");
    }
    await actor.say("Photos");
    await actor.click(".message:not(.is-pending) .picture");
    await actor.reads("1 of 2", ".viewer");
    await actor.swipe(".viewer-place", "", -120);
    await actor.reads("2 of 2", ".viewer");
    await actor.swipe(".viewer-place", "", 120);
    await actor.reads("1 of 2", ".viewer");
    await browser.value("history.back()");
    await actor.lacks(".viewer");

    await browser.value(`void (location.hash = "#/")`);
    await actor.click(`.entry[href="#/${group}"]`);
    await actor.click(".conversation-title");
    await actor.swipe(".about-group > strong", "Gestures", 120);
    await actor.lacks(".panel");
    await actor.swipe(".text", "at noon", 120);
    await actor.sees("document.querySelector('.shows-list')", "the list");
  });
});
