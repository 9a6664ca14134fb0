// Links, invitations and approvals in the app: three people at the nodes of two regions. FOLKMOOT is the path of the
// program. If SCREENSHOTS is set, screenshots are written to that folder.
import assert from "node:assert/strict";
import { join } from "node:path";
import test from "node:test";
import { AppServer } from "./app_server.mjs";
import { Browser } from "./browser.mjs";
import { dist } from "./bundle.mjs";
import { step, User } from "./user.mjs";

const INVITE = ".panel .group-settings";
const LINK = `${INVITE} .links .field`;

test("people enter a closed group", { timeout: 300_000 }, async (t) => {
  const flags = ["--sign-in-by-name", "loopback"];
  const eu = await AppServer.start({ region: "eu", flags });
  t.after(() => eu.stop());
  const us = await AppServer.start({ region: "us", join: eu.node, flags });
  t.after(() => us.stop());
  const ann = await User.start(t, Browser, `${eu.url}#name=ann`, 1280, 800);
  const cid = await User.start(t, Browser, `${us.url}#name=cid`, 1280, 800, true);

  /** Makes a link, and returns the part of its address that leads to the group. */
  const link = async () => {
    const latest = `[...document.querySelectorAll("${LINK}")].at(-1)?.value`;
    const before = await ann.browser.value(latest);
    await ann.press("Create link", INVITE);
    await ann.sees(`(${latest} ?? "") !== ${JSON.stringify(before ?? "")}`, "the new link");
    const address = await ann.browser.value(latest);
    assert.ok(address.startsWith(`${eu.url}#/g`), address);
    return new URL(address).hash;
  };
  /** Chooses how many people can use the next link; 0: any number. */
  const choose = (count) => ann.browser.value(`(() => {
    const uses = document.querySelectorAll("${INVITE} select")[1];
    uses.value = "${count}";
    uses.dispatchEvent(new Event("change", { bubbles: true }));
  })()`);
  const open = (user, hash) => user.browser.value(`void (location.hash = ${JSON.stringify(hash)})`);
  let [first, bob, dot] = [];

  await step("ann creates a group, which is closed, and a link for one person", async () => {
    await ann.press("New conversation", ".sidebar .empty");
    await ann.press("New group", "dialog");
    await ann.write("Tea house", "dialog .field");
    await ann.press("Create", "dialog");
    await ann.reads("Tea house", ".conversation-head");
    await ann.press("Invite people", ".above");
    await ann.reads("People who open a link", INVITE);
    await ann.audit("the page for invitations");
    await ann.shot("invites-empty");
    await choose(1);
    first = await link();
    await ann.reads("used by 0 of 1", INVITE);
    await ann.press("QR code", INVITE);
    await ann.sees("document.querySelector('.qr')?.getAttribute('aria-label').endsWith(document.querySelector('.links .field').value)", "the code");
    await ann.shot("invites-qr");
    await ann.press("Close", "dialog");
  });

  await step("the group gets a picture", async () => {
    await ann.press("More", ".conversation-head");
    await ann.press("Group settings", ".menu");
    await ann.reads("Choose a picture", ".group-picture");
    await ann.browser.choose(".group-picture input", join(dist, "app/icon-512.png"));
    await ann.press("Use the picture", "dialog");
    await ann.sees("document.querySelector('.group-picture img')", "the picture");
    await ann.press("Info", ".conversation-head");
    await ann.press("Invite people", ".panel");
  });

  await step("bob, who has never been here, opens the link on his phone", async () => {
    bob = await User.start(t, Browser, `${us.url}${first}`, 390, 780, true);
    await bob.write("bob", ".sign-in .field");
    await bob.press("Sign in", ".sign-in");
    await bob.reads("Tea house", ".entrance");
    await bob.reads("1 member", ".entrance");
    await bob.sees("document.querySelector('.entrance img')?.naturalWidth > 0", "the picture of the group");
    await bob.audit("a group before joining it, in the dark on a phone");
    await bob.shot("invites-link-phone");
    await bob.press("Join", ".entrance");
    await bob.reads("bob joined", ".timeline");
    await ann.sees(`!document.querySelector("${INVITE}").innerText.includes("used by 0 of 1")`, "that bob has used the link");
    await bob.say("Hello!");
    await ann.reads("Hello!", ".timeline");
  });

  await step("the link lets nobody else in", async () => {
    await open(cid, first);
    await cid.reads("This link does not work", ".visit");
    await cid.shot("invites-ended-dark");
    await open(cid, first.replace(/\..*/, ""));
    await cid.reads("You cannot join this group by yourself", ".conversation");
  });

  await step("cid asks to join, is turned down, asks again, and ann lets her in", async () => {
    await choose(0);
    await ann.click(`${INVITE} [type=checkbox]`);
    await open(cid, await link());
    await cid.write("I know Bob from the market.", ".entrance .field");
    await cid.audit("a group whose admins decide");
    await cid.shot("invites-ask-dark");
    await cid.press("Ask to join", ".entrance");
    await cid.reads("You have asked to join.", ".entrance");
    await ann.press("1 person wants to join", ".above");
    await ann.reads("I know Bob from the market.", INVITE);
    await ann.audit("an applicant");
    await ann.shot("invites-applicant");
    // As on a busy device, the answer and the new request reach ann's page within one frame (`beforeFrame`).
    await ann.browser.value(`{
      const [real, held] = [{ setTimeout, requestAnimationFrame }, []];
      window.setTimeout = (work, ms) => (ms === 100 ? held.push(work) && 0 : real.setTimeout.call(window, work, ms));
      window.requestAnimationFrame = (work) => held.push(work) && 0;
      window.drawAgain = () => (Object.assign(window, real), held.forEach((work) => work()));
    }; void 0`);
    await ann.press("Turn down", INVITE);
    await ann.lacks(".applicants");
    await cid.reads("have turned down your request", ".entrance");
    await cid.sees(`document.body.innerText.split("turned down").length === 2`, "the refusal only once");
    await cid.sees(`!document.body.innerText.includes("You are invited")`, "no invitation above the refusal");
    await cid.shot("invites-turned-down-dark");
    await cid.press("Ask to join", ".entrance");
    await cid.sees(`!document.body.innerText.includes("turned down")`, "that the refusal is gone");
    await cid.reads("You have asked to join.", ".entrance");
    await ann.browser.value("drawAgain()");
    await ann.press("Let in", INVITE);
    await cid.reads("Tea house", ".conversation-head");
    await ann.sees("document.querySelector('.applicants') === null", "that nobody waits");
  });

  await step("dot, whom only friends can add, declines an invitation", async () => {
    dot = await User.start(t, Browser, `${us.url}#name=dot`, 390, 780);
    await dot.press("Friends", ".sidebar-head");
    await dot.click(".privacy input");
    await dot.sees(`!document.querySelector(".privacy input").disabled && document.querySelector(".privacy input").checked`, "the new setting");
    await ann.press("Info", ".conversation-head");
    await ann.write("dot", ".panel .inline-form .field");
    await ann.press("Add", ".panel .inline-form");
    await ann.reads("dot got an invitation", ".notes");
    await dot.reads("invites you to “Tea house”", ".friend");
    await dot.shot("invites-friend-phone");
    await dot.press("Decline", ".friend");
    await dot.sees(`!document.body.innerText.includes("invites you")`, "that the invitation is gone");
  });

  await step("as a friend, dot accepts the next one", async () => {
    await dot.write("ann", ".find-person input");
    await dot.press("Find", ".find-person");
    await dot.press("Send request", ".found-person");
    await ann.press("Friends, 1 friend request", ".sidebar-head");
    await ann.press("Accept", ".friend");
    await ann.choose(".entry", "Tea house");
    await ann.press("Info", ".conversation-head");
    await ann.press("Invite people", ".panel");
    await ann.press("Withdraw: dot", INVITE);
    await ann.press("Invite: dot", INVITE);
    await dot.reads("invites you to “Tea house”", ".friend");
    await dot.press("Join", ".friend");
    await dot.press("Join", ".entrance");
    await dot.reads("dot joined", ".timeline");
  });

  await step("a demotion and a departure warn that links end", async () => {
    const onCard = async (user, name, command) => {
      await user.choose(".member-list .person", name);
      await user.press(command, ".profile");
    };
    await ann.press("Info", ".conversation-head");
    await onCard(ann, "cid", "Make the owner");
    await ann.press("Make the owner", "dialog");
    await cid.reads("ann made cid the owner", ".timeline");
    await cid.press("Info", ".conversation-head");
    await onCard(cid, "ann", "Make member");
    await cid.reads("1 link or invitation that this person made will stop working.", "dialog");
    await cid.press("Cancel", "dialog");
    await ann.press("More", ".conversation-head");
    await ann.press("Leave the group", ".menu");
    await ann.reads("1 link or invitation that you made will stop working.", "dialog");
    await ann.press("Cancel", "dialog");
    await ann.press("Invite people", ".panel");
  });

  await step("ann withdraws the links", async () => {
    await ann.shot("invites-links");
    await ann.press("Withdraw", `${INVITE} .links`);
    await ann.press("Withdraw", "dialog");
    await ann.sees(`document.querySelector("${LINK}") === null`, "that there is no link");
  });

  assert.deepEqual([ann, bob, cid, dot].flatMap((user) => user.faults), []);
});
