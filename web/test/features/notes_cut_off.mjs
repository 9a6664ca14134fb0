// A note in two regions of the demo that are cut off from each other. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import { AppServer } from "../app_server.mjs";
import { Browser } from "../browser.mjs";
import { Firefox } from "../firefox.mjs";
import { NOTE_TEXT, newNote, showsNote, typeInNote } from "../note_editor.mjs";
import { Demo, shortReplay } from "../program.mjs";
import { fullSizeTest } from "../size.mjs";
import { User } from "../user.mjs";

fullSizeTest("two people write a note in regions that are cut off, and both get one text with everything", { timeout: 600_000 }, async (t) => {
  const demo = await Demo.start(...shortReplay(t), "--shards", "1", "--port", "0");
  t.after(() => demo.stop());
  const { panes, groups: [group] } = await (await fetch(new URL("demo.json", demo.address))).json();
  const [home, away] = [panes.findIndex((pane) => pane.home), panes.findLastIndex((pane) => !pane.home)];
  const enter = async (region, Kind, width) => {
    const server = await AppServer.before(new URL(panes[region].app).port);
    t.after(() => server.stop());
    const user = await User.start(t, Kind, `${server.url}#token=${panes[region].token}`, width, 780);
    await user.choose(".sidebar a, .sidebar button", group.name);
    return user;
  };
  const [ann, bob] = await Promise.all([enter(home, Browser, 1280), enter(away, Firefox, 390)]);
  const set = async (state) => assert.ok((await fetch(new URL(`regions/${away}/${state}`, demo.address), { method: "POST" })).ok);

  await newNote(ann, "Agenda\nbudget\nparty");
  await bob.browser.value(`void (location.hash += "/notes")`);
  await bob.choose(".page-card", "Agenda");
  await showsNote(bob, "Agenda\nbudget\nparty");

  await set("cut");
  await typeInNote(bob, "budget", " for 2027");
  await typeInNote(ann, "Agenda", "\nnew office");
  await bob.reads("Saved on this device", ".page-bar");
  await ann.sees(`document.querySelector(".page-status").innerText === "Saved"`, "that the home has the line");
  await typeInNote(bob, "party", "\n茶歇");
  await typeInNote(ann, "Agenda", " for Monday");
  await showsNote(ann, "Agenda for Monday\nnew office\nbudget\nparty");
  await showsNote(bob, "Agenda\nbudget for 2027\nparty\n茶歇");
  await bob.shot("note-cut-off");

  await set("heal");
  const all = JSON.stringify("Agenda for Monday\nnew office\nbudget for 2027\nparty\n茶歇");
  for (const user of [ann, bob]) await user.browser.until(`${NOTE_TEXT} === ${all}`, "one text with all edits", 120);
  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
