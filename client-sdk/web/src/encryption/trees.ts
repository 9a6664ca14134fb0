/** Decides when the keys of a conversation are brought up to date, and encrypts with them. */
import { create } from "@bufbuild/protobuf";
import type { GroupKey, Header, Keys } from "../../wasm/keys.ts";
import { remember } from "../collections.ts";
import { asError, Code, encryptionError, type FolkmootError } from "../errors.ts";
import { SendSchema } from "../gen/folkmoot/v1/client_pb.ts";
import type { Head } from "../gen/folkmoot/v1/entry_pb.ts";
import { groupIdBytes, isDirect, PLACED_LEN, userIdText } from "../ids.ts";
import type { Session } from "../session.ts";
import type { Choice, Chosen } from "./chosen.ts";
import { type Device, noKeys } from "./device.ts";
import { boundHeaderOf } from "./entries.ts";
import { type Context, readGroupKeys } from "./host.ts";
import { pollInterval } from "./timers.ts";
import { readNotes, type TreeNotes, TreeUpdate, type UpdateOptions } from "./tree_update.ts";
import type { ConversationKeys } from "./types.ts";
import { nameOf } from "./vault.ts";

/**
 * The delay before a group's keys are checked, so that its timeline loads first, and several changes need only one
 * check.
 */
const CHECK_DELAY_MS = 200;
/** After a leave, members wait up to this long, so that they do not all rekey at once. */
const REKEY_WITHIN_MS = 5_000;

/** The delay before checking a group that is not open. Whoever has added a member needs a moment to let them in. */
const CLOSED_CHECK_DELAY_MS = 1_000;
const GROUPS_IN_MEMORY = 2_000;
/**
 * While a chosen member is waiting, a message first updates the keys if the last update is older than this. No push
 * says that such a member has set up keys.
 */
const CHOSEN_CURRENT_MS = 10_000;

const OBSTACLES = {
  waiting: "no member has let this user into the conversation yet",
  unconfirmed: "a member's safety number has changed: compare it, or accept it",
  alone: "the other person has no device with keys",
  stuck: "the keys of this conversation are unusable: an admin has to restart them",
};

export function checkAccess({ access }: Pick<ConversationKeys, "access">): void {
  if (access === "no_keys") throw noKeys();
  if (access !== "ready") throw encryptionError(access, OBSTACLES[access], true);
}

const isUnreachable = ({ code }: FolkmootError): boolean => code === Code.Unavailable || code === Code.Deadline;

interface Active {
  readonly session: Session | undefined;
  /** Whether no change was reported since the keys were last checked. */
  isCurrent: boolean;
  /** When the user began to wait for somebody else to act before being able to write, as a `performance.now()`. */
  waitsSince?: number | undefined;
  /** The `performance.now()` of the last update. */
  updatedAt?: number;
}

export interface TreeHooks {
  learned(group: string, keys: ReadonlyMap<number, Uint8Array>): Promise<void>;
  checked(status: ConversationKeys): void;
  /**
   * Called when the keys or members of `group` may have changed, or those of any group if it is undefined. `isUnfit`
   * means that the group's key must not be used any more.
   */
  changed(group: string | undefined, isUnfit: boolean): void;
  /** Called when a member has left with the entry `seq`, and the keys have not been updated since. */
  left(group: string, seq: number): void;
}

export class Trees {
  readonly #context: Context;
  readonly #device: Device;
  readonly #chosen: Chosen;
  readonly #hooks: TreeHooks;
  /** The groups whose changes a session pushes. */
  readonly #active = new Map<string, Active>();
  readonly #removedMembers = new Map<string, readonly string[]>();
  readonly #lastLeaveSeqs = new Map<string, number>();
  /** The groups whose key must not be used for writing until an update has succeeded. */
  readonly #oldKeys = new Set<string>();
  /** For each group that is not open, the number of its entries other than messages, as of the last bump. */
  readonly #events = new Map<string, bigint>();

  constructor(context: Context, device: Device, chosen: Chosen, hooks: TreeHooks) {
    this.#context = context;
    this.#device = device;
    this.#chosen = chosen;
    this.#hooks = hooks;
  }

  activated(group: string, isResumed: boolean): void {
    if (!isResumed) this.#lastLeaveSeqs.delete(group); // the log may be shorter now
    this.#active.set(group, { session: this.#context.host.session(), isCurrent: false });
    this.changed(group);
  }

  deactivated(group: string): void {
    this.#active.delete(group);
  }

  sawLeave(group: string, seq: number): void {
    if (seq <= (this.#lastLeaveSeqs.get(group) ?? 0)) return;
    this.#lastLeaveSeqs.set(group, seq);
    readNotes(this.#context, group).then(
      ({ lastLeave }) => seq > lastLeave && this.#hooks.left(group, seq),
      () => this.#hooks.left(group, seq),
    );
  }

  /** Schedules an update of an open group's keys, because its keys or members may have changed. */
  changed(group: string): void {
    this.#hooks.changed(group, false);
    const active = this.#active.get(group);
    if (active === undefined) return;
    active.isCurrent = false;
    const { timers, host } = this.#context;
    const update = async () => this.#active.has(group) && this.update(group);
    timers.run(`look at ${group}`, CHECK_DELAY_MS, async () => {
      if (!this.#active.has(group)) return;
      const home = await readGroupKeys(this.#context, group);
      const pause = home.value?.leaving.length ? (host.options.random ?? Math.random)() * REKEY_WITHIN_MS : 0;
      timers.run(`update ${group}`, pause, update);
    });
  }

  /**
   * Handles a bump (a notice that a group which is not open has changed): finds out who is waiting to be let in. A bump
   * for a mere message causes no request.
   */
  bumped(group: string, { seq, count }: Head): void {
    if (isDirect(group) || this.#events.get(group) === seq - count) return;
    remember(this.#events, group, seq - count, GROUPS_IN_MEMORY);
    this.#context.timers.run(`see who waits in ${group}`, CLOSED_CHECK_DELAY_MS, async () => {
      const status = await this.lastStatus(group);
      if (status.access !== "ready" || this.#active.has(group)) return;
      const home = await readGroupKeys(this.#context, group);
      const waiting = home.value?.waiting.map(userIdText) ?? [];
      // Report the status even if the list is unchanged: another tab may have stored the change first.
      if (waiting.join() === status.waiting.join()) this.#hooks.checked(await this.lastStatus(group));
      else await this.update(group);
    });
  }

  /** Schedules an update of the group's keys, even if the group is not open. */
  updateSoon(group: string): void {
    this.#context.timers.run(`renew ${group}`, CHECK_DELAY_MS, () => this.update(group));
  }

  /** Records that this device has removed a member, so that the next key excludes them, whatever the node says. */
  removed(group: string, user: string): void {
    this.#removedMembers.set(group, [...(this.#removedMembers.get(group) ?? []), user]);
    this.refused(group);
    this.updateSoon(group);
  }

  allChanged(): void {
    this.#hooks.changed(undefined, false);
    for (const group of this.#active.keys()) this.changed(group);
  }

  /** Marks the group's key as unusable for writing, as after the home has refused it. */
  refused(group: string): void {
    this.#oldKeys.add(group);
    this.#hooks.changed(group, true);
  }

  async lastStatus(group: string): Promise<ConversationKeys> {
    await this.#device.load();
    return this.#statusOf(group, await readNotes(this.#context, group));
  }

  /**
   * Brings the group's keys up to date, and returns their status. Rejects if a user in `wish.letIn` could not be let
   * in.
   */
  async update(group: string, wish: UpdateOptions = {}): Promise<ConversationKeys> {
    // Add the chosen people first, so that they share one rekey. A failure here holds messages back, but must not block
    // the rekey.
    await this.#chosen
      .add(group)
      .catch((error) => this.#context.log(`cannot add members: ${asError(error).name}`, group));
    return this.#context.vault.alone(group, () => this.#update(group, wish));
  }

  async seal(group: string, header: Header, content: Uint8Array, keepMs: number): Promise<ReturnType<Keys["seal"]>> {
    await this.#chosen.add(group);
    return this.#seal(group, header, content, keepMs);
  }

  #seal(group: string, header: Header, content: Uint8Array, keepMs: number): Promise<ReturnType<Keys["seal"]>> {
    const { core, vault } = this.#context;
    const seal = async () => {
      const conversation = (await vault.get(nameOf(group, "state"))) ?? new Uint8Array();
      await this.#device.own();
      // Use the stored keys, because another tab may have changed them.
      return this.#device.change(async (own) => ({
        own,
        ...(await core.call("seal", { own, conversation, header, content, keepMs })),
      }));
    };
    return vault.alone(group, async () => {
      await this.#beforeWriting(group);
      return seal().catch(async (error) => {
        if (!["not_ready", "damaged"].includes(asError(error).name)) throw error;
        checkAccess(await this.#update(group, {}));
        return seal();
      });
    });
  }

  /**
   * Returns the key with which a message would be encrypted now. It encrypts an empty message first, because only
   * `seal` tells whether the tree has passed all checks. Unlike a message, a call does not wait for chosen people who
   * cannot be added now.
   */
  async checkedKey(group: string): Promise<GroupKey> {
    const { core, vault } = this.#context;
    const empty = create(SendSchema, { clientMsgId: new Uint8Array(PLACED_LEN) });
    const header = boundHeaderOf(groupIdBytes(group), this.#device.user, 0n, empty);
    const { check } = await this.#seal(group, header, new Uint8Array(), 0);
    const conversation = (await vault.get(nameOf(group, "state"))) ?? new Uint8Array();
    const { key } = await core.call("describe", { conversation });
    if (key?.check !== check) throw encryptionError("keys_busy", "the key has just changed: try again", true);
    return key;
  }

  /**
   * Updates the keys before a message is encrypted, unless they are known to be current. The home would refuse an old
   * key too, but only after the message has reached its disk.
   */
  async #beforeWriting(group: string): Promise<void> {
    const { access, lastLeave, waiting } = await readNotes(this.#context, group);
    const choices = await this.#chosen.of(group);
    const isUnfit = (): boolean =>
      access !== "ready" ||
      choices.some(({ isDue }) => isDue) ||
      this.#oldKeys.has(group) ||
      (this.#lastLeaveSeqs.get(group) ?? 0) > lastLeave;
    const active = this.#active.get(group);
    const mayHaveKeys =
      choices.some(({ user }) => waiting.includes(user)) &&
      performance.now() > (active?.updatedAt ?? -Infinity) + CHOSEN_CURRENT_MS;
    if (active?.isCurrent && active.session?.alive && !isUnfit() && !mayHaveKeys) return;
    try {
      checkAccess(await this.#update(group, {}));
    } catch (error) {
      if (isUnfit() || !isUnreachable(asError(error))) throw error;
      // The region is cut off. Its members keep writing with the current key, and the check is retried in the
      // background.
      this.changed(group);
      if (active !== undefined) active.isCurrent = true;
    }
  }

  async #update(group: string, wish: UpdateOptions): Promise<ConversationKeys> {
    await this.#device.refreshOnce().catch((error) => {
      // Tolerate an unreachable home of the user: the conversation's home may be in another region.
      if (this.#device.state !== "ready" || !isUnreachable(asError(error))) throw error;
    });
    let notes = await readNotes(this.#context, group);
    const foundOldKey = (): void => this.#hooks.changed(group, true);
    const update = new TreeUpdate(this.#context, this.#device, this.#chosen, group, notes, foundOldKey);
    const choices = await this.#chosen.of(group);
    if (this.#device.state === "ready") {
      notes = await this.#run(group, update, wish, choices);
      if (notes.access === "ready") await this.#chosen.settle(choices, notes);
    }
    const status = await this.#statusOf(group, notes);
    this.#hooks.checked(status);
    this.#schedulePoll(status);
    this.#askAboutChosen(status, choices);
    for (const user of wish.letIn ?? []) {
      checkAccess(status);
      if (update.withoutKeys.has(user)) throw withoutKeys(user);
      if (status.waiting.includes(user))
        throw encryptionError("no_room", `the conversation has no room for the devices of ${user}`);
    }
    return status;
  }

  #schedulePoll({ group, access }: ConversationKeys): void {
    const active = this.#active.get(group);
    if (active === undefined) return;
    active.waitsSince =
      access === "ready" || access === "no_keys" ? undefined : (active.waitsSince ?? performance.now());
    this.#context.timers.run(`ask about ${group}`, pollInterval(active.waitsSince), async () => this.changed(group));
  }

  /** Schedules another update, at growing intervals, while a chosen person has no keys or has not been added yet. */
  #askAboutChosen({ group, access, waiting }: ConversationKeys, choices: readonly Choice[]): void {
    const open = choices.filter(({ user, nick }) => nick !== undefined || waiting.includes(user));
    if (open.length === 0 || access !== "ready") return;
    const waitedMs = Date.now() - Math.max(...open.map(({ at }) => at));
    const pause = pollInterval(performance.now() - waitedMs);
    this.#context.timers.run(`ask about the chosen of ${group}`, pause, () => this.update(group));
  }

  async #run(group: string, update: TreeUpdate, wish: UpdateOptions, choices: readonly Choice[]): Promise<TreeNotes> {
    const active: Active = this.#active.get(group) ?? { session: undefined, isCurrent: false };
    active.isCurrent = true; // a push during the update takes it back
    active.updatedAt = performance.now();
    update.isKeyOld = this.#oldKeys.delete(group);
    try {
      const removed = this.#removedMembers.get(group);
      const added = choices.filter(({ nick }) => nick === undefined);
      const notes = await update.run(
        { ...wish, choices: added, without: removed },
        this.#lastLeaveSeqs.get(group) ?? 0,
      );
      if (notes.access === "ready" && this.#removedMembers.get(group) === removed) this.#removedMembers.delete(group);
      return notes;
    } catch (error) {
      active.isCurrent = false;
      if (update.isKeyOld) this.#oldKeys.add(group);
      throw error;
    } finally {
      await this.#hooks.learned(group, update.keys);
    }
  }

  async #statusOf(group: string, notes: TreeNotes): Promise<ConversationKeys> {
    const { access, waiting, unconfirmed, readers, changes } = notes;
    return {
      group,
      access: this.#device.state === "ready" ? access : "no_keys",
      waiting,
      chosen: (await this.#chosen.of(group)).map(({ user }) => user),
      unconfirmed,
      readers,
      changes,
    };
  }
}

export const withoutKeys = (user: string): FolkmootError =>
  encryptionError("without_keys", `${user} has no device with keys: use a normal conversation`);
