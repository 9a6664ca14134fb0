/** The microphone, the camera and the screen of this device, while a call or its preview uses them. */
import { LocalValues } from "../local_values.ts";
import { Emitter } from "../sdk.ts";

export type Input = "microphone" | "camera";
export type Kind = Input | "speaker";
export type Problem = "refused" | "missing" | "busy";

const KINDS = { microphone: "audioinput", camera: "videoinput", speaker: "audiooutput" } as const;
const MICROPHONE_CONSTRAINTS = { echoCancellation: true, noiseSuppression: true, autoGainControl: true };
const CAMERA_CONSTRAINTS = {
  width: { ideal: 1280 },
  height: { ideal: 720 },
  frameRate: { ideal: 24 },
  facingMode: "user",
};
/** Constraints for screen sharing. System audio is excluded, because it would contain the voices of the call. */
const SCREEN_CONSTRAINTS = {
  video: { height: { max: 1440 }, frameRate: { max: 15 } },
  audio: true,
  systemAudio: "exclude",
};

export const canShareScreen = (): boolean => navigator.mediaDevices?.getDisplayMedia !== undefined;
export const canChooseSpeaker = (): boolean => "setSinkId" in HTMLMediaElement.prototype;

function problemOf(error: unknown): Problem {
  const { name } = error as Error;
  if (name === "NotFoundError" || name === "OverconstrainedError") return "missing";
  // Pages without TLS have no `mediaDevices`.
  return name === "NotReadableError" || name === "AbortError" ? "busy" : "refused";
}

/** Opens the device with this id, or else the default device. */
async function open(input: Input, id: string): Promise<MediaStreamTrack | undefined> {
  const wanted = {
    ...(input === "camera" ? CAMERA_CONSTRAINTS : MICROPHONE_CONSTRAINTS),
    ...(id !== "" && { deviceId: { exact: id } }),
  };
  try {
    return (
      await navigator.mediaDevices.getUserMedia({ [input === "camera" ? "video" : "audio"]: wanted })
    ).getTracks()[0];
  } catch (error) {
    // No fallback if the chosen camera is only busy: the user does not expect the picture of another camera.
    const isChosenCamera = input === "camera" && problemOf(error) === "busy";
    if (id === "" || isChosenCamera || problemOf(error) === "refused") throw error;
    return open(input, "");
  }
}

export class Devices extends Emitter<{ change: undefined }> {
  readonly tracks: { [Source in Input | "screen" | "screenSound"]?: MediaStreamTrack | undefined } = {};
  readonly problems: { [Source in Input]?: Problem | undefined } = {};
  /** Whether the microphone is muted. It stays open meanwhile, so that the first word after unmuting is not lost. */
  isMuted = false;
  #all: readonly MediaDeviceInfo[] = [];
  readonly #choices = new LocalValues<{ id?: string | undefined }>("folkmoot call devices");
  /** The latest request for each input; undefined while it is off. The answers to earlier ones are dropped. */
  readonly #requests: { [Source in Input]?: object | undefined } = {};
  readonly #closed = new AbortController();

  constructor() {
    super();
    const { signal } = this.#closed;
    navigator.mediaDevices?.addEventListener("devicechange", () => void this.#followPlugs(), { signal });
    // After a phone call, Safari's microphone is "live" and silent.
    const returned = (): void => void (!document.hidden && this.tracks.microphone?.muted && this.turnOn("microphone"));
    document.addEventListener("visibilitychange", returned, { signal });
  }

  /** Lists the devices of one kind. Browsers reveal them only after the user has granted a permission. */
  list(kind: Kind): MediaDeviceInfo[] {
    return this.#all.filter((one) => one.kind === KINDS[kind] && one.deviceId !== "" && one.deviceId !== "default");
  }

  /** The id of the device that the user has chosen, if it is plugged in; otherwise empty. */
  chosen(kind: Kind): string {
    const { id = "" } = this.#choices.get(kind) ?? {};
    return this.list(kind).some(({ deviceId }) => deviceId === id) ? id : "";
  }

  choose(kind: Kind, id: string): void {
    this.#choices.update(kind, { id: id || undefined });
    if (kind === "microphone" || (kind === "camera" && this.isOn(kind))) void this.turnOn(kind);
    this.#emitChange();
  }

  /** Whether an input is on. Also true while the browser is asking the user for permission. */
  isOn(input: Input): boolean {
    return this.#requests[input] !== undefined && this.problems[input] === undefined;
  }

  /** Opens an input. Resolves when `tracks` or `problems` has the result. */
  async turnOn(input: Input): Promise<void> {
    if (this.#closed.signal.aborted) return;
    const request = {};
    this.#requests[input] = request;
    this.problems[input] = undefined;
    this.#stop(input); // phones open only one camera at a time
    this.#emitChange();
    try {
      const track = await open(input, this.#choices.get(input)?.id ?? "");
      if (this.#requests[input] !== request) return track?.stop();
      this.tracks[input] = track;
      track?.addEventListener("ended", () => this.#lose(input));
    } catch (error) {
      if (this.#requests[input] !== request) return;
      this.problems[input] = problemOf(error);
      // The microphone's button now shows "off", so a microphone that is plugged in later must not send without a
      // click.
      if (input === "microphone") this.isMuted = true;
    }
    await this.#readList();
  }

  turnOff(input: Input): void {
    this.#requests[input] = undefined;
    this.problems[input] = undefined;
    this.#stop(input);
    this.#emitChange();
  }

  /** Mutes or unmutes. Unmuting also retries a microphone that has failed. */
  setMuted(isMuted: boolean): void {
    this.isMuted = isMuted;
    if (!isMuted && !this.isOn("microphone")) void this.turnOn("microphone");
    this.#emitChange();
  }

  /** Starts sharing the screen. Rejects if the operating system refuses, but not if the user does. */
  async shareScreen(): Promise<void> {
    const stream = await navigator.mediaDevices.getDisplayMedia(SCREEN_CONSTRAINTS).catch((error: Error) => {
      if (error.name !== "NotAllowedError" || error.message.includes("system")) throw error;
    });
    if (!stream) return;
    this.stopSharing();
    [this.tracks.screen] = stream.getVideoTracks();
    [this.tracks.screenSound] = stream.getAudioTracks();
    if (this.tracks.screen !== undefined) this.tracks.screen.contentHint = "detail";
    this.tracks.screen?.addEventListener("ended", () => this.stopSharing());
    if (this.#closed.signal.aborted) this.stopSharing();
    this.#emitChange();
  }

  stopSharing(): void {
    this.#stop("screen");
    this.#stop("screenSound");
    this.#emitChange();
  }

  close(): void {
    this.#closed.abort();
    this.turnOff("microphone");
    this.turnOff("camera");
    this.stopSharing();
  }

  #stop(source: keyof Devices["tracks"]): void {
    this.tracks[source]?.stop();
    this.tracks[source] = undefined;
  }

  /**
   * Handles a lost device. Another microphone takes over, but not another camera, which may show what the user does not
   * want to show.
   */
  #lose(input: Input): void {
    if (input === "microphone") void this.turnOn(input);
    else this.turnOff(input);
  }

  /** Switches to a newly plugged-in microphone if it is the chosen one, the system's default, or the only one. */
  async #followPlugs(): Promise<void> {
    const wanted = (): string | undefined =>
      this.chosen("microphone") || this.#all.find(({ kind }) => kind === KINDS.microphone)?.groupId;
    const before = wanted();
    await this.#readList();
    const mayRetry = this.#requests.microphone !== undefined && this.problems.microphone !== "refused";
    if (mayRetry && (wanted() !== before || this.problems.microphone === "missing")) await this.turnOn("microphone");
  }

  async #readList(): Promise<void> {
    this.#emitChange();
    this.#all = (await navigator.mediaDevices?.enumerateDevices().catch(() => undefined)) ?? [];
    this.#emitChange();
  }

  #emitChange(): void {
    this.emit("change", undefined);
  }
}
