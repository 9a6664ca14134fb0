// Chromium calls a program with aiortc, a WebRTC library that shares no code with the browsers or the node.
import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { sdkModule } from "../bundle.mjs";
import { step } from "../user.mjs";
import { hears } from "./media.mjs";
import { LOCAL, startScene, tokenOf } from "./scene.mjs";

const HERTZ = 1_000;

/** Runs in the page: `pitch` then returns the loudest frequency of the voices. */
function analyse() {
  const context = new AudioContext();
  const analyser = new AnalyserNode(context, { fftSize: 8_192 });
  for (const { track } of window.peer.getReceivers()) {
    if (track.kind === "audio") context.createMediaStreamSource(new MediaStream([track])).connect(analyser);
  }
  window.pitch = () => {
    const levels = new Float32Array(analyser.frequencyBinCount);
    analyser.getFloatFrequencyData(levels);
    return (levels.indexOf(Math.max(...levels)) * context.sampleRate) / analyser.fftSize;
  };
}

test("a call between Chromium and aiortc", { timeout: 300_000 }, async (t) => {
  const { network, direct, person } = await startScene(t);
  const [{ Folkmoot }, { groupIdBytes }, { readCall }] = await Promise.all(
    ["client.ts", "ids.ts", "calls/read.ts"].map(sdkModule),
  );
  const bob = Folkmoot.connect({ urls: [`ws://${LOCAL}/v1/ws`], token: await tokenOf("bob") });
  t.after(() => bob.close());
  const script = fileURLToPath(new URL("tone.py", import.meta.url));
  const program = (await network.addComputer()).spawn(process.env.PYTHON, script, String(HERTZ));
  t.after(() => program.kill());
  const lines = createInterface({ input: program.stdout })[Symbol.asyncIterator]();
  async function printed() {
    const line = await Promise.race([lines.next(), sleep(60_000, {}, { ref: false })]);
    assert.ok(line.value, "the program with aiortc prints nothing more");
    return JSON.parse(line.value);
  }
  const [ann, offer] = await Promise.all([person("ann"), printed(), bob.ready]);

  await step("Ann calls, and the program joins", async () => {
    await ann.press("Voice call", ".conversation-head");
    await ann.reads("Ringing…", ".call");
    let running;
    for (let turn = 0; !running && turn < 300; turn++) running = await sleep(100).then(() => readCall(bob, direct));
    assert.ok(running, "the call does not run");
    const named = { group: groupIdBytes(direct), seq: BigInt(running.seq) };
    const value = { $typeName: "folkmoot.v1.JoinCall", ...named, offer, seat: 0n };
    const { answer } = await bob.request({ case: "joinCall", value }, "callSeat");
    program.stdin.write(`${JSON.stringify(answer)}\n`);
  });

  await step("Ann hears the tone", async () => {
    await hears(ann);
    await ann.browser.value(`(${analyse})()`);
    await ann.sees(`Math.abs(pitch() - ${HERTZ}) < 10`, "the pitch of the tone");
    t.diagnostic(`Chromium hears ${Math.round(await ann.browser.value("pitch()"))} Hz`);
  });

  await step("the program finds the beeps of Ann's microphone", async () => {
    t.diagnostic(`aiortc hears beeps with the peaks ${[await printed(), await printed(), await printed()]}`);
  });

  assert.deepEqual(ann.faults, []);
});
