// Groups made face to face in the app, with two real nodes and browsers that stand somewhere. FOLKMOOT is the path of the
// program. If SCREENSHOTS is set, screenshots are written to that folder.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { annAndBob, fullSizeStep, step, User } from "./user.mjs";

const DIGITS = "dialog input.digits";
/** A place this many metres north of the others. */
const place = (north, accuracy = 10) => ({ latitude: 52.52 + north / 111_195, longitude: 13.405, accuracy });

test("people nearby make a group through two nodes, and somebody 200 m away does not", { timeout: 300_000 }, async (t) => {
  const { far, ann, bob } = await annAndBob(t);
  const cat = await User.start(t, Browser, `${far.url}#name=cat`, 390, 780);

  const type = async (user, digits) => {
    await user.write(digits, DIGITS);
    await user.browser.press("Enter");
  };

  await step("the page says why it needs the position, and what is wrong with it", async () => {
    await ann.browser.stand();
    await ann.press("New conversation", ".sidebar .empty");
    await ann.press("Nearby", "dialog");
    await ann.reads("It does not store your position", "dialog");
    await ann.audit("the question for four digits");
    await ann.shot("nearby");
    await type(ann, "47 11");
    await ann.reads("This page may not use your position.", "dialog .problem");
    await ann.browser.stand(place(0, 10_000));
    await ann.press("Find people nearby", "dialog");
    await ann.reads("Your device knows only roughly where it is.", "dialog .problem");
  });

  await step("ann and bob see each other, and cat sees nobody", async () => {
    await ann.browser.stand(place(0));
    await bob.browser.stand(place(30));
    await cat.browser.stand(place(200));
    await ann.press("Find people nearby", "dialog");
    await ann.reads("Nobody else is here yet", "dialog");
    for (const user of [bob, cat]) {
      await user.press("New conversation", ".sidebar .empty");
      await user.press("Nearby", "dialog");
      await user.reads("Four digits", "dialog");
      await user.shot(`nearby-${user === bob ? "dark" : "phone"}`);
      await type(user, "4711");
    }
    await bob.reads("ann", "dialog .people");
    await ann.reads("bob", "dialog .people");
    await ann.reads("2 people are here", "dialog");
    await ann.audit("two people");
    await bob.audit("two people in the dark on a phone");
    await ann.shot("nearby-people");
    await bob.shot("nearby-people-phone");
    await cat.reads("Nobody else is here yet", "dialog");
  });

  await step("both enter one group", async () => {
    await bob.press("Enter the group", "dialog");
    await bob.reads("ann", ".conversation-head");
    await ann.reads("In the group", "dialog .people");
    await ann.press("Enter the group", "dialog");
    await ann.say("Hello from the next table");
    await bob.reads("Hello from the next table", ".timeline");
    await ann.shot("nearby-group");
  });

  await step("after three minutes alone, cat can try again", async () => {
    await cat.reads("Nobody else is here yet", "dialog");
    await cat.browser.value("{ const now = Date.now; Date.now = () => now() + 180_000; }");
    await cat.reads("You waited three minutes.", "dialog");
    await cat.audit("the end of the three minutes");
    await cat.shot("nearby-over");
    await cat.press("Try again", "dialog");
    await cat.reads("Nobody else is here yet", "dialog");
  });

  await fullSizeStep("the page is also in Chinese", async () => {
    await cat.browser.value(`localStorage.setItem("folkmoot preferences", JSON.stringify({ language: "zh" }))`);
    await cat.reload();
    await cat.press("新建会话", ".sidebar .empty");
    await cat.press("面对面建群", "dialog");
    await cat.reads("大家输入同样的四位数字", "dialog");
    await cat.audit("the question in Chinese");
    await cat.shot("nearby-chinese");
  });

  assert.deepEqual([...ann.faults, ...bob.faults, ...cat.faults], []);
});
