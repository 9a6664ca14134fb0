// What a viewer costs: the requests of the app and of `<Conversation>`, by kind, against tests/room_requests.json.
// FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Browser } from "./browser.mjs";
import { require, sdkModule } from "./bundle.mjs";
import { component, place, serve } from "./package.mjs";
import { EARLIER, MESSAGES, makeRoom, range, startNode, WRITERS } from "./room_setup.mjs";
import { size } from "./size.mjs";
import { step, User } from "./user.mjs";

const { fromBinary } = require("@bufbuild/protobuf");
const { ClientFrameSchema } = await sdkModule("gen/folkmoot/v1/client_pb.ts");
const ALLOWED = JSON.parse(readFileSync(place("../../tests/room_requests.json"), "utf8"));
const PAGE = `<!doctype html><html lang="en"><title>Shop</title><link rel="icon" href="data:,">
  <body><script type="module" src="page.js"></script></body></html>`;
/** At the arrival in a group of more than 200 members. */
const BYTES_MOST = 15_000;
const PAUSE_MS = size(100, 1_000);
/** A phase ends when a page has sent nothing for this time. Later requests count for the next phase. */
const QUIET_MS = size(1_200, 5_000);

/** Hello carries these, unless it leaves before the page has asked for them. */
const IN_HELLO = ["Activate", "GetContacts", "GetOwn", "GetOwnKeys"];

/** Runs in the page. A list that stays for two seconds asks for the sender of its last line, so this does not wait for the test. */
function openWhenListed(name) {
  const observer = new MutationObserver(() => {
    const entry = [...document.querySelectorAll(".entry")].find(({ textContent }) => textContent.includes(name));
    if (entry === undefined) return;
    observer.disconnect();
    entry.click();
  });
  observer.observe(document, { childList: true, characterData: true, subtree: true });
}

/** A browser that counts its frames. */
async function viewer(t, kind) {
  const user = await User.start(t, Browser, "about:blank", 1280, 800);
  let tally = { requests: {}, bytes: 0 };
  let lastTime = 0;
  let markedSeq = 0;
  user.browser.on("Network.webSocketFrameSent", ({ response }) => {
    const { case: name, value } = fromBinary(ClientFrameSchema, Buffer.from(response.payloadData, "base64")).request;
    const request = name[0].toUpperCase() + name.slice(1);
    if (request === "Ping") return;
    if (request === "MarkRead") markedSeq = Math.max(markedSeq, Number(value.seq));
    tally.requests[request] = (tally.requests[request] ?? 0) + 1;
    lastTime = Date.now();
  });
  user.browser.on("Network.webSocketFrameReceived", ({ response }) => {
    tally.bytes += Buffer.byteLength(response.payloadData, "base64");
  });
  await user.browser.call("Network.enable");
  const embedded = component(user, ".chat");
  return Object.assign(user, {
    kind,
    shows: kind === "app" ? (selector, text = "") => user.reads(text, selector) : embedded.reads,
    /** A busy page is silent for a while before its last read mark, which would then count for the next phase. */
    async hasMarked(seq) {
      for (let turn = 0; turn < 600 && markedSeq < seq; turn++) await sleep(50);
      assert.ok(markedSeq >= seq, `the ${kind} has marked ${markedSeq} as read, and not ${seq}`);
    },
    /** A new device reads both lists again when it makes its keys. A busy page does so long after its first read mark. */
    async hasMadeKeys() {
      const hasAsked = () => "GetOwn" in tally.requests && "GetContacts" in tally.requests;
      for (let turn = 0; turn < 600 && !hasAsked(); turn++) await sleep(50);
      assert.ok(hasAsked(), `the ${kind} has not read its lists again`);
    },
    /** What it has sent and received since the last call. */
    async count() {
      for (lastTime = Date.now(); Date.now() < lastTime + QUIET_MS;) await sleep(50);
      const counted = tally;
      tally = { requests: {}, bytes: 0 };
      return counted;
    },
  });
}

/** In a group whose members the app has not loaded. */
async function findsMembers({ server, api }, app, room) {
  const mentioned = async (text) => {
    await app.reads(text, ".message[data-seq] .mention");
    const { entries } = await api("GET", `groups/${room.id}/messages?limit=1`);
    return entries[0].mentions;
  };
  const idOf = async (sub) => (await api("GET", `users/sub:${sub}`)).id;
  await step("a chosen name mentions its member", async () => {
    await app.write("@quie");
    await app.reads("Zelda Quiet", ".suggestion");
    await app.browser.press("Tab");
    await app.holds("@Zelda Quiet ");
    await app.press("Send", ".composer");
    assert.deepEqual(await mentioned("@Zelda"), [await idOf("zelda")]);
  });
  await step("a pasted name does so too", async () => {
    await app.say("Ask @Yann Silent, please\n");
    assert.deepEqual(await mentioned("@Yann"), [await idOf("yann")]);
  });
  await step("a name that is typed without a connection does so too, after a reload", async () => {
    await app.reload(); // the search for Zelda has read all members
    await app.reads("@Yann", ".timeline");
    await app.browser.keepsApp();
    server.cut = true;
    await app.say("Ask @Xena Mute, please\n");
    await app.reads("@Xena", ".is-pending");
    await app.hasStored(room.subs.app, "outbox", "@Xena");
    await app.reload();
    server.cut = false;
    assert.deepEqual(await mentioned("@Xena"), [await idOf("xena")]);
  });
  await step("the card of a member has the role", async () => {
    await api("PATCH", `groups/${room.id}/members/sub:yann`, { role: "read_only" });
    await app.reload();
    await app.click(".conversation-title");
    await app.write("yann", ".panel input[type=search]");
    await app.choose(".member-list .person", "Yann Silent");
    await app.sees(`document.querySelector(".profile .role")`, "the role");
    await app.browser.press("Escape");
  });
  await step("an admin is offered only those who are not in the group", async () => {
    await api("POST", "users", { sub: "otto", name: "Otto Outside" });
    const client = await server.node.connect(room.subs.app);
    await client.openDirect(await idOf("otto"));
    await (await client.openDirect(await idOf("zelda"))).send("Hello").done;
    await api("PATCH", `groups/${room.id}/members/sub:${room.subs.app}`, { role: "admin" });
    await app.reads("Zelda Quiet", ".sidebar");
    await app.write("", ".add-member .field");
    await app.reads("Otto Outside", ".add-member");
    const listed = await app.browser.value(`document.querySelector(".sidebar").innerText`);
    assert.doesNotMatch(listed, /Otto/, "an empty chat is not listed");
    await app.sees(`document.querySelectorAll(".known-person").length === 1`, "nobody else");
  });
}

/** What small groups have in their own tests. */
async function votesPinsAndReads({ server, api }, app, room) {
  const owner = await server.node.connect(WRITERS[0].sub);
  const group = owner.group(room.id);
  await step("a pin leads to its poll, with the votes", async () => {
    const poll = await group.post({ poll: { question: "Where do we eat?", options: ["Noodles", "Salad"] } }).done;
    await group.vote(poll, [1]);
    await group.set({ pin: poll });
    await Promise.all(range(EARLIER, (n) => room.post(n, `later ${n}`)));
    // Messages that arrive after the jump could move the poll off the screen.
    await room.post(0, "the last one");
    await app.reads("the last one:", ".entry");
    await app.jumpsTo("Where do we eat?", () => app.choose(".above-text", "Where do we eat?"));
    await app.reads("1 person voted", ".poll"); // the votes can arrive after the mark has faded
    await app.click(".poll-option");
    await app.press("2 people voted", ".poll");
    await app.choose("dialog [role=tab]", "Salad");
    await app.reads(WRITERS[0].name, "dialog .people");
    await app.press("Close", "dialog");
  });
  await step("a message has the number of its readers", async () => {
    await app.say("Noodles then");
    await app.reads("Noodles then", ".message[data-seq]:not(.is-pending)");
    const { entries } = await api("GET", `groups/${room.id}/messages?limit=1`);
    await group.markRead(entries[0].seq);
    await app.sees(`document.querySelector('.timeline .status[aria-label^="Read by"]')`, "the readers");
    await app.menu(".message", "Noodles then");
    await app.press("Read by", ".menu");
    await app.reads("2,500", "dialog");
    await app.press("Close", "dialog");
  });
  await step("a departure has no line, as an arrival has none", async () => {
    await api("DELETE", `groups/${room.id}/members/sub:xena`);
    await room.post(0, "one fewer");
    await app.reads("one fewer:", ".timeline");
    await app.lacks(".timeline-row:nth-last-child(2) .event");
  });
  owner.close();
}

test("a viewer sends no more requests than allowed", { timeout: 600_000 }, async (t) => {
  const { server, api } = await startNode(t);
  const page = await serve(t, "room_page.tsx", PAGE);

  for (const members of size([2_500], [2_500, 300, 10])) {
    await t.test(`among ${members} members`, async (t) => {
      const isLarge = members > 200;
      const [room, app, embedded] = await Promise.all([
        makeRoom({ server, api }, members),
        viewer(t, "app"),
        viewer(t, "component"),
      ]);
      const both = (work) => Promise.all([app, embedded].map(work));
      const wrong = [];
      const check = (phase, lastText) =>
        both(async (user) => {
          await user.shows(".timeline", lastText);
          const { entries } = await api("GET", `groups/${room.id}/messages?limit=1`);
          await user.hasMarked(entries[0].seq);
          if (user === app && phase === "arrival") await user.hasMadeKeys();
          const { requests, bytes } = await user.count();
          const allowed = ALLOWED[user.kind][members][phase];
          const where = `${user.kind}, ${phase}`;
          t.diagnostic(`${where}: ${JSON.stringify(requests)}, ${bytes} bytes down`);
          for (const [request, count] of Object.entries(requests)) {
            if (count > (allowed[request] ?? 0)) wrong.push(`${where}: ${count} ${request}`);
          }
          if (isLarge && phase === "arrival" && bytes > BYTES_MOST) wrong.push(`${where}: ${bytes} bytes`);
          // The benchmark copies this mix.
          const unsent = Object.keys(allowed).filter(
            (request) => !(request in requests) && !IN_HELLO.includes(request),
          );
          if (user === app && members === 2_500 && unsent.length > 0) wrong.push(`${where}: no ${unsent}`);
        });

      const url = new URL("v1/ws", server.url.replace("http", "ws"));
      const query = new URLSearchParams({ url, token: await server.node.token(room.subs.component), group: room.id });
      await embedded.browser.go(`${page}?${query}`);
      const source = `(${openWhenListed})("Room ${members}")`;
      const script = await app.browser.call("Page.addScriptToEvaluateOnNewDocument", { source });
      await app.browser.go(`${server.url}#name=${room.subs.app}`);
      await check("arrival", "welcome:");
      await app.browser.call("Page.removeScriptToEvaluateOnNewDocument", script);

      for (let n = 0; n < MESSAGES; n++) {
        await Promise.all([room.post(MESSAGES + n, `message ${n}`), sleep(PAUSE_MS)]);
        // A page that falls behind takes the messages for missed ones, and stays at the first of them.
        await both((user) => user.shows(".timeline", `message ${n}:`));
      }
      const last = WRITERS[(2 * MESSAGES - 1) % Math.min(WRITERS.length, members - 2)];
      const lastRow = ".timeline-row:last-child";
      await step("the last writer has a picture, and a new name arrives", async () => {
        await both((user) => user.shows(`${lastRow} .name`, last.name));
        await both((user) => user.shows(`${lastRow} .avatar img`));
        await api("PATCH", `users/sub:${last.sub}`, { name: `Renamed among ${members}` });
        await both((user) => user.shows(`${lastRow} .name`, `Renamed among ${members}`));
        await api("PATCH", `users/sub:${last.sub}`, { name: last.name });
      });
      await check("messages", `message ${MESSAGES - 1}:`);

      server.cut = true;
      for (let n = 0; n < 3; n++) await room.post(n, `missed ${n}`);
      server.cut = false;
      await check("return", "missed 2:");

      assert.deepEqual(wrong, []);
      if (members === 2_500) await votesPinsAndReads({ server, api }, app, room);
      if (members === 300) await findsMembers({ server, api }, app, room);
      assert.deepEqual([...app.faults, ...embedded.faults], []);
    });
  }
});
