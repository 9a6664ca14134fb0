// Faces, finding people, receipts, previews of links and shared files, in both browsers and two regions.
// The nodes read only the pages that this file serves.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import test from "node:test";
import { dist } from "../bundle.mjs";
import { twoRegions } from "../regions.mjs";

const PICTURE = join(dist, "app/icon-512.png");
/** More messages than the app loads when it opens a group: its first page, and the one that it reads ahead. */
const BEYOND_THE_TIMELINE = 260;

/** Serves a page with a picture at every path. `agents` has the user agent of each request. */
async function startSite(t) {
  const agents = [];
  const server = createServer(({ url, headers }, response) => {
    agents.push(headers["user-agent"]);
    if (url === "/cup.png") return response.writeHead(200, { "content-type": "image/png" }).end(readFileSync(PICTURE));
    response.writeHead(200, { "content-type": "text/html" }).end(`<title>Green tea &lt;b&gt; ${url.slice(1)}</title>
      <meta name="description" content="How hot the water should be, how long the leaves stay in it, and why the second cup is the best one.">
      <meta property="og:image" content="/cup.png"><script>fetch("/from-the-script")</script>`);
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close().closeAllConnections());
  return { site: `http://127.0.0.1:${server.address().port}`, agents };
}

const ticks = (user, label) => user.sees(`[...document.querySelectorAll(".timeline .status")].at(-1)?.ariaLabel === ${JSON.stringify(label)}`, label);
const look = async (user, name) => {
  await user.shot(`people-${name}-${user.sub}`);
  // The check is slow: one browser and the new controls are enough.
  if (user.sub === "ann" && ["crop", "new-group", "link", "photos"].includes(name)) await user.audit(name);
};

async function showList(user) {
  await user.browser.value(`void (location.hash = "#/")`);
  await user.lacks(".timeline");
}

async function setReceipts(user, on) {
  await showList(user);
  await user.press("Settings", ".sidebar");
  await user.click("dialog [name=receipts]");
  await user.sees(`document.querySelector("dialog [name=receipts]:enabled")?.checked === ${on}`, "the new setting");
  await user.press("Close", "dialog");
}

test("people have faces, receipts, previews and shared files", { timeout: 400_000 }, async (t) => {
  const { site, agents } = await startSite(t);
  const flags = ["--link-previews", "on", "--preview-networks", "127.0.0.1"];
  const { inBothBrowsers, newGroup, post, server } = await twoRegions(t, { others: { zoe: "Zoë Østergård", sara: "שרה 7" }, flags });

  // First, so that the index has all this when the last part asks for it.
  const archive = await newGroup("Archive");
  const authorization = `Bearer ${(await server.node.post("/v1/keys", { name: "files", scopes: ["messages"] })).key}`;
  const upload = async (name, body) =>
    (await (await fetch(`http://${server.node.local}/v1/groups/${archive}/files?name=${name}`, { method: "POST", headers: { authorization }, body })).json()).id;
  await post(archive, "zoe", "", { files: [await upload("one.png", readFileSync(PICTURE)), await upload("two.png", readFileSync(PICTURE))] });
  await post(archive, "sara", "the recipe", { files: [await upload("recipe.txt", "tea")] });
  await post(archive, "zoe", `(see ${site}/old)`);
  for (let sent = 0; sent < BEYOND_THE_TIMELINE; sent += 20) {
    await Promise.all(Array.from({ length: 20 }, (_, at) => post(archive, "ann", `line ${sent + at}`)));
  }
  // Bob has read everything, so that his device loads only the newest messages too.
  await post(archive, "bob", "the end");

  await inBothBrowsers("Faces", async (actor, other, group) => {
    await showList(actor);
    await actor.press("Settings", ".sidebar");
    await actor.reads("Choose a picture", "dialog");
    await actor.browser.choose(".own-picture input", PICTURE);
    await actor.sees(`document.querySelector(".crop canvas")`, "the picture to crop");
    const cropped = `document.querySelector(".crop canvas").toDataURL("image/jpeg", 0.1)`;
    await actor.browser.value(`document.querySelector(".crop-zoom input").focus()`);
    for (const part of [".crop-zoom input", ".crop"]) {
      const before = await actor.browser.value(cropped);
      await actor.browser.value(`document.querySelector("${part}").focus()`);
      await actor.browser.press("ArrowUp");
      await actor.sees(`${cropped} !== ${JSON.stringify(before)}`, `another square after a key in ${part}`);
    }
    await look(actor, "crop");
    await actor.press("Use the picture", "dialog");
    await actor.sees(`document.querySelector(".own-picture img")?.naturalWidth === 512`, "the own picture");
    await actor.write(`${actor.name} is at the lake`, "dialog [name=status]");
    await actor.press("Save", ".own-name");
    await actor.reads("Saved", ".notes");
    await look(actor, "settings");
    await actor.press("Close", "dialog");
    await actor.open(group);
    await actor.say("a new picture");
    await other.press(`Profile: ${actor.name}`, ".timeline");
    await other.reads(`${actor.name} is at the lake`, ".profile");
    await other.sees(`document.querySelector(".timeline .avatar img")?.naturalWidth === 512`, "the picture beside the message");
    await look(other, "profile");
    await other.browser.press("Escape");
  });

  await inBothBrowsers("Finding", async (actor, other, group) => {
    await actor.write("@terga");
    await actor.reads("Zoë Østergård", ".suggestion");
    await actor.browser.press("Tab");
    await actor.holds("@Zoë Østergård ");
    await actor.write("");
    await post(group, "sara", "12 cups");
    await showList(actor);
    await actor.sees(`[...document.querySelectorAll(".sidebar .last")].some(({ children: [name, text] }) =>
      text?.innerText === "12 cups" && name.getBoundingClientRect().right < text.getBoundingClientRect().left)`, "the name before the number");
    await actor.write("רה", ".sidebar .search-box input");
    await actor.reads("שרה 7", ".sidebar .known-people");
    await look(actor, "search");
    await actor.write("", ".sidebar .search-box input");
    await actor.press("New conversation", ".sidebar");
    await actor.reads("שרה 7", ".known-people");
    await look(actor, "direct");
    await actor.write("OSTERG", "dialog .field");
    await actor.sees(`document.querySelectorAll(".known-person").length === 1`, "only Zoë");
    await actor.press("Open chat", "dialog");
    await actor.reads("Zoë Østergård", ".conversation-head");

    await showList(actor);
    await actor.press("New conversation", ".sidebar");
    await actor.press("New group", "dialog");
    await actor.write(`Picnic of ${actor.name}`, "dialog .field");
    await actor.choose(".known-person", other.name);
    await actor.choose(".known-person", "Zoë");
    await look(actor, "new-group");
    await actor.press("Create", "dialog");
    await actor.reads("3 members", ".conversation-head");
    await actor.click(".conversation-title");
    await actor.write("רה", ".add-member .field");
    await actor.reads("שרה 7", ".add-member");
    await look(actor, "add");
    await actor.choose(".known-person", "שרה 7");
    await actor.reads("4 members", ".panel");
  });

  await inBothBrowsers("Receipts", async (actor, other, group) => {
    await showList(other);
    await actor.say("are you there?");
    await ticks(actor, "Delivered to 1 person");
    await actor.menu(".message", "are you there?");
    await actor.press("Read by", ".menu");
    await actor.reads(other.name, ".reached");
    await look(actor, "delivered");
    await actor.press("Close", "dialog");
    await other.open(group);
    await ticks(actor, "Read by 1 person");

    await other.say("yes");
    await ticks(other, "Read by 1 person");
    await setReceipts(other, false);
    await other.open(group);
    await ticks(other, "Sent");
    await setReceipts(other, true);
    await other.open(group);
    await ticks(other, "Read by 1 person");
  });

  await inBothBrowsers("Links", async (actor, other) => {
    await actor.write(`Read this: ${site}/first.`);
    await actor.reads("Green tea <b> first", ".link-draft");
    await look(actor, "link-draft");
    await actor.press("Send", ".composer");
    await other.reads("Green tea <b> first", ".link-card");
    await other.sees(`document.querySelector(".link-card img")?.naturalWidth > 100`, "the picture of the page");

    await actor.write(`${site}/second`);
    await actor.press("Remove the preview", ".link-draft");
    await actor.press("Send", ".composer");
    // This one leaves before its preview is there.
    await actor.say(`${site}/third`);
    await other.reads("Green tea <b> third", ".link-card");
    await look(other, "link");
    await actor.menu(".message", "Green tea <b> third");
    await actor.press("Remove the preview", ".menu");
    await other.sees(`document.querySelectorAll(".link-card").length === 1 && !document.querySelector(".edited")`, "only the first preview");
    await actor.menu(".message", "/second");
    await actor.press("Edit", ".menu");
    await actor.holds(`${site}/second`);
    await actor.write(`${site}/cup.png`);
    await actor.press("Save", ".composer");
    await other.sees(`document.querySelector(".link-card.has-large-picture img")?.width > 200`, "the photo of the corrected link");
    await look(other, "photo-link");
    assert.deepEqual(agents.filter((agent) => !agent.includes("FolkmootBot")), [], "no browser contacts the page");
  });

  await inBothBrowsers("Shared", async (actor) => {
    await actor.open(archive);
    await actor.reads("the end", ".timeline");
    await actor.click(".conversation-title");
    await actor.press("Photos, files, links", ".panel");
    await actor.sees(`document.querySelectorAll(".shared-photos img").length === 2`, "both photos");
    await look(actor, "photos");
    await actor.click(".shared-photos .picture");
    await actor.press("Next", ".viewer");
    await actor.reads("2 of 2", ".viewer");
    await actor.press("Close", ".viewer");
    await actor.press("Links", ".panel");
    await actor.sees(`document.querySelector(".shared-row a")?.href === "${site}/old"`, "the link");
    await actor.press("Files", ".panel");
    await actor.reads("recipe.txt", ".shared");
    await look(actor, "files");
    await actor.press("Show the message", ".shared");
    await actor.reads("the recipe", ".timeline");
  });
});
