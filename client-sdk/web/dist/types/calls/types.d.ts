/** The options and results of calls. These types depend on neither the DOM's types nor Node's. */
/** A `MediaStreamTrack`: that of the browser, or of your WebRTC library. */
export type CallTrack = typeof globalThis extends {
    MediaStreamTrack: {
        prototype: infer Track;
    };
} ? Track : {
    readonly kind: string;
};
/** The kinds of media that a device in a call can send. */
export type CallSource = "microphone" | "camera" | "screen" | "screenSound";
export type CallTracks = {
    readonly [Source in CallSource]?: CallTrack | undefined;
};
export interface CallOptions {
    /** The class to use, such as that of `react-native-webrtc`. Default: that of the browser. */
    readonly RTCPeerConnection?: (new (configuration: never) => unknown) | undefined;
    /** Maximum number of videos that this device receives at once: at most 16, which is the default. Use 8 on phones. */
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
/** One device in a call. A user can be in a call with up to three devices. */
export interface CallPerson {
    readonly seat: bigint;
    /** User id. */
    readonly user: string;
    readonly name: string;
    /** Whether the others receive this device's microphone. `camera` and `screen` say that for its videos. */
    readonly microphone: boolean;
    readonly camera: boolean;
    readonly screen: boolean;
    readonly hand: boolean;
    /** Nothing has arrived from this device for 3 seconds, or nothing yet. */
    readonly reconnecting: boolean;
}
/** A video that the application shows, and therefore wants to receive. */
export interface WantedPicture {
    readonly seat: bigint;
    /** The shared screen instead of the camera. */
    readonly screen: boolean;
    /** The height at which the video is shown, in pixels of the display. */
    readonly height: number;
}
export type CallState = "connecting" | "connected" | "reconnecting" | "ended";
/**
 * Why this device is no longer in a call. `left`: `leave` was called, or the client or page was closed. `over`: the
 * call has ended for everybody. `removed`: by an admin, or the user may no longer take part. `refused`: see
 * `call.error`. `unreachable`: the call never connected over this network. `lost`: the connection broke, and did not
 * return for a minute.
 */
export type CallEnd = "left" | "over" | "removed" | "refused" | "unreachable" | "lost";
