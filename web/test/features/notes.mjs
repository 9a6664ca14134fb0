// Pages that members write together. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { FIELD, newNote, rangeOf, selectInNote, showsNote, typeInNote, typeLines } from "../note_editor.mjs";
import { Browser } from "../browser.mjs";
import { sdkModule } from "../bundle.mjs";
import { twoRegions } from "../regions.mjs";
import { step } from "../user.mjs";

const { groupIdBytes } = await sdkModule("ids.ts");

/** Waits until the user's node has this text in the preview of the group's note. */
async function nodeHas(user, group, text) {
  const client = await user.server.node.connect(user.sub);
  try {
    for (let turn = 0; turn < 120; turn++) {
      const { notes } = await client.request({ case: "getNotes", value: { group: groupIdBytes(group) } }, "notes");
      if (notes.some(({ value }) => value?.preview.includes(text))) return;
      await sleep(250);
    }
    assert.fail(`the node of ${user.name} lacks ${text} in the note`);
  } finally {
    client.close();
  }
}

test("ann and bob write notes together", { timeout: 600_000 }, async (t) => {
  const { inBothBrowsers, api } = await twoRegions(t);
  const hasAutomerge = `performance.getEntriesByType("resource").some(({ name }) => name.endsWith(".wasm"))`;
  let isFirst = true;

  await inBothBrowsers("Notes", async (actor, other, group) => {
    const show = (user, panel) => user.browser.value(`void (location.hash = "#/${group}/${panel}")`);
    const bothShow = (text) => Promise.all([actor, other].map((user) => showsNote(user, text)));
    const hasTicks = (user, ticks, part = FIELD) =>
      user.sees(`[...document.querySelectorAll("${part} input")].map(({ checked }) => Number(checked)).join("") === "${ticks}"`, `the ticks ${ticks}`);

    // The worker keeps automerge when it sees the page load it.
    await actor.browser.keepsApp();

    await step("the timeline and the list show a new note", async () => {
      await newNote(actor, "Shopping\nmilk\n🍞");
      await other.reads("Shopping", ".page-message");
      await other.audit("a new note in the timeline");
      await other.shot(`note-message-${other.sub}`);
      await show(other, "notes");
      await other.reads("No announcement yet", ".panel");
      await typeLines(actor, "!");
      await other.reads(`${actor.name} is writing`, ".page-card");
      if (isFirst) assert.equal(await other.browser.value(hasAutomerge), false, "the list needs no automerge");
      isFirst = false;
      await other.audit("the list of notes");
      await other.shot(`notes-list-${other.sub}`);
      await other.choose(".page-card", "Shopping");
      await showsNote(other, "Shopping\nmilk\n🍞!");
    });

    await step("the caret of each stays in its place while the other one writes above it", async () => {
      await typeInNote(other, "🍞", " and tea");
      await typeInNote(actor, "milk", " 2l");
      await bothShow("Shopping\nmilk 2l\n🍞 and tea!");
      await other.browser.insert("s");
      await showsNote(actor, "Shopping\nmilk 2l\n🍞 and teas!");
      await actor.sees(`((caret, word) => Math.abs(caret?.left - word.right) < 2 && Math.abs(caret.top - word.top) < 4)(
        document.querySelector(".page-caret[data-name=${other.name}]")?.getBoundingClientRect(), ${rangeOf("teas")}.getBoundingClientRect())`, "the caret of the other one");
      await actor.shot(`note-${actor.sub}`);
    });

    await step("undo takes back only one's own edit", async () => {
      await selectInNote(actor, "milk 2l");
      await actor.browser.insert("?");
      await showsNote(other, "Shopping\n?\n🍞 and teas!");
      await typeInNote(other, "Shopping", " list");
      await showsNote(actor, "Shopping list\n?\n🍞 and teas!");
      await actor.browser.press("z", "Control");
      await bothShow("Shopping list\nmilk 2l\n🍞 and teas!");
      await other.press("Undo", ".page-bar");
      await bothShow("Shopping\nmilk 2l\n🍞 and teas!");
      await other.press("Redo", ".page-bar");
      await bothShow("Shopping list\nmilk 2l\n🍞 and teas!");
    });

    await step("an input method composes a word while the other one writes into its line", async () => {
      const [composer, writer] = actor.browser instanceof Browser ? [actor, other] : [other, actor];
      const compose = (text) => composer.browser.call("Input.imeSetComposition", { text, selectionStart: text.length, selectionEnd: text.length });
      await selectInNote(composer, "2l", true);
      await compose("niu");
      await showsNote(writer, "Shopping list\nmilk 2lniu\n🍞 and teas!");
      await typeInNote(writer, "milk", ",");
      // The writer's bar cannot tell that the comma is saved, because it says who else is writing.
      await nodeHas(composer, group, "milk, 2lniu");
      await compose("niunai");
      await showsNote(writer, "Shopping list\nmilk, 2lniunai\n🍞 and teas!");
      await showsNote(composer, "Shopping list\nmilk 2lniunai\n🍞 and teas!");
      await composer.browser.insert("牛奶");
      await bothShow("Shopping list\nmilk, 2l牛奶\n🍞 and teas!");
    });

    const list = "Shopping list\nmilk, 2l牛奶\n🍞 and teas!\nrice\nMap: https://example.org/shop";
    await step("boxes and links work while writing and while reading", async () => {
      await selectInNote(actor, "teas!", true);
      await actor.press("Checklist", ".page-bar");
      await typeLines(actor, "\nrice\n\nMap: https://example.org/shop");
      await bothShow(list);
      await other.tap(`${FIELD} input`);
      await hasTicks(actor, "01");
      await other.browser.value("void (window.open = (address) => void (window.opened = address))");
      await other.tap(`${FIELD} a`);
      await other.sees(`window.opened === "https://example.org/shop"`, "the opened link");
      for (const user of [actor, other]) await user.shot(`note-boxes-${user.sub}`);
      await actor.audit("a note");
      await other.press("Read", ".page-bar");
      await other.reads("Shopping list", ".page-read h3");
      await other.reads("Map:", ".page-read > .text > p");
      await other.choose(".page-task", "teas");
      await hasTicks(actor, "11");
      await other.audit("a note for reading");
      await other.shot(`note-read-${other.sub}`);
      await other.press("Undo", ".page-bar");
      await hasTicks(other, "01", ".page-read");
      await other.press("Write", ".page-bar");
      await hasTicks(actor, "01");
    });

    await step("one member restores what the other one has replaced", async () => {
      await selectInNote(actor, "Shopping", true);
      await actor.browser.press("a", "Control");
      await actor.browser.insert("Oops");
      await showsNote(other, "Oops");
      await other.press("More", ".page-bar");
      await other.press("Earlier versions", ".menu");
      await other.reads("☑ rice", "dialog .page-card");
      await other.shot(`note-versions-${other.sub}`);
      await other.choose("dialog .page-card", "☑ rice");
      await other.reads("Map:", ".page-version mark");
      await other.audit("an earlier version");
      await other.shot(`note-version-${other.sub}`);
      await other.press("Restore", "dialog");
      await bothShow(list);
      await hasTicks(actor, "01");
    });

    await step("edits wait without a connection, and across a reload", async () => {
      actor.server.cut = true;
      await typeInNote(actor, "rice", " 1kg");
      await actor.reads("Saved on this device", ".page-bar");
      await actor.reload();
      await showsNote(actor, list.replace("rice", "rice 1kg"));
      await actor.open(group);
      await typeInNote(other, "Shopping list", " for Friday");
      actor.server.cut = false;
      await actor.browser.value(`void dispatchEvent(new Event("online"))`);
      await showsNote(other, list.replace("rice", "rice 1kg").replace("list", "list for Friday"));
      await actor.reads("Shopping list for Friday", ".page-message");
      assert.equal(await actor.browser.value(`document.querySelectorAll(".page-message").length`), 1);
      await actor.shot(`note-message-${actor.sub}`);
    });

    await step("a member who may not write reads the note, and cannot tick its boxes", async () => {
      const role = (name) => api("PATCH", `groups/${group}/members/sub:${other.sub}`, { role: name });
      await role("read_only");
      await other.reads("You can read this note", ".page-bar");
      await other.sees(`document.querySelectorAll(".page-read input:disabled").length === 2 && document.querySelector(".page-editor").hidden`, "the reading view");
      await role("member");
    });

    await step("an admin publishes the announcement, and deletes the note", async () => {
      await show(actor, "note-announcement");
      await actor.write("We meet on **Friday**", "textarea.page-text");
      await actor.press("Publish", ".panel");
      await actor.reads("is published", ".notes");
      assert.equal((await api("GET", `groups/${group}`)).announcement, "We meet on **Friday**");
      await actor.open(group);
      await actor.choose(".page-message", "Shopping list for Friday");
      await actor.press("More", ".page-bar");
      await actor.press("Delete note", ".menu");
      await actor.press("Delete note", "dialog");
      await other.reads("This note was deleted", ".panel");
      await show(other, "notes");
      await other.choose(".page-card", "We meet on Friday");
      await other.reads("Friday", ".page-read strong");
      await other.lacks("textarea.page-text");
    });
  });
});
