// The search on the server: devices that never had a message find it, and open it in its place.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sdkModule } from "../bundle.mjs";
import { twoRegions } from "../regions.mjs";
import { size } from "../size.mjs";
import { step } from "../user.mjs";

const { Folkmoot } = await sdkModule("index.ts");
const SEARCH = ".search-box input";
const UNLIMITED = ["--sends-per-second", "5000", "--sends-burst", "10000"];

test("people find messages that their device never had", { timeout: 180_000 }, async (t) => {
  const { server, far, api, ann, bob, newGroup, post } = await twoRegions(t, { others: { cat: "Cat" }, flags: UNLIMITED });
  const platform = await newGroup("Platform", "cat");
  const archive = (await api("POST", "groups", { name: "Archive", owner: "sub:cat" })).id;
  const cat = Folkmoot.connect({ urls: [`ws://${server.node.local}/v1/ws`], token: await server.node.token("cat") });
  t.after(() => cat.close());
  await cat.ready;
  /** Buries the earlier messages of a group. */
  const chatter = async (id, count) => {
    const group = cat.group(id);
    for (let line = 0; line < count; line++) {
      group.send(`chatter ${line}`);
      if (line % 200 === 199) await group.flush();
    }
    await group.flush();
    cat.closeGroup(id);
  };
  await post(archive, "cat", "The day before");
  await post(archive, "cat", "我家在上海东边");
  const poll = await cat.group(archive).post({ poll: { question: "Where shall we meet?", options: ["Berlin", "Lisbon"] } }).done;
  await cat.group(archive).vote(poll, [1]);
  await cat.group(archive).react(poll, "🎉");
  await post(platform, "cat", "We move to Kubernetes on Friday");
  await post(platform, "cat", "The plan: https://example.org/plan");
  await Promise.all([chatter(platform, 300), chatter(archive, 2_400)]);
  await api("POST", `groups/${archive}/members`, { members: ["sub:ann", "sub:bob"] });
  await api("POST", `groups/${archive}/messages?as=sub:cat`, { text: "Lisbon is warmer", thread: poll });
  await post(archive, "cat", "The last word");
  const isIndexed = async () => (await api("GET", "search?q=last+word&as=sub:ann")).hits.length === 1;
  while (!(await isIndexed())) await new Promise((resolve) => setTimeout(resolve, 200));

  await step("the SDK pages through the hits", async () => {
    const only = await cat.search("chatter 29", { group: platform, limit: 1 });
    assert.deepEqual([only.hits.map(({ text }) => text), only.next, only.isLocal], [["chatter 29"], undefined, false]);
    const page = await cat.search("chatter", { group: platform, limit: 2 });
    const next = await cat.search("chatter", { group: platform, limit: 2, page: page.next });
    assert.deepEqual([...page.hits, ...next.hits].map(({ text }) => text), ["chatter 299", "chatter 298", "chatter 297", "chatter 296"]);
    assert.deepEqual((await cat.search("", { has: ["link", "poll"] })).hits.map(({ group }) => group).sort(), [archive, platform].sort());
    await assert.rejects(cat.search("word ".repeat(1_000)), { name: "too_large" });
  });

  for (const user of size([ann], [ann, bob])) {
    await step(`${user.name} finds a message in spite of a typo, and sees it in its place`, async () => {
      await user.write("kuberntes", SEARCH);
      await user.reads("With similar words", ".hits");
      await user.reads("Kubernetes", ".hit mark");
      await user.audit("the hits");
      await user.shot(`search-${user.sub}`);
      await user.choose(".hit", "Friday");
      await user.reads("on Friday", ".timeline .message.is-marked");
      await user.sees(`(() => {
        const shown = [...document.querySelectorAll(".timeline .message")].find((one) => one.innerText.includes("on Friday"));
        const [box, all] = [shown?.getBoundingClientRect(), document.querySelector(".timeline").getBoundingClientRect()];
        return box?.top >= all.top && box.bottom <= all.bottom;
      })()`, "the message on the screen");
    });
    await step(`${user.name} uses a filter in one conversation`, async () => {
      const isPhone = await user.browser.value("innerWidth <= 720");
      if (isPhone) await user.press("More", ".conversation-head");
      await user.press("Search in this conversation", isPhone ? ".menu" : ".conversation-head");
      await user.press("Links", ".panel");
      await user.reads("1 message", ".panel");
      await user.reads("The plan", ".panel .hit");
      await user.write("chatter", ".panel .field");
      await user.reads("At least 30 messages", ".panel");
      await user.press("Show more", ".panel");
      await user.reads("At least 60 messages", ".panel");
      await user.browser.value(`void (location.hash = "#/")`);
    });
    await step(`${user.name} opens a message that is thousands of messages back`, async () => {
      await user.write("上海", SEARCH);
      await user.choose(".hit", "我家在上海东边");
      await user.reads("我家在上海东边", ".timeline .message.is-marked");
      for (const text of ["The day before", "🎉", "1 reply"]) await user.reads(text, ".timeline");
      await user.click(".poll-option");
      await user.reads(`${user === ann ? 2 : 3} people voted`, ".poll");
      await user.audit("an old message");
      await user.shot(`search-past-${user.sub}`);
      await user.sees(`((list) => list.innerText.includes("chatter 150") || void (list.scrollTop += list.clientHeight))(document.querySelector(".timeline"))`, "the next pages");
      await user.click(".jump-down");
      await user.reads("The last word", ".timeline");
    });
    assert.deepEqual(user.faults, []);
  }

  await step("without a server, the device finds what it has, and says so", async () => {
    await Promise.all([server.stop(), far.stop()]);
    await ann.write("friday", SEARCH);
    await ann.reads("Older messages may be missing", ".hits");
    await ann.reads("Kubernetes on Friday", ".hit");
  });
});
