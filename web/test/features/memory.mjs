// How people find their way back: links, selections, marks, folders, places and threads. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { twoRegions } from "../regions.mjs";
import { size } from "../size.mjs";

const noteCopies = "void (navigator.clipboard.writeText = async (text) => void (window.copied = text))";
/** Whether a message with this text is on the screen. */
const shows = (text) => `[...document.querySelectorAll(".timeline .text")].some((text) => {
  const [{ top, bottom }, box] = [text, document.querySelector(".timeline")].map((element) => element.getBoundingClientRect());
  return text.innerText === ${JSON.stringify(text)} && bottom > box.top && top < box.bottom;
})`;

async function several(count, work) {
  let next = 0;
  await Promise.all(Array.from({ length: 40 }, async () => {
    while (next < count) await work(next++);
  }));
}

test("ann and bob find things again", { timeout: 600_000 }, async (t) => {
  const { ann, bob, post, newGroup, inBothBrowsers } = await twoRegions(t, { others: { cat: "Cat" } });
  const toList = async (user) => {
    await user.browser.value(`void (location.hash = "#/")`);
    await user.lacks(".timeline");
  };

  await inBothBrowsers("Order", async (actor, other, group) => {
    const { browser } = actor;
    const entry = `.entry[href="#/${group}"]`;
    await toList(actor);
    await actor.press("New conversation", ".sidebar-head");
    await actor.press("Saved messages", "dialog");
    await actor.reads("Only you can read this", ".conversation-head");
    const notes = await browser.value("location.hash");

    // Several messages go into the notes, and then away.
    for (const text of ["Milk", "Bread", "Eggs"]) await post(group, "cat", text);
    await toList(actor);
    await actor.open(group);
    const select = async () => {
      await actor.menu(".message", "Eggs");
      await actor.press("Select", ".popover");
      await actor.click(".select-message input");
      await actor.reads("2 selected", ".selection-bar");
    };
    await browser.value(noteCopies);
    await select();
    await actor.audit("a selection");
    await actor.press("Copy text", ".selection-bar");
    assert.match(await browser.value("copied"), /^Cat, .*\nMilk\n\nCat, .*\nEggs$/);
    await select();
    await actor.press("Forward", ".selection-bar");
    await actor.choose(".target", "Saved messages");
    await actor.press("Forward", "dialog");
    await actor.lacks(".selection-bar");
    await select();
    await actor.press("Delete", ".selection-bar");
    await actor.press("Delete for everybody", "dialog");
    await other.sees(`document.querySelectorAll(".is-recalled").length === 2`, "two deleted messages");

    // A link leads the other person back to a message, and the app keeps that place.
    await actor.menu(".message", "Bread");
    await actor.press("Copy link", ".popover");
    const link = new URL(await browser.value("copied"));
    await several(80, (number) => post(group, "cat", `Line ${number}`));
    await post(group, actor.sub, `See ${other.server.url}${link.hash}`);
    // A jump over unread messages would leave them unread.
    await actor.sees(`document.querySelector(".timeline .status.is-good")`, "that the link is read");
    await other.click(".text a:not([target])");
    await other.sees(shows("Bread"), "the message of the link");
    await other.sees("document.querySelector('.jump-down')", "the way back");
    await toList(other);
    await other.reload();
    await other.open(group);
    await other.sees(`${shows("Bread")} && document.querySelector(".jump-down")`, "the place of before");
    await other.click(".jump-down");
    await other.sees("document.querySelector('.text a:not([target])')", "the message with the link");

    // The mark and the folder survive a reload.
    await actor.reads("See ", ".text");
    for (const user of [actor, other]) await user.sees(`!document.title.startsWith("(")`, "that all is read");
    await toList(actor);
    await actor.menu(entry, "Order");
    await actor.press("Mark as unread", ".popover");
    await actor.menu(entry, "Order");
    await actor.press("Move to a folder", ".popover");
    await actor.write("Work", "dialog .field");
    await actor.press("Create", "dialog");
    await actor.reads("Work", ".list-filter");
    await actor.reload();
    await actor.choose(".list-filter button", "Work");
    await actor.sees(`document.querySelectorAll(".entry").length === 1 && document.querySelector('${entry} .is-dot')`, "only the marked conversation");
    await actor.audit("a folder");
    await actor.choose(".list-filter button", "Unread");
    await actor.lacks(`.entry[href="${notes}"]`);
    await actor.click(entry);
    await actor.lacks(".is-dot");
    await toList(actor);
    await actor.choose(".list-filter button", "All");

    await actor.press("New conversation", ".sidebar-head");
    await actor.press("Saved messages", "dialog");
    await actor.sees(`[...document.querySelectorAll(".text")].map((text) => text.innerText).join() === "Milk,Eggs"`, "the same notes");
  });

  await Promise.all([ann, bob].map(toList));
  await Promise.all([ann, bob].map((user) => user.reload()));
  const busy = await newGroup("Busy");
  const roots = [];
  const [threads, replies] = size([20, 60], [200, 3_000]);
  await several(threads, async (number) => (roots[number] = await post(busy, "cat", `Question ${number}`)));
  await several(replies - 1, (number) => post(busy, "cat", `Answer ${number}`, { thread: roots[number % threads] }));
  await post(busy, "cat", "The last answer", { thread: roots[7] });
  for (const user of size([ann], [ann, bob])) {
    await user.open(busy);
    await user.choose(".unread-thread .above-text", " threads");
    // On a phone, the list covers this line.
    const hint = (text) => user.sees(`document.querySelector(".unread-thread")?.textContent.includes("${text}")`, text);
    await hint(`${replies.toLocaleString("en")} new replies in ${threads} threads`);
    await user.reads("The last answer", ".thread-list li:first-child");
    await user.audit("many threads");
    await user.shot(`threads-${user.sub}`);
    await user.click(".thread-list .found-item");
    await user.reads("Question 7", ".thread");
    await hint(`in ${threads - 1} threads`);
    await user.browser.value("history.back()");
    await user.press("Mark all threads as read", ".thread-list");
    await user.lacks(".unread-thread, .thread-list .badge");
    assert.deepEqual(user.faults, []);
  }
});
