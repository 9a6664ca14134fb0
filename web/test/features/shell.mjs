// What surrounds the messages, on a phone: the history, banners, the bar, the search, the list and the team.
// FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { AppServer } from "../app_server.mjs";
import { Browser, WholeBrowser } from "../browser.mjs";
import { command, office, step, User } from "../user.mjs";

test("ann moves between conversations, and misses nothing", { timeout: 300_000 }, async (t) => {
  const { server, ids, group, newGroup, post } = await office(t);
  const cafe = await newGroup("Café", ["ann"]);
  const bob = await server.node.connect("bob");
  t.after(() => bob.close());
  const bobsOffice = bob.group(group);
  const password = await post("The door code is 1234");
  await bobsOffice.set({ pin: password, announcement: "Offsite in January", topic: "All things office" });
  const ann = await User.start(t, WholeBrowser, `${server.url}#name=ann`, 390, 780);
  const { browser } = ann;
  await browser.call("Emulation.setTouchEmulationEnabled", { enabled: true });
  const isAt = (path) => ann.sees(`location.hash === "#/${path}"`, `the address ${path}`);

  await step("the back button leads from a link up to the list", async () => {
    await ann.reads("No messages", ".entry");
    await browser.go("about:blank");
    await browser.go(`${server.url}#/${group}/members`);
    await ann.reads("Bob", ".member-list");
    await ann.audit("the info");
    await ann.shot("shell-info");
    for (const path of [group, ""]) {
      await browser.value("history.back()");
      await isAt(path);
    }
    await ann.choose(".entry", "Office");
    await ann.reads("All things office", ".conversation-head");
  });

  await step("one bar steps to the pinned message, which follows an edit", async () => {
    await ann.reads("Offsite", ".above");
    await ann.press("Next: Pinned message", ".above");
    await ann.reads("1234", ".above");
    await bobsOffice.moderation.edit(password, "The door code is 5678");
    await ann.reads("5678", ".above");
  });

  await step("a message elsewhere has a banner, a sound and a number on the arrow", async () => {
    await browser.value(`{ const { start } = OscillatorNode.prototype; window.tones = 0;
      OscillatorNode.prototype.start = function (at) { window.tones++; start.call(this, at); }; } void 0`);
    await browser.press("Escape"); // browsers allow sounds after an input
    await post("Cake in the kitchen", {}, cafe);
    await ann.reads("Cake in the kitchen", ".banner");
    await ann.shot("shell-banner");
    await ann.reads("1", ".back-button");
    await ann.sees("window.tones > 0", "the sound");
    await ann.audit("a banner");
    await post("Only one piece is left", {}, cafe);
    await ann.choose(".banner button", "one piece");
    await ann.reads("Café", ".conversation-head");
    await ann.say("Keep it for me");
    await ann.lacks(".is-pending");
    await ann.press("Not now", ".notes");
    await ann.press("Back", ".conversation-head");
    await isAt("");
  });

  await step("the list shows ticks, and a muted group counts only its mentions", async () => {
    await ann.sees("document.querySelector('.entry .ticks[aria-label=Sent]')", "one tick");
    await post("Done", {}, cafe);
    await ann.menu(".entry", "Office");
    await ann.reads("Turn notifications off", ".menu");
    await ann.shot("shell-sheet");
    await ann.settled();
    const y = await browser.value("document.querySelector('.menu .sheet-handle').getBoundingClientRect().y + 12");
    await browser.touch([0, 30, 60, 120].map((down) => ({ x: 195, y: y + down })));
    await ann.lacks(".popover");
    await ann.menu(".entry", "Office");
    await ann.press("Turn notifications off", ".menu");
    await ann.sees("document.querySelector('.entry [title^=Notifications]')", "the muted group");
    await post("The printer is out of paper");
    await ann.reads("out of paper", ".entry");
    assert.ok(!(await browser.value("document.querySelector('.banners').textContent")).includes("paper"));
    await post("Ann, is the printer yours?", { mentions: ["sub:ann"] });
    await ann.reads("@", ".entry");
    await ann.sees("document.querySelector('.banners').textContent.includes('yours?')", "the alert of the mention");
    await ann.sees("document.title.startsWith('(2)')", "the message and the mention in the title");
    await ann.reads("2", ".list-filter");
    await ann.audit("the list");
    await ann.shot("shell-list");
  });

  await step("the search keeps its words, and arrows lead to the other hits", async () => {
    await ann.choose(".entry", "Office");
    await ann.reads("yours?", ".timeline");
    await ann.press("More", ".conversation-head");
    await ann.press("Search in this conversation", ".menu");
    await ann.write("printer", ".panel .field");
    await ann.reads("2 messages", ".panel");
    await ann.choose(".hit", "yours?");
    await ann.reads("1 of 2", ".search-steps");
    await ann.jumpsTo("out of paper", () => ann.press("Next result"));
    await ann.shot("shell-search");
    await ann.click(".search-steps .above-text");
    await ann.holds("printer", ".panel .field");
    await ann.press("Back", ".panel");
    await ann.press("End the search");
  });

  await step("somebody who is online in a group is online in a new direct chat", async () => {
    await ann.click(".message .avatar-button");
    await ann.press("Send a message", ".popover");
    await ann.reads("Online", ".conversation-head");
    await ann.press("Back", ".conversation-head");
  });

  await step("after a ban and a reload, the group has its name and no composer", async () => {
    await ann.choose(".entry", "Office");
    await bobsOffice.moderation.ban(ids.ann, new Date(Date.now() + 86_400_000), "Ate the cake");
    await ann.reads("Reason: Ate the cake", ".composer-gone");
    await ann.reload();
    await ann.reads("Office", ".conversation-head");
    await ann.reads("Reason: Ate the cake", ".composer-gone");
    await ann.lacks(".composer");
    await ann.shot("shell-banned");
  });
  assert.deepEqual(ann.faults, []);
});

test("a new colleague finds people and groups, and a guest finds nobody", { timeout: 300_000 }, async (t) => {
  const server = await AppServer.start({ accounts: true });
  t.after(() => server.stop());
  const { node, url } = server;
  const password = "a long enough password";
  /** Returns the answer, with a client of that person. */
  const signUp = async (route, body) => {
    const headers = { origin: new URL(url).origin, "content-type": "application/json" };
    const post = { method: "POST", headers, body: JSON.stringify({ password, ...body }) };
    const answer = await (await fetch(`http://${node.local}/v1/sign-in/${route}`, post)).json();
    assert.ok(answer.token, JSON.stringify(answer));
    const client = node.client({ token: answer.token });
    await client.ready;
    return { ...answer, client };
  };
  const link = (await node.prints(/the owner's link: (\S+)/)).split("#owner=")[1];
  const ada = await signUp("owner", { link, name: "Ada Lovelace", team: "Engine room" });
  const { invites } = ada.client.group(ada.group);
  await ada.client.createGroup({ name: "Running club", nick: "Ada", open: true });
  await ada.client.createGroup({ name: "Salaries", nick: "Ada" });
  const user = await User.start(t, Browser, `${url}#/${await invites.link()}`, 390, 780);
  const join = async (address, name) => {
    await user.browser.go("about:blank");
    await user.browser.go(`${url}#/${address}`);
    await user.write(name, "[name=name]");
    await user.shot(`team-invitation-${name}`);
    await user.write(password, "[name=password]");
    await user.press("Create account and join");
    await user.reads("Engine room", ".conversation-head");
    await user.press("Back", ".conversation-head");
  };

  await step("two taps lead to a colleague, and two into a group", async () => {
    await user.reads("for people who have an account", ".notice");
    await join(await invites.link({ accounts: true }), "Bob");
    await user.reads("Engine room", ".sidebar-title");
    await user.press("Find people");
    await user.reads("2 colleagues");
    await user.reads("Online", ".friend");
    await user.audit("the colleagues");
    await user.shot("team-people");
    await user.choose(".friend-name", "Ada");
    await user.reads("Online", ".conversation .conversation-head");
    await user.press("Back", ".conversation-head");
    await user.press("Browse groups");
    await user.reads("Running club", ".directory");
    assert.ok(!(await user.browser.value("document.body.innerText")).includes("Salaries"));
    await user.shot("team-groups");
    await user.press("Join: Running club");
    await user.say("Hello");
    await user.press("Back", ".conversation-head");
  });

  await step("the server keeps the quiet time", async () => {
    await user.press("Settings", ".sidebar");
    await user.click("dialog [name=quiet]");
    await user.holds("22:00", "dialog [name=from]");
    await user.press("Do not disturb for an hour");
    await user.reads("Silent until", "dialog");
    await user.audit("the settings");
    await user.shot("team-settings");
    await user.browser.value(
      `void Object.keys(localStorage).filter((key) => key.startsWith("names")).forEach((key) => localStorage.removeItem(key))`,
    );
    await user.reload();
    await user.press("Do not disturb is on");
    await user.holds("07:00", "dialog [name=to]");
    await user.press("Sign out", "dialog");
    const loaded = new Promise((resolve) => user.browser.on("Page.domContentEventFired", resolve));
    await user.click("dialog .is-danger");
    await loaded;
  });

  await step("a guest has no directory, and is signed out when the time ends", async () => {
    const accountUntil = Date.now() + 86_400_000;
    await join(await invites.link({ accounts: true, accountKind: "guest", accountUntil }), "Gus");
    await user.reads("You are a guest here until", ".sidebar");
    await user.lacks(".sidebar-head .icon-button");
    await user.shot("team-guest");
    await command(node, "user", "kind", "Gus", "guest", "--for", "3s");
    await user.reads("Your access as a guest has ended", ".notice");
  });
  assert.deepEqual(user.faults, []);
});
