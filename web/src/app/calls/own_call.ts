/** The call that this page is in, with its devices and its sound. It outlasts the components that show it. */
import { Call } from "../../../../client-sdk/web/src/calls/call.ts";
import { readCallSummary } from "../../../../client-sdk/web/src/calls/read.ts";
import type { Chat } from "../chat.ts";
import { canBlockStop } from "../group/muted.ts";
import { PHONE, TOUCH } from "../hooks.ts";
import { type AudioUse, announce, onAudioUse } from "../media/audio_focus.ts";
import { retract, tell } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";
import { type CallSummary, Code, Emitter, FolkmootError, type Group, isDirect } from "../sdk.ts";
import { Devices } from "./devices.ts";
import { Speakers } from "./speakers.ts";
import { holdCallLock } from "./tabs.ts";
import { words } from "./texts.ts";
import { playRinging, playSignal } from "./tones.ts";

/** The options with which this page starts or joins a call. */
export interface Plan {
  readonly group: string;
  /** The seq of the call to join. Without it, a new call starts. */
  readonly seq?: number | undefined;
  readonly camera: boolean;
  readonly ring?: readonly string[] | undefined;
  /** If the user has accepted a ring: whether that was in time. */
  readonly accepted?: Promise<boolean> | undefined;
  readonly isMuted?: boolean | undefined;
  readonly isSilent?: boolean | undefined;
  /** The devices from the preview, as the user has set them there. The call closes them. */
  readonly devices?: Devices | undefined;
}

/** The size of the call's view. `half` leaves room for the conversation, except on phones. */
export type Size = "bar" | "half" | "full";

/** How long the devices of others ring. */
const RING_MS = 45_000;
/** Maximum number of seats at which a tone announces that somebody has joined. */
const TONE_SEATS_MOST = 10;
/** Error codes that, between two people, can mean that the peer has blocked the user, which the user must not learn. */
const BLOCK_CODES: readonly number[] = [Code.Muted, Code.Forbidden, Code.Banned];

/**
 * Keeps the screen on until `until` aborts. Requests the wake lock repeatedly, because browsers release it whenever the
 * page is hidden.
 */
function keepScreenOn(until: AbortSignal): void {
  const ask = async (): Promise<void> => {
    // The browser may refuse, for example when the battery is low.
    const lock = document.hidden ? undefined : await navigator.wakeLock?.request("screen").catch(() => undefined);
    if (until.aborted) await lock?.release();
    else until.addEventListener("abort", () => void lock?.release());
  };
  void ask();
  document.addEventListener("visibilitychange", () => void ask(), { signal: until });
}

function explainFailure(error: unknown, group: Group): string {
  if (!(error instanceof FolkmootError)) return t.somethingFailed(reason(error));
  const w = words();
  if (error.code === Code.SlowMode) return w.mustWait(Math.ceil(error.retryAfterMs / 60_000));
  if (error.code === Code.GroupFull) return w.full;
  const notSealed: Record<string, string> = w.notSealed;
  const isShutOut = canBlockStop(group) && BLOCK_CODES.includes(error.code);
  return notSealed[error.name] ?? (isShutOut ? w.cannotCall : t.somethingFailed(reason(error)));
}

export class OwnCall extends Emitter<{ change: undefined; ended: undefined }> {
  readonly group: Group;
  readonly isDirect: boolean;
  readonly devices: Devices;
  /** Maximum number of video streams to receive from others. */
  readonly pictures = matchMedia(`${PHONE}, ${TOUCH}`).matches ? 8 : 16;
  /** Undefined until the call has begun at the server. */
  call: Call | undefined;
  size: Size = "half";
  isSilent: boolean;
  /** Since when the user can talk to somebody, in milliseconds since 1970. */
  since: number | undefined;
  isOver = false;
  readonly #chat: Chat;
  readonly #isCaller: boolean;
  readonly #speakers = new Speakers(() => this.setSilent(true));
  readonly #listeners: (() => void)[];
  readonly #hungUp = new AbortController();
  /** For each user whom this page rings, the time when the ringing ends. */
  readonly #rung = new Map<string, number>();
  #seats = 0;
  /** This device and somebody else were connected at the same time. */
  #hasMet = false;
  #isMutedToRecord = false;
  #maySend = true;
  #lacksMicrophone = false;
  #endRinging: (() => void) | undefined;

  constructor(chat: Chat, plan: Plan) {
    super();
    this.#chat = chat;
    this.#isCaller = plan.seq === undefined;
    this.group = chat.open(plan.group);
    this.isDirect = isDirect(plan.group);
    this.isSilent = plan.isSilent ?? false;
    this.devices = plan.devices ?? new Devices();
    this.#listeners = [
      this.devices.on("change", () => this.#follow()),
      this.group.view.on("change", () => this.#follow()),
      chat.client.on("state", (state) => state === "closed" && this.hangUp()),
      onAudioUse((use) => this.#yieldMicrophone(use)),
    ];
    announce({ kind: "call", group: plan.group });
    holdCallLock(this.#hungUp.signal);
    keepScreenOn(this.#hungUp.signal);
    // Asks before unloading: a reload hangs up, and a direct call cannot be rejoined.
    const askFirst = (event: Event): void => void (this.isDirect && event.preventDefault());
    addEventListener("beforeunload", askFirst, { signal: this.#hungUp.signal });
    for (const text of Object.values(words().microphoneProblem)) retract(text);
    this.#begin(plan).catch((error: unknown) => {
      if (!this.isOver) tell(explainFailure(error, this.group));
      this.hangUp();
    });
  }

  /** The other person of a direct call has not answered yet. */
  get isRinging(): boolean {
    const isAnswered = this.#summary?.answeredAt || this.call?.people.some(({ user }) => user !== this.#chat.me);
    return this.isDirect && this.#isCaller && this.call !== undefined && this.since === undefined && !isAnswered;
  }

  /** The users whom this page is ringing, and who have not joined yet. */
  get rung(): string[] {
    return [...this.#rung].filter(([, until]) => until > Date.now()).map(([user]) => user);
  }

  get #summary(): CallSummary | undefined {
    return this.call && this.group.view.get(this.call.seq)?.call;
  }

  setSize(size: Size): void {
    this.size = size;
    this.emit("change", undefined);
  }

  setSilent(isSilent: boolean): void {
    this.isSilent = isSilent;
    this.#follow();
  }

  ring(users: readonly string[]): void {
    this.call?.ring(users).then(
      () => this.#trackRinging(users),
      (error: unknown) => tell(explainFailure(error, this.group)),
    );
  }

  hangUp(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.#hungUp.abort();
    for (const remove of this.#listeners) remove();
    this.call?.leave();
    this.#endRinging?.();
    if (this.since !== undefined) playSignal("ended");
    this.#speakers.play([], "");
    this.devices.close();
    this.emit("ended", undefined);
  }

  async #begin({ group, seq, camera, ring, accepted, isMuted = false, devices: previewed }: Plan): Promise<void> {
    const { devices } = this;
    const { client } = this.#chat;
    const hasAccepted = accepted !== undefined;
    if (hasAccepted && !(await accepted)) {
      tell(words().tooLate);
      return this.hangUp();
    }
    // The caller must not wait for somebody who has accepted, and hung up at once.
    if (this.isOver && seq !== undefined) return Call.join(client, { group, seq }, { hasAccepted }).leave();
    if (previewed === undefined) {
      devices.isMuted = isMuted;
      const asked = devices.turnOn("microphone");
      if (camera) void devices.turnOn("camera");
      // A user who joins an existing call can listen while the browser asks for permission.
      if (seq === undefined) await asked;
    }
    if (this.isOver) return;
    if (seq === undefined && devices.problems.microphone !== undefined) {
      tell(words().microphoneProblem[devices.problems.microphone], undefined, t.close);
      return this.hangUp();
    }
    const options = { pictures: this.pictures, camera, ring, hasAccepted, signal: this.#hungUp.signal };
    const call =
      seq === undefined ? await Call.start(client, group, options) : Call.join(client, { group, seq }, options);
    if (this.isOver) return call.leave();
    this.call = call;
    this.#listeners.push(
      call.on("change", () => this.#follow()),
      call.on("muted", () => {
        this.#isMutedToRecord = false;
        devices.setMuted(true);
        tell(words().mutedByAdmin);
      }),
    );
    this.#trackRinging(seq === undefined ? (ring ?? []) : []);
  }

  #trackRinging(users: readonly string[]): void {
    for (const user of users) this.#rung.set(user, Date.now() + RING_MS);
    setTimeout(() => this.#follow(), RING_MS + 100);
    this.#follow();
  }

  /**
   * Hangs up or mutes when something else, in any tab, needs the microphone, which serves one purpose at a time. A
   * second tab in the same call counts as a second device.
   */
  #yieldMicrophone(use: AudioUse): void {
    if (use.kind === "call" && use.group !== this.group.id) {
      tell(words().otherTab);
      this.hangUp();
    } else if (use.kind === "recording" && !this.devices.isMuted) {
      this.devices.setMuted(true);
      this.#isMutedToRecord = true;
      tell(words().mutedToRecord);
    } else if (use.kind === "recorded" && this.#isMutedToRecord) this.devices.setMuted(false);
  }

  #followPeople({ people, seats, state }: Call): void {
    for (const { user } of people) this.#rung.delete(user);
    const others = people.filter(({ user, reconnecting }) => user !== this.#chat.me && !reconnecting);
    this.#hasMet ||= state === "connected" && others.length > 0;
    if (this.#seats > 0 && seats > this.#seats && seats <= TONE_SEATS_MOST && !this.isSilent) playSignal("joined");
    this.#seats = seats;
  }

  /** Passes each change on: from the devices to the call, and from the call to the speakers. */
  #follow(): void {
    const { call, devices } = this;
    if (this.isOver) return;
    // The call's summary in the group shows the end even while the call's own connection is down.
    if (call !== undefined && (call.end !== undefined || this.#summary?.endedAt)) {
      void this.#explainEnd(call).then((text) => text !== undefined && tell(text));
      this.hangUp();
      return;
    }
    if (call !== undefined) this.#followPeople(call);
    // Once the user has unmuted the microphone, the end of a recording no longer changes it.
    if (!devices.isMuted) this.#isMutedToRecord = false;
    if (call !== undefined && call.maySend !== this.#maySend) {
      this.#maySend = call.maySend;
      if (!call.maySend) this.#stopSending();
    }
    if (devices.problems.microphone === "missing") this.#lacksMicrophone = true;
    else if (this.#lacksMicrophone && devices.tracks.microphone !== undefined) {
      this.#lacksMicrophone = false;
      if (devices.isMuted) tell(words().microphoneBack);
    }
    call?.send("microphone", devices.isMuted ? undefined : devices.tracks.microphone);
    for (const source of ["camera", "screen", "screenSound"] as const) call?.send(source, devices.tracks[source]);
    this.#speakers.play(this.isSilent ? [] : (call?.sounds ?? []), devices.chosen("speaker"));
    if (this.isRinging) this.#endRinging ??= playRinging();
    else this.#endRinging?.();
    if (call?.state === "connected" && !this.isRinging) this.since ??= Date.now();
    this.emit("change", undefined);
  }

  /**
   * Turns off microphone, camera and screen. Otherwise the others would hear and see the user again, without a click,
   * when the right to send returns.
   */
  #stopSending(): void {
    this.#isMutedToRecord = false;
    this.devices.setMuted(true);
    this.devices.turnOff("camera");
    this.devices.stopSharing();
  }

  async #explainEnd({ end = "over", error, group, seq }: Call): Promise<string | undefined> {
    const w = words();
    if (end === "left") return undefined;
    if (end === "refused") return explainFailure(error, this.group);
    // Nobody removes anybody from a direct call, but a block ends it.
    if (end === "removed" && this.isDirect) return w.over;
    if (end !== "over") return w[end];
    if (!this.isRinging) return this.isDirect && !this.#hasMet ? w.notConnected : w.over;
    const known = this.#summary;
    const summary = known?.endedAt ? known : await readCallSummary(this.#chat.client, group, seq).catch(() => known);
    playSignal(summary?.busy ? "busy" : "ended");
    return summary?.busy ? w.busy : summary?.declined ? w.declined : w.noAnswer;
  }
}
