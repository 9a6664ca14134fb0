// docs/examples/live, which Next.js compiles with the packed components.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "../../web/test/browser.mjs";
import { component } from "../../web/test/component.mjs";
import { step, User } from "../../web/test/user.mjs";
import { startExample } from "./example.mjs";

test("a visitor watches a user chat in a page from Next.js", { timeout: 600_000 }, async (t) => {
  const { page } = await startExample(t);
  const visitor = await User.start(t, Browser, page, 1280, 800);
  const ann = await User.start(t, Browser, page, 390, 780);
  const [watched, hers] = [component(visitor, ".chat"), component(ann, ".chat")];

  await step("visitors are counted, and see the hearts of all", async () => {
    for (const one of [visitor, ann]) await one.reads("2 watching", ".viewers");
    for (const one of [visitor, visitor, ann]) await one.click(".hearts");
    for (const one of [visitor, ann]) await one.reads("♥ 3", ".hearts");
  });

  await step("one of them signs in, joins and writes, and the other one can only read", async () => {
    await ann.write("Ann", "[name=user]");
    await ann.press("Sign in");
    await hers.click("button:enabled", "Join");
    await hers.say("What a fine teapot!");
    await watched.reads(".message", "What a fine teapot!");
    await watched.reads(".message", "Ann");
    await watched.lacks(".composer textarea");
    await watched.lacks("button", "Join");
    await visitor.shot("live-visitor");
    await ann.shot("live-user");
  });

  await step("a visitor who comes later reads it too", async () => {
    await ann.browser.go(page);
    await ann.reads("Sign in", "form");
    await hers.reads(".message", "What a fine teapot!");
  });
  assert.deepEqual([...visitor.faults, ...ann.faults], []);
});
