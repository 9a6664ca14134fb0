// Calls in the app, with a real node and three browsers. FOLKMOOT is the path of the program. If SCREENSHOTS is set,
// screenshots are written to that folder.
import assert from "node:assert/strict";
import test from "node:test";
import { Browser } from "./browser.mjs";
import { sdkModule } from "./bundle.mjs";
import { hears, SMALL_CAMERA, watches, withCamera } from "./calls/media.mjs";
import { size } from "./size.mjs";
import { fullSizeStep, office, step, User, WRITE } from "./user.mjs";

const { userIdText } = await sdkModule("ids.ts");
const WithCamera = withCamera(Browser, size({ ...SMALL_CAMERA, width: 320, height: 180 }, SMALL_CAMERA));

const portsOf = (user, side) =>
  user.browser.value(`stats("${side}-candidate").then((all) => all.map(({ port }) => port))`);

const asksBeforeReload = (user) =>
  user.browser.value(`!dispatchEvent(new Event("beforeunload", { cancelable: true }))`);

async function isOut(user) {
  await user.lacks(".call");
  await user.sees("tracks.every((track) => track.readyState === 'ended')", "that microphone and camera are off");
  await user.sees("peer.connectionState === 'closed'", "the end of the connection");
}

test("people call each other", { timeout: 300_000 }, async (t) => {
  const flags = ["--adds-daily=10000", "--sends-burst=10000"];
  const { server, api, group, post } = await office(t, { cem: "Cem" }, flags);
  const { id: direct } = await api("POST", "direct-chats", { members: ["sub:ann", "sub:bob"] });
  // A call rings only those who have written in the conversation, friends and colleagues.
  await post("Call me", {}, direct);
  await api("POST", `groups/${group}/messages?as=sub:ann`, { text: "Good morning" });
  const [ann, bob, third] = await Promise.all([
    User.start(t, WithCamera, `${server.url}#name=ann`, 1280, 800),
    User.start(t, WithCamera, `${server.url}#name=bob`, 390, 844, true),
    User.start(t, WithCamera, `${server.url}#name=bob`, 1280, 800),
  ]);
  for (const user of [ann, bob, third]) await user.reads("Office", ".entry");

  await step("both devices of Bob ring, and one answers", async () => {
    await ann.choose(".entry", "Bob");
    await ann.press("Video call", ".conversation-head");
    for (const device of [bob, third]) await device.reads("Ann is calling", ".incoming");
    await ann.reads("Ringing…", ".call");
    await third.sees("document.title.includes('Ann is calling')", "the ring in the title");
    await third.sees("tones.includes(988)", "the melody on an untouched page that may play by itself");
    await third.sees("!document.querySelector(':modal, .incoming:focus-within')", "a ring that leaves the focus alone");
    await bob.audit("a ring");
    await Promise.all([ann.shot("call-ringing"), bob.shot("call-ring-phone"), third.shot("call-ring")]);
    await bob.press("With video", ".incoming");
    await third.lacks(".incoming");
    await third.sees("!document.title.includes('calling')", "the usual title");
  });

  await step("sound and pictures arrive, and only from the node", async () => {
    await Promise.all([ann, bob].flatMap((user) => [hears(user), watches(user)]));
    await Promise.all([ann.shot("call-direct"), bob.shot("call-direct-phone")]);
    // All are on one machine, so ports tell them apart.
    const node = Number(new URL(server.node.url).port);
    for (const user of [ann, bob]) {
      const answer = await user.browser.value("peer.remoteDescription.sdp");
      const offered = [...answer.matchAll(/^a=candidate:(?:\S+ ){5}(\d+)/gm)].map(([, port]) => Number(port));
      assert.deepEqual([...new Set([...offered, ...(await portsOf(user, "remote"))])], [node]);
    }
    for (const user of [ann, bob]) await user.press("Turn the camera off", ".call");
    await ann.lacks(".call video");
    await bob.audit("a call on a phone");
  });

  await step("the call still fills a phone that is turned", async () => {
    for (const [width, height] of [
      [844, 390],
      [390, 844],
    ]) {
      await bob.browser.view(width, height, true);
      await bob.browser.value("new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)))");
      await bob.sees(`document.querySelector(".call.is-full")?.offsetWidth === ${width}`, `a call of ${width} pixels`);
    }
  });

  await step("the chat goes on, and the call survives a broken connection", async () => {
    await bob.press("Mute", ".call");
    await ann.sees(`document.querySelector(".call-tile:not(.is-own) [aria-label=Muted]")`, "that Bob is muted");
    await bob.press("Minimize the call", ".call");
    // A hidden field takes no text.
    await bob.sees(`document.querySelector("${WRITE}")?.checkVisibility({ visibilityProperty: true })`, "the chat");
    await bob.say("Can you read this?");
    await ann.reads("Can you read this?", ".timeline");
    await bob.shot("call-bar-phone");
    await ann.click(".composer [aria-label^=Record]");
    await bob.press("Show the call", ".call");
    const annIsMuted = ".call-tile:not(.is-own) [aria-label=Muted]";
    await bob.sees(`document.querySelector("${annIsMuted}")`, "that Ann is muted while she records");
    await ann.click(".recorder .icon-button");
    await bob.lacks(annIsMuted);
    await bob.press("Minimize the call", ".call");
    await bob.browser.value(`(window.broken = peer).close(); broken.dispatchEvent(new Event("connectionstatechange"))`);
    await bob.sees("peer !== broken && peer.connectionState === 'connected'", "a new connection");
    await hears(bob);
  });

  await fullSizeStep("Ann unplugs her microphone, and is heard again after she has plugged it in", async () => {
    await ann.browser.value(`window.lacksDevices = true;
      tracks.findLast(({ kind, readyState }) => kind === "audio" && readyState === "live").dispatchEvent(new Event("ended"))`);
    await ann.reads("nobody hears you", ".call");
    await ann.browser.value(`window.lacksDevices = false;
      navigator.mediaDevices.dispatchEvent(new Event("devicechange"))`);
    await ann.reads("A microphone is there again.", ".notes");
    await ann.press("Unmute", ".call");
    await hears(bob);
  });

  await step("Bob hangs up, and the line has the length", async () => {
    assert.equal(await asksBeforeReload(ann), true);
    await bob.press("Hang up", ".call");
    await Promise.all([isOut(ann), isOut(bob)]);
    assert.equal(await asksBeforeReload(ann), false);
    await ann.reads("Video call, ", ".call-line");
    await ann.menu(".message", "Video call, ");
    await ann.reads("Reply", ".menu");
    assert.doesNotMatch(await ann.browser.value("document.querySelector('.menu').innerText"), /Edit|Forward|Copy text/);
    await ann.browser.press("Escape");
  });

  await step("Bob declines a call, and misses another", async () => {
    await third.press("Settings", ".sidebar");
    await ann.press("Voice call", ".conversation-head");
    await bob.reads("Ann is calling", ".incoming");
    await third.press("Decline", "dialog .incoming");
    await third.browser.press("Escape");
    await bob.lacks(".incoming");
    await ann.reads("The call was declined.", ".notes");
    await ann.reads("Declined", ".call-line");
    await isOut(ann);
    await ann.press("Voice call", ".conversation-head");
    await bob.reads("Ann is calling", ".incoming");
    await ann.press("Hang up", ".call");
    await bob.lacks(".incoming");
    await bob.reads("Call back", ".call-line.is-missed");
    await third.reads("Missed call", ".entry");
    await ann.reads("No answer", ".call-line");
    await Promise.all([ann.shot("call-lines"), bob.shot("call-lines-phone")]);
  });

  const cem = third;
  await step("Bob calls the group, Ann accepts, and Cem joins without a microphone", async () => {
    // Another origin has another user.
    await cem.browser.go(`${server.url.replace("127.0.0.1", "localhost")}#name=cem`);
    await bob.browser.value(`void (location.hash = "#/${group}")`);
    await bob.reads("Good morning", ".timeline");
    await bob.press("Call", ".conversation-head");
    await bob.reads("2 chosen", "dialog");
    await bob.choose(".known-person", "Cem");
    await bob.reads("1 chosen", "dialog");
    await bob.audit("the preview");
    await bob.shot("call-preview-phone");
    await bob.press("Start the call", "dialog");
    await ann.reads("Bob is calling in Office", ".incoming");
    await bob.reads("Ann", ".call-tile.is-awaited");
    await ann.browser.value("void (window.permissionPrompt = new Promise((resolve) => (window.allow = resolve)))");
    await ann.press("Accept", ".incoming");
    await hears(ann);
    await ann.reads("Waiting for the microphone…", ".call");
    await ann.browser.value("allow()");
    await hears(bob);
    await cem.choose(".entry", "Office");
    await cem.reads("Call: Bob and Ann", ".call-banner");
    await cem.shot("call-banner");
    await bob.press("Ring more people", ".call");
    await bob.choose(".known-person", "Cem");
    await bob.press("Ring", "dialog");
    await ann.reads("Invitation to the call", ".timeline");
    await cem.browser.value("window.refusesDevices = true");
    await cem.press("Join", ".call-banner");
    await cem.reads("The microphone is not allowed.", "dialog");
    await cem.shot("call-preview");
    await cem.press("Join and listen", "dialog");
    await hears(cem, 2);
    await cem.browser.value("window.refusesDevices = false");
    await cem.press("Unmute", ".call");
    await cem.press("Raise your hand", ".call");
    await hears(bob, 2);
    await ann.sees("document.querySelector('.call-hand')", "the hand of Cem");
    await cem.press("Turn the camera on", ".call");
    await watches(ann);
    await ann.audit("a call in a group");
    await Promise.all([ann.shot("call-group"), bob.shot("call-group-phone")]);
    await Promise.all([ann, bob].map((user) => user.press("Show who speaks", ".call")));
    await Promise.all([ann, bob].map((user) => user.sees("document.querySelector('.is-speaker')", "the speaker")));
    await Promise.all([ann.shot("call-speaker"), bob.shot("call-speaker-phone")]);
  });

  await step("a ban ends the call for Cem, and the owner mutes Ann and ends it for all", async () => {
    await api("PUT", `groups/${group}/bans/sub:cem`, {});
    await isOut(cem);
    await bob.press("In the call: 2", ".call");
    await hears(bob);
    await bob.press("Mute Ann", "dialog");
    await ann.reads("An admin has turned your microphone off.", ".notes");
    await bob.shot("call-people-phone");
    await ann.press("Unmute", ".call");
    await bob.sees(`document.querySelector('dialog [aria-label="Mute Ann"]')`, "that Ann talks again");
    await bob.press("End for everybody", "dialog");
    await bob.reads("End the call for everybody?", "dialog");
    await bob.press("End for everybody", "dialog");
    await Promise.all([isOut(ann), isOut(bob)]);
    await ann.reads("3 people", ".call-line");
    await ann.lacks(".call-banner");
  });

  await fullSizeStep("the owner lets only admins call", async () => {
    await ann.sees(`document.querySelector('.conversation-head [aria-label="Voice call"]')`, "the button");
    await api("PATCH", `groups/${group}`, { callers: "admins" });
    await ann.lacks('.conversation-head [aria-label="Voice call"]');
  });

  await fullSizeStep("among 202 members, Bob finds Ann to ring her, and the banner names him", async () => {
    const owner = await server.node.connect("bob");
    const { moderation } = owner.group(group);
    const madeUp = (n) => userIdText(Uint8Array.of(...owner.welcome.user.subarray(0, -3), 255, 0, n));
    for (let n = 0; n < 200; n++) await moderation.add(madeUp(n), `member ${n}`);
    owner.close();
    await bob.reload();
    await bob.press("Call", ".conversation-head");
    await bob.reads("0 chosen", "dialog");
    await bob.write("ann", ".call-whom input[type=search]");
    await bob.choose(".known-person", "Ann");
    await bob.reads("1 chosen", "dialog");
    await bob.press("Start the call", "dialog");
    await ann.reads("Bob is calling in Office", ".incoming");
    await ann.press("Ignore", ".incoming");
    await ann.reads("Call started by Bob", ".call-banner");
    await bob.press("Hang up", ".call");
    await ann.lacks(".call-banner");
  });

  await step("a call in another tab ends this one, and so does a block", async () => {
    await ann.browser.value(`void (location.hash = "#/${direct}")`);
    // A message ends the pause after the two unanswered calls.
    await post("Call again", {}, direct);
    await ann.reads("Call again", ".timeline");
    const talk = async () => {
      await ann.press("Voice call", ".conversation-head");
      await bob.press("Accept", ".incoming");
      await hears(ann);
    };
    await talk();
    await ann.browser.value(`new BroadcastChannel("folkmoot audio").postMessage({ kind: "call", group: "${group}" })`);
    await Promise.all([isOut(ann), isOut(bob)]);
    await ann.lacks(".call-line.is-running");
    await talk();
    const blocker = await server.node.connect("bob");
    const caller = await server.node.connect("ann");
    await blocker.people.block(userIdText(caller.welcome.user), true);
    await Promise.all([isOut(ann), isOut(bob)]);
    await ann.reads("The call has ended.", ".notes");
    for (const client of [blocker, caller]) client.close();
  });

  await step("Ann tests calls", async () => {
    await ann.press("Settings", ".sidebar");
    await ann.press("Test calls", "dialog");
    await ann.reads("Calls work: direct.", "dialog");
    await ann.shot("call-test");
  });

  assert.deepEqual([...ann.faults, ...bob.faults, ...cem.faults], []);
});
