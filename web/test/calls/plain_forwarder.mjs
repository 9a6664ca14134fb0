// The SDK's connection against a mock forwarder in the same page, which sends frames without a seal.
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";

const SDK = new URL("../../../client-sdk/web/", import.meta.url);

/** Gives the page `sdk.Link`. */
export async function loadLink({ browser }) {
  const { outputFiles } = await createRequire(new URL("package.json", SDK))("esbuild").build({
    entryPoints: [fileURLToPath(new URL("src/calls/link.ts", SDK))],
    bundle: true,
    write: false,
    globalName: "sdk",
  });
  await browser.value(`${outputFiles[0].text}; void (window.sdk = sdk)`);
}

/** The worker of a call in which no frame opens. */
function dropAll() {
  self.onrtctransform = ({ transformer }) => transformer.readable.pipeTo(new WritableStream()).catch(() => {});
}

async function inPage({ lie, isChecked, hasTransform = true }, workerSource) {
  const pause = () => new Promise((resolve) => setTimeout(resolve, 50));
  const worker = new Worker(URL.createObjectURL(new Blob([workerSource], { type: "text/javascript" })));
  const attach = (end) => {
    if (hasTransform) end.transform = new RTCRtpScriptTransform(worker);
  };
  /** Has the transforms, but its link does not know of them. */
  class Unchecked extends RTCPeerConnection {
    addTransceiver(...args) {
      const transceiver = super.addTransceiver(...args);
      attach(transceiver.receiver);
      return transceiver;
    }
  }
  const devices = await navigator.mediaDevices.getUserMedia({ audio: true, video: true });
  const context = new AudioContext();
  const [tone, line] = [new OscillatorNode(context), new MediaStreamAudioDestinationNode(context)];
  tone.connect(line);
  tone.start();
  const forwarder = new RTCPeerConnection();
  const hooks = { opened() {}, heard() {} };
  const link = isChecked
    ? new sdk.Link({ pictures: 1 }, hooks, { attach })
    : new sdk.Link({ pictures: 1, RTCPeerConnection: Unchecked }, hooks);
  const lies = {
    none: (section) => section,
    otherStream: (section) =>
      section.replaceAll(/(?<=a=ssrc:|a=ssrc-group:FID (\d+ )?)\d+/g, (ssrc) => (ssrc ^ 1) >>> 0),
    noStream: (section) => section.replaceAll(/a=ssrc.*\r\n/g, ""),
    unused: (section) => section.replace("a=sendonly", "a=inactive"),
  };
  const join = async (sdp) => {
    await forwarder.setRemoteDescription({ type: "offer", sdp });
    for (const place of forwarder.getTransceivers().slice(4)) place.direction = "sendonly";
    await forwarder.getTransceivers()[4].sender.replaceTrack(line.stream.getTracks()[0]);
    await forwarder.getTransceivers()[8].sender.replaceTrack(devices.getVideoTracks()[0]);
    await forwarder.setLocalDescription();
    while (!forwarder.localDescription.sdp.includes("a=candidate")) await pause();
    const sections = forwarder.localDescription.sdp.split(/^(?=m=)/m);
    return { answer: sections.map(lies[lie]).join(""), relayUrl: "" };
  };
  const [sound, picture] = [new Audio(), document.createElement("video")];
  try {
    await link.connect(join, 60_000);
    sound.srcObject = new MediaStream([link.sounds[0]]);
    picture.srcObject = new MediaStream([link.track("8")]);
    for (const element of [sound, picture]) element.play().catch(() => {});
    const reports = async (peer, type) => [...(await peer.getStats()).values()].filter((one) => one.type === type);
    for (let turn = 0; turn < 600; turn++) {
      await pause();
      const arrived = await reports(window.peer, "inbound-rtp");
      const [voice, video] = ["audio", "video"].map((kind) => arrived.find((one) => one.kind === kind));
      // A stream that the answer does not name reaches no track, so only its report shows that it is decoded.
      if (voice?.packetsReceived > 100 && video?.packetsReceived > 20)
        return { voice: voice.totalSamplesReceived > 0, picture: picture.videoWidth > 0 };
    }
    throw new Error("nothing arrives from the mock forwarder");
  } finally {
    for (const part of [link, forwarder, context]) part.close();
    for (const track of devices.getTracks()) track.stop();
    worker.terminate();
  }
}

/**
 * Resolves with whether a `voice` is decoded and a `picture` shown. `lie` names a change of the answer. Without
 * `isChecked`, the link takes it as in a normal call.
 */
export const playsPlainFrames = ({ browser }, how) =>
  browser.value(`(${inPage})(${JSON.stringify(how)}, ${JSON.stringify(`(${dropAll})()`)})`);
