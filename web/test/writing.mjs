// The composer keeps what the user writes, and means whom the user means. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { office, step, User, WRITE } from "./user.mjs";

const REPLY = ".panel .composer textarea";

test("ann writes", { timeout: 300_000 }, async (t) => {
  const { server, api, ids, group, newGroup, post } = await office(t, { d1: "Daniel", d2: "Daniel", eva: "Eva Meyer" });
  await newGroup("Kitchen", ["ann"]);
  const question = await post("Who has the key?");
  const ann = await User.start(t, Browser, `${server.url}#name=ann`, 1280, 800);
  const { browser } = ann;
  const open = async (name) => {
    await ann.choose(".entry", name);
    await ann.reads(name, ".conversation-head");
    await ann.hasFocus(WRITE);
  };
  const sent = async (text) => {
    await browser.press("Enter");
    await ann.reads(text, ".message:not(.is-pending)");
    return (await api("GET", `groups/${group}/messages`)).entries.find((entry) => entry.text?.includes(text));
  };
  await open("Office");

  await step("the key that confirms Chinese input in Safari sends nothing", async () => {
    await ann.write("日本");
    await browser.value(`void document.activeElement.dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", keyCode: 229, bubbles: true, cancelable: true }))`);
    await browser.insert("語");
    await sent("日本語");
  });

  await step("Tab and Enter wait for the suggestions, and the user types on", async () => {
    /** In one task, so that no suggestion can arrive in between. Returns whether the page has used the key. */
    const hurry = (before, key, after) =>
      browser.value(`(async () => {
        document.execCommand("insertText", false, "${before}");
        await null;
        const event = new KeyboardEvent("keydown", { key: "${key}", bubbles: true, cancelable: true });
        document.activeElement.dispatchEvent(event);
        await null;
        document.execCommand("insertText", false, "${after}");
        return event.defaultPrevented;
      })()`);
    assert.ok(await hurry("@ev", "Tab", " can you"));
    await ann.holds("@Eva Meyer can you");
    await browser.insert(" help");
    assert.deepEqual((await sent("@Eva Meyer can you help")).mentions, [ids.eva]);
    await hurry("thanks @mey", "Enter", "!");
    await ann.holds("thanks @Eva Meyer !");
    await ann.write("");
    await hurry("ask @nobody", "Enter", "next");
    await ann.reads("ask @nobody", ".message:not(.is-pending)");
    await ann.holds("next");
    await ann.write("");
  });

  await step("an answer keeps its reference, its caret and the chosen one of two Daniels", async () => {
    await ann.menu(".message", "Who has the key?");
    await ann.press("Reply", ".menu");
    await ann.write("你好＠Dan");
    await ann.sees("document.querySelectorAll('.suggestion').length === 2", "both Daniels");
    await ann.sees("new Set([...document.querySelectorAll('.suggestion')].map((one) => one.innerText)).size === 2", "a difference");
    await browser.press("Enter");
    await ann.holds("你好@Daniel ");
    await open("Kitchen");
    await open("Office");
    await ann.reads("Reply to Bob", ".about");
    await ann.menu(".message", "日本語");
    await ann.press("Edit", ".menu");
    await ann.holds("日本語");
    await browser.press("Escape");
    await ann.reads("Reply to Bob", ".about");
    await ann.holds("你好@Daniel ");
    await browser.insert("has it");
    const { mentions, reply_to } = await sent("你好@Daniel has it");
    assert.equal(reply_to, question);
    assert.ok(mentions.length === 1 && [ids.d1, ids.d2].includes(mentions[0]), String(mentions));
  });

  await step("a last name finds a member, also after Escape, and the completion can be undone", async () => {
    await ann.write("@me");
    await ann.reads("Eva Meyer", ".suggestions");
    await browser.press("Escape");
    await ann.lacks(".suggestions");
    await browser.insert("y");
    await ann.reads("Eva Meyer", ".suggestions");
    await browser.press("Tab");
    await ann.holds("@Eva Meyer ");
    await browser.value(`void document.execCommand("undo")`);
    await ann.holds("@mey");
    await ann.write("");
    await ann.press("Info", ".conversation-head");
    await ann.write("meyer", ".panel > .field");
    await ann.sees(`document.querySelector(".member-list").innerText.trim() === "Eva Meyer"`, "only Eva");
    await ann.press("Close", ".panel");
  });

  await step("a reply in a thread survives its panel and a reload", async () => {
    await ann.menu(".message", "Who has the key?");
    await ann.press("Reply in a thread", ".menu");
    await ann.hasFocus(REPLY);
    await browser.insert("Under");
    await ann.press("Close", ".panel");
    await ann.hasFocus(WRITE);
    await browser.value("history.forward()");
    await ann.holds("Under", REPLY);
    await ann.reload();
    await ann.hasFocus(REPLY);
    await browser.insert(" the mat");
    await sent("Under the mat");
    await ann.holds("", REPLY);
    await ann.press("Close", ".panel");
  });

  await step("a poll survives its dialog", async () => {
    const begin = async () => {
      await ann.press("Files and polls", ".conversation");
      await ann.press("New poll", ".menu");
    };
    await begin();
    await ann.write("Lunch?", "dialog .field");
    await ann.press("Close", "dialog");
    await begin();
    await ann.holds("Lunch?", "dialog .field");
    await ann.press("Close", "dialog");
  });

  await step("a muted user reads when she can write again", async () => {
    await api("PUT", `groups/${group}/members/sub:ann/mute`, { seconds: 600 });
    await ann.reads("You can write again", ".composer");
    await ann.say("But");
    await ann.reads("You can write again", ".failure");
    await ann.audit("a muted user");
    await ann.shot("muted");
    await api("DELETE", `groups/${group}/members/sub:ann/mute`);
    await ann.reads("unmuted Ann", ".timeline");
    await ann.lacks(".composer-muted");
  });

  await step("a HEIC photo that the browser can read leaves as a JPEG", async () => {
    await ann.give("paste", "garden.HEIC"); // its bytes are a PNG: Chromium reads no real one
    await ann.say("The garden");
    await ann.sees(`document.querySelector('.picture[aria-label$="garden.jpg"]')`, "the photo");
  });

  await step("the settings have a 24-hour clock and a compact list", async () => {
    const hasHalfDays = `/[ap]m/i.test(document.querySelector(".message-head time")?.textContent)`;
    await ann.click(".sidebar .avatar-button");
    await ann.press("12-hour", "dialog");
    await ann.sees(hasHalfDays, "the 12-hour clock");
    await ann.press("24-hour", "dialog");
    await ann.sees(`!${hasHalfDays}`, "the 24-hour clock");
    await ann.click("dialog [name=compact]");
    await ann.sees(`document.querySelector(".entries").offsetHeight === 64 && document.querySelector(".entry").offsetHeight === 32`, "two low rows");
  });
  assert.deepEqual(ann.faults, []);
});
