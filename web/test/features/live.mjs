// Streamed messages, watching without joining, and a chat that stays at its end. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Browser } from "../browser.mjs";
import { require, sdkModule } from "../bundle.mjs";
import { component, serve } from "../package.mjs";
import { size } from "../size.mjs";
import { office, step, User } from "../user.mjs";

const PAGE = `<!doctype html><html lang="en"><title>Live</title><link rel="icon" href="data:,">
  <body><div id="page"></div><script type="module" src="page.js"></script></body></html>`;
const json = JSON.stringify;
const lines = (name, count) => Array.from({ length: count }, (_, at) => `${name} ${at + 1}\n\n`).join("");
const isAtEnd = (list) => `((list) => list.scrollHeight - list.scrollTop - list.clientHeight < 5)(${list})`;
const TIMELINE = `document.querySelector(".timeline")`;

/** An open group of Bob, who writes through the SDK. Nobody can watch it yet. */
async function room(t) {
  const scene = await office(t, { cy: "Cy" });
  const group = await (await scene.server.node.connect("bob")).createGroup({ name: "Live", nick: "Bob", open: true });
  // A new node knows its newest rules after some seconds.
  for (let attempts = 1; !(await group.settings()).membersSendValues; attempts++) {
    await group.set({ membersSendValues: true }).catch((error) => {
      if (attempts > 150) throw error;
      return new Promise((resolve) => setTimeout(resolve, 200));
    });
  }
  return { ...scene, group, post: (text, more) => scene.post(text, more, group.id) };
}

/** Returns the list of the requests that the node refuses from now on, each with its error. */
async function refusalsIn(browser) {
  const { fromBinary } = require("@bufbuild/protobuf");
  const { ClientFrameSchema, ServerFrameSchema } = await sdkModule("gen/folkmoot/v1/client_pb.ts");
  const [asked, refusals] = [new Map(), []];
  const read = (schema, { payloadData }) => fromBinary(schema, Buffer.from(payloadData, "base64"));
  browser.on("Network.webSocketFrameSent", ({ requestId, response }) => {
    if (response.opcode !== 2) return;
    const { id, request } = read(ClientFrameSchema, response);
    asked.set(`${requestId} ${id}`, request.case);
  });
  browser.on("Network.webSocketFrameReceived", ({ requestId, response }) => {
    if (response.opcode !== 2) return;
    const { id, body } = read(ServerFrameSchema, response);
    if (body.case === "error") refusals.push(`${asked.get(`${requestId} ${id}`)}: ${body.value.name}`);
  });
  await browser.call("Network.enable");
  return refusals;
}

test("the app shows an answer as it grows, and a group before one joins it", { timeout: 300_000 }, async (t) => {
  const { server, api, ids, group, post } = await room(t);
  await group.moderation.add(ids.ann, "Ann");
  const ann = await User.start(t, Browser, `${server.url}#name=ann`, 1280, 800);
  const { browser } = ann;
  const open = (place) => browser.value(`void (location.hash = ${json(`#/${place}`)})`);
  const ask = async (text, more) =>
    (await api("POST", `groups/${group.id}/messages?as=sub:ann`, { text, ...more })).seq;
  const rowOf = ({ seq }) => `.message[data-seq="${seq}"]`;
  await ann.choose(".entry", "Live");
  await ann.reads("Live", ".conversation-head");
  const question = await ask("How do I begin?");
  await ann.reads("How do I begin?", ".timeline");

  await step("unfinished Markdown is calm, and a screen reader hears only the end", async () => {
    await browser.value(`{
      const region = document.querySelector(".timeline-frame > [aria-live]");
      window.heard = [];
      new MutationObserver(() => region.textContent && heard.push(region.textContent)).observe(region, { childList: true, characterData: true, subtree: true });
    }`);
    const answer = await group.stream({ replyTo: question });
    const row = rowOf(answer);
    answer.append("Read <b>this</b>: [the guide](https://example.co");
    await ann.reads("<b>this</b>: the guide", row);
    await ann.lacks(`${row} .text :is(a, b)`);
    await ann.reads("Stop", `${row} button`);
    await ann.audit("a message that is being written");
    answer.append("m/guide)\n```py\n# first");
    await ann.reads("# first", `${row} pre`);
    await ann.reads("the guide", `${row} a[href="https://example.com/guide"]`);
    await ann.shot("live-writing");
    assert.deepEqual(await browser.value("heard"), []);
    answer.append("\n```\nDone");
    await answer.end();
    await ann.lacks(`${row} :is(.stream-line, .edited)`);
    await ann.sees("heard.length > 0", "the announcement");
    assert.match(json(await browser.value("heard")), /^\["Bob: Read [^"]*Done"\]$/);
  });

  await step("a selection stays while its paragraph grows, gets marks and ends", async () => {
    const answer = await group.stream();
    const row = rowOf(answer);
    answer.append("Please select me");
    await ann.reads("select me", row);
    await browser.value(`{
      const words = document.querySelector(${json(`${row} .text p`)}).firstChild;
      getSelection().setBaseAndExtent(words, 13, words, 7);
    }`);
    const selected = () => browser.value("[String(getSelection()), getSelection().direction]");
    for (const [piece, shown] of [
      [" now", "now"],
      [" **and", "now and"],
      [" here**\n\nNext", "Next"],
    ]) {
      answer.append(piece);
      await ann.reads(shown, row);
      assert.deepEqual(await selected(), ["select", "backward"], piece);
    }
    await answer.end(`${answer.text} one`);
    await ann.lacks(".stream-line");
    assert.deepEqual(await selected(), ["select", "backward"]);
    await browser.value("getSelection().removeAllRanges()");
  });

  await step("a reader at the end follows, and one who has scrolled up stays", async () => {
    const answer = await group.stream();
    answer.append(lines("Early", 60));
    await ann.reads("Early 60", rowOf(answer));
    await ann.sees(isAtEnd(TIMELINE), "the end");
    await ann.reads("Writing", `${rowOf(answer)} .stream-line`);
    await ann.lacks(".stream-line button"); // she has not asked for this one
    await browser.value(`void (${TIMELINE}.scrollTop -= 400)`);
    await ann.sees(`document.querySelector(".jump-down")`, "the arrow");
    const place = `Math.round(document.querySelector(${json(`${rowOf(answer)} .text`)}).getBoundingClientRect().top)`;
    const before = await browser.value(place);
    answer.append(lines("Late", 30));
    await ann.reads("Late 30", rowOf(answer));
    await answer.end();
    await ann.lacks(".stream-line");
    assert.equal(await browser.value(place), before);
    await ann.click(".jump-down");
    await ann.sees(isAtEnd(TIMELINE), "the end");
  });

  await step("the asker stops an answer in a thread", async () => {
    const inThread = await ask("And then?", { thread: question });
    // Until the timeline has noticed the scroll, a message that arrives takes it back to its end.
    await ann.sees(`(${TIMELINE}.scrollTop = 0, document.querySelector(".jump-down"))`, "the arrow");
    await ann.click(".thread-link");
    const answer = await group.stream({ replyTo: inThread, thread: question });
    const aborted = new Promise((resolve) => answer.signal.addEventListener("abort", resolve));
    answer.append("Then you go on ");
    await ann.reads("Then you go on", ".panel");
    await ann.press("Stop", ".panel");
    await ann.reads("Stopped", ".panel .stream-line");
    await ann.reads("Then you go on", ".panel");
    await ann.lacks(".panel :is(.stream-line button, .edited)");
    await aborted;
  });

  await step("a banner comes for the finished text", async () => {
    await open("");
    await ann.lacks(".conversation");
    await browser.value(`{
      const banners = document.querySelector(".banners");
      window.banners = new Set();
      new MutationObserver(() => banners.textContent && window.banners.add(banners.querySelector(".last").textContent)).observe(banners, { childList: true, characterData: true, subtree: true });
    }`);
    const answer = await group.stream("Thinking");
    await ann.reads("Thinking", ".entry");
    answer.append("The whole answer");
    await answer.end();
    await ann.reads("The whole answer", ".banner");
    assert.deepEqual(await browser.value("[...window.banners]"), ["Bob: The whole answer"]);
  });

  await step("the asker, who has seen the start and gone elsewhere, is told of the end", async () => {
    await open(group.id);
    // The timeline returns to the top, where she left it. An answer below the screen would stay unread.
    await ann.click(".jump-down");
    await ann.sees(isAtEnd(TIMELINE), "the end");
    const answer = await group.stream({ replyTo: await ask("Will it take long?") });
    answer.append("It takes ");
    await ann.reads("It takes", rowOf(answer));
    // The app hides the badge before it has sent her read position.
    while ((group.cursors.get(ids.ann)?.seq ?? 0) < answer.seq) await sleep(50, undefined, { signal: t.signal });
    await ann.lacks(".entry .badge, .banner");
    await open("");
    await ann.lacks(".conversation");
    await answer.end("It takes a while");
    await ann.reads("It takes a while", ".banner");
  });

  await step("an admin makes the group watchable", async () => {
    await group.moderation.setRole(ids.ann, (await sdkModule("gen/folkmoot/v1/entry_pb.ts")).Role.ADMIN);
    await open(`${group.id}/settings`);
    await ann.click(".group-settings input[name=watchable]:enabled");
    await ann.sees(`document.querySelector("input[name=watchable]:checked")`, "the switch");
    await ann.click(".group-settings input[name=membersSendValues]:checked");
    await ann.lacks("input[name=membersSendValues]:checked");
    await ann.audit("the settings");
    const { watchable, membersSendValues } = await group.settings();
    assert.deepEqual([watchable, membersSendValues], [true, false]);
    assert.deepEqual(ann.faults, []);
  });

  await step("somebody reads it, and then joins", async () => {
    const cy = await User.start(t, Browser, `${server.url}#name=cy`, 390, 780);
    await cy.reads("Office", ".entry");
    await cy.browser.value(`void (location.hash = "#/${group.id}")`);
    await cy.reads("Ann let people read the group without joining", ".timeline");
    await cy.reads("Ann changed who can send live values", ".timeline");
    await cy.reads("Live", ".conversation-head");
    await post("Welcome, all");
    await cy.reads("Welcome, all", ".timeline");
    await cy.lacks(".composer");
    await cy.audit("a watched group");
    await cy.shot("live-watching");
    assert.equal((await group.info()).value.memberCount, 2);
    await cy.press("Join group", ".composer-gone");
    await cy.say("Here I am");
    await ann.reads("Here I am", ".conversation");
    assert.deepEqual(cy.faults, []);
  });
});

test("<Conversation> stays at its end, for visitors, watchers and members", { timeout: 300_000 }, async (t) => {
  const { server, ids, group, post } = await room(t);
  await group.set({ watchable: true });
  await group.moderation.add(ids.ann, "Ann");
  const postMany = async (name, count) => {
    for (let number = 1; number <= count; number++) await post(`${name} ${number}`);
  };
  await postMany("Before", 25);
  const first = await post("Hello :wave:");
  await post("A reply", { thread: first });
  await group.react(first, "👍");
  const page = await serve(t, "live_page.tsx", PAGE);
  const user = await User.start(t, Browser, "about:blank", 900, 600);
  const { browser } = user;
  const refusals = await refusalsIn(browser);
  const chat = component(user, ".live");
  // Through the app's server, which can cut the connection.
  const url = `${server.url.replace("http", "ws")}v1/ws`;
  const enter = (token) => browser.go(`${page}?${new URLSearchParams({ url, token, group: group.id })}`);
  const showsLast = async (text) => {
    await chat.reads(".timeline .message", text);
    await user.sees(isAtEnd(chat.find(".timeline")), `the end, with ${text}`);
    await chat.lacks(".jump-down, .unread-divider");
  };
  const hadNoErrors = async () => assert.deepEqual([refusals, await browser.value("errors")], [[], []]);

  await step("a visitor reads messages, a thread and a growing answer, and cannot write", async () => {
    await enter((await server.node.post("/v1/client-token", { watch: [group.id] })).token);
    await showsLast("Hello");
    await chat.reads("h1", "Live");
    await chat.reads(".reaction:disabled", "👍");
    const answer = await group.stream();
    answer.append(lines("Line", 30));
    await showsLast("Line 30");
    await chat.reads(".stream-line", "Writing");
    await chat.lacks(".stream-line button, .composer, .composer-gone");
    await answer.end("The end");
    await showsLast("The end");
    await chat.lacks(".stream-line, .edited");
    await chat.reads(".thread-link [data-letters=B]");
    await chat.click(".thread-link");
    await chat.reads(".panel", "A reply");
    await chat.lacks(".composer, .following");
    await user.shot("live-visitor");
    await hadNoErrors();
  });

  await step("the visitor's right ends", async () => {
    await group.set({ watchable: false });
    await chat.reads("[role=alert]", "not open to visitors");
    await chat.lacks(".timeline");
    await group.set({ watchable: true });
  });

  await step("a user watches, and joins", async () => {
    await enter(await server.node.token("cy"));
    await showsLast("The end");
    await chat.reads(".composer-gone button", "Join group");
    await hadNoErrors();
    await chat.click(".composer-gone button", "Join group");
    await chat.say("I have joined");
    await showsLast("I have joined");
  });

  await step("a member opens at the end, and stays there after a lost connection", async () => {
    await enter(await server.node.token("ann"));
    await chat.reads(".composer");
    await showsLast("I have joined");
    // Beyond 50 messages, the client skips the gap.
    for (const count of size([25], [25, 80])) {
      server.cut = true;
      await user.sees(`client.state !== "online"`, "the loss of the connection");
      await postMany(`Missed of ${count}:`, count);
      server.cut = false;
      await showsLast(`Missed of ${count}: ${count}`);
      // She has read all of it only if the list has not gone back.
      await user.sees(`client.group(${json(group.id)}).unread === 0`, "the read mark");
      await showsLast(`Missed of ${count}: ${count}`);
    }
  });

  await step("who has scrolled up keeps their rows through a skipped gap and a full timeline", async () => {
    const list = chat.find(".timeline");
    await browser.value(`void (${list}.scrollTop -= 400)`);
    await user.sees(chat.find(".jump-down"), "the arrow");
    const edge = `${list}.getBoundingClientRect().top`;
    const seq = await browser.value(
      `[...${list}.querySelectorAll(".message")].find((row) => row.getBoundingClientRect().top > ${edge}).dataset.seq`,
    );
    const top = `${chat.find(`.message[data-seq="${seq}"]`)}?.getBoundingClientRect().top`;
    const before = await browser.value(top);
    const stays = async (count, name) => {
      for (let sent = 0; sent < count; sent += 20) await Promise.all(Array.from({ length: 20 }, () => post(name)));
      const last = await post(`Last of ${name}`);
      server.cut = false;
      await user.sees(`client.group(${json(group.id)}).tip?.seq >= ${last}`, "the newest message");
      // Only rows that are kept up to date show this.
      await group.react(Number(seq), name);
      await chat.reads(`.message[data-seq="${seq}"] .reaction`, name);
      await user.sees(`Math.abs(${top} - ${before}) < 5`, "the same row at the same place");
    };
    server.cut = true;
    await user.sees(`client.state !== "online"`, "the loss of the connection");
    await stays(60, "🎉");
    await stays(size(20, 520), "🔥");
    await chat.click(".jump-down");
    await showsLast("Last of 🔥");
  });
  assert.deepEqual(user.faults, []);
});
