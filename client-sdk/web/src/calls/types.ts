/** What calls take and report. These types need neither those of the DOM nor those of Node. */

/** A `MediaStreamTrack`: that of the browser, or of your WebRTC library. */
export type CallTrack = typeof globalThis extends { MediaStreamTrack: { prototype: infer Track } }
  ? Track
  : { readonly kind: string };

/** What a seat can send. */
export type CallSource = "microphone" | "camera" | "screen" | "screenSound";
export type CallTracks = { readonly [Source in CallSource]?: CallTrack | undefined };

/** @internal The key of a sealed call. */
export interface CallKey {
  /** Of the group key. */
  readonly number: number;
  readonly baseKey: Uint8Array;
  /** False: it only opens frames, because a former member has it. */
  readonly sends: boolean;
}

export interface CallOptions {
  /** The class to use, such as that of `react-native-webrtc`. Default: that of the browser. */
  readonly RTCPeerConnection?: (new (configuration: never) => unknown) | undefined;
  /** How many pictures of others can arrive at once: at most 16, which is the default. Take 8 on phones. */
  readonly pictures?: number | undefined;
  /** What to send from the start. `call.send` changes it. */
  readonly tracks?: CallTracks | undefined;
  /** Returns random numbers in [0, 1) for the time between retries. For tests. */
  readonly random?: (() => number) | undefined;
}

export interface JoinOptions extends CallOptions {
  /** This device has accepted the ring. If it gives up before it has a seat, a direct call ends at once. */
  readonly hasAccepted?: boolean | undefined;
}

/** One device in a call. A user can be in it with three. */
export interface CallPerson {
  readonly seat: bigint;
  /** User id. */
  readonly user: string;
  readonly name: string;
  /** These three: the others get it. */
  readonly microphone: boolean;
  readonly camera: boolean;
  readonly screen: boolean;
  readonly hand: boolean;
  /** Nothing has arrived from this device for 3 seconds, or nothing yet. */
  readonly reconnecting: boolean;
}

/** A picture that the application shows. */
export interface WantedPicture {
  readonly seat: bigint;
  /** The shared screen instead of the camera. */
  readonly screen: boolean;
  /** In pixels of the display. */
  readonly height: number;
}

export type CallState = "connecting" | "connected" | "reconnecting" | "ended";

/**
 * Why this device is no longer in a call. `left`: by `leave`, or with its client or page. `over`: the call has ended for
 * everybody. `removed`: by an admin, or the user may no longer take part. `refused`: see `call.error`. `unreachable`: no
 * sound or picture has ever passed this network. `lost`: the connection broke, and did not return for a minute.
 */
export type CallEnd = "left" | "over" | "removed" | "refused" | "unreachable" | "lost";
