/** One WebRTC connection to a forwarder. It is never negotiated again: a new one replaces it. */
import { create, fromBinary, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { type FromForwarder, FromForwarderSchema, ToForwarderSchema } from "../gen/folkmoot/v1/call_channel_pb.ts";
import type { CallSeat } from "../gen/folkmoot/v1/calls_pb.ts";
import { safeAnswer } from "./answer.ts";
import { shortOffer } from "./offer.ts";
import type { Sealer } from "./sealer.ts";
import type { CallOptions, CallSource, CallTracks } from "./types.ts";

/** Number of audio tracks that a connection receives. */
const VOICES = 4;
const PICTURES_MAX = 16;
/** A connection that is interrupted for this long is broken. */
const DISCONNECTED_MS = 3_000;

/**
 * The tracks that a connection sends, with their encodings, in the order of the offer. Together they stay below the 4
 * Mbit/s that a forwarder accepts.
 */
const SOURCES: readonly (readonly [CallSource, "audio" | "video", RTCRtpEncodingParameters[]?])[] = [
  ["microphone", "audio"],
  [
    "camera",
    "video",
    [
      { rid: "l", scaleResolutionDownBy: 4, maxBitrate: 150_000 },
      { rid: "m", scaleResolutionDownBy: 2, maxBitrate: 500_000 },
      { rid: "h", scaleResolutionDownBy: 1, maxBitrate: 1_300_000 },
    ],
  ],
  ["screen", "video", [{ maxBitrate: 1_500_000 }]],
  ["screenSound", "audio"],
];

/** The camera's encoding without simulcast. Viewers of all sizes get it, so it equals the middle layer. */
const ONE_LAYER: RTCRtpEncodingParameters[] = [{ scaleResolutionDownBy: 2, maxBitrate: 500_000 }];
/**
 * Matches the user agents in which an encryption transform breaks simulcast (WebKit's bug 257803): Safari before 17.2,
 * and so every browser on such an iOS.
 */
const BREAKS_SEALED_LAYERS = /\b(?:Version\/|(?:iPhone|CPU) OS )(?:1[56][._]|17[._][01](?!\d))/;

export type ForwarderMessage = NonNullable<MessageInitShape<typeof ToForwarderSchema>["what"]>;

export interface LinkHooks {
  /** Called when the connection is open: audio and video flow, and `sendMessage` works. */
  opened(): void;
  received(what: FromForwarder["what"]): void;
}

export class Link {
  /** Resolves when the connection is broken or closed. */
  readonly closed: Promise<void>;
  readonly #peer: RTCPeerConnection;
  readonly #channel: RTCDataChannel;
  readonly #senders = new Map<CallSource, RTCRtpSender>();
  readonly #receivers: RTCRtpTransceiver[] = [];
  readonly #isSealed: boolean;
  #resolveClosed = (): void => {};
  #isClosed = false;
  #deadline: ReturnType<typeof setTimeout> | undefined;
  #disconnectTimer: ReturnType<typeof setTimeout> | undefined;

  /** Throws if the platform has no WebRTC. With a `sealer`, every frame in either direction passes through it. */
  constructor(options: CallOptions, hooks: LinkHooks, sealer?: Sealer) {
    const Peer = (options.RTCPeerConnection ?? globalThis.RTCPeerConnection) as typeof RTCPeerConnection | undefined;
    if (Peer === undefined) throw new TypeError("calls need WebRTC: pass the option `RTCPeerConnection`");
    this.closed = new Promise((resolve) => {
      this.#resolveClosed = resolve;
    });
    const peer = new Peer({ bundlePolicy: "max-bundle" });
    this.#peer = peer;
    this.#isSealed = sealer !== undefined;
    const attach: Sealer["attach"] = (end, purpose) => {
      try {
        sealer?.attach(end, purpose);
      } catch (error) {
        peer.close();
        throw error;
      }
    };
    const hasOneLayer = this.#isSealed && BREAKS_SEALED_LAYERS.test(globalThis.navigator?.userAgent ?? "");
    for (const [source, kind, layers] of SOURCES) {
      const sendEncodings = source === "camera" && hasOneLayer ? ONE_LAYER : layers;
      const { sender } = peer.addTransceiver(kind, { direction: "sendonly", ...(sendEncodings && { sendEncodings }) });
      attach(sender, source);
      this.#senders.set(source, sender);
    }
    const pictures = Math.min(options.pictures ?? PICTURES_MAX, PICTURES_MAX);
    for (let at = 0; at < VOICES + pictures; at++) {
      const place = peer.addTransceiver(at < VOICES ? "audio" : "video", { direction: "recvonly" });
      attach(place.receiver, at < VOICES ? "voice" : "picture");
      this.#receivers.push(place);
    }
    this.#channel = peer.createDataChannel("call", { negotiated: true, id: 0 });
    this.#channel.binaryType = "arraybuffer";
    this.#channel.addEventListener("open", () => {
      clearTimeout(this.#deadline);
      if (!this.#isClosed) hooks.opened();
    });
    this.#channel.addEventListener("message", ({ data }: MessageEvent<ArrayBuffer>) => {
      if (!this.#isClosed) hooks.received(fromBinary(FromForwarderSchema, new Uint8Array(data)).what);
    });
    this.#channel.addEventListener("close", () => this.close());
    peer.addEventListener("connectionstatechange", () => {
      clearTimeout(this.#disconnectTimer);
      if (peer.connectionState === "failed" || peer.connectionState === "closed") this.close();
      if (peer.connectionState === "disconnected")
        this.#disconnectTimer = setTimeout(() => this.close(), DISCONNECTED_MS);
    });
  }

  /** The tracks in which the voices arrive. */
  get sounds(): MediaStreamTrack[] {
    return this.#receivers.slice(0, VOICES).map(({ receiver }) => receiver.track);
  }

  /** The receiving track with this mid. */
  track(mid: string): MediaStreamTrack | undefined {
    return this.#receivers.find((place) => place.mid === mid)?.receiver.track;
  }

  /**
   * Passes the SDP offer to `join`, and begins to connect to the seat that it returns. The connection closes unless it
   * is open `withinMs` later. `only` restricts the transport to UDP, or to the relay on the HTTPS port.
   */
  async connect(join: (offer: string) => Promise<CallSeat>, withinMs: number, only?: "udp" | "relay"): Promise<void> {
    const peer = this.#peer;
    const offer = await this.#unlessClosed(peer.createOffer());
    if (offer === undefined || this.#isClosed) return;
    const { answer, relayUrl, relayUser, relayPassword } = await join(shortOffer(offer.sdp ?? ""));
    if (this.#isClosed) return;
    const sdp = this.#isSealed ? safeAnswer(offer.sdp ?? "", answer) : answer;
    this.#deadline = setTimeout(() => this.close(), withinMs);
    // ICE gathering begins with the local description, so the relay must be configured before that.
    const hasRelay = relayUrl !== "" && only !== "udp";
    peer.setConfiguration({
      bundlePolicy: "max-bundle",
      iceServers: hasRelay ? [{ urls: relayUrl, username: relayUser, credential: relayPassword }] : [],
      iceTransportPolicy: only === "relay" ? "relay" : "all",
    });
    await this.#unlessClosed(peer.setLocalDescription(offer));
    if (!this.#isClosed) await this.#unlessClosed(peer.setRemoteDescription({ type: "answer", sdp }));
  }

  /**
   * Awaits `step`, or resolves with undefined when the connection closes. The promises of a closed `RTCPeerConnection`
   * never settle.
   */
  #unlessClosed<T>(step: Promise<T>): Promise<T | undefined> {
    return Promise.race([step, this.closed.then(() => undefined)]);
  }

  send(tracks: CallTracks): void {
    if (this.#isClosed) return;
    // Replace the track even if the sender seems to have it already: an earlier change may still be under way.
    for (const [source, sender] of this.#senders) sender.replaceTrack(tracks[source] ?? null).catch(() => this.close());
  }

  /** Sends a message to the forwarder on the data channel. Returns false if the channel is not open. */
  sendMessage(what: ForwarderMessage): boolean {
    if (this.#isClosed || this.#channel.readyState !== "open") return false;
    this.#channel.send(toBinary(ToForwarderSchema, create(ToForwarderSchema, { what })) as Uint8Array<ArrayBuffer>);
    return true;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    clearTimeout(this.#deadline);
    clearTimeout(this.#disconnectTimer);
    this.#peer.close();
    this.#resolveClosed();
  }
}
