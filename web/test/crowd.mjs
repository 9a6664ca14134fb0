// The page with a large group on real nodes, in a headless Chromium. MEMBERS sets the number of simulated users who
// join the group and talk. FOLKMOOT is the path of the program. Screenshots are written to the folder in SCREENSHOTS.
// It runs only with MEMBERS or FULL_SIZE.
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { WholeBrowser } from "./browser.mjs";
import { Demo, shortReplay } from "./program.mjs";
import { fullSizeTest } from "./size.mjs";
import { Work } from "./work.mjs";

const shots = process.env.SCREENSHOTS;
/** The test scrolls past 243 rows of the list, which has pages of 100. Fewer than 250 would also be outnumbered by the
 * 240 members with clients and the visitors, so that the count would say nothing about their joins. */
const members = Number(process.env.MEMBERS ?? 4_000);
/** The largest group reserves some places for the users of the page. */
const come = Math.min(members, 999_700);
/** Seconds until all regions know the members who joined last, and until these talk. */
const patience = 180 + members / 10_000;
/** Maximum processor time of a task on the page, in milliseconds: only if MEMBERS is set, as `make test` also runs on
 * slow machines. */
const longest = process.env.MEMBERS === undefined ? Infinity : 50;
const pane = `document.querySelector("#pane-0")`;
const list = `${pane}.querySelector(".member-list")`;
const log = `${pane}.querySelector(".timeline")`;
const names = `[...${pane}.querySelectorAll(".person .grow")].map((one) => one.firstChild.textContent)`;
const number = (of) => `Number(${of}?.textContent.replace(/\\D/g, "") ?? 0)`;

/** Scrolls by `by` pixels in each of the next frames. */
const scroll = (what, by, frames) => `new Promise((resolve) => {
  let left = ${frames};
  const step = () => { ${what}.scrollTop += ${by}; if (--left > 0) requestAnimationFrame(step); else resolve(); };
  requestAnimationFrame(step);
})`;

const crowdTest = process.env.MEMBERS === undefined ? fullSizeTest : test;

crowdTest(`the page stays fast with a group of ${members} members`, { timeout: 300_000 + 3 * members }, async (t) => {
  // The replay goes to a group that this test does not open.
  const demo = await Demo.start("--members", String(members), ...shortReplay(t));
  const browser = await WholeBrowser.start();
  t.after(async () => {
    await demo.stop();
    await browser.close();
  });
  await browser.view(1280, 800, false);
  await browser.go(demo.address);
  await browser.until(`document.querySelectorAll(".pane[data-state=online]").length === 3`, "three panes");
  await demo.tells(/(Ctrl-C stops everything)/, 3_000 + members / 50);
  await browser.until(`${number(`${pane}.querySelector("button.members")`)} > ${come}`, "all members", patience);
  await browser.until(`${pane}.querySelectorAll(".message").length > 10`, "the group is busy", patience);
  const seq = number(`${pane}.querySelector(".seq")`);
  await browser.until(`${seq} > ${await browser.value(seq)} + 50`, "enough new messages to scroll through", patience);

  // Scroll through the list of members, and search it.
  await browser.value(`${pane}.querySelector("button.members").click()`);
  await browser.until(`${names}.length > 10`, "the first names");
  const scrolling = await Work.begin(browser);
  for (let turn = 0; turn < 6; turn++) await browser.value(scroll(list, 140, 15));
  const inList = await scrolling.end();
  await browser.value(`${pane}.querySelector("input[type=search]").focus()`);
  await browser.insert("tove1");
  await browser.until(`${names}.length > 0 && ${names}.every((name) => name.startsWith("tove1"))`, "the members that match the search");
  if (shots !== undefined) {
    mkdirSync(shots, { recursive: true });
    await browser.screenshot(join(shots, "crowd-members.png"));
  }
  await browser.value(`${pane}.querySelector(".panel-head button").click()`);

  // Scroll through the messages while new ones arrive.
  const before = await browser.value(number(`${pane}.querySelector(".seq")`));
  const following = await Work.begin(browser);
  for (let turn = 0; turn < 4; turn++) await browser.value(scroll(log, -90, 15));
  for (let turn = 0; turn < 4; turn++) await browser.value(scroll(log, 120, 15));
  const inLog = await following.end();
  assert.ok((await browser.value(number(`${pane}.querySelector(".seq")`))) > before, "no messages arrived in the meantime");
  if (shots !== undefined) await browser.screenshot(join(shots, "crowd.png"));

  for (const [what, tasks] of [["members", inList], ["log", inLog]]) {
    const told = ({ ms, parts }) => `${ms.toFixed(1)} (${parts.join(", ")})`;
    t.diagnostic(`${what}: ${tasks.length} tasks; the longest took ${tasks.slice(0, 3).map(told).join("; ")} ms of processor time`);
    assert.ok(tasks.length > 50, `the trace has only ${tasks.length} tasks`);
    assert.ok(tasks[0].ms < longest, `a task took ${told(tasks[0])} ms`);
  }
  assert.deepEqual(browser.faults, []);
  assert.deepEqual(await demo.stop(), { code: 0, signal: null });
});
