// Stickers, own emoji, GIFs, voice messages, the names at reactions, scheduled messages and reminders.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { twoRegions } from "../regions.mjs";
import { WRITE } from "../user.mjs";

const ICON = fileURLToPath(new URL("../../src/app/public/icon-512.png", import.meta.url));
/** A field of 800 by 600 pixels with two frames of one pixel. It is large enough to get a preview, which stands still. */
const FRAME = "21f904000a0000002c0000000001000100000202440100";
const GIF = Buffer.from(`47494638396120035802800000e0a100ffffff${FRAME}${FRAME}3b`, "hex");
const shows = (selector) => `document.querySelector(${JSON.stringify(selector)})?.naturalWidth`;

async function chooseSticker(user, path) {
  await user.sees(`document.querySelector(".sticker-picker input")`, "the stickers");
  await user.browser.choose(".sticker-picker input", path);
}

/** Chooses a time some seconds ahead in the open dialog. */
async function inSeconds(user, seconds) {
  await user.sees(`document.querySelector(".other-time input")`, "the field for the time");
  await user.browser.value(`((field, time) => {
    const text = new Date(time - new Date().getTimezoneOffset() * 60_000).toISOString().slice(0, 19);
    Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, "value").set.call(field, text);
    field.dispatchEvent(new Event("input", { bubbles: true }));
    field.form.requestSubmit();
  })(document.querySelector(".other-time input"), Date.now() + ${seconds * 1_000})`);
  await user.lacks(".other-time");
}

test("ann and bob express themselves", { timeout: 600_000 }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "folkmoot-stickers-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const [gif, hugeGif] = [join(folder, "Party Time.gif"), join(folder, "huge.gif")];
  writeFileSync(gif, GIF);
  writeFileSync(hugeGif, Buffer.concat([GIF, Buffer.alloc(20_000_000)]));
  const { inBothBrowsers } = await twoRegions(t);

  await inBothBrowsers("Stickers", async (actor, other) => {
    await actor.press("Emoji", ".composer");
    await actor.press("Stickers and own emoji", ".popover");
    await chooseSticker(actor, hugeGif);
    await actor.reads("This file has 20 MB", "dialog");
    await actor.press("Cancel", "dialog");
    await chooseSticker(actor, ICON);
    await actor.write("moot", "dialog .field");
    await actor.sees(shows(".sticker-sample img"), "the sample");
    await actor.shot(`sticker-add-${actor.sub}`);
    await actor.press("Add", "dialog");
    await actor.lacks("dialog");
    await chooseSticker(actor, ICON);
    await actor.press("Emoji", "dialog");
    await actor.write("Good Job", "dialog .field");
    await actor.click("dialog .check input");
    await actor.sees(`${shows(".sticker-sample img")} === 128`, "the shrunk emoji");
    await actor.press("Add", "dialog");
    await actor.sees(shows(".sticker-grid.is-emoji img"), "the emoji");
    await actor.audit("the stickers");
    await actor.shot(`stickers-${actor.sub}`);
    await actor.press("moot", ".popover");
    await other.sees(`${shows(".message .sticker")} === 480`, "the shrunk sticker");

    await other.write("Thanks :good_");
    await other.reads("good_job", ".suggestion");
    await other.browser.press("Tab");
    await other.holds("Thanks :good_job: ");
    await other.press("Send", ".composer");
    await actor.sees(shows(".text .own-emoji"), "the emoji in a text");
    await actor.menu(".message", "Thanks");
    await actor.press("More reactions", ".popover");
    await actor.press("Stickers and own emoji", ".popover");
    await actor.press("good_job", ".popover");
    await other.sees(shows(".reaction .own-emoji"), "the emoji as a reaction");

    for (const pointerType of ["mouse", "touch"]) {
      await other.browser.value(`void document.querySelector(".reaction").dispatchEvent(new PointerEvent("pointerover", { bubbles: true, pointerType: "${pointerType}" }))`);
      await other.reads(actor.name, "[role=tooltip]");
      await other.browser.press("Escape");
      await other.lacks("[role=tooltip]");
    }
    await other.browser.value(`void document.querySelector(".message:has(.reaction)").focus()`);
    await other.browser.press("Tab");
    await other.hasFocus(".reaction");
    await other.reads(actor.name, "[role=tooltip]");
    await other.shot(`reaction-${other.sub}`);

    await actor.attach(gif);
    await actor.reads("Party Time.gif", ".composer .chosen");
    await actor.press("Send", ".composer");
    await other.sees(`${shows(".picture:has(.duration) img")} === 800`, "the GIF itself, not its preview");

    await actor.click(".composer [aria-label^=Record]");
    await actor.sees("document.querySelector('.recorder [role=timer]')?.innerText.endsWith('2')", "two seconds of sound");
    await actor.press("Send the voice message");
    await other.sees(`document.querySelector(".voice .waves")`, "the voice message");
    // On a busy machine, the sound can end between two looks of the test.
    await other.browser.value(`void (window.hasPlayed = false, new MutationObserver(() => {
      window.hasPlayed ||= document.querySelector("body > audio")?.paused === false && document.querySelector(".voice-bar") !== null && document.querySelector(".waves i:not(.is-ahead) + .is-ahead") !== null;
    }).observe(document.querySelector(".voice"), { attributes: true, subtree: true }))`);
    // Firefox plays a sound only if it is muted, or if the machine has a speaker.
    await other.browser.value(`{ const { play } = HTMLMediaElement.prototype; HTMLMediaElement.prototype.play = function () { this.muted = true; return play.call(this); }; } void 0`);
    await other.click(".voice .file-icon");
    await other.sees("window.hasPlayed", "the waveform while it plays");
    await other.shot(`voice-${other.sub}`);
    await other.audit("a voice message and a sticker");
  });

  await inBothBrowsers("Later", async (actor, other) => {
    const sendLater = async (text) => {
      await actor.write(text);
      await actor.press("Send later", ".composer");
    };
    await other.say("Please pay the rent");
    await actor.menu(".message", "pay the rent");
    await actor.press("Remind me", ".popover");
    await inSeconds(actor, 4);
    await sendLater("Never");
    await actor.reads("Tomorrow morning", "dialog");
    await actor.audit("the times");
    await actor.shot(`later-${actor.sub}`);
    await actor.choose("dialog button", "Tomorrow morning");
    await actor.holds("", WRITE);
    await actor.choose(".scheduled-line", "1 scheduled message");
    await actor.shot(`scheduled-${actor.sub}`);
    await actor.press("Delete", "dialog");
    await actor.click("dialog .button.is-danger");
    await actor.lacks(".scheduled-line");

    await sendLater("Good morning");
    await inSeconds(actor, 4);
    await actor.browser.go("about:blank");
    await other.reads("Good morning", ".message");
    await actor.browser.go(actor.server.url);
    await actor.choose(".sidebar li:has(.badge) :is(a, button)", "Saved messages");
    await actor.reads(`${other.name}: Please pay the rent`, ".message");
    await actor.shot(`reminder-${actor.sub}`);
    await actor.jumpsTo("Please pay the rent", () => actor.choose(".message a", `Later of ${actor.name}`));
    const texts = await other.browser.value(`[...document.querySelectorAll(".message .text")].map((text) => text.innerText)`);
    assert.deepEqual(texts, ["Please pay the rent", "Good morning"]);
  });
});
