// Friends in the app, with a real node and two users. FOLKMOOT is the path of the program. If SCREENSHOTS is set,
// screenshots are written to that folder.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { annAndBob, fullSizeStep, step, User } from "./user.mjs";

const friend = (name) => `[...document.querySelectorAll(".friend")].find((one) => one.innerText.includes(${JSON.stringify(name)}))`;

test("two users become friends, and one blocks the other", { timeout: 300_000 }, async (t) => {
  const { server, ann, bob } = await annAndBob(t);
  await ann.reads("No conversations yet");
  await bob.reads("No conversations yet");

  const find = async (user, name) => {
    await user.write(name, ".find-person input");
    await user.press("Find", ".find-person");
  };

  await step("ann finds bob, and sends a request with a greeting", async () => {
    await ann.press("Friends", ".sidebar-head");
    await ann.reads("No friends yet", ".friends");
    await ann.audit("the empty page of friends");
    await ann.shot("friends-empty");
    await find(ann, "nobody");
    await ann.reads("Nobody signs in as “nobody”.", ".find-person");
    await find(ann, "ann");
    await ann.reads("That is you.", ".find-person");
    await find(ann, "bob");
    await ann.reads("bob", ".found-person");
    await ann.write("We met at the market.", ".found-person .field");
    await ann.shot("friends-found");
    await ann.press("Send request", ".found-person");
    await ann.reads("Sent requests", ".friends");
  });

  await step("bob sees the request on his phone, and accepts it", async () => {
    await bob.press("Friends, 1 friend request", ".sidebar-head");
    await bob.reads("We met at the market.", ".friend");
    await bob.audit("a friend request in the dark on a phone");
    await bob.shot("friends-request-phone");
    await bob.press("Accept", ".friend");
    await ann.sees(`${friend("bob")}?.querySelector(".online-dot")`, "that bob is a friend and online");
  });

  await step("ann gives bob another name, which everything of hers shows", async () => {
    await ann.press("More: bob", ".friend");
    await ann.press("Change their name for me", ".menu");
    await ann.write("Bob from the market", "dialog .field");
    await ann.press("Save", "dialog");
    await ann.reads("Bob from the market", ".friend");
    await ann.audit("a friend");
    await ann.shot("friends");
    await ann.click(".friend-name");
    await ann.reads("Bob from the market", ".conversation-head");
    await ann.say("Hello Bob");
    await bob.press("Back", ".friends");
    await bob.choose(".entry", "ann");
    await bob.reads("Hello Bob", ".timeline");
    await bob.say("Hi Ann");
    await ann.reads("Hi Ann", ".timeline");
  });

  await ann.press("Friends", ".sidebar-head");

  await fullSizeStep("without a connection, the friends stay", async () => {
    await ann.browser.keepsApp();
    server.cut = true;
    await ann.reload();
    await ann.reads("Bob from the market", ".friend");
    server.cut = false;
    await ann.sees(`${friend("Bob")}?.querySelector(".online-dot")`, "that bob is online again");
  });

  await step("ann blocks bob, who cannot write to her any more", async () => {
    await ann.press("More: Bob from the market", ".friend");
    await ann.press("Block", ".menu");
    await ann.shot("friends-block");
    await ann.press("Block", "dialog");
    await ann.reads("Blocked", ".friends h2");
    await bob.say("Are you there?");
    await bob.reads("this person does not accept your messages", ".failure");
    await bob.press("Discard", ".failure");
    await ann.press("Unblock", ".friend");
    await ann.sees(`!document.querySelector(".friends").innerText.includes("Blocked")`, "that nobody is blocked");
    await bob.say("And now?");
    await bob.sees(`!document.querySelector(".message.is-pending")`, "that the message is sent");
  });

  await step("only friends can write to ann", async () => {
    await ann.click(".privacy input");
    await ann.sees(`!document.querySelector(".privacy input").disabled && document.querySelector(".privacy input").checked`, "the new setting");
    const cid = await User.start(t, Browser, `${server.url}#name=cid`, 390, 780);
    await cid.press("New conversation", ".sidebar .empty");
    await cid.write("ann", "dialog .field");
    await cid.press("Open chat", "dialog");
    await cid.reads("This person accepts messages only from friends.", "dialog");
  });

  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
