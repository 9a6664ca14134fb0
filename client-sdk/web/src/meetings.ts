/** Groups made face to face: people nearby type the same four digits, see each other, and enter one group. */
import { fullJitter, withRetries } from "./backoff.ts";
import { Emitter } from "./emitter.ts";
import { asError, type FolkmootError } from "./errors.ts";
import type { Group } from "./group.ts";
import { groupIdText, userIdText } from "./ids.ts";
import { ENTER_MS, MEETING_ASK_MS, MEETING_MS } from "./limits.ts";
import type { Session } from "./session.ts";

/** The position of a device, such as `coords` of the browser. Nodes do not store it, and send it to no user. */
export interface Place {
  /** Degrees. */
  readonly latitude: number;
  readonly longitude: number;
  /** Metres. */
  readonly accuracy: number;
}

/** Another person in a meeting. */
export interface Attendee {
  /** User id. */
  readonly user: string;
  readonly name: string;
  /** This person has entered the group. */
  readonly entered: boolean;
}

export type MeetingEvents = {
  /** Somebody came, left or entered, or `error` or `over` changed. */
  change: Meeting;
};

/** What a meeting needs of its client. `session` throws while the client is disconnected. */
export interface MeetingHost {
  readonly session: () => Session;
  readonly random: () => number;
  readonly open: (group: string) => Group;
}

/**
 * The people within about 50 metres who typed the same digits. Asks every two seconds who is there, until this user
 * enters or leaves, for at most three minutes.
 */
export class Meeting extends Emitter<MeetingEvents> {
  /** The others, up to 100, in the order in which they came. */
  people: readonly Attendee[] = [];
  /** Number of people, with this user. */
  count = 1;
  /** Why the last question failed. The meeting continues if the error is temporary. */
  error: FolkmootError | undefined;
  /** Whether the meeting has ended for this user: others no longer see them. */
  over = false;
  readonly #host: MeetingHost;
  readonly #where: { readonly digits: string; readonly place: Place };
  readonly #end = Date.now() + MEETING_MS;
  #timer: ReturnType<typeof setTimeout> | undefined;

  private constructor(host: MeetingHost, digits: string, { latitude, longitude, accuracy }: Place) {
    super();
    this.#host = host;
    this.#where = { digits, place: { latitude, longitude, accuracy } };
  }

  /** @internal Use `Folkmoot.meet`. */
  static async begin(host: MeetingHost, digits: string, place: Place): Promise<Meeting> {
    const meeting = new Meeting(host, digits, place);
    await meeting.#ask();
    meeting.#wait(MEETING_ASK_MS);
    return meeting;
  }

  /**
   * Enters the group of these people, and opens it. The first one to enter creates the group and becomes its owner. The
   * others can follow for three minutes.
   */
  async enter(): Promise<Group> {
    const end = Date.now() + ENTER_MS;
    const request = async () => this.#host.session().request({ case: "enterMeeting", value: this.#where }, "groupCreated");
    const { group } = await withRetries(request, (error, failures) => {
      const wait = Math.max(error.retryAfterMs, fullJitter(failures - 1, this.#host.random));
      return error.temporary && Date.now() + wait < end ? wait : undefined;
    });
    this.#stop();
    return this.#host.open(groupIdText(group));
  }

  /** Tells the others at once that this user has gone. */
  leave(): void {
    if (this.over) return;
    this.#stop();
    const leave = async () => this.#host.session().request({ case: "leaveMeeting", value: this.#where }, "ok");
    leave().catch(() => {}); // the user then disappears after ten seconds
  }

  async #ask(): Promise<void> {
    const { people, count } = await this.#host.session().request({ case: "meet", value: this.#where }, "meeting");
    this.people = people.map(({ user, name, entered }) => ({ user: userIdText(user), name, entered }));
    this.count = count;
  }

  #wait(ms: number, failures = 0): void {
    this.#timer = setTimeout(() => void this.#next(failures), ms);
  }

  async #next(failures: number): Promise<void> {
    if (Date.now() >= this.#end) return this.leave();
    try {
      await this.#ask();
      this.error = undefined;
      if (!this.over) this.#wait(MEETING_ASK_MS);
    } catch (thrown) {
      this.error = asError(thrown);
      if (!this.error.temporary) this.over = true;
      else if (!this.over) this.#wait(Math.max(this.error.retryAfterMs, fullJitter(failures, this.#host.random)), failures + 1);
    }
    this.emit("change", this);
  }

  #stop(): void {
    clearTimeout(this.#timer);
    this.over = true;
    this.emit("change", this);
  }
}
