// Messages that disappear. FOLKMOOT is the path of the program.
import assert from "node:assert/strict";
import test from "node:test";
import { twoRegions } from "../regions.mjs";

/** Whether the browser's store has a text, in an entry or in the list of conversations. */
const stores = (text) => `(async () => {
  const result = (request) => new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
  for (const { name } of await indexedDB.databases()) {
    const db = await result(indexedDB.open(name));
    const tables = await Promise.all([...db.objectStoreNames].map((table) => result(db.transaction(table).objectStore(table).getAll())));
    db.close();
    const texts = tables.flat().map((row) => row?.bytes ?? row).filter((bytes) => bytes instanceof Uint8Array).map((bytes) => new TextDecoder().decode(bytes));
    if (texts.some((kept) => kept.includes(${JSON.stringify(text)}))) return true;
  }
  return false;
})()`;

test("messages disappear from the screens and the stores of ann and bob", { timeout: 600_000 }, async (t) => {
  const { api, ann, bob, newGroup } = await twoRegions(t);
  const group = await newGroup("Secrets");
  await Promise.all([ann.open(group), bob.open(group)]);
  const select = (name, ms) => ann.browser.value(`void Object.assign(document.querySelector("dialog select[name=${name}]"), { value: ${ms} }).dispatchEvent(new Event("change", { bubbles: true }))`);
  const openDialog = async (user) => {
    await user.click(".composer-row button");
    await user.press("Disappearing messages", ".popover");
    await user.reads("Keep messages for", "dialog");
  };
  const forget = (text) => Promise.all([ann, bob].map(async (user) => {
    await user.sees(`!document.body.innerText.includes(${JSON.stringify(text)})`, `a page without "${text}"`);
    await user.sees(`${stores(text)}.then((has) => !has)`, `a store without "${text}"`);
  }));

  await ann.say("this stays for now");
  await openDialog(ann);
  await ann.audit("the dialog about disappearing messages");
  await select("timer", 10_000);
  await ann.press("Done", "dialog");
  await ann.reads("This message disappears after 10 seconds", ".composer");
  await ann.say("the code is 4711");
  await Promise.all([
    ann.lacks(".is-expiry"),
    bob.reads("Disappears", ".message .is-timer"),
    bob.sees(stores("the code is 4711"), "the text in the store"),
  ]);
  await bob.shot("timer");

  await openDialog(bob);
  await bob.reads("Only the owner can change this", "dialog");
  await bob.shot("expiry-dialog");
  await bob.press("Done", "dialog");
  await openDialog(ann);
  await select("period", 86_400_000);
  await ann.press("Delete old messages");
  await bob.reads("Ann set messages to disappear after 1 day", ".event");
  await bob.reads("Messages here disappear after 1 day", ".composer");
  await ann.press("Done", "dialog");

  await forget("the code is 4711");
  await bob.reads("this stays for now", ".timeline");
  await api("PATCH", `groups/${group}`, { keep_seconds: 2 });
  await forget("this stays for now");
  // On a busy machine, two seconds are too few to see the next message.
  await api("PATCH", `groups/${group}`, { keep_seconds: 3_600 });
  await bob.reload();
  await ann.say("life goes on");
  await bob.reads("life goes on", ".timeline");
  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
