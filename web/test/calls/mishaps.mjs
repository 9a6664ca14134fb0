// What can go wrong around a direct call.
import assert from "node:assert/strict";
import { randomBytes, randomInt } from "node:crypto";
import { createSocket } from "node:dgram";
import { readFileSync } from "node:fs";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { connect } from "node:tls";
import { promisify } from "node:util";
import { step } from "../user.mjs";
import { joinWith, runningCall, until } from "./chat_node.mjs";
import { hears, statsOf, watches } from "./media.mjs";
import { NODE_NAME } from "./network.mjs";
import { hangUp, startScene } from "./scene.mjs";

const DROPPED = 'folkmoot_call_packets_total{what="dropped"}';

/** Random bytes, after this first one. Every second noise has the header of STUN. */
function noise(first, round) {
  const bytes = randomBytes(20 + 4 * randomInt(250)).fill(first, 0, 1);
  if (round % 2 === 0) return bytes;
  bytes.writeUInt16BE(bytes.length - 20, 2);
  bytes.writeUInt32BE(0x2112a442, 4);
  return bytes;
}

/** Runs in the page: the system gets a new usual microphone. */
function plugHeadsetIn() {
  const list = navigator.mediaDevices.enumerateDevices.bind(navigator.mediaDevices);
  const headset = { kind: "audioinput", deviceId: "default", groupId: "headset", label: "Headset" };
  navigator.mediaDevices.enumerateDevices = async () => [headset, ...(await list())];
  window.builtIn = window.peer.getSenders()[0].track;
  navigator.mediaDevices.dispatchEvent(new Event("devicechange"));
}

/** Runs in the page: its screen sends a frame only after `paint`. */
function useCanvasAsScreen() {
  const canvas = document.createElement("canvas");
  let slide = 0;
  window.paint = () => canvas.getContext("2d").fillText(slide, slide++, 50);
  window.painting = setInterval(window.paint, 300);
  navigator.mediaDevices.getDisplayMedia = async () => canvas.captureStream();
}

test("mishaps", { timeout: 900_000 }, async (t) => {
  const { nodes, authority, direct, person } = await startScene(t);
  const [node] = nodes;
  const [ann, bob] = await Promise.all([person("ann"), person("bob")]);
  const both = (work) => Promise.all([ann, bob].map(work));
  const hasLines = (count) =>
    both((user) => user.sees(`document.querySelectorAll(".call-line").length === ${count}`, `${count} calls`));

  async function stillTalk() {
    await both((user) => hears(user));
    assert.deepEqual(await both((user) => user.browser.value("peer === first")), [true, true], "the connections");
  }

  await step("without a microphone, or without the permission, Ann rings nobody", async () => {
    for (const [lack, text] of [
      ["lacksDevices", "There is no microphone."],
      ["refusesDevices", "The microphone is not allowed."],
    ]) {
      await ann.browser.value(`window.${lack} = true`);
      await ann.press("Voice call", ".conversation-head");
      await ann.reads(text, ".notes");
      await ann.lacks(".call");
      await ann.browser.value(`window.${lack} = false`);
    }
    await ann.say("Now it works");
    await bob.reads("Now it works", ".timeline");
    await hasLines(0);
  });

  await step("both call at the same moment, and are in one call without answering", async () => {
    // Each start waits for the microphone, and then finds the other one under way.
    await both((user) =>
      user.browser.value("void (window.permissionPrompt = new Promise((resolve) => (window.allow = resolve)))"),
    );
    await both((user) => user.press("Voice call", ".conversation-head"));
    await both((user) => user.reads("Waiting for the microphone…", ".call"));
    await both((user) => user.browser.value("allow()"));
    await both((user) => hears(user));
    await both((user) => user.lacks(".incoming"));
    await hasLines(1);
    await both((user) => user.browser.value("void (window.first = peer)"));
  });

  await step("Ann plugs a headset in, and Bob hears her through it", async () => {
    await ann.browser.value(`(${plugHeadsetIn})()`);
    await ann.sees(
      "builtIn.readyState === 'ended' && peer.getSenders()[0].track?.readyState === 'live'",
      "the new microphone",
    );
    await stillTalk();
  });

  await step("a slide that stands still stays, and the next one arrives", async () => {
    const frames = async () => Math.max(...(await statsOf(bob, "inbound-rtp")).map((one) => one.framesDecoded ?? 0));
    await ann.browser.value(`(${useCanvasAsScreen})()`);
    await ann.press("Share the screen", ".call");
    await watches(bob);
    await ann.browser.value("clearInterval(painting)");
    // Longer than the forwarder waits for a screen whose sender says nothing.
    await sleep(13_000);
    await bob.sees('document.querySelector(".call video")?.videoWidth > 0', "the slide");
    const before = await frames();
    await ann.browser.value("paint()");
    await until("the next slide", async () => (await frames()) > before);
  });

  await step("noise at the UDP port gets no answer from the calls", async () => {
    const socket = createSocket("udp4");
    t.after(() => socket.close());
    // QUIC may answer what looks like its own, with the versions that it knows or with a reset.
    const firsts = Array.from({ length: 256 }, (_, first) => first).filter((first) => (first & 0x40) === 0);
    let answers = 0;
    socket.on("message", () => answers++);
    const [before, send] = [await node.metric(DROPPED), promisify(socket.send.bind(socket))];
    for (let round = 1; round <= 16; round++) {
      for (const first of firsts) await send(noise(first, round), node.port, NODE_NAME);
      await until("that the node drops it", async () => (await node.metric(DROPPED)) >= before + round * firsts.length);
    }
    await stillTalk();
    assert.equal(answers, 0);
  });

  await step("the node ends connections with noise for TURN", async () => {
    const options = { host: NODE_NAME, port: node.port, ca: readFileSync(authority), ALPNProtocols: ["stun.turn"] };
    for (let round = 0; round < 4; round++) {
      const sockets = Array.from({ length: 8 }, (_, at) => {
        const socket = connect(options, () => socket.write(Buffer.concat([noise(0, at), randomBytes(4_096)])));
        return socket.on("error", () => {}).resume();
      });
      await until("the end of the connections", () => sockets.every((socket) => socket.destroyed));
      assert.ok(
        sockets.every((socket) => socket.authorized),
        "a handshake has failed",
      );
    }
    await stillTalk();
  });

  await step("bad offers get no seat", async () => {
    const whole = await bob.browser.value("peer.localDescription.sdp");
    // His microphone alone.
    const good = whole.slice(0, whole.indexOf("m=video")).replace(/BUNDLE (\S+).*/, "BUNDLE $1");
    const offers = [
      [good + "m=audio 9 UDP/TLS/RTP/SAVPF 111\r\n".repeat(1_000), "too_large"],
      [good.replaceAll(/a=fingerprint.*\r\n/g, ""), "invalid"],
      [good.padEnd(255 * 1_024, "a=x\r\n"), "too_large"],
      [good.padEnd(256 * 1_024, "a=x\r\n"), /too_large/],
    ];
    const client = await node.connect("bob");
    const call = await runningCall(client, direct);
    await joinWith(client, call, good);
    await until("a seat for the good offer", async () => (await node.metric("folkmoot_call_seats")) === 3);
    for (const [offer, name] of offers) await assert.rejects(joinWith(client, call, offer), { name });
    assert.ok((await node.metric("folkmoot_call_seats")) <= 3);
    await stillTalk();
    await hangUp(ann, bob);
  });

  await step("Bob's laptop sleeps while it rings, and wakes to a missed call", async () => {
    await ann.press("Voice call", ".conversation-head");
    await bob.reads("Ann is calling", ".incoming");
    const wake = bob.computer.sleep();
    const hasGivenUp = `document.body.innerText.includes("Nobody has answered.")`;
    await ann.browser.until(hasGivenUp, "the end of the ring", 120).finally(wake);
    await bob.lacks(".incoming");
    await bob.sees("!document.title.includes('calling')", "the usual title");
    await bob.browser.until(`document.querySelector(".call-line.is-missed")`, "the missed call", 120);
    await bob.press("Call back", ".call-line.is-missed");
    await ann.press("Accept", ".incoming");
    await both((user) => hears(user));
  });

  assert.deepEqual([...ann.faults, ...bob.faults], []);
});
