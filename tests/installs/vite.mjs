// docs/examples/support, which Vite compiles with the packed components.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "../../web/test/browser.mjs";
import { component } from "../../web/test/component.mjs";
import { User } from "../../web/test/user.mjs";
import { startExample } from "./example.mjs";

test("a customer and an agent chat in a page from Vite", { timeout: 600_000 }, async (t) => {
  const { page } = await startExample(t);
  const ann = await User.start(t, Browser, `${page}?user=ann`, 390, 780);
  const sam = await User.start(t, Browser, `${page}?user=sam`, 1280, 800);
  const [hers, his] = [component(ann, ".chat"), component(sam, ".chat")];
  await ann.press("Start a chat");
  await hers.reads(".message", "Hello!");
  await hers.say("Is anybody there?");
  await component(sam, ".tickets").click(".entry", "Ann");
  await his.reads(".message", "Is anybody there?");
  await his.say("Yes, I am.");
  await hers.reads(".message", "Yes, I am.");
  assert.deepEqual([...ann.faults, ...sam.faults], []);
});
