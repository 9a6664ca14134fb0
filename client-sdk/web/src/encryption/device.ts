/**
 * Keeps this device's keys in step with the user's rows at the node, and tracks what the device knows of other users'
 * keys.
 */
import { create } from "@bufbuild/protobuf";
import type { About, Listed, Rows, Status, Write } from "../../wasm/keys.ts";
import { withRetries } from "../backoff.ts";
import { asError, Code, encryptionError, FolkmootError, LocalCode } from "../errors.ts";
import { GetDevicesSchema, type OwnKeys, SetDevicesSchema } from "../gen/folkmoot/v1/keys_pb.ts";
import { hlcMillis, sameBytes, userIdBytes, userIdText } from "../ids.ts";
import type { Session } from "../session.ts";
import { ifRefused } from "./core.ts";
import { linkTag, takeHandover } from "./handover.ts";
import { ask, type Context, needSession } from "./host.ts";
import { backOff, backOffMs } from "./timers.ts";
import type { EncryptionState, KeyDevice } from "./types.ts";

const KEYS_RECORD = "device";
const NOTES_RECORD = "device.notes";
/** Maximum number of attempts to write the user's list of devices. Another device may write first. */
const WRITE_TRIES = 8;
/** Maximum number of devices of one user. The WebAssembly module and the servers have the same limit. */
const DEVICES_MAX = 10;
const USERS_AT_ONCE = 200;

/** What this device stores beside its keys, as JSON. 64-bit numbers are decimal strings. */
interface Notes {
  readonly user: string;
  readonly device: string;
  readonly newDevices: readonly string[];
  readonly isRecoveryKeyUnsaved: boolean;
  /**
   * Whether the stored keys have ever been the user's valid keys. If so and they are locked now, the user has replaced
   * them.
   */
  readonly wasReady: boolean;
  /** The tag of this device's link request that is waiting for approval. */
  readonly linkTag: string | undefined;
}

/** Encrypted data for a new device, sent with the write that adds it to the user's devices. */
interface Handover {
  readonly device: bigint;
  readonly sealed: Uint8Array;
}

export interface WriteInput {
  readonly own: Uint8Array;
  readonly rows: Rows;
  readonly about: About;
}

export const noKeys = (): FolkmootError =>
  encryptionError("no_keys", "this device has no keys: set them up, link it, or enter the recovery key", true);

const rowsOf = ({ devices, ownKeys }: OwnKeys): Rows => ({ signed: devices?.signed ?? new Uint8Array(), ownKeys });

export class Device {
  state: EncryptionState = "loading";
  problem: FolkmootError | undefined;
  notes: Partial<Notes> = {};
  /** When this device made the link request that is waiting for approval, as a `performance.now()`. */
  linkAskedAt: number | undefined;
  readonly #context: Context;
  readonly #changed: (before: EncryptionState) => void;
  /** This device's keys, as last read from or written to the vault. */
  #own: Uint8Array | undefined;
  #status: Status | undefined;
  #latestRows: OwnKeys | undefined;
  #loading: Promise<void> | undefined;
  #refreshed: { readonly session: Session; readonly done: Promise<unknown> } | undefined;
  #isTiedToSession = false;
  /**
   * Whether the rows in Welcome are still current: since the last Hello, this device has neither read nor written the
   * rows, and has heard of no change.
   */
  #isWelcomeCurrent = false;

  constructor(context: Context, changed: (before: EncryptionState) => void) {
    this.#context = context;
    this.#changed = changed;
    const { keys, store } = context.host.options;
    if (keys === undefined) store?.holdSecret(KEYS_RECORD, () => this.#own);
  }

  /** The user's id. It is also known without a connection, once the device has had keys. */
  get user(): Uint8Array {
    return this.#context.host.session()?.welcome.user ?? userIdBytes(this.notes.user ?? "");
  }

  /** An opaque version of the user's list of devices. When it changes, each conversation needs a new key. */
  get generation(): string {
    return `${this.#status?.generation}`;
  }

  /** The number of the present history key. */
  get history(): number {
    return this.#status?.history ?? 0;
  }

  get devices(): KeyDevice[] {
    return (this.#status?.devices ?? []).map(({ device: id, name, renewedMs }) => ({
      id,
      name,
      isThis: id === this.#context.host.device(),
      isNew: this.notes.newDevices?.includes(`${id}`) ?? false,
      session: this.#latestRows?.devices?.devices.find(({ device }) => device === id)?.session || undefined,
      renewedAt: renewedMs,
    }));
  }

  /**
   * Whether the user has the maximum number of other devices. This uses the node's list, because a device without keys
   * cannot open the signed list.
   */
  get isFull(): boolean {
    const listed = this.#latestRows?.devices?.devices ?? [];
    return listed.filter(({ device }) => device !== this.#context.host.device()).length >= DEVICES_MAX;
  }

  get about(): About {
    const { deviceName, client } = this.#context.host.options;
    return {
      name: deviceName ?? client ?? "folkmoot-web",
      session: 0n,
      nowMs: hlcMillis(needSession(this.#context).stamp),
    };
  }

  async storedId(): Promise<bigint | undefined> {
    const { device } = await this.#context.vault.getJson<Notes>(NOTES_RECORD);
    return device === undefined ? undefined : BigInt(device);
  }

  /** Reads the stored keys, once. It needs no connection. */
  load(): Promise<void> {
    this.#loading ??= this.#recordingProblem(() => this.#context.vault.alone(KEYS_RECORD, () => this.#load())).catch(
      (error) => {
        this.#loading = undefined;
        throw error;
      },
    );
    return this.#loading;
  }

  /** Returns this device's keys, for a call that does not change them. Rejects with `no_keys` if it has none. */
  async own(): Promise<Uint8Array> {
    await this.load();
    if (this.state === "loading") await this.refreshOnce();
    if (this.state !== "ready" || this.#own === undefined) throw noKeys();
    return this.#own;
  }

  /** Runs a call that may change the keys, and stores them before it returns. */
  async change<T extends { readonly own: Uint8Array }>(call: (own: Uint8Array) => Promise<T>): Promise<T> {
    const { vault } = this.#context;
    await this.load();
    return vault.alone(KEYS_RECORD, async () => {
      const stored = await vault.get(KEYS_RECORD);
      const result = await call(stored ?? this.#own ?? (await this.#create()));
      if (stored === undefined || !sameBytes(stored, result.own)) await vault.set(KEYS_RECORD, result.own);
      this.#own = result.own;
      return result;
    });
  }

  async requestLink(): Promise<string> {
    await this.refreshOnce();
    const { value } = await this.change((own) => this.#context.core.call("linkRequest", { own, about: this.about }));
    await this.note(() => ({ linkTag: linkTag(value) }));
    this.linkAskedAt = performance.now();
    this.#changed(this.state);
    return value;
  }

  /** Changes the stored `Notes` under their lock. */
  async note(change: (notes: Partial<Notes>) => Partial<Notes>): Promise<void> {
    const { vault } = this.#context;
    await vault.alone(NOTES_RECORD, async () => {
      const stored = await vault.getJson<Notes>(NOTES_RECORD);
      const notes = { ...stored, ...change(stored) };
      if (JSON.stringify(notes) !== JSON.stringify(stored)) await vault.setJson(NOTES_RECORD, notes);
      this.notes = notes;
    });
  }

  /** Notes that a Hello is asking for the rows, so that those in its Welcome count as current. */
  asking(): void {
    this.#isWelcomeCurrent = true;
  }

  /** Compares the keys with the rows in Welcome. It does so at once, before a tab that shares the session can get newer ones. */
  attach(): void {
    const session = this.#context.host.session();
    const keys = session?.welcome.keys;
    if (session === undefined || keys === undefined) return;
    // While this waits for the lock, a new session may begin, whose rows are newer.
    const done = this.#withRows(() => this.#readRows(this.#context.host.session() === session ? keys : undefined));
    done.catch(() => {}); // `refreshOnce` reports it
    this.#refreshed = { session, done };
  }

  /** Compares the keys with the node's rows. */
  refresh(): Promise<Rows> {
    return this.#withRows(async () => rowsOf(await this.#readRows()));
  }

  /** Like `refresh`, but does nothing if this session has already compared the keys since the rows last changed. */
  async refreshOnce(): Promise<void> {
    const session = needSession(this.#context);
    if (this.#refreshed?.session !== session) this.#refreshed = { session, done: this.refresh() };
    await this.#refreshed.done.catch((error) => {
      this.invalidate();
      throw error;
    });
  }

  /** Makes the next `refreshOnce` ask the node, because the rows may have changed. */
  invalidate(): void {
    this.#refreshed = undefined;
    this.#isWelcomeCurrent = false;
  }

  /** Changes the user's list of devices. `make` builds the write, and runs again if another device wrote first. */
  write<T extends { readonly write: Write; readonly own?: Uint8Array; readonly handover?: Handover }>(
    make: (input: WriteInput) => Promise<T>,
    replacesAll = false,
  ): Promise<T> {
    return this.#withRows(async () => {
      const current = await this.#readRows().catch((error) => {
        if (!replacesAll || asError(error).name !== "unknown_format") throw error;
        return ask(this.#context, { case: "getOwnKeys", value: {} }, "ownKeys");
      });
      const made = await this.change(async (own) => ({
        own,
        ...(await make({ own, rows: rowsOf(current), about: this.about })),
      }));
      await this.#applyRows(await this.#writeRows(made.write, current, made.handover));
      return made;
    });
  }

  /** Fetches each user's signed list of devices. Rejects unless the node answers for all users. */
  async lists(users: readonly Uint8Array[]): Promise<Listed[]> {
    const me = needSession(this.#context).welcome.user;
    let missing = users.filter((user) => !sameBytes(user, me));
    const lists: Listed[] = missing.length < users.length ? [{ user: me, signed: (await this.refresh()).signed }] : [];
    while (missing.length > 0) {
      const value = create(GetDevicesSchema, { users: missing.slice(0, USERS_AT_ONCE) });
      const answer = await ask(this.#context, { case: "getDevices", value }, "devices");
      const found = answer.users.filter(({ user }) => missing.some((one) => sameBytes(one, user)));
      if (found.length === 0) throw FolkmootError.of(Code.Unavailable);
      for (const { user, value } of found) lists.push({ user, signed: value?.signed ?? new Uint8Array() });
      missing = missing.filter((one) => !found.some(({ user }) => sameBytes(one, user)));
    }
    return lists;
  }

  /**
   * Fetches and records the current keys of a user. Returns whether the user has keys, and so can join an encrypted
   * conversation.
   */
  async fetchKeysOf(user: Uint8Array): Promise<boolean> {
    const [{ signed }] = (await this.#context.timers.unlessSlow(userIdText(user), () => this.lists([user]))) as [
      Listed,
    ];
    if (sameBytes(user, needSession(this.#context).welcome.user)) return this.state === "ready";
    const seen = await this.change((own) => this.#context.core.call("seeDevices", { own, user, signed })).catch(
      ifRefused,
    );
    return seen?.value.hasKeys ?? false;
  }

  async #load(): Promise<void> {
    const { vault, core, log } = this.#context;
    const [own, notes] = await Promise.all([vault.get(KEYS_RECORD), vault.getJson<Notes>(NOTES_RECORD)]);
    this.notes = notes;
    if (own === undefined) return;
    this.#status = await core.call("status", { own }).catch(ifRefused);
    if (this.#status === undefined) {
      log("the stored keys are damaged");
      await vault.set(`${KEYS_RECORD}.damaged`, own); // a newer version may have written them
      await vault.set(KEYS_RECORD, undefined);
      return;
    }
    this.#own = own;
    const { standing } = this.#status;
    if (standing === "ready" || standing === "ended") this.#setState(standing);
  }

  async #create(): Promise<Uint8Array> {
    const { core, host, vault } = this.#context;
    const { user } = needSession(this.#context).welcome;
    await vault.deleteConversations();
    await this.note(() => ({ wasReady: false }));
    host.readLists(); // earlier sessions got nothing of encrypted conversations
    return core.call("newDevice", { user, device: host.device() });
  }

  /**
   * Runs `work` under the lock of the rows, and retries after a conflict. Without the lock, an older response after a
   * newer one would look like a restored backup.
   */
  #withRows<T>(work: () => Promise<T>): Promise<T> {
    return this.#context.vault.alone("rows", async () => {
      for (let attempt = 0; attempt < WRITE_TRIES; attempt++) {
        try {
          return await work();
        } catch (error) {
          if (asError(error).code !== Code.Conflict) throw error;
        } finally {
          this.#isWelcomeCurrent = false;
        }
        await backOff(attempt);
      }
      throw FolkmootError.of(Code.Busy);
    });
  }

  #readRows(fromWelcome?: OwnKeys): Promise<OwnKeys> {
    return this.#recordingProblem(async () => {
      await this.#checkOwner();
      let answer = this.#isWelcomeCurrent ? fromWelcome : undefined;
      answer ??= await ask(this.#context, { case: "getOwnKeys", value: {} }, "ownKeys");
      const repair = await this.#applyRows(answer);
      if (repair !== undefined) {
        answer = await this.#writeRows(repair, answer);
        await this.#applyRows(answer);
      }
      return this.#tieToSession(answer);
    });
  }

  /**
   * Writes the rows again unchanged, once per run, so that the node ties this device to the current session. The user
   * may have signed in again since the last run.
   */
  async #tieToSession(answer: OwnKeys): Promise<OwnKeys> {
    if (this.#isTiedToSession || this.state !== "ready" || this.#context.host.options.visit) return answer;
    this.#isTiedToSession = true;
    const { devices, ownKeys } = answer;
    const value = create(SetDevicesSchema, { replaces: devices?.change, devices, ownKeys });
    const tied = await ask(this.#context, { case: "setDevices", value }, "ownKeys").catch(() => answer);
    this.#latestRows =
      sameBytes(rowsOf(tied).signed, rowsOf(answer).signed) && sameBytes(tied.ownKeys, ownKeys) ? tied : answer;
    return this.#latestRows;
  }

  #checkOwner(): Promise<void> {
    const owner = {
      user: userIdText(needSession(this.#context).welcome.user),
      device: `${this.#context.host.device()}`,
    };
    return this.note(({ user = owner.user, device = owner.device }) => {
      if (user === owner.user && device === owner.device) return owner;
      throw encryptionError("wrong_store", "these keys belong to another user or device: use another place for each");
    });
  }

  async #writeRows(write: Write, current: OwnKeys, handover?: Handover): Promise<OwnKeys> {
    const { rows, identityKey, history, devices: ids } = write;
    const devices = {
      signed: rows.signed,
      identityKey,
      history: BigInt(history),
      devices: ids.map((device) => ({
        device,
        keyPackage: handover !== undefined && device === handover.device ? handover.sealed : new Uint8Array(),
      })),
    };
    const value = create(SetDevicesSchema, { replaces: current.devices?.change, devices, ownKeys: rows.ownKeys });
    const request = () => ask(this.#context, { case: "setDevices", value }, "ownKeys");
    // After `Unavailable`, send the same write again: it may have succeeded despite the error.
    return withRetries(request, ({ code }, failures) =>
      code === Code.Unavailable && failures < WRITE_TRIES ? backOffMs(failures) : undefined,
    );
  }

  /**
   * Updates this device's keys and state from the node's rows. Returns a write that repairs the rows if they lack
   * something.
   */
  async #applyRows(answer: OwnKeys): Promise<Write | undefined> {
    const { core, vault } = this.#context;
    const { own, value } = await this.change(async (own) => {
      const refresh = (rows: Rows) => core.call("refresh", { own, rows, about: this.about });
      const result = await refresh(rowsOf(answer)).catch(async (error) => {
        // Anybody who can sign in as the user can write garbage into the rows. A device with keys then rewrites them.
        if (asError(error).name !== "invalid") throw error;
        // A locked device may still have keys that the user has replaced.
        const { standing } = await core.call("status", { own });
        if (standing !== "ready") return { own, value: { standing, write: undefined, newDevices: [] } };
        // The first byte names the format.
        if (rowsOf(answer).signed[0] !== own[0]) {
          throw encryptionError(
            "unknown_format",
            "the user's keys are damaged, or of a newer version: update the app, or make new keys",
          );
        }
        return refresh({ signed: new Uint8Array(), ownKeys: new Uint8Array() });
      });
      // Record the new devices before the keys are stored: afterwards, they no longer count as new.
      const added = result.value.newDevices.map(String);
      const isListed = (id: string): boolean =>
        answer.devices?.devices.some(({ device }) => `${device}` === id) ?? true;
      await this.note(({ newDevices = [], wasReady = false }) => ({
        wasReady: wasReady || result.value.standing === "ready",
        newDevices: [...new Set([...newDevices.filter(isListed), ...added])],
      }));
      return result;
    });
    if (value.standing === "ready") await this.#takeHandover(own, answer);
    this.#latestRows = answer;
    this.#status = await core.call("status", { own });
    const standing = value.standing === "noKeys" && rowsOf(answer).signed.length > 0 ? "locked" : value.standing;
    const hadKeys = this.#markKeys(standing);
    const whyLocked = this.notes.wasReady ? "ended" : hadKeys ? "forgotten" : "locked";
    this.#setState(standing === "noKeys" ? "none" : standing === "locked" ? whyLocked : standing);
    if (standing === "ended") {
      await vault.deleteConversations();
      await vault.set(`${KEYS_RECORD}.damaged`, undefined);
    }
    return value.write;
  }

  /**
   * Stores the known readers that the device which approved the link has handed over. This must run before this device
   * decrypts a message, and before its first write of the rows, which drops the handover.
   */
  async #takeHandover(own: Uint8Array, { devices }: OwnKeys): Promise<void> {
    const tag = this.notes.linkTag;
    if (tag === undefined) return;
    const sealed = devices?.devices.find(({ device }) => device === this.#context.host.device())?.keyPackage;
    if (sealed !== undefined && sealed.length > 0) await takeHandover(this.#context, own, tag, sealed);
    await this.note(() => ({ linkTag: undefined }));
  }

  /**
   * Records outside the database that this device has keys. Returns whether it has had keys, according to that record
   * or the node's list of devices.
   */
  #markKeys(standing: Status["standing"]): boolean {
    const { host } = this.#context;
    const name = `folkmoot keys ${this.notes.user}`;
    try {
      if (standing !== "locked") host.platform.values?.setItem(name, standing);
      if (host.platform.values?.getItem(name) === "ready") return true;
    } catch {
      // The browser denies access to this storage.
    }
    return this.#latestRows?.devices?.devices.some(({ device }) => device === host.device()) ?? false;
  }

  #setState(state: EncryptionState): void {
    const before = this.state;
    this.state = state;
    this.problem = undefined;
    if (state === "ready") this.linkAskedAt = undefined;
    if (state !== before) this.#context.log(`this device is ${state}`);
    this.#changed(before);
  }

  async #recordingProblem<T>(work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (thrown) {
      const error = asError(thrown);
      if (error.code !== LocalCode.Disconnected && error.code !== Code.Conflict) {
        this.problem = error;
        this.#changed(this.state);
      }
      throw error;
    }
  }
}
