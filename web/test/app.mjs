// The app with two users in different regions of a real cluster, one in Chromium and one in Firefox. FOLKMOOT is the path
// of the program. If SCREENSHOTS is set, screenshots are written to that folder.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { join } from "node:path";
import test from "node:test";
import { AppServer } from "./app_server.mjs";
import { WholeBrowser } from "./browser.mjs";
import { dist } from "./bundle.mjs";
import { Firefox } from "./firefox.mjs";
import { casts, makeGroup, step, User, WRITE } from "./user.mjs";

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** Starts a cluster with a node in each of three regions. In the third one, users sign in at an application. */
async function startRegions(t) {
  const application = createServer(async ({ url }, response) => {
    const back = new URL(url, "http://127.0.0.1").searchParams.get("return");
    response.writeHead(302, { location: `${back}#token=${await eu.node.token("ann")}` }).end();
  });
  await new Promise((resolve) => application.listen(0, "127.0.0.1", resolve));
  t.after(() => application.close());
  const byName = ["--sign-in-by-name", "loopback"];
  const eu = await AppServer.start({ region: "eu", flags: byName });
  const [us, ap] = await Promise.all([
    AppServer.start({ region: "us", join: eu.node, flags: byName }),
    AppServer.start({ region: "ap", join: eu.node, flags: ["--login-url", `http://127.0.0.1:${application.address().port}/`] }),
  ]);
  t.after(() => Promise.all([eu, us, ap].map((region) => region.stop())));
  return { eu, us, ap };
}

for (const [Ann, Bob] of casts(WholeBrowser, Firefox)) test(`ann in ${Ann.title} and bob in ${Bob.title} use every part of the app`, { timeout: 600_000 }, async (t) => {
  const { eu, us, ap } = await startRegions(t);
  const [ann, bob] = await Promise.all([User.start(t, Ann, eu.url, 1280, 800), User.start(t, Bob, `${us.url}#name=bob`, 390, 780, true)]);
  const shot = (user, name) => user.shot(`${name}-${user.browser.constructor.title.toLowerCase()}`);

  await step("they sign in, by name and with a link", async () => {
    await ann.write("ann", ".sign-in input");
    await ann.press("Sign in");
    await ann.reads("No conversations yet");
    await bob.reads("No conversations yet");
    assert.equal(await bob.browser.value("location.hash"), "");
  });

  await step("ann creates a group, and bob joins it with its id", async () => {
    await makeGroup(ann, bob, "Garden");
    await ann.reads("Today", ".day-divider");
  });

  await step("a message shows its Markdown, and nothing in it runs", async () => {
    await ann.say("**Hello** bob <img src=x onerror=\"window.ran=1\"> [link](javascript:window.ran=1) https://example.com/a &copy; &ampere;");
    await bob.reads("Hello bob", ".timeline");
    await bob.reads("© &ampere;", ".timeline");
    assert.equal(await bob.browser.value("document.querySelector('.timeline strong')?.textContent"), "Hello");
    assert.equal(await bob.browser.value("[...document.querySelectorAll('.timeline .text a')].map((a) => a.href).join()"), "https://example.com/a");
    assert.equal(await bob.browser.value("document.querySelectorAll('.text img, .text script').length + String(window.ran)"), "0undefined");
  });

  await step("ann sees who has read it, who is online and who is typing", async () => {
    await ann.sees("document.querySelector('.status.is-good')", "that bob has read it");
    await ann.menu(".message", "Hello bob");
    await ann.press("Read by", ".menu");
    await ann.reads("bob", "dialog .people");
    await ann.press("Close", "dialog");
    // The hint lasts only seconds, so Bob types until Ann has seen it.
    let hasSeen = false;
    const seen = ann.reads("bob is typing").finally(() => (hasSeen = true));
    while (!hasSeen) await Promise.all([bob.write("Hi"), Promise.race([seen, sleep(1_000)])]);
    await seen;
    await bob.write("");
    await ann.press("Info", ".conversation-head");
    await ann.sees("[...document.querySelectorAll('.member-list .person')].find((one) => one.innerText.includes('bob'))?.querySelector('.online-dot')", "that bob is online");
    await ann.press("Close", ".panel");
  });

  await step("they reply, react, edit and delete", async () => {
    await bob.menu(".message", "Hello bob");
    await bob.press("Reply", ".menu");
    await bob.reads("Reply to ann", ".about");
    await bob.say("Good morning");
    await ann.reads("Hello bob", ".quote");
    await bob.say("How are you?");
    await ann.reads("How are you?", ".message.is-continued");
    await ann.menu(".message", "Good morning");
    await ann.press("React 👍", ".menu");
    await bob.press("👍: 1 person", ".reactions");
    await ann.sees(`document.querySelector('.reaction.is-own[aria-label="👍: 2 people"]')`, "both reactions");
    await ann.say("A mistale");
    await bob.reads("A mistale", ".timeline");
    await ann.browser.value(`document.querySelector(${JSON.stringify(WRITE)}).focus()`);
    await ann.browser.press("ArrowUp");
    await ann.reads("Edit the message", ".about");
    await ann.write("A mistake");
    await ann.press("Save", ".composer");
    await bob.reads("A mistake", ".text.is-edited");
    await ann.menu(".message", "A mistake");
    await ann.press("Delete for everybody", ".menu");
    await ann.press("Delete for everybody", "dialog");
    await bob.reads("This message was deleted.", ".timeline");
  });

  await step("a thread has its own page", async () => {
    await bob.menu(".message", "Good morning");
    await bob.press("Reply in a thread", ".menu");
    await bob.say("Only in the thread", ".panel .composer textarea");
    await ann.click(".thread-link");
    await ann.reads("Only in the thread", ".panel");
    assert.equal(await ann.browser.value("document.querySelector('.timeline').innerText.includes('Only in the thread')"), false);
    await ann.say("So it is", ".panel .composer textarea");
    await bob.reads("So it is", ".panel");
    await shot(ann, "thread");
    await ann.audit("a conversation with a thread");
    await ann.press("Close", ".panel");
    await bob.press("Back", ".panel");
  });

  await step("names and emoji are completed, and a mention marks the message", async () => {
    await ann.write("@bo");
    await ann.reads("bob", ".suggestions");
    await ann.browser.press("Tab");
    await ann.browser.insert("look :herb");
    await ann.reads("🌿", ".suggestions");
    await ann.browser.press("Enter");
    await ann.press("Emoji", ".composer");
    const sun = "document.querySelector('emoji-picker')?.shadowRoot.querySelector('[role=tabpanel] button')";
    await ann.sees(sun, "the emoji");
    const first = await ann.browser.value(`${sun}.textContent.trim()`);
    await ann.browser.value(`${sun}.click()`);
    await ann.sees(`document.querySelector(${JSON.stringify(WRITE)}).value.endsWith(${JSON.stringify(first)})`, "the emoji in the text");
    await ann.browser.press("Escape");
    await ann.hasFocus(WRITE);
    await ann.browser.value(`void document.execCommand("undo")`);
    await ann.sees(`!document.querySelector(${JSON.stringify(WRITE)}).value.includes(${JSON.stringify(first)})`, "the text without the emoji");
    await ann.browser.value(`void document.execCommand("redo")`);
    await ann.press("Send", ".conversation .composer");
    await bob.reads(`@bob look 🌿 ${first}`, ".message.is-for-me");
    await shot(bob, "phone");
    await bob.audit("a conversation on a dark phone");
  });

  await step("a photo shows its preview, also after a reload without the network", async () => {
    const preview = "document.querySelector('.timeline .picture img')?.naturalWidth > 0";
    await ann.attach(join(dist, "app/icon-512.png"));
    await ann.reads("icon-512.png", ".composer .chosen");
    await ann.write("Our new sign");
    await ann.press("Send", ".conversation .composer");
    await bob.reads("Our new sign", ".timeline");
    await bob.sees(preview, "the photo");
    await bob.browser.keepsApp();
    us.cut = true;
    await bob.reload();
    await bob.sees(preview, "the photo without the network");
    await shot(bob, "phone-photo");
    us.cut = false;
    await bob.sees("document.querySelector('.connection') === null", "the connection");
    await bob.click(".timeline .picture");
    await bob.sees("document.querySelector('.viewer figure > img')?.naturalWidth === 512", "the original");
    await bob.audit("a photo in full size");
    await bob.press("Close", ".viewer");
  });

  await step("ann drops a photo, pastes another one, and records her voice", async () => {
    await ann.give("drop", "dropped.png");
    await ann.reads("dropped.png", ".composer .chosen");
    await ann.give("paste", "pasted.png");
    await ann.reads("pasted.png", ".composer .chosen");
    await ann.press("Send", ".conversation .composer");
    await bob.sees("document.querySelectorAll('.timeline .is-grid .picture img').length === 2", "both photos");
    await ann.press("Record a voice message", ".composer");
    // A device that has just been opened can be silent for a second.
    await ann.reads("0:03", ".recorder");
    await ann.press("Send the voice message", ".recorder");
    // On a slow machine, the first try can fail. Then people press the button again.
    await bob.sees(`(() => {
      const audio = document.querySelector("body > audio");
      if (!audio?.src || audio.error) document.querySelector('.timeline [aria-label="Play: Voice message"]:enabled')?.click();
      return audio?.duration > 0;
    })()`, "the voice");
  });

  await step("they write to each other directly, and the list shows what is new", async () => {
    await bob.press("Back", ".conversation-head");
    await ann.press("Info", ".conversation-head");
    await ann.choose(".member-list .person", "bob");
    await ann.press("Send a message", ".popover");
    await ann.sees(`document.querySelector(${JSON.stringify(WRITE)})?.placeholder === "Message bob"`, "the direct conversation");
    await ann.say("Between us");
    await bob.reads("Between us", ".entry");
    await bob.reads("1", ".entry .badge");
    await shot(bob, "phone-list");
    await bob.audit("the list of conversations");
    await ann.write("not finished");
    await ann.choose(".entry", "Garden");
    await ann.reads("Draft: not finished", ".entry");
  });

  await step("bob sees where the new messages begin", async () => {
    await ann.say("The gate is open");
    await bob.reads("The gate is open", ".entry");
    await bob.choose(".entry", "Garden");
    await bob.sees("document.querySelector('.timeline-row:has(.unread-divider)')?.innerText.includes('The gate is open')", "the divider above the new message");
    await bob.press("Back", ".conversation-head");
  });

  await step("ann forwards the photo", async () => {
    await ann.menu(".message", "Our new sign");
    await ann.press("Forward", ".menu");
    await ann.reads("bob", ".targets");
    await ann.audit("the choice of conversations");
    await ann.choose(".target", "bob");
    await ann.press("Forward", "dialog");
    await bob.reads("Our new sign", ".entry");
  });

  await step("a deleted photo leaves no preview on the device", async () => {
    const kept = "caches.keys().then((names) => Promise.all(names.filter((name) => name.startsWith('previews')).map(async (name) => (await (await caches.open(name)).keys()).length))).then(String)";
    const before = Number(await ann.browser.value(kept));
    assert.ok(before > 0);
    await ann.menu(".message", "Our new sign");
    await ann.press("Delete for everybody", ".menu");
    await ann.press("Delete for everybody", "dialog");
    while (Number(await ann.browser.value(kept)) !== before - 1) await sleep(50);
  });

  await step("ann finds messages, in all conversations and in one", async () => {
    await ann.write("morning", ".search-box input");
    await ann.reads("Good morning", ".entry");
    await ann.write("", ".search-box input");
    await ann.press("Search in this conversation", ".conversation-head");
    await ann.write("hello", ".panel .field");
    await ann.jumpsTo("Hello bob", () => ann.choose(".found-item", "Hello"));
    await ann.press("Close", ".panel");
  });

  await step("ann uses the keyboard alone", async () => {
    const focused = (text) => ann.sees(`document.activeElement.closest(".message")?.innerText.includes(${JSON.stringify(text)})`, `the focus on ${text}`);
    await ann.browser.value("document.querySelector('.timeline').focus()");
    await ann.browser.press("ArrowUp");
    await focused("The gate is open");
    await ann.browser.press("Enter");
    await ann.sees("document.activeElement.closest('.menu')", "the focus in the menu");
    await ann.browser.press("Escape");
    await focused("The gate is open");
    await ann.browser.press("Escape");
    await ann.sees(`document.activeElement === document.querySelector(${JSON.stringify(WRITE)})`, "the focus on the composer");
    await ann.browser.press("k", "Control");
    await ann.sees("document.activeElement.closest('.search-box')", "the focus on the search");
    await ann.browser.press("ArrowUp", "Alt");
    await ann.reads("bob", ".conversation-head");
    await ann.browser.press("ArrowDown", "Alt");
    await ann.reads("Garden", ".conversation-head");
  });

  await step("ann pins a conversation and changes her settings, and bob mutes one", async () => {
    await ann.menu(".entry", "Garden");
    await ann.press("Pin to the top", ".menu");
    await ann.sees("document.querySelector('.entry').innerText.includes('Garden')", "the pinned group at the top");
    await ann.press("Settings", ".sidebar");
    await ann.write("Ann Example", "dialog .own-name .field");
    await ann.press("Save", "dialog");
    await ann.audit("the settings");
    await ann.press("Dark", "dialog");
    assert.equal(await ann.browser.value("document.documentElement.dataset.theme"), "dark");
    await ann.press("中文", "dialog");
    await ann.sees("document.documentElement.lang === 'zh' && document.querySelector('.search-box input').placeholder === '搜索'", "the Chinese texts");
    await shot(ann, "chinese");
    await ann.press("设置", ".sidebar");
    await ann.press("English", "dialog");
    await bob.menu(".entry", "Garden");
    await bob.press("Turn notifications off", ".menu");
    await bob.sees(`document.querySelector('.entry [title="Notifications are off"]')`, "the muted group");
  });

  await step("without a connection, the app opens, shows everything and sends later", async () => {
    await ann.browser.keepsApp();
    eu.cut = true;
    await ann.reload();
    await ann.reads("Good morning", ".timeline");
    await ann.sees(`document.querySelector('[aria-label="👍: 2 people"]') && document.querySelector(".thread-link")`, "the reactions and replies");
    await ann.reads("Draft: not finished", ".entry");
    await ann.reads("No connection", ".connection");
    await ann.say("From the train");
    await ann.sees(`document.querySelector('.is-pending [aria-label="Waiting to be sent"]')`, "the waiting message");
    await shot(ann, "offline");
    eu.cut = false;
    await bob.reads("From the train", ".entry");
    await ann.sees("document.querySelector('.is-pending') === null && document.querySelector('.connection') === null", "the end of the waiting");
    await ann.audit("a dark conversation");
    await shot(ann, "desktop");
  });

  await step("in the third region, ann signs in at the operator's application, and continues", async () => {
    await ann.browser.go(ap.url);
    await ann.press("Sign in");
    await ann.sees("document.querySelector('.entry')?.innerText.includes('Garden')", "the pinned group at the top");
    await ann.choose(".entry", "Garden");
    await ann.reads("From the train", ".timeline");
    await ann.reads("Ann Example", ".timeline .name");
    await ann.say("I have arrived");
    await bob.reads("I have arrived", ".entry");
  });

  await step("the app can be installed", async () => {
    const { browser } = [ann, bob].find((user) => user.browser instanceof WholeBrowser); // Firefox does not tell
    assert.deepEqual((await browser.call("Page.getInstallabilityErrors")).installabilityErrors, []);
  });

  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
