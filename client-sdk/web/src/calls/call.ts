/** This device in a voice or video call. */
import { create } from "@bufbuild/protobuf";
import { fullJitter, Sleeper } from "../backoff.ts";
import type { Folkmoot } from "../client.ts";
import { Emitter } from "../emitter.ts";
import { asError, Code, type FolkmootError } from "../errors.ts";
import {
  CallActionKind,
  type CallPlace,
  type CallView,
  type FromForwarder,
  SeatEnd,
} from "../gen/folkmoot/v1/call_channel_pb.ts";
import { type CallSeat, JoinCallSchema, LeaveCallSchema } from "../gen/folkmoot/v1/calls_pb.ts";
import { groupIdBytes, isEncrypted } from "../ids.ts";
import { Link, type LinkHooks } from "./link.ts";
import { personOf } from "./read.ts";
import { type NewCall, ringInto, startCall } from "./requests.ts";
import { Sealer } from "./sealer.ts";
import type {
  CallEnd,
  CallOptions,
  CallPerson,
  CallSource,
  CallState,
  CallTrack,
  CallTracks,
  JoinOptions,
  WantedPicture,
} from "./types.ts";

/** Timeout for one attempt to connect, counted from the node's answer. */
const CONNECT_MS = 15_000;
/** A call that has never connected makes no further attempt after this time. */
const FIRST_CONNECT_MS = 20_000;
/** A call whose connection has broken makes no further attempt after this time. */
const RECONNECT_MS = 60_000;
/** The backoff between attempts stops growing after this many failures. A user may join 30 times in a minute. */
const BACKOFF_STEPS = 5;
/** Interval at which a connected call records the time, in order to notice that the device has slept. */
const PULSE_MS = 1_000;
/** Time between two attempts to renew the seat (this device's place in the call) with a newer token. */
const RENEW_MS = 5_000;
/** How long the connection stays open after hanging up, so that the leave message can still be sent. */
const GOODBYE_MS = 500;
const ACCESS_DENIED_CODES: readonly number[] = [Code.Forbidden, Code.Banned, Code.NotFound];

export type CallEvents = {
  /** Any field of the call has changed. */
  change: Call;
  /** An admin has turned the microphone off. `send` turns it on again. */
  muted: undefined;
};

/**
 * This device's part in a call. It reconnects by itself when the network changes or a node stops. It also continues
 * while the chat has no session, until a minute after the application's token expires. It never stops your tracks: do
 * that when `state` is `ended`.
 */
export class Call extends Emitter<CallEvents> {
  /** The group's id, as text. */
  readonly group: string;
  /** Seq of the call's message. */
  readonly seq: number;
  /** The conversation is encrypted, so only the devices of its members hear and see the call. */
  readonly isSealed: boolean;
  state: CallState = "connecting";
  end: CallEnd | undefined;
  /** Why a node has refused this device, or why the last attempt to connect has failed. */
  error: FolkmootError | undefined;
  /** The id of this device's seat, as in `people`; 0 until a node has answered. */
  seat = 0n;
  /**
   * At most 100 devices in the call, in the order in which they joined. The list always has this device, and prefers
   * those who send or have raised a hand.
   */
  people: readonly CallPerson[] = [];
  /** Number of devices in the call. */
  seats = 0;
  /** The seats that speak, the loudest first. */
  speaking: readonly bigint[] = [];
  /**
   * False if this device may only listen, because of the user's rights or because 50 others are talking. When it
   * becomes true, your tracks are sent again, unless you have removed them.
   */
  maySend = true;
  isAdmin = false;
  /** Whether a video that you want has been stopped, to leave bandwidth for the voices. */
  lacksBandwidth = false;
  hand = false;
  /** The voices of the others, and the sound of their screens. Play all of them. Each connection has new ones. */
  sounds: readonly CallTrack[] = [];
  readonly #client: Folkmoot;
  readonly #options: JoinOptions;
  readonly #unsubscribes: (() => void)[];
  #tracks: CallTracks;
  #link: Link | undefined;
  #sealer: Sealer | undefined;
  #trackSlots: readonly CallPlace[] = [];
  #pictures: readonly WantedPicture[] | undefined;
  /** Number of times that an admin has muted this seat. */
  #mutes = 0;
  /** When the call was last known to be connected. */
  #connectedAt = Date.now();
  /**
   * When to renew the seat with the token of a new session. A seat ends a minute after the application's token expires.
   */
  #renewAt = Infinity;
  readonly #sleeper = new Sleeper();

  private constructor(client: Folkmoot, group: string, seq: number, options: JoinOptions) {
    super();
    this.group = group;
    this.seq = seq;
    this.isSealed = isEncrypted(group);
    this.#client = client;
    this.#options = options;
    this.#tracks = options.tracks ?? {};
    const leave = (): void => this.leave();
    const pulse = setInterval(() => this.#pulse(), PULSE_MS);
    globalThis.addEventListener?.("pagehide", leave);
    this.#unsubscribes = [
      client.on("state", (state) => state === "closed" && leave()),
      client.on("welcome", () => {
        if (this.state === "connected") this.#renew();
        else this.#renewAt = 0;
        this.#sleeper.wake();
      }),
      () => globalThis.removeEventListener?.("pagehide", leave),
      () => clearInterval(pulse),
    ];
    // Start later, so that the application can add its listeners first.
    queueMicrotask(() => void this.#run());
  }

  /**
   * Starts a call and joins it, or joins the call that is already running in the group. Get the microphone first, so
   * that nobody is rung by a caller who cannot talk. Rejects with the same errors as sending a message. In an encrypted
   * conversation, the name of the error can also be `cannot_seal`, if the browser is too old, or the `access` of the
   * conversation's keys.
   */
  static async start(client: Folkmoot, group: string, options: NewCall & CallOptions = {}): Promise<Call> {
    const seq = await startCall(client, group, options, options.random);
    return new Call(client, group, seq, { ...options, hasAccepted: true });
  }

  /** Joins the call of this message. If that fails, the call ends, and `end` says why. */
  static join(client: Folkmoot, { group, seq }: { group: string; seq: number }, options: JoinOptions = {}): Call {
    return new Call(client, group, seq, options);
  }

  /**
   * Whether an encrypted call sends nothing at the moment, because it is waiting for its first key, or for a new key
   * that a former member does not have.
   */
  get waitsForKey(): boolean {
    return this.isSealed && this.#sealer?.sends !== true;
  }

  /**
   * Returns the video track of a seat's camera or screen, while this device receives it. The same track can later show
   * somebody else.
   */
  picture(seat: bigint, screen = false): CallTrack | undefined {
    return this.#trackSlots
      .filter((place) => place.seat === seat && place.screen === screen)
      .map(({ mid }) => this.#link?.track(mid))
      .find((track) => track?.kind === "video");
  }

  /** Sets the track to send for `source`. Undefined turns the source off, which the others see. */
  send(source: CallSource, track: CallTrack | undefined): void {
    if (this.#tracks[source] === track) return;
    this.#tracks = { ...this.#tracks, [source]: track };
    this.#sendOwnTracks();
  }

  /** Rings at most 50 members into this call, unless they have answered it before. Rejects like `start`. */
  ring(users: readonly string[]): Promise<void> {
    return ringInto(this.#client, this.group, this.seq, users);
  }

  raiseHand(isRaised: boolean): void {
    this.hand = isRaised;
    this.#sendOwnTracks();
    this.emit("change", this);
  }

  /**
   * Sets which videos you show, the most important one first. Other videos are not received. Until you call this, the
   * node chooses.
   */
  want(pictures: readonly WantedPicture[]): void {
    const text = (list: readonly WantedPicture[] | undefined) =>
      list?.map((one) => [one.seat, one.screen, one.height]).join();
    const wanted = pictures.map(({ seat, screen, height }) => ({ seat, screen, height: Math.round(height) }));
    if (text(wanted) === text(this.#pictures)) return;
    this.#pictures = wanted;
    this.#sendPictures();
  }

  /**
   * Turns off the microphone of a seat. Like `remove` and `endForAll`, this is only for admins, works only against
   * lower roles, and needs the state `connected`.
   */
  mute(seat: bigint): void {
    this.#sendAction(CallActionKind.MUTE, seat);
  }

  /** Removes a person with all devices. They cannot return to this call. */
  remove(seat: bigint): void {
    this.#sendAction(CallActionKind.REMOVE, seat);
  }

  endForAll(): void {
    this.#sendAction(CallActionKind.END);
  }

  /** Hangs up. This ends a direct call. A group call ends when its last person leaves. */
  leave(): void {
    this.#giveUp("left");
  }

  #sendAction(kind: CallActionKind, seat = 0n): boolean {
    return this.#link?.sendMessage({ case: "action", value: { kind, seat } }) ?? false;
  }

  #sendOwnTracks(): void {
    if (this.end !== undefined) return;
    const { microphone, camera, screen } = this.#tracks;
    this.#link?.send(this.maySend ? this.#tracks : {});
    const value = { microphone: !!microphone, camera: !!camera, screen: !!screen, hand: this.hand };
    this.#link?.sendMessage({ case: "signals", value });
  }

  #sendPictures(): void {
    if (this.#pictures !== undefined)
      this.#link?.sendMessage({ case: "pictures", value: { pictures: [...this.#pictures] } });
  }

  /**
   * Records that the call is still connected, and renews the seat when that is due. After a long sleep of the device,
   * only a message from the node proves a connection: somebody who opens a laptop after an hour must not return to the
   * old call.
   */
  #pulse(): void {
    if (this.state === "connected" && Date.now() - this.#connectedAt < RECONNECT_MS) this.#connectedAt = Date.now();
    if (this.state === "connected" && Date.now() >= this.#renewAt) this.#renew();
  }

  #renew(): void {
    this.#renewAt = Infinity;
    const value = create(JoinCallSchema, { ...this.#callId(), seat: this.seat, seals: this.isSealed });
    this.#client.request({ case: "joinCall", value }, "callSeat").catch((error: unknown) => {
      if (asError(error).temporary) this.#renewAt = Math.min(this.#renewAt, Date.now() + RENEW_MS);
    });
  }

  async #run(): Promise<void> {
    for (let failures = 0; this.end === undefined; failures++) {
      await this.#attempt();
      if (this.state === "connected") {
        failures = 0;
        this.#trackSlots = [];
        this.speaking = [];
        this.#setState("reconnecting");
      }
      if (this.end !== undefined || this.#endsByError()) return;
      const backoff = fullJitter(Math.min(failures, BACKOFF_STEPS), this.#options.random);
      await this.#sleeper.sleep(Math.min(Math.max(this.error?.retryAfterMs ?? 0, backoff), FIRST_CONNECT_MS));
      const isFirst = this.state === "connecting";
      if (Date.now() - this.#connectedAt < (isFirst ? FIRST_CONNECT_MS : RECONNECT_MS)) continue;
      this.#giveUp(!isFirst ? "lost" : this.error === undefined ? "unreachable" : "refused");
    }
  }

  /** Connects, and resolves when that connection has ended. */
  async #attempt(): Promise<void> {
    this.error = undefined;
    this.#link = undefined;
    try {
      if (this.isSealed) this.#sealer ??= await this.#startSealer();
      if (this.isSealed && this.end !== undefined) return this.#sealer?.close();
      const hooks: LinkHooks = { opened: () => this.#opened(link), received: (what) => this.#onForwarderMessage(what) };
      const link = new Link(this.#options, hooks, this.#sealer);
      this.#link = link;
      await link.connect((offer) => this.#join(offer), CONNECT_MS);
      await link.closed;
    } catch (error) {
      this.error = asError(error);
      this.#link?.close();
    }
  }

  /**
   * Starts the encryption of frames. All connections of the call share one sealer, so that it recognizes replayed
   * frames.
   */
  #startSealer(): Promise<Sealer> {
    return Sealer.start(this.#client, this.group, this.seq, {
      changed: () => this.emit("change", this),
      failed: (error) => {
        this.error = error;
        this.#giveUp(ACCESS_DENIED_CODES.includes(error.code) ? "removed" : "refused");
      },
    });
  }

  /** Ends the call if the last error is final. Returns whether it did. */
  #endsByError(): boolean {
    if (this.error === undefined || this.error.temporary) return false;
    const isShutOut = ACCESS_DENIED_CODES.includes(this.error.code);
    if (this.error.code === Code.TargetNotFound) this.#finish("over");
    else this.#giveUp(isShutOut && this.state === "reconnecting" ? "removed" : "refused");
    return true;
  }

  async #join(offer: string): Promise<CallSeat> {
    this.#renewAt = Infinity;
    const value = create(JoinCallSchema, { ...this.#callId(), offer, seat: this.seat, seals: this.isSealed });
    const given = await this.#client.request({ case: "joinCall", value }, "callSeat");
    if (given.seat !== this.seat) this.#mutes = 0;
    this.seat = given.seat;
    if (this.end !== undefined) this.#freeSeat(); // the user has hung up meanwhile
    return given;
  }

  #callId(): { group: Uint8Array; seq: bigint } {
    return { group: groupIdBytes(this.group), seq: BigInt(this.seq) };
  }

  #opened(link: Link): void {
    // An attempt can outlast a sleep of the device.
    if (Date.now() - this.#connectedAt > RECONNECT_MS + 2 * CONNECT_MS) this.#giveUp("lost");
    if (this.end !== undefined) return;
    this.#connectedAt = Date.now();
    this.sounds = link.sounds;
    this.#sendOwnTracks();
    this.#sendPictures();
    this.#setState("connected");
  }

  #onForwarderMessage(what: FromForwarder["what"]): void {
    if (this.end !== undefined) return;
    this.#connectedAt = Date.now();
    if (what.case === "view") this.#takeView(what.value);
    if (what.case === "places") {
      this.#trackSlots = what.value.places;
      this.speaking = what.value.speaking;
      this.lacksBandwidth = what.value.lacksBandwidth;
    }
    if (what.case !== "end") this.emit("change", this);
    else if (what.value === SeatEnd.CALL_ENDED) this.#finish("over");
    else if (what.value === SeatEnd.REMOVED) this.#finish("removed");
    else this.#link?.close(); // another node forwards the call
  }

  #takeView({ people, seats, maySend, isAdmin, muted }: CallView): void {
    const [isMuted, hasOtherRight] = [muted > this.#mutes, maySend !== this.maySend];
    this.people = people.map(personOf);
    this.seats = seats;
    this.maySend = maySend;
    this.isAdmin = isAdmin;
    this.#mutes = muted;
    if (isMuted) this.#tracks = { ...this.#tracks, microphone: undefined };
    if (isMuted || hasOtherRight) this.#sendOwnTracks();
    if (isMuted) this.emit("muted", undefined);
  }

  /**
   * Leaves the call, and tells the node both on the data channel and by a request. Either may be broken, and only the
   * data channel works while a page closes.
   */
  #giveUp(why: CallEnd): void {
    if (this.end !== undefined) return;
    this.#finish(why, this.#sendAction(CallActionKind.LEAVE));
    if (this.seat !== 0n || this.#options.hasAccepted) this.#freeSeat();
  }

  #freeSeat(): void {
    const value = create(LeaveCallSchema, { ...this.#callId(), seat: this.seat });
    this.#client.request({ case: "leaveCall", value }, "ok").catch(() => {}); // the node frees it after 30 seconds
  }

  #finish(why: CallEnd, hasGoodbye = false): void {
    if (this.end !== undefined) return;
    const link = this.#link;
    link?.send({});
    if (hasGoodbye) setTimeout(() => link?.close(), GOODBYE_MS);
    else link?.close();
    this.#sealer?.close();
    for (const remove of this.#unsubscribes) remove();
    this.end = why;
    this.sounds = [];
    this.#trackSlots = [];
    this.#sleeper.wake();
    this.#setState("ended");
  }

  #setState(state: CallState): void {
    this.state = state;
    this.emit("change", this);
  }
}
