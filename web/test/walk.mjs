// A morning in a small team. It renews the pictures of README.md and web/README.md:
// FOLKMOOT=PROGRAM npm run walk
// With SCREENSHOTS=FOLDER, it also writes more screens there: light and dark, English and Chinese, phone and desk.
import assert from "node:assert/strict";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { AppServer } from "./app_server.mjs";
import { WholeBrowser } from "./browser.mjs";
import { apiOf, command, User } from "./user.mjs";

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

/** Pixels of a picture for each pixel of the page. */
const SHARPNESS = 1.5;

const PEOPLE = { Mia: "Mia Lindqvist", ben: "Ben Okafor", zoe: "Zoë Müller", chen: "Chen Wei", layla: "Layla Haddad", tom: "Tom Rivera" };

/** Makes the team with its groups and their talk. */
async function makeTeam(server) {
  const api = await apiOf(server);
  const ids = {};
  for (const [sub, name] of Object.entries(PEOPLE)) ids[sub] = (await api("POST", "users", { sub, name })).id;
  await command(server.node, "team", "set", "--name", "Lakeside Studio", "--yes");
  const [ben, zoe] = [await server.node.connect("ben"), await server.node.connect("zoe")];
  await zoe.people.setStatus("In the workshop until noon");
  const newGroup = async (name, subs) => {
    const group = await ben.createGroup({ name, nick: PEOPLE.ben, open: true, threadsApart: true });
    await api("POST", `groups/${group.id}/members`, { users: subs.map((sub) => `sub:${sub}`) });
    return group;
  };
  const post = async ({ id }, sub, text, more = {}) => (await api("POST", `groups/${id}/messages?as=sub:${sub}`, { text, ...more })).seq;
  await (await newGroup("Running club", ["zoe", "tom"])).set({ topic: "Tuesdays at 7" });
  await (await newGroup("Book circle", ["layla"])).set({ topic: "One novel a month" });
  await post(await newGroup("Lunch", ["Mia", "tom", "chen"]), "tom", "Dumplings at 12:30, anybody?");
  const design = await newGroup("Design", ["Mia", "zoe", "chen"]);
  await post(design, "chen", "The new icons are in the shared folder.");
  await post(design, "zoe", "@Mia Lindqvist can you look at the poster before Friday?", { mentions: [ids.Mia] });
  const direct = await zoe.openDirect(ids.Mia);
  await post(direct, "zoe", "Do you still have the second tent?");
  const offsite = await newGroup("Offsite", ["Mia", "zoe", "layla"]);
  const train = await post(offsite, "ben", "The train leaves on Saturday at 8:12 from platform 4.");
  await offsite.set({ topic: "Two days at the lake", pin: train });
  return { ids, post, offsite, design, zoe };
}

test("a new colleague's morning", { timeout: 900_000 }, async (t) => {
  const server = await AppServer.start({ flags: ["--sign-in-by-name", "loopback"] });
  t.after(() => server.stop());
  const { ids, post, offsite, design, zoe } = await makeTeam(server);
  const mia = await User.start(t, WholeBrowser, "about:blank", 390, 780);
  const { browser } = mia;
  // Where it is morning now. The names of these zones have the opposite sign.
  const behind = ((new Date().getUTCHours() + 2) % 24) - 11;
  await browser.call("Emulation.setTimezoneOverride", { timezoneId: `Etc/GMT${behind < 0 ? "" : "+"}${behind}` });
  await browser.go(`${server.url}#name=Mia`);
  const touch = (enabled) => browser.call("Emulation.setTouchEmulationEnabled", { enabled });
  const open = (path) => browser.value(`void (location.hash = "#/${path}")`);
  /** `file`: where a README has the picture. */
  const shot = async (name, file) => {
    await new Promise((resolve) => setTimeout(resolve, 700)); // names, faces and who is online arrive a moment later
    await mia.settled();
    await mia.shot(name);
    if (file !== undefined) await browser.screenshot(fileURLToPath(new URL(file, import.meta.url)));
  };
  const picture = (name) => shot(name, `../screenshots/${name}.webp`);

  await browser.view(390, 780, false, SHARPNESS);
  await browser.call("Emulation.setScrollbarsHidden", { hidden: true });
  await touch(true);
  await mia.press("Find people");
  await mia.reads("workshop", ".directory");
  await picture("people");
  await mia.press("Groups", ".page-tabs");
  await mia.reads("Running club", ".directory");
  await picture("groups");
  await mia.press("Back", ".friends");

  await mia.choose(".entry", "Offsite");
  await mia.reads("platform 4", ".timeline");
  await browser.value(PASTE_PHOTO);
  await mia.sees("document.querySelector('.composer .chosen')", "the photo");
  await shot("chosen");
  await mia.say("The lake, last year");
  await mia.sees("document.querySelector('.message:not(.is-pending) .preview.is-sharp')", "the photo");
  await shot("question");
  await mia.press("Not now", ".notes");
  await post(offsite, "layla", "Beautiful! I bring the coffee.");
  const route = await post(offsite, "ben", "Which route do we take?");
  await post(offsite, "zoe", "Along the ridge, and down to the lake for lunch.", { thread: route });
  await post(offsite, "ben", "That is 14 km. @Mia Lindqvist is that fine with your knee?", { thread: route, mentions: [ids.Mia] });
  await zoe.group(offsite.id).react(route - 1, "❤️");
  await mia.reads("❤️", ".reaction");
  await mia.reads("2 replies", ".timeline");
  await picture("conversation");
  await post(design, "chen", "The printer needs the files by noon.");
  await mia.reads("by noon", ".banner");
  await shot("banner");
  await mia.press("Close", ".banner");
  await mia.tap(".text", "Which route");
  await mia.reads("Reply in a thread", ".popover");
  await picture("menu");
  await browser.press("Escape");
  await mia.click(".conversation-title");
  await mia.reads("Layla", ".member-list");
  await picture("info");
  await mia.press("Invite people", ".panel");
  await mia.reads("Create link", ".panel");
  await shot("invite");

  await open("");
  await mia.reads("Browse groups", ".sidebar");
  await picture("list");
  await mia.click(".inbox-head");
  await mia.reads("your knee", ".inbox-item");
  await picture("inbox");
  await mia.choose(".inbox-item .found-item", "your knee");
  await mia.say("Yes, if we take the cable car back.", ".panel textarea");
  await mia.lacks(".is-pending");
  await picture("thread");
  await browser.click(".inbox-head");

  await touch(false);
  await browser.view(1280, 800, false, SHARPNESS);
  await open(`${offsite.id}/thread/${route}`);
  await mia.reads("cable car", ".thread");
  await shot("desk", "../../docs/app.webp");
  await browser.view(1920, 1080, true);
  await mia.press("Close", ".panel");
  await shot("wide-dark");
  await browser.view(1280, 800, false);
  await mia.choose(".entry", "Zoë");
  await mia.say("Yes, I will bring it.");
  await mia.lacks(".is-pending");
  await shot("desk-direct");
  await mia.press("New conversation", ".sidebar-head");
  await mia.reads("Chen", "dialog");
  await shot("desk-new");
  await mia.press("Saved messages", "dialog");
  await mia.reads("Only you", ".conversation-head");
  await shot("desk-saved");
  await mia.press("People and groups");
  await mia.reads("workshop", ".directory");
  await shot("desk-people");

  await touch(true);
  await browser.view(390, 780, true, SHARPNESS);
  await open("");
  await mia.write("train", ".search-box input");
  await mia.reads("platform 4", ".hit");
  await picture("search");
  await mia.write("", ".search-box input");
  await mia.press("Settings", ".sidebar");
  await mia.reads("Appearance", "dialog");
  await shot("settings-dark");
  await mia.press("中文", "dialog");
  await mia.reads("浏览群组", ".sidebar");
  await shot("list-dark");
  await mia.choose(".entry", "Offsite");
  await mia.reads("Which route", ".timeline");
  await picture("dark");
  await open(`${offsite.id}/settings`);
  await mia.sees("document.querySelector('.group-settings')", "the settings");
  await shot("group-settings-dark");
  assert.deepEqual(mia.faults, []);
});
