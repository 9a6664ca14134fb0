// Bob watches Ann over a slow line, and over one that loses packets.
import assert from "node:assert/strict";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { hears, statsOf, watches } from "./media.mjs";
import { call, startScene } from "./scene.mjs";

/** The smallest that Chromium sends in three layers. */
const CAMERA = { width: 960, height: 540, frameRate: 10 };
const SLOW_KBIT = 200;
/** A test waits for so many looks, one each second. */
const PATIENCE = 60;

/** The counters of all that this user has received. */
async function countersOf(user) {
  const tracks = await statsOf(user, "inbound-rtp");
  const sum = (kind, name) => tracks.reduce((all, one) => all + ((one.kind === kind && one[name]) || 0), 0);
  return {
    ms: performance.now(),
    bytes: (await statsOf(user, "transport"))[0].bytesReceived,
    packets: sum("audio", "packetsReceived"),
    lost: sum("audio", "packetsLost"),
    samples: sum("audio", "totalSamplesReceived"),
    concealed: sum("audio", "concealedSamples"),
    pictures: sum("video", "framesDecoded"),
    height: Math.max(0, ...tracks.map((one) => one.frameHeight ?? 0)),
  };
}

/** What limits the sender: a picture that it does not send cannot arrive. */
async function sendingOf(user) {
  const layers = (await statsOf(user, "outbound-rtp")).filter((one) => one.framesPerSecond > 0);
  const pairs = await statsOf(user, "candidate-pair");
  return {
    sentHeight: Math.max(0, ...layers.map((one) => one.frameHeight)),
    estimate: Math.max(0, ...pairs.map((one) => one.availableOutgoingBitrate ?? 0)),
    limit: layers[0]?.qualityLimitationReason ?? "",
  };
}

/** Each look is what arrived since the one before. Its `height` is 0 if that was no picture. */
async function* looksAt(user, sender) {
  for (let before = await countersOf(user); ;) {
    await sleep(1_000);
    const [now, sending] = await Promise.all([countersOf(user), sendingOf(sender)]);
    const look = Object.fromEntries(Object.keys(now).map((name) => [name, now[name] - before[name]]));
    yield { ...look, ...sending, height: look.pictures > 0 ? now.height : 0 };
    before = now;
  }
}

const total = (looks, name) => looks.reduce((sum, look) => sum + look[name], 0);
const kbitOf = (looks) => Math.round((8 * total(looks, "bytes")) / total(looks, "ms"));

function describe(looks) {
  const row = (name, read) => `\n  ${name.padEnd(18)}${looks.map((look) => String(read(look)).padStart(5)).join("")}`;
  return [
    row("kbit/s", (look) => kbitOf([look])),
    row("height", (look) => look.height),
    row("pictures", (look) => look.pictures),
    row("voice packets", (look) => look.packets),
    row("lost", (look) => look.lost),
    row("concealed ms", (look) => Math.round(look.concealed / 48)),
    row("sender: height", (look) => look.sentHeight),
    row("sender: kbit/s", (look) => Math.round(look.estimate / 1_000)),
    row("sender: limit", (look) => look.limit.slice(0, 4)),
  ].join("");
}

/** Whether there are so many looks, and the last ones all have this property. */
const lastAre = (looks, count, has) => looks.length >= count && looks.slice(-count).every(has);

test("a call on a weak line", { timeout: 600_000 }, async (t) => {
  const { person } = await startScene(t);
  // In a lower window, the app would not ask for the largest layer.
  const [ann, bob] = await Promise.all([person("ann", { camera: CAMERA }), person("bob", { height: 1200 })]);
  await call(ann, bob, "Accept");
  await Promise.all([hears(bob), watches(bob)]);
  await bob.browser.value("void (window.first = peer)");
  const source = looksAt(bob, ann);

  /** Looks until `isDone` holds for the looks so far. Prints them, also if it fails. */
  async function watch(part, what, isDone) {
    const looks = [];
    while (!isDone(looks) && looks.length < PATIENCE) looks.push((await source.next()).value);
    part.diagnostic(`${what}:${describe(looks)}`);
    assert.ok(await bob.browser.value("peer === first"), "the connection broke");
    assert.ok(isDone(looks), `did not happen: ${what}`);
    return looks;
  }
  const isLarge = (look) => look.height > CAMERA.height / 2;
  const isSmall = (look) => look.height > 0 && !isLarge(look);
  const isMoreThanSlow = (looks) => lastAre(looks, 4, isLarge) && kbitOf(looks.slice(-4)) > SLOW_KBIT;
  await watch(t, "a picture that needs more than the slow line", isMoreThanSlow);

  await t.test(`at ${SLOW_KBIT} kbit/s the picture becomes small`, async (part) => {
    bob.computer.limit(SLOW_KBIT);
    await watch(part, "a small picture", (looks) => lastAre(looks, 3, isSmall));
  });

  await t.test("then the voice has no gap", async (part) => {
    const looks = await watch(part, "1,000 packets of the voice", (looks) => total(looks, "packets") >= 1_000);
    assert.equal(total(looks, "lost"), 0, "lost packets of the voice");
    assert.ok(looks.filter(isSmall).length > 0.75 * looks.length, "the small picture has stopped");
    // A busy processor also makes a browser conceal a little.
    assert.ok(total(looks, "concealed") < 0.02 * total(looks, "samples"), "2 % of the voice came too late");
  });

  await t.test("the picture returns when the limit goes", async (part) => {
    bob.computer.endLimit();
    await watch(part, "a large picture", (looks) => lastAre(looks, 3, isLarge));
  });

  await t.test("voice and picture go on when 5 % of the packets are lost", async (part) => {
    bob.computer.lose(5);
    const looks = await watch(part, "1,000 packets of the voice", (looks) => total(looks, "packets") >= 1_000);
    assert.ok(total(looks, "lost") > 0, "the line loses nothing");
    assert.ok(total(looks, "concealed") < 0.1 * total(looks, "samples"), "the voice lacks twice what the line loses");
    await watch(part, "a moving picture", (looks) => lastAre(looks, 3, (look) => look.pictures > 0));
  });

  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
