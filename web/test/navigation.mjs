// The keyboard, the back button, phones, and links that name an account. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { office, step, User, WRITE } from "./user.mjs";

test("ann finds her way", { timeout: 300_000 }, async (t) => {
  const { server, api, group, newGroup, post } = await office(t);
  await newGroup("Café", ["ann"]);
  await post("Good morning");
  const ann = await User.start(t, Browser, `${server.url}#name=ann`, 1280, 800);
  const { browser } = ann;
  const back = () => browser.value("history.back()");
  const find = async (text) => {
    await browser.press("k", "Control");
    await browser.insert(text);
  };

  await step("the keyboard reaches what the search has found, and the entries of a menu", async () => {
    await ann.reads("Café", ".entry");
    await find("cafe");
    await browser.press("Enter");
    await ann.reads("Café", ".conversation-head");
    await ann.hasFocus(WRITE);
    await ann.holds("");
    await find("off");
    await browser.press("ArrowDown");
    await browser.press("Enter");
    await ann.reads("Office", ".conversation-head");
    await ann.menu(".message", "Good morning");
    await ann.hasFocus(".quick-reactions button");
    await browser.press("ArrowDown");
    await ann.hasFocus(".menu-item:first-child");
  });

  await step("the back button closes what is open, and skips what was closed", async () => {
    await back();
    await ann.lacks(".popover");
    await ann.press("Settings", ".sidebar");
    await ann.reads("Appearance", "dialog");
    await back();
    await ann.lacks("dialog");
    assert.equal(await browser.value("location.hash"), `#/${group}`);
    await ann.menu(".message", "Good morning");
    await ann.hasFocus(".popover button");
    await browser.press("Escape");
    await ann.lacks(".popover");
    await back();
    await ann.reads("Choose a conversation");
  });

  await step("an open group says that the limits of links do not hold, and can be closed", async () => {
    const { id } = await api("POST", "groups", { name: "Market", owner: "sub:ann", open: true });
    await browser.value(`void (location.hash = "#/${id}/invite")`);
    await ann.reads("Market", ".conversation-head");
    await ann.reads("work only in a closed group", ".panel");
    await ann.audit("invitations into an open group");
    await ann.shot("invites-open");
    await ann.press("Close the group", ".panel");
    await ann.lacks(".open-group");
    await ann.press("Close", ".panel");
  });

  await step("on a phone, no keyboard opens by itself, and no field makes the page zoom", async () => {
    await browser.view(390, 780, false);
    await browser.call("Emulation.setTouchEmulationEnabled", { enabled: true });
    await ann.press("Emoji", ".composer");
    await ann.sees("document.querySelector('emoji-picker')?.shadowRoot.querySelector('[role=tabpanel] button')", "the emoji");
    await ann.hasFocus(".popover .emoji-tabs button");
    await back();
    await ann.lacks(".popover");
    await browser.value(`void (location.hash = "#/")`);
    await ann.press("Settings", ".sidebar");
    await ann.hasFocus("dialog button");
    assert.equal(await browser.value("getComputedStyle(document.querySelector('dialog .field')).fontSize"), "16px");
    await ann.press("Close", "dialog");
  });

  await step("a link of Eve changes the account only if Ann agrees, and then nothing of Ann stays", async () => {
    const subject = () => browser.value(`JSON.parse(localStorage.getItem("folkmoot account")).subject`);
    const follow = async (search) => {
      await browser.go(`${server.url}?${search}#token=${await server.node.token("eve")}`);
      await ann.reads("Sign in as “eve”?", "dialog");
    };
    await follow("mail");
    await ann.audit("the question about another account");
    await ann.shot("switch");
    await ann.press("Cancel", "dialog");
    await ann.reads("Office", ".entry");
    assert.equal(await subject(), "ann");
    await follow("again");
    const loaded = new Promise((resolve) => browser.on("Page.domContentEventFired", resolve));
    await ann.press("Use this account", "dialog");
    await loaded;
    await ann.reads("“eve” is new here", ".sidebar");
    await ann.shot("new-name");
    assert.equal(await subject(), "eve");
    const kept = await browser.value("indexedDB.databases().then((all) => [...all.map(({ name }) => name), ...Object.keys(localStorage)])");
    assert.deepEqual(kept.filter((name) => name.includes("of ann")), []);
  });
  assert.deepEqual(ann.faults, []);
});
