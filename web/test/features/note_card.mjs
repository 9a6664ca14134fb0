// The card of a new note in the timeline. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Browser } from "../browser.mjs";
import { dist } from "../bundle.mjs";
import { newNote } from "../note_editor.mjs";
import { fullSizeTest } from "../size.mjs";
import { office, User } from "../user.mjs";

fullSizeTest(
  "the timeline shows the text of a note's message if its card cannot load",
  { timeout: 120_000 },
  async (t) => {
    const { server } = await office(t);
    const scripts = readdirSync(join(dist, "app")).filter((name) => name.endsWith(".js"));
    const card = scripts.find((name) => readFileSync(join(dist, "app", name), "utf8").includes('"page-message"'));
    server.missing.add(card);
    const ann = await User.start(t, Browser, `${server.url}#name=ann`, 1280, 800);
    await ann.choose(".sidebar a, .sidebar button", "Office");
    await newNote(ann, "Shopping\nmilk");
    await ann.sees(`performance.getEntriesByName("${server.url}${card}").length > 0`, "the request for the card");
    // The text also shows while the card loads, and React ends that state after a delay.
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    await ann.reads("Shopping", ".timeline");
    assert.equal(await ann.browser.value(`document.querySelectorAll(".page-message").length`), 0);
  },
);
