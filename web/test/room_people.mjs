// Mentions and members in a group that is too large for the app to load. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { makeRoom, startNode } from "./room_setup.mjs";
import { step, User } from "./user.mjs";

const MEMBERS = 2_100;
/** Nobody has seen them write. The last one stands behind 2,000 nicks that begin with "member". */
const PEOPLE = {
  oscar: "Oscar",
  wood: "Oscar Wood",
  woodward: "Oscar Woodward",
  kim1: "Daniel Kim",
  kim2: "Daniel Kim",
  zoe: "Zoë Young",
  zed: "Member Zed",
};

test("people are found among more than 2,000 members", { timeout: 300_000 }, async (t) => {
  const { server, api } = await startNode(t);
  const [room, app] = await Promise.all([
    makeRoom({ server, api }, MEMBERS),
    User.start(t, Browser, "about:blank", 1280, 800),
  ]);
  const path = `groups/${room.id}`;
  const ids = {};
  for (const [sub, name] of Object.entries({ ...PEOPLE, otto: "Otto Outside" })) {
    ids[sub] = (await api("POST", "users", { sub, name })).id;
  }
  await api("PATCH", path, { member_cap: 10_000 });
  await api("POST", `${path}/members`, { members: Object.keys(PEOPLE).map((sub) => ids[sub]) });
  await api("PATCH", `${path}/members/sub:yann`, { role: "admin" });
  const client = await server.node.connect(room.subs.app);
  await client.openDirect(ids.otto);
  await (await client.openDirect(ids.zed)).send("Hello").done; // an empty chat is not listed
  client.close();
  await app.browser.go(`${server.url}#name=${room.subs.app}`);
  await app.reads("Member Zed", ".sidebar");
  await app.choose(".entry", `Room ${MEMBERS}`);
  await app.reads("welcome:", ".timeline");

  const newest = async () => (await api("GET", `${path}/messages?limit=1`)).entries[0];
  const sent = async (text) => {
    await app.reads(text, ".message[data-seq]:not(.is-pending)");
    return newest();
  };
  const beginsWith = (selector, ...names) =>
    app.sees(
      `${JSON.stringify(names)}.every((name, at) => document.querySelectorAll("${selector}")[at]?.innerText.includes(name))`,
      `${names} first in ${selector}`,
    );

  await step("a pasted name means the longest one that fits, and all who have it", async () => {
    await app.say("Thanks @Oscar Wood and @Daniel Kim");
    const { mentions } = await sent("Thanks @Oscar");
    assert.deepEqual(mentions.toSorted(), [ids.wood, ids.kim1, ids.kim2].toSorted());
  });

  await step("a whole name comes first, then who has just written, and Enter sends it", async () => {
    await api("POST", `${path}/messages?as=sub:woodward`, { text: "Can somebody help me?" });
    await app.reads("help me?", ".timeline");
    await app.write("Yes, @osc");
    await beginsWith(".suggestion", "Oscar Woodward");
    await app.write("Yes, @Oscar");
    await app.sees(`document.querySelector(".suggestion > [dir]")?.innerText === "Oscar"`, "the whole name first");
    await app.browser.press("Enter");
    assert.deepEqual((await sent("Yes, @Oscar")).mentions, [ids.oscar]);
  });

  await step("of two namesakes, the one who has written is marked and can be chosen", async () => {
    await api("POST", `${path}/messages?as=sub:kim2`, { text: "I have the key" });
    await app.reads("the key", ".timeline");
    await app.write("Bring it, @kim");
    await beginsWith(".suggestion", "Wrote", "Daniel Kim");
    await app.browser.press("Tab");
    await app.holds("Bring it, @Daniel Kim ");
    await app.press("Send", ".composer");
    assert.deepEqual((await sent("Bring it")).mentions, [ids.kim2]);
  });

  await step("a contact comes before the alphabet, and accents make no difference", async () => {
    await app.write("@mem");
    await beginsWith(".suggestion", "Member Zed");
    await app.write("@Zoe Yo");
    await beginsWith(".suggestion", "Zoë Young");
  });

  await step("a member learns that only admins reach everybody", async () => {
    await app.say("@all hello");
    await app.reads("Only admins can mention everybody", ".note");
    await sent("@all hello");
  });

  await step("an admin is asked before everybody is notified", async () => {
    await api("PATCH", `${path}/members/sub:${room.subs.app}`, { role: "admin" });
    await app.write("@al");
    await app.reads("Notifies everybody", ".suggestions");
    await app.say("@all lunch is here");
    await app.reads("Notify all 2,107 members?", "dialog");
    await app.press("Cancel", "dialog");
    await app.lacks("dialog");
    await app.holds("@all lunch is here");
    assert.notEqual((await newest()).text, "@all lunch is here");
    await app.press("Send", ".composer");
    await app.press("Notify everybody", "dialog");
    await sent("lunch is here");
    await app.reads("@all", ".timeline-row:last-child .mention");
  });

  await step("the list of members begins with the owner and the admins, and finds the others", async () => {
    await app.click(".conversation-title");
    await beginsWith(".member-list .person", "Writer 0 Smith", "Viewer", "Yann Silent");
    await app.write("member 2001", ".panel input[type=search]");
    await beginsWith(".member-list .person", "member 2001");
  });

  await step("an admin is offered only those who are not in the group", async () => {
    await app.reload();
    await app.write("", ".add-member .field");
    // After a reload, the window may lack the focus, and then sends no such event.
    const focus = `document.querySelector(".add-member .field").dispatchEvent(new Event("focusin", { bubbles: true }))`;
    await app.browser.value(focus);
    await app.reads("Otto Outside", ".add-member");
    await app.sees(`document.querySelectorAll(".known-person").length === 1`, "nobody else");
  });

  assert.deepEqual(app.faults, []);
});
