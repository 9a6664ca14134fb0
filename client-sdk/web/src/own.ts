/**
 * What the user keeps for themselves about groups: drafts, deleted messages, private notices, and times without
 * notifications. All devices of the user have it. With a store, it survives a reload.
 */
import { create } from "@bufbuild/protobuf";
import { ChangeFeed } from "./change_feed.ts";
import { asError, Code, LocalCode } from "./errors.ts";
import { UpdateOwnSchema, type OwnStates } from "./gen/folkmoot/v1/own_pb.ts";
import { groupIdBytes, hlcText, sameBytes, selfGroupBytes } from "./ids.ts";
import { DRAFT_PAUSE_MS, LIST_RETRY_MS, OWN_WAIT_MS } from "./limits.ts";
import { isSelfGroup } from "./moderator_notice.ts";
import { both, keptOf, OwnValues, type JoinRefusal, type Kept } from "./own_values.ts";
import type { PushBody, Session } from "./session.ts";
import type { Store } from "./store/store.ts";

const hlc = (text: string): bigint => BigInt(`0x${text}`);

type Changed = (group: string, hidden: boolean, joinRefusal?: boolean) => void;

export class Own {
  /** Resolves when the client has what the store has. */
  readonly restored: Promise<void>;
  /** Resolves when the client knows which messages the user has deleted, or after a short time. */
  readonly known: Promise<void>;
  isKnown = false;
  /** The clock by which mutes and notices end: that of the last session. */
  now: () => number = () => Date.now();
  #store: Store | undefined;
  /** Called with the id of a group, and whether its deleted messages and its `joinRefusal` have changed. */
  readonly #changed: Changed;
  #values = new OwnValues();
  readonly #writing = new Set<string>();
  /** The drafts that the store had before this client, by group. Undefined: only this client has written one. */
  readonly #oldDrafts = new Map<string, string | undefined>();
  #since = hlcText(0n);
  #session: Session | undefined;
  readonly #feed = new ChangeFeed<OwnStates>({ session: () => this.#session, restored: () => this.restored, update: (session) => this.#askAll(session) });
  /** Opens the drafts of encrypted conversations. */
  readonly #open: ((body: PushBody) => Promise<void> | undefined) | undefined;
  #learn!: () => void;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #saved: Promise<void> = Promise.resolve();

  /** `Folkmoot` makes it. */
  constructor(store: Store | undefined, changed: Changed, open?: (body: PushBody) => Promise<void> | undefined) {
    this.#open = open;
    this.#store = store;
    this.#changed = changed;
    this.known = new Promise((resolve) => {
      this.#learn = () => {
        this.isKnown = true;
        resolve();
      };
    });
    if (store === undefined) this.#learn();
    else setTimeout(this.#learn, OWN_WAIT_MS);
    this.restored = this.#restore();
  }

  get(group: string): Kept {
    return this.#values.get(group);
  }

  get joinRefusals(): JoinRefusal[] {
    return [...this.#values.groups.values()].flatMap(({ joinRefusal }) => joinRefusal ?? []);
  }

  draft(group: string): string {
    return this.#values.draft(group);
  }

  /** Keeps what the user is writing. Other devices get it after a pause, and learn at once that it was sent. */
  write(group: string, text: string): void {
    if (this.draft(group) === text) return;
    this.#oldDrafts.set(group, this.#oldDrafts.get(group));
    this.#values.write(group, text);
    this.#changed(group, false);
    void this.#keepDraft(group);
    this.#saveAfter(text === "" ? 0 : DRAFT_PAUSE_MS);
  }

  /** Adds a text to a draft. Resolves when the store has written it. */
  async addToDraft(group: string, text: string): Promise<void> {
    await this.restored;
    this.write(group, both(text, this.draft(group)));
    await this.#store?.keepDraft(group, this.#values.unsaved(group));
  }

  /** Gives the store of another user its drafts back, writes no more to it, and forgets what it had. */
  leaveStore(): void {
    if (!this.#store?.isLocked) for (const [group, text] of this.#oldDrafts) void this.#store?.keepDraft(group, text);
    this.#store = undefined;
    this.#values = new OwnValues();
  }

  /** Takes what the server has. */
  take({ groups }: OwnStates): void {
    this.#take(groups.map(keptOf));
  }

  /** Replaces everything with what the server has. Deleted seqs that it has lost would hide new messages. */
  readAgain(): void {
    this.#feed.isDoubted = true;
    void this.#ask();
  }

  #take(states: readonly [string, Kept][]): void {
    let isNew = false;
    for (const [group, now] of states) {
      const before = this.get(group);
      if (!this.#values.take(group, now)) continue;
      isNew = true;
      void this.#keepDraft(group);
      this.#changed(group, JSON.stringify(before.hidden) !== JSON.stringify(now.hidden), before.joinRefusal?.time !== now.joinRefusal?.time);
    }
    if (isNew) this.#keep();
  }

  /** Takes what the server sent without a request. Returns whether it was for this. */
  push(body: PushBody): boolean {
    const user = this.#session?.welcome.user;
    // The contacts need it too.
    if (body.case === "gap" && user?.length === 16 && sameBytes(body.value.group, selfGroupBytes(user))) void this.#ask();
    if (body.case !== "ownChanged") return false;
    this.take(body.value);
    return true;
  }

  /** Returns what Hello asks for. */
  asking(): { since: bigint } | undefined {
    return this.#feed.helloRequest(hlc(this.#since));
  }

  attach(session: Session): void {
    this.#session = session;
    this.now = () => session.now();
    void this.#ask(session.welcome.own);
  }

  detach(): void {
    this.#session = undefined;
    clearTimeout(this.#timer);
  }

  async #restore(): Promise<void> {
    const [kept, drafts] = await Promise.all([this.#store?.list("own"), this.#store?.drafts()]);
    if (kept !== undefined) {
      const { since, groups } = JSON.parse(kept) as { since: string; groups: [string, Kept][] };
      this.#since = since;
      // An older version has kept only the texts of moderators' notices.
      this.#feed.isDoubted ||= groups.some(([group, { notices }]) => isSelfGroup(group) && notices.length > 0);
      for (const [group, value] of groups) if (this.#values.take(group, value)) this.#changed(group, value.hidden.length > 0, value.joinRefusal !== undefined);
      this.#learn();
    }
    for (const [group, text] of drafts ?? []) {
      this.#oldDrafts.set(group, text);
      this.#values.restore(group, text);
      this.#changed(group, false);
    }
  }

  /** Asks for what has changed, and saves the drafts. `first`: the first page, from Welcome. */
  async #ask(first?: OwnStates): Promise<void> {
    this.#feed.setFirstPage(first);
    await this.#feed.refresh();
    this.#learn();
  }

  async #askAll(session: Session): Promise<void> {
    if (this.#feed.isDoubted) {
      this.#feed.isDoubted = false;
      this.#since = hlcText(0n);
      this.#values.doubt();
    }
    const since = hlc(this.#since);
    const request = (page: Uint8Array) => session.request({ case: "getOwn", value: { since, page } }, "own");
    const latest = await this.#feed.readPages(since, request, async (value, isFromWelcome) => {
      if (isFromWelcome) await this.#open?.({ case: "own", value });
      this.take(value);
    });
    this.#take(this.#values.unconfirmed);
    this.#since = hlcText(latest);
    this.#keep();
    this.#saveAfter(0);
  }

  #saveAfter(ms: number): void {
    clearTimeout(this.#timer);
    if (this.#session !== undefined) this.#timer = setTimeout(() => void this.saveNow(), ms);
  }

  /** Sends the drafts without a pause, if there is a session. */
  saveNow(): Promise<void> {
    // One after the other: the server accepts a draft only from a client that knows the latest one.
    return (this.#saved = this.#saved.then(() => this.#save()));
  }

  async #save(): Promise<void> {
    const session = this.#session;
    for (const group of this.#values.toSave) {
      if (session === undefined || session !== this.#session) return;
      const after = hlc(this.get(group).drafted);
      const value = create(UpdateOwnSchema, { group: groupIdBytes(group), draft: this.#values.sending(group), after });
      try {
        this.take(await session.request({ case: "updateOwn", value }, "own"));
      } catch (thrown) {
        const error = asError(thrown);
        if (error.code === Code.NotFound) {
          this.#values.forget(group); // the user has left the group
          void this.#keepDraft(group);
        } else if (error.code === LocalCode.Encryption) {
          this.#saveAfter(6 * LIST_RETRY_MS); // the drafts of other groups need no keys
          continue;
        } else {
          // A new server supports drafts after some seconds, and an older one never.
          return this.#saveAfter(Math.max(error.retryAfterMs, error.temporary ? LIST_RETRY_MS : 6 * LIST_RETRY_MS));
        }
      }
      // Another device has written something too, or the user has written more.
      if (this.#values.toSave.includes(group)) this.#saveAfter(DRAFT_PAUSE_MS);
    }
  }

  #keep(): void {
    void this.#store?.keepList("own", JSON.stringify({ since: this.#since, groups: [...this.#values.groups] }));
  }

  /** Writes only the latest text: the user types faster than some devices write. */
  async #keepDraft(group: string): Promise<void> {
    if (this.#store === undefined || this.#writing.has(group)) return;
    this.#writing.add(group);
    for (let written: string | undefined | null = null; written !== this.#values.unsaved(group); ) {
      written = this.#values.unsaved(group);
      await this.#store?.keepDraft(group, written);
    }
    this.#writing.delete(group);
  }
}
