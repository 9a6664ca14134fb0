// Browsers with a microphone and a camera, and what they receive in a call.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

/** Slow and small, because the browsers encode and decode on the same few cores. */
export const SMALL_CAMERA = { width: 640, height: 360, frameRate: 5 };

/** A kind of browser for `User.start`, from a class of Chromium. */
export const withCamera = (Chromium, camera = SMALL_CAMERA) => ({
  async withView(width, height, dark) {
    const browser = await Chromium.start(
      `--use-fake-device-for-media-stream=fps=${camera.frameRate}`,
      "--use-fake-ui-for-media-stream",
      "--autoplay-policy=no-user-gesture-required",
      "--allow-loopback-in-peer-connection",
      "--force-prefers-reduced-motion",
    );
    await browser.view(width, height, dark);
    await browser.call("Page.addScriptToEvaluateOnNewDocument", { source: mediaScript(camera) });
    return browser;
  },
});

/** Gives a page `peer`, its latest connection, and `stats`, `tracks` and `tones`. It must run before the app. */
export const mediaScript = (camera) => `(${watchMedia})(${JSON.stringify(camera)})`;

function watchMedia(camera) {
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration) {
      super(configuration);
      window.peer = this;
    }
  };
  window.tones = [];
  window.OscillatorNode = class extends OscillatorNode {
    start(time) {
      if (this.context.state === "running") window.tones.push(this.frequency.value);
      super.start(time);
    }
  };
  window.stats = async (type) => [...(await window.peer.getStats()).values()].filter((one) => one.type === type);
  const open = navigator.mediaDevices?.getUserMedia.bind(navigator.mediaDevices);
  window.tracks = [];
  if (open === undefined) return;
  navigator.mediaDevices.getUserMedia = async (wanted) => {
    await window.permissionPrompt;
    if (window.refusesDevices) throw new DOMException("Permission denied", "NotAllowedError");
    if (window.lacksDevices) throw new DOMException("Requested device not found", "NotFoundError");
    // All fake microphones make the same beep, which the echo canceller takes for the echo of the other voices.
    const audio = { ...wanted.audio, echoCancellation: false, noiseSuppression: false };
    const stream = await open(wanted.video ? { video: camera } : { audio });
    window.tracks.push(...stream.getTracks());
    return stream;
  };
}

/** The reports of this type from `getStats`. */
export const statsOf = async (user, type) =>
  JSON.parse(await user.browser.value(`stats("${type}").then(JSON.stringify)`));

/** Waits until this counter grows in so many of the tracks that arrive. */
async function receives(user, counter, tracks = 1) {
  await user.sees("window.peer?.connectionState === 'connected'", "a connection to the call");
  const read = async () => (await statsOf(user, "inbound-rtp")).map((one) => [one.id, one[counter]]);
  const before = new Map(await read());
  for (let turn = 0; turn < 150; turn++) {
    if ((await read()).filter(([id, count]) => count > (before.get(id) ?? 0)).length >= tracks) return;
    await sleep(200);
  }
  assert.fail(`${counter} does not grow in ${tracks} tracks: ${JSON.stringify(await statsOf(user, "inbound-rtp"))}`);
}

export const hears = (user, voices) => receives(user, "totalAudioEnergy", voices);
export const watches = (user, pictures) => receives(user, "framesDecoded", pictures);
