// What admins do in the app, and what people see of the moderators. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { AppServer } from "../app_server.mjs";
import { Browser } from "../browser.mjs";
import { twoRegions } from "../regions.mjs";
import { apiOf, step, User } from "../user.mjs";

test("ann and bob keep order", { timeout: 600_000 }, async (t) => {
  const { api, inBothBrowsers } = await twoRegions(t, { others: { cat: "Cat" } });
  await inBothBrowsers("Rules", async (admin, member, group) => {
    const show = (panel) => admin.browser.value(`void (location.hash = "#/${group}${panel}")`);
    const onCard = async (command) => {
      await show("/members");
      await admin.choose(".member-list .person", member.name);
      await admin.press(command, ".popover");
    };
    const rule = async (ms, why, action) => {
      await admin.write(why, "dialog input");
      await admin.browser.value(`void Object.assign(document.querySelector("dialog select"), { value: ${ms} }).dispatchEvent(new Event("change", { bubbles: true }))`);
      await admin.press(action, "dialog");
      await admin.lacks("dialog");
    };

    await admin.write("@al");
    await admin.reads("Notifies everybody", ".suggestions");
    await admin.say("@all please read the rules");
    await member.reads("@all", ".is-for-me .mention.is-me");
    // For others than admins, it is only a word.
    await member.say("@all why?");
    await admin.reads("@all why?", ".message:not(.is-for-me)");

    await onCard("Mute in this group");
    await admin.reads("For how long", "dialog");
    await admin.audit("the question about a mute");
    await rule(600_000, "Too loud", "Mute");
    await member.reads("You can write again", ".composer");
    await member.reads(`${admin.name} muted ${member.name} until`, ".event");
    await member.reads("Reason: Too loud", ".event");
    await member.sees(
      `[...document.querySelectorAll(".unseen[aria-live]")].some((one) => /muted .* Reason: .?Too loud/.test(one.textContent))`,
      "the sentence for screen readers",
    );
    await admin.reads("Muted", ".member-list");
    await onCard("Let them write again");
    await member.lacks(".composer-muted");

    await show("/settings");
    await admin.choose(".moderation button", "Slow mode");
    await rule(300_000, "Calm down", "Save");
    await member.reads("5 minutes between messages. Reason: Calm down", ".event");
    await member.reads("5 minutes between", ".composer");
    await member.say("One");
    await member.reads("you can write again in", ".composer");
    await member.say("Two");
    await member.reads("Slow mode", ".notes");
    await member.holds("Two");

    await onCard("Ban from the group");
    await admin.choose("dialog .check", "Also delete their messages");
    await admin.audit("the question about a ban");
    await rule(86_400_000, "Spam", "Ban");
    await admin.reads("Deleted 2 messages", ".questions");
    await admin.press("Close", ".questions");
    const { entries } = await api("GET", `groups/${group}/messages`);
    assert.deepEqual(entries.map(({ text }) => text).filter((text) => /@all|One/.test(text)), ["@all please read the rules"]);
    await member.reads("Reason: Spam", ".composer-gone");
    await member.sees(`![...document.querySelectorAll(".entry")].some((one) => one.textContent.includes("Rules of ${admin.name}"))`, "the list without the group");
    assert.doesNotMatch(await member.browser.value("document.body.innerText"), /no longer a member/);
    const add = () => api("POST", `groups/${group}/members`, { users: [`sub:${member.sub}`] });
    await assert.rejects(add, /banned/);
    await show("/settings");
    await admin.press("Banned people", ".moderation");
    await admin.reads("Until ", "dialog .person");
    await admin.press("End the ban", "dialog");
    await admin.reads("Nobody is banned", "dialog");
    await admin.press("Close", "dialog");
    await add();
    await show("");
    await admin.reads("Reason: Spam", ".event");
  });
});

test("bob is refused, reported and banned, and deletes his account", { timeout: 600_000 }, async (t) => {
  const server = await AppServer.start({ accounts: true });
  t.after(() => server.stop());
  const { node } = server;
  const [password, SENT] = ["correct horse battery", ".message:not(.is-pending)"];
  const submit = async (user, fields) => {
    for (const [name, text] of Object.entries(fields)) await user.write(text, `form [name=${name}]`);
    await user.browser.press("Enter");
  };
  const inspect = (user, name) => user.shot(`moderation-${name}`).then(() => user.audit(name));
  const ann = await User.start(t, Browser, await node.prints(/the owner's link: (\S+)/), 1280, 800);
  await submit(ann, { name: "Ann", password, team: "Office" });
  await ann.press("QR code", ".above");
  await ann.sees(`document.querySelector("dialog .field")`, "the invitation");
  const bob = await User.start(t, Browser, await ann.browser.value(`document.querySelector("dialog .field").value`), 360, 740, true);
  await ann.press("Close", "dialog");
  await submit(bob, { name: "Bob", password });
  const group = (await ann.browser.value("location.hash")).slice(2);

  await step("a refused message, edit, scheduled message and poll say why, and keep their text", async () => {
    await node.post("/v1/word-lists", { name: "ads", action: "refuse", words: ["casino"] });
    await node.post("/v1/word-lists", { name: "games", action: "refuse", words: ["poker"], message: "No games, please." });
    await bob.say("Visit my casino");
    await bob.reads("a word that is not allowed here. (casino)", ".failure");
    await inspect(bob, "refused");
    await bob.press("Edit", ".failure");
    await bob.press("Send later", ".composer");
    await bob.click(".usual-times button");
    await bob.reads("a word that is not allowed", "dialog");
    await bob.press("Close", "dialog");
    await bob.holds("Visit my casino");
    await bob.say("Visit my shop");
    await bob.menu(SENT, "Visit my shop");
    await bob.press("Edit", ".popover");
    await bob.holds("Visit my shop");
    await bob.write("Play poker");
    await bob.press("Save", ".composer");
    await bob.reads("No games, please.", ".notes");
    await bob.holds("Play poker");
    await bob.press("Cancel", ".composer");
    await bob.press("Files and polls", ".composer");
    await bob.press("New poll", ".popover");
    for (const [text, field] of [["Poker?", ".field"], ["Yes", "[aria-label$='1']"], ["No", "[aria-label$='2']"]]) await bob.write(text, `dialog ${field}`);
    await bob.press("Send", "dialog");
    await bob.press("Edit", ".failure");
    await bob.holds("Poker?", "dialog .field");
    await bob.write("Chess?", "dialog .field");
    await bob.press("Send", "dialog");
    await ann.reads("Chess?", ".poll");
    await bob.lacks(".failure");
  });

  await step("a frozen group says so, and keeps the draft", async () => {
    await bob.write("Anybody?");
    await node.post(`/v1/groups/${group}/freeze`, { frozen: true });
    await bob.reads("frozen this group", ".composer-gone");
    await bob.shot("moderation-frozen");
    await node.post(`/v1/groups/${group}/freeze`, { frozen: false });
    await bob.press("Send", ".composer");
    await ann.reads("Anybody?", SENT);
  });

  await step("both hear of the decision about a report, and the banned author answers once", async () => {
    const { entries } = await (await apiOf(server))("GET", `groups/${group}/messages`);
    const decide = (decision) => node.post(`/v1/cases/${group}/${entries.find(({ text }) => text === "Visit my shop").seq}/decide`, decision);
    await ann.menu(SENT, "Visit my shop");
    await ann.press("Report", ".popover");
    for (const choice of ["Spam", "Block Bob"]) await ann.choose("dialog label", choice);
    await inspect(ann, "report");
    await ann.press("Send report", "dialog");
    await ann.reads("somebody you blocked", ".timeline");
    await decide({ decision: "ban", reason: "No <b>ads</b> here", seconds: 86_400 });
    await ann.press("Read", ".questions");
    await ann.reads("acted on your report", "dialog");
    await ann.press("Close", "dialog");
    await bob.reads("banned from this group", ".composer-gone");
    await bob.reload();
    await bob.press("Read", ".questions");
    await bob.reads("No <b>ads</b> here", "dialog");
    await bob.choose("dialog summary", "Answer");
    await bob.write("It is our own shop", "dialog textarea");
    await inspect(bob, "notice");
    await bob.press("Send answer", "dialog");
    await bob.reads("have your answer", "dialog");
    await decide({ decision: "dismiss" });
    await bob.reads("decision stands", "dialog");
    await bob.lacks("dialog summary");
    await bob.press("Close", "dialog");
  });

  await step("a refused name stays in its field, and a deleted account leaves neither name nor data", async () => {
    await bob.press("Back");
    // The browser goes back a moment later, which would close the settings.
    await bob.sees(`!location.hash.includes("${group}")`, "the list");
    await bob.press("Settings", ".sidebar");
    await bob.write("Casino Bob", ".own-name input");
    await bob.press("Save", "dialog");
    await bob.reads("a word that is not allowed", "dialog");
    await bob.holds("Casino Bob", ".own-name input");
    await bob.press("Delete my account", "dialog");
    await inspect(bob, "delete");
    await submit(bob, { password: "not his password" });
    await bob.reads("not your current password", "dialog");
    const id = await bob.browser.value(`JSON.parse(localStorage["folkmoot account"]).subject`);
    const laptop = await User.start(t, Browser, await bob.browser.value("location.origin"), 1280, 800);
    await submit(laptop, { name: "Bob", password });
    await laptop.reads("Office", ".sidebar");
    // This note makes the app keep the store when only a session ends.
    await laptop.browser.value(`localStorage.setItem("folkmoot keys ${id}", "ready")`);
    await submit(bob, { password });
    for (const device of [bob, laptop]) {
      await device.reads("Your account is deleted", ".account-page");
      await device.sees(`window.kept?.includes("${id}") === false || void indexedDB.databases().then((all) => (window.kept = JSON.stringify([all, localStorage, sessionStorage])))`, "an empty device");
    }
    // As in a browser whose session had ended before the deletion.
    await laptop.browser.value(`new Promise((done) => (indexedDB.open("folkmoot of ${id}").onsuccess = ({ target }) => done(target.result.close())))`);
    await laptop.browser.reload();
    await laptop.sees(`window.kept?.includes("${id}") === false || void indexedDB.databases().then((all) => (window.kept = JSON.stringify(all)))`, "the end of the kept store");
    await ann.reads("3 messages were deleted", ".event");
    await ann.reads("banned Deleted account", ".event");
    await ann.sees(`!/Bob|is typing/.test(document.body.innerText)`, "the end of his name and of his typing");
    await inspect(ann, "erased");
  });
  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
