// Pages that members write together. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { FIELD, newNote, typeInNote } from "../note_editor.mjs";
import { twoRegions } from "../regions.mjs";

test("ann and bob write notes together", { timeout: 600_000 }, async (t) => {
  const { inBothBrowsers, api } = await twoRegions(t);
  const hasAutomerge = `performance.getEntriesByType("resource").some(({ name }) => name.endsWith(".wasm"))`;
  let isFirst = true;

  await inBothBrowsers("Notes", async (actor, other, group) => {
    await other.press("Notes", ".conversation-head");
    await other.reads("No announcement yet", ".panel");
    await newNote(actor, "Shopping\nmilk\n🍞\n");
    await other.reads(`${actor.name} is writing`, ".page-card");
    if (isFirst) assert.equal(await other.browser.value(hasAutomerge), false, "the list needs no automerge");
    isFirst = false;
    await other.audit("the list of notes");
    await other.shot(`notes-list-${other.sub}`);
    await other.choose(".page-card", "Shopping");
    await other.holds("Shopping\nmilk\n🍞\n", FIELD);

    // The caret of each stays in its place while the other one writes above it.
    await typeInNote(other, "🍞", " and tea");
    await typeInNote(actor, "Shopping\n", "oat ");
    await other.holds("Shopping\noat milk\n🍞 and tea\n", FIELD);
    await other.browser.insert("!");
    await actor.holds("Shopping\noat milk\n🍞 and tea!\n", FIELD);
    const beforeCaret = `(() => {
      const [range, caret] = [new Range(), document.querySelector(".page-caret[data-name=${other.name}]")];
      range.setStart(document.querySelector(".page-copy"), 0);
      if (caret !== null) range.setEndBefore(caret);
      return String(range);
    })()`;
    await actor.sees(`${beforeCaret}.endsWith("tea!")`, "the caret of the other one");
    await actor.audit("a note");
    await actor.shot(`note-${actor.sub}`);

    // Without a connection, and across a reload.
    await actor.sees("navigator.serviceWorker.controller", "the service worker");
    actor.server.cut = true;
    await typeInNote(actor, "tea!\n", "rice");
    await actor.reads("Saved on this device", ".page-bar");
    await actor.reload();
    await actor.holds("Shopping\noat milk\n🍞 and tea!\nrice", FIELD);
    await actor.open(group);
    await typeInNote(other, "Shopping", " for Friday");
    actor.server.cut = false;
    await actor.browser.value(`void dispatchEvent(new Event("online"))`);
    await other.holds("Shopping for Friday\noat milk\n🍞 and tea!\nrice", FIELD);

    await actor.press("Notes", ".conversation-head");
    await actor.choose(".page-card", "Announcement");
    await actor.write("We meet on **Friday**", FIELD);
    await actor.press("Publish", ".panel");
    await actor.reads("is published", ".notes");
    assert.equal((await api("GET", `groups/${group}`)).announcement, "We meet on **Friday**");
    await actor.browser.value("history.back()");
    await actor.choose(".page-card", "Shopping for Friday");
    await actor.press("Delete note", ".panel");
    await actor.press("Delete note", "dialog");
    await other.reads("This note was deleted", ".panel");
    await other.browser.value("history.back()");
    await other.choose(".page-card", "We meet on Friday");
    await other.reads("Friday", ".page-read strong");
    await other.lacks(FIELD);
  });
});
