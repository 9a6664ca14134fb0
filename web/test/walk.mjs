// A new user's first minutes on a phone, with a screenshot of each step.
// FOLKMOOT=PROGRAM SCREENSHOTS=FOLDER npm run walk
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { AppServer } from "./app_server.mjs";
import { Browser } from "./browser.mjs";
import { apiOf, User } from "./user.mjs";

/** Draws a landscape, and pastes it into the message. */
const PASTE_PHOTO = `(async () => {
  const canvas = new OffscreenCanvas(1200, 800), pen = canvas.getContext("2d");
  const fill = (color, path) => { pen.fillStyle = color; pen.fill(new Path2D(path)); };
  fill("#bfe0f2", "M0 0h1200v800H0z");
  fill("#ffd66b", "M900 90a80 80 0 101 0z");
  fill("#8497ad", "M0 560l260-330 190 220 170-280 330 360 250-160v430H0z");
  fill("#4f8f68", "M0 520q300-90 600 40t600-40v280H0z");
  fill("#5aa7cf", "M0 680q600-110 1200 0v120H0z");
  const clipboardData = new DataTransfer();
  clipboardData.items.add(new File([await canvas.convertToBlob({ type: "image/jpeg" })], "lake.jpg", { type: "image/jpeg" }));
  document.querySelector(".composer textarea").dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
})()`;

/** Imports a channel in which Ben wrote a week ago. Mia's device has never opened it. */
function importLastWeek(t, node) {
  const folder = mkdtempSync(join(tmpdir(), "folkmoot-walk-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const time = Math.floor(Date.now() / 1000) - 7 * 86_400;
  const texts = ["The night train to Vienna takes bicycles.", "I have booked it."];
  mkdirSync(join(folder, "travel"));
  for (const [name, content] of Object.entries({
    "users.json": [{ id: "U1", name: "mia" }, { id: "U2", name: "ben", real_name: "Ben Okafor" }],
    "channels.json": [{ id: "C1", name: "travel", created: time - 60, creator: "U2", members: ["U1", "U2"] }],
    "travel/2000-01-01.json": texts.map((text, at) => ({ type: "message", user: "U2", text, ts: `${time + at}.000100` })),
  })) writeFileSync(join(folder, name), JSON.stringify(content));
  writeFileSync(join(folder, "people.csv"), "U1,sub:Mia\nU2,sub:ben\n");
  execFileSync(process.env.FOLKMOOT, ["--at-admin", node.admin, "import", "slack", folder, "--map", join(folder, "people.csv")]);
}

test("a new user creates a group, invites two others, sends a photo, answers in a thread and finds last week's message", { timeout: 600_000 }, async (t) => {
  const server = await AppServer.start({ flags: ["--sign-in-by-name", "loopback"] });
  t.after(() => server.stop());
  const api = await apiOf(server);
  for (const [sub, name] of Object.entries({ ben: "Ben Okafor", layla: "ليلى حداد" })) await api("POST", "users", { sub, name });
  const mia = await User.start(t, Browser, server.url, 390, 780);
  const { browser } = mia;
  await browser.call("Emulation.setTouchEmulationEnabled", { enabled: true });
  const shot = async (name) => {
    await browser.value("Promise.allSettled(document.getAnimations().map(({ finished }) => finished)).then(() => new Promise((resolve) => setTimeout(resolve, 300)))");
    await mia.shot(name);
  };

  await mia.write("Mia", ".sign-in .field");
  await mia.press("Sign in");
  await mia.reads("No conversations yet");
  await shot("first");
  await mia.press("New conversation", ".sidebar .empty");
  await mia.reads("Saved messages", "dialog");
  await shot("new");
  await mia.press("New group", "dialog");
  await mia.write("Hiking club", "dialog .field");
  await shot("new-group");
  await mia.press("Create", "dialog");
  await mia.reads("Invite people", ".above");
  await shot("empty-group");
  const group = (await browser.value("location.hash")).slice(2);
  await mia.press("Invite people", ".above");
  await mia.sees("document.querySelector('.panel .button')", "the invitation");
  await shot("invite");
  for (const [sub, count] of [["ben", 2], ["layla", 3]]) {
    await mia.write(sub, ".panel .inline-form .field");
    await mia.press("Add", ".panel");
    await mia.sees(`document.querySelector(".conversation-head").textContent.includes("${count} members")`, "the new member");
  }
  await mia.press("Back", ".panel");
  await mia.click(".conversation-title");
  await mia.reads("Ben", ".member-list");
  await shot("members");
  await mia.press("Back", ".panel");

  const post = async (sub, text, more = {}, into = group) => (await api("POST", `groups/${into}/messages?as=sub:${sub}`, { text, ...more })).seq;
  await mia.say("Welcome! Who is in for Saturday?");
  await mia.press("Not now", ".notes");
  await post("ben", "Me! The train leaves at 8:12 from platform 4.");
  const question = await post("ben", "Which route do we take?");
  await post("layla", "سأصل الساعة 8:05 ومعي 3 خرائط");
  await mia.reads("8:05", ".timeline");
  server.cut = true;
  await browser.value(PASTE_PHOTO);
  await mia.reads("lake.jpg", ".composer .chosen");
  await mia.say("The lake, last year");
  await mia.sees("document.querySelector('.is-pending .chosen img')", "the photo on its way");
  await shot("offline");
  server.cut = false;
  await mia.sees("document.querySelector('.message:not(.is-pending) .preview.is-sharp')", "the photo");
  await mia.tap(".text", "Which route", 2);
  await mia.reads("❤️", ".reaction");
  await shot("conversation");
  await mia.tap(".text", "Which route");
  await mia.reads("Reply in a thread", ".popover");
  await shot("menu");
  await mia.press("Reply in a thread", ".popover");
  await mia.say("Along the ridge, and down to the lake for lunch.", ".panel textarea");
  await mia.lacks(".is-pending");
  await post("ben", "Good. That is 14 km, about five hours.", { thread: question });
  await mia.reads("14 km", ".thread");
  await shot("thread");
  await mia.press("Back", ".panel");
  await post("layla", "I bring the coffee ☕", { thread: question });
  await mia.reads("coffee", ".unread-thread");
  await browser.view(390, 780, true);
  await shot("dark");
  await mia.menu(".message", "platform 4");
  await mia.press("Select", ".popover");
  await mia.reads("1 selected");
  await shot("selection");
  await mia.press("Cancel", ".selection-bar");
  await mia.click(".message .avatar-button[aria-label*='Ben']");
  await mia.reads("Mute in this group", ".popover");
  await shot("profile");
  await mia.press("Mute in this group", ".popover");
  await mia.write("Spoilers", "dialog input");
  await shot("mute");
  await mia.press("Close", "dialog");

  await browser.view(1920, 1080, false);
  await mia.press("Threads", ".conversation-head");
  await mia.reads("coffee", ".thread-list");
  await shot("desk");
  await mia.click(".message .avatar-button[aria-label*='Ben']");
  await mia.press("Send a message", ".popover");
  await mia.reads("Ben", ".conversation-head");
  const direct = (await browser.value("location.hash")).slice(2);
  await mia.say("Can you bring the second tent?");
  await mia.lacks(".is-pending");
  await post("ben", "Sure. Shopping list:\n- gas\n- pegs", {}, direct);
  await post("ben", "👍", {}, direct);
  await mia.reads("👍", ".timeline");
  await shot("desk-direct");

  importLastWeek(t, server.node);
  await browser.view(390, 780, false);
  await browser.value(`void (location.hash = "#/")`);
  await mia.menu(".entry", "Hiking club");
  await mia.press("Move to a folder", ".popover");
  await mia.write("Outdoors", "dialog .field");
  await mia.press("Create", "dialog");
  await mia.reads("Outdoors", ".list-filter");
  await shot("list");
  // The index finds a message after a few seconds.
  while ((await api("GET", "search?as=sub:Mia&q=Vienna")).hits.length === 0) await new Promise((resolve) => setTimeout(resolve, 200));
  await mia.write("train", ".search-box input");
  await mia.reads("platform 4", ".sidebar");
  await mia.reads("Vienna", ".sidebar");
  await shot("search");
  await mia.choose(".sidebar .entry", "Vienna");
  await mia.reads("Vienna", ".is-marked");
  assert.deepEqual(mia.faults, []);
});
