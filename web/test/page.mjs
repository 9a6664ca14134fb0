// The page with a simulated demo, in a headless Chromium. If SCREENSHOTS is set, screenshots are written to that folder.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { sdkModule } from "./bundle.mjs";
import { open } from "./fake_page.mjs";
import { inOrder, place, said, seqs } from "./panes.mjs";

const shots = process.env.SCREENSHOTS;

/**
 * Runs in the page. Only the rows near the screen are elements, so this scrolls towards the first seq after `from` that
 * none of the `looks` has together with the one before it. Returns whether they cover all seqs up to `to`.
 */
function scrollUntilCovered(timeline, looks, from, to) {
  for (let seq = from + 1; seq <= to; seq++) {
    if (looks.some((look) => look.includes(seq - 1) && look.includes(seq))) continue;
    timeline.scrollTop += (seq <= looks.at(-1)[0] ? -0.5 : 0.5) * timeline.clientHeight;
    return false;
  }
  return true;
}

test("three panes show one conversation without gaps", { timeout: 120_000 }, async (t) => {
  const text = process.env.REPLAY === undefined ? undefined : readFileSync(process.env.REPLAY, "utf8");
  const { demo, browser } = await open(t, () => {}, { log: text, lines: 400 });

  const colours = `new Set([...document.querySelectorAll(".chain code")].map((c) => getComputedStyle(c).color + c.textContent)).size`;
  assert.equal(await browser.value(colours), 1, "all panes show the same chain value in the same colour");

  demo.step(40); // new messages while the page is open
  const head = demo.replays[0].log.entries.length;
  for (const pane of [0, 1, 2]) {
    await browser.until(`${seqs(pane)}.at(-1) === ${head}`, `pane ${pane} shows the newest message`);
    assert.ok(inOrder(await browser.value(seqs(pane))));
  }

  await browser.type(place(1), "hello from the other side");
  await browser.type(place(2), "@guest-us I can hear you");
  for (const pane of [0, 1, 2]) {
    await browser.until(`${said(pane)}.includes("hello from the other side") && ${said(pane)}.includes("I can hear you")`, `pane ${pane} shows both`);
  }
  await browser.until(`document.querySelectorAll(".is-pending").length === 0`, "no outgoing message is left");
  assert.equal(await browser.value(`document.querySelector("#pane-1 .is-for-me .mention").textContent`), "@guest-us");
  await browser.until(`document.querySelector('#pane-1 [aria-label="Read by 2 people"]')`, "the readers in the other regions");

  if (shots !== undefined) {
    mkdirSync(shots, { recursive: true });
    for (const dark of [false, true]) {
      for (const [width, height] of [[1280, 800], [390, 844]]) {
        await browser.view(width, height, dark);
        await new Promise((resolve) => setTimeout(resolve, 500)); // until the panes have their new size
        await browser.screenshot(join(shots, `page-${width}-${dark ? "dark" : "light"}.png`));
      }
    }
    await browser.view(1280, 800, false);
  }
  assert.ok(await browser.value(`document.documentElement.scrollWidth <= innerWidth`), "the page does not scroll sideways");

  // Scrolling up loads all older messages in order, with a limited number of rows.
  await browser.until(`(() => { document.querySelector("#pane-0 .timeline").scrollTop = 0; return ${seqs(0)}[0] === 1; })()`, "the first message");
  const old = await browser.value(seqs(0));
  assert.ok(inOrder(old));
  assert.ok(old.length <= 100);
  demo.step(5);
  await browser.until(`Number(document.querySelector("#pane-0 .jump-down .badge")?.textContent) > 0`, "the button that counts new messages");
  if (shots !== undefined) await browser.screenshot(join(shots, "page-scrolled.png"));
  await browser.click("#pane-0 .jump-down");
  await browser.until(`${seqs(0)}.at(-1) === ${demo.replays[0].log.entries.length}`, "the newest message again");

  // Messages that arrive during a disconnect are neither lost nor doubled.
  const oldHead = demo.replays[0].log.entries.length;
  demo.cut();
  demo.step(25);
  const newHead = demo.replays[0].log.entries.length;
  assert.ok(newHead > oldHead);
  for (const pane of [0, 1, 2]) {
    await browser.value("void (window.looks = [])");
    const look = `looks.push(${seqs(pane)})`;
    const isCovered = `(${scrollUntilCovered})(document.querySelector("#pane-${pane} .timeline"), looks, ${oldHead}, ${newHead})`;
    await browser.until(`(${look}, ${isCovered})`, `pane ${pane} shows all messages from ${oldHead} to ${newHead}`);
    const toEnd = `document.querySelector("#pane-${pane} .jump-down")?.click()`;
    await browser.until(`(${toEnd}, ${look}, looks.at(-1).at(-1) === ${newHead})`, `pane ${pane} ends with the newest message`);
    for (const shown of await browser.value("looks")) assert.ok(inOrder(shown), `pane ${pane} has a gap or a double: ${shown}`);
  }

  // Select the other group.
  await browser.value(`(() => { const s = document.querySelector("#group"); s.value = ${JSON.stringify(demo.replays[1].log.id)}; s.dispatchEvent(new Event("change", { bubbles: true })); })()`);
  for (const pane of [0, 1, 2]) {
    await browser.until(`${seqs(pane)}.at(-1) === ${demo.replays[1].log.entries.length}`, `pane ${pane} shows the other group`);
  }
  assert.equal(await browser.value(`[...document.querySelectorAll(".pane:has(.home)")].map((pane) => pane.id).join()`), "pane-1");
  assert.deepEqual(browser.faults, []);
});

test("earlier messages that do not load wait for the user's next attempt", { timeout: 120_000 }, async (t) => {
  const { Code } = await sdkModule("gen/codes.ts");
  const { demo, browser } = await open(t, () => {}, { lines: 400 });
  const atTop = (value) => `(() => { document.querySelector("#pane-0 .timeline").scrollTop = 0; return ${value}; })()`;
  const button = `document.querySelector("#pane-0 button.timeline-loading")`;
  demo.refuse.history = Array(1_000).fill(Code.Unavailable);
  await browser.until(atTop(`${button}?.textContent.includes("did not load")`), "the failure");
  await browser.view(390, 844, false);
  const listTop = `document.querySelector("#pane-0 .timeline").getBoundingClientRect().top`;
  await browser.until(atTop(`${button}?.offsetHeight > 0 && ${button}.getBoundingClientRect().bottom <= ${listTop}`), "the button above all messages");
  demo.refuse.history = [];
  // The button goes while the list is away from its top, as it can be while the rows get their new heights.
  await browser.until(atTop(`${button} && (${button}.click(), true)`), "the next attempt");
  await browser.until(atTop(`${seqs(0)}[0] === 1`), "the first message");
});

test("a quote whose message does not load tries again", { timeout: 120_000 }, async (t) => {
  const { Code } = await sdkModule("gen/codes.ts");
  const { demo, browser } = await open(t, (demo) => {
    const { log } = demo.replays[0];
    const say = (text, replyTo) => log.append({ sender: [...demo.users.values()][0], nick: "guest", text, replyTo }, Date.now());
    const old = say("long ago");
    for (let n = 0; n < 600; n++) say(`later ${n}`);
    say("an answer", old);
    demo.refuse.getMessages = Array(3).fill(Code.Unavailable);
  });
  for (const pane of [0, 1, 2]) {
    await browser.until(`document.querySelector("#pane-${pane} .quote-text")?.textContent === "long ago"`, "the quoted text");
  }
  assert.deepEqual(demo.refuse.getMessages, []);
});
