/** Decides when the keys of a conversation are brought up to date, and encrypts with them. */
import { create } from "@bufbuild/protobuf";
import type { GroupKey, Header, Keys } from "../../wasm/keys.ts";
import { asError, Code, encryptionError, type FolkmootError } from "../errors.ts";
import { SendSchema } from "../gen/folkmoot/v1/client_pb.ts";
import { GetGroupKeysSchema } from "../gen/folkmoot/v1/keys_pb.ts";
import { groupIdBytes, PLACED_LEN } from "../ids.ts";
import type { Session } from "../session.ts";
import { type Device, noKeys } from "./device.ts";
import { boundOf } from "./entries.ts";
import { ask, type Context } from "./host.ts";
import { askAgainAfter } from "./timers.ts";
import { readNotes, type TreeNotes, TreeUpdate, type Wish } from "./tree_update.ts";
import type { ConversationKeys } from "./types.ts";
import { nameOf } from "./vault.ts";

/** The timeline of a group comes first, and several changes need one look. */
const LOOK_AFTER_MS = 200;
/** After a leave, members wait up to this long, so that they do not all rekey at once. */
const REKEY_WITHIN_MS = 5_000;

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
  /** No change has come since the last look. */
  isCurrent: boolean;
  /** The `performance.now()` since which somebody else has to act before the user can write. */
  waitsSince?: number | undefined;
}

export interface TreeHooks {
  learned(group: string, keys: ReadonlyMap<number, Uint8Array>): Promise<void>;
  checked(status: ConversationKeys): void;
  /** Without `group`: any may have. `isUnfit`: its key must not be used any more. */
  changed(group: string | undefined, isUnfit: boolean): void;
  /** A member has gone with this entry, and no update has followed yet. */
  left(group: string, seq: number): void;
}

export class Trees {
  readonly #context: Context;
  readonly #device: Device;
  readonly #hooks: TreeHooks;
  /** The groups whose changes a session pushes. */
  readonly #active = new Map<string, Active>();
  readonly #removed = new Map<string, readonly string[]>();
  readonly #lastLeaves = new Map<string, number>();
  /** The groups whose key is known to be unfit, until an update has succeeded. */
  readonly #oldKeys = new Set<string>();

  constructor(context: Context, device: Device, hooks: TreeHooks) {
    this.#context = context;
    this.#device = device;
    this.#hooks = hooks;
  }

  activated(group: string, isResumed: boolean): void {
    if (!isResumed) this.#lastLeaves.delete(group); // the log may be shorter now
    this.#active.set(group, { session: this.#context.host.session(), isCurrent: false });
    this.changed(group);
  }

  deactivated(group: string): void {
    this.#active.delete(group);
  }

  sawLeave(group: string, seq: number): void {
    if (seq <= (this.#lastLeaves.get(group) ?? 0)) return;
    this.#lastLeaves.set(group, seq);
    readNotes(this.#context, group).then(
      ({ lastLeave }) => seq > lastLeave && this.#hooks.left(group, seq),
      () => this.#hooks.left(group, seq),
    );
  }

  /** The keys or the members of an open group may have changed. */
  changed(group: string): void {
    this.#hooks.changed(group, false);
    const active = this.#active.get(group);
    if (active === undefined) return;
    active.isCurrent = false;
    const { timers, host } = this.#context;
    const update = async () => this.#active.has(group) && this.update(group);
    timers.run(`look at ${group}`, LOOK_AFTER_MS, async () => {
      if (!this.#active.has(group)) return;
      const value = create(GetGroupKeysSchema, { group: groupIdBytes(group) });
      const home = await ask(this.#context, { case: "getGroupKeys", value }, "groupKeys");
      const pause = home.value?.leaving.length ? (host.options.random ?? Math.random)() * REKEY_WITHIN_MS : 0;
      timers.run(`update ${group}`, pause, update);
    });
  }

  /** Also if the group is not open. */
  updateSoon(group: string): void {
    this.#context.timers.run(`renew ${group}`, LOOK_AFTER_MS, () => this.update(group));
  }

  /** This device has removed a member, so the next key is not for them, whatever the node says. */
  removed(group: string, user: string): void {
    this.#removed.set(group, [...(this.#removed.get(group) ?? []), user]);
    this.refused(group);
    this.updateSoon(group);
  }

  allChanged(): void {
    this.#hooks.changed(undefined, false);
    for (const group of this.#active.keys()) this.changed(group);
  }

  /** The home has refused the key. */
  refused(group: string): void {
    this.#oldKeys.add(group);
    this.#hooks.changed(group, true);
  }

  async lastStatus(group: string): Promise<ConversationKeys> {
    await this.#device.load();
    return this.#statusOf(group, await readNotes(this.#context, group));
  }

  /** Rejects if a user to let in stays outside. */
  update(group: string, wish: Wish = {}): Promise<ConversationKeys> {
    return this.#context.vault.alone(group, () => this.#update(group, wish));
  }

  seal(group: string, header: Header, content: Uint8Array, keepMs: number): Promise<ReturnType<Keys["seal"]>> {
    const { core, vault } = this.#context;
    const seal = async () => {
      const conversation = (await vault.get(nameOf(group, "state"))) ?? new Uint8Array();
      await this.#device.own();
      // With the stored keys: another tab may have changed them.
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

  /** The key with which a message would be sealed now. Only `seal` tells whether the tree has passed all checks. */
  async checkedKey(group: string): Promise<GroupKey> {
    const { core, vault } = this.#context;
    const empty = create(SendSchema, { clientMsgId: new Uint8Array(PLACED_LEN) });
    const header = boundOf(groupIdBytes(group), this.#device.user, 0n, empty);
    const { check } = await this.seal(group, header, new Uint8Array(), 0);
    const conversation = (await vault.get(nameOf(group, "state"))) ?? new Uint8Array();
    const { key } = await core.call("describe", { conversation });
    if (key?.check !== check) throw encryptionError("keys_busy", "the key has just changed: try again", true);
    return key;
  }

  /** The home would refuse an old key, but only after the message has reached its disk. */
  async #beforeWriting(group: string): Promise<void> {
    const { access, lastLeave } = await readNotes(this.#context, group);
    const isUnfit = (): boolean =>
      access !== "ready" || this.#oldKeys.has(group) || (this.#lastLeaves.get(group) ?? 0) > lastLeave;
    const active = this.#active.get(group);
    if (active?.isCurrent && active.session?.alive && !isUnfit()) return;
    try {
      checkAccess(await this.#update(group, {}));
    } catch (error) {
      if (isUnfit() || !isUnreachable(asError(error))) throw error;
      // The region is cut off. Its members write on, and the look is repeated in the background.
      this.changed(group);
      if (active !== undefined) active.isCurrent = true;
    }
  }

  async #update(group: string, wish: Wish): Promise<ConversationKeys> {
    await this.#device.refreshOnce().catch((error) => {
      // The user's home may be in another region than that of the conversation.
      if (this.#device.state !== "ready" || !isUnreachable(asError(error))) throw error;
    });
    let notes = await readNotes(this.#context, group);
    const update = new TreeUpdate(this.#context, this.#device, group, notes, () => this.#hooks.changed(group, true));
    if (this.#device.state === "ready") notes = await this.#run(group, update, wish);
    const status = this.#statusOf(group, notes);
    this.#hooks.checked(status);
    this.#askAgain(status);
    for (const user of wish.letIn ?? []) {
      checkAccess(status);
      if (update.withoutKeys.has(user)) throw withoutKeys(user);
      if (status.waiting.includes(user))
        throw encryptionError("no_room", `the conversation has no room for the devices of ${user}`);
    }
    return status;
  }

  #askAgain({ group, access }: ConversationKeys): void {
    const active = this.#active.get(group);
    if (active === undefined) return;
    active.waitsSince =
      access === "ready" || access === "no_keys" ? undefined : (active.waitsSince ?? performance.now());
    this.#context.timers.run(`ask about ${group}`, askAgainAfter(active.waitsSince), async () => this.changed(group));
  }

  async #run(group: string, update: TreeUpdate, wish: Wish): Promise<TreeNotes> {
    const active = this.#active.get(group) ?? { isCurrent: false };
    active.isCurrent = true; // a push during the update takes it back
    update.isKeyOld = this.#oldKeys.delete(group);
    try {
      const removed = this.#removed.get(group);
      const without = removed?.filter((user) => !wish.letIn?.includes(user));
      const notes = await update.run({ ...wish, without }, this.#lastLeaves.get(group) ?? 0);
      if (notes.access === "ready" && this.#removed.get(group) === removed) this.#removed.delete(group);
      return notes;
    } catch (error) {
      active.isCurrent = false;
      if (update.isKeyOld) this.#oldKeys.add(group);
      throw error;
    } finally {
      await this.#hooks.learned(group, update.keys);
    }
  }

  #statusOf(group: string, { access, waiting, unconfirmed, readers, changes }: TreeNotes): ConversationKeys {
    return {
      group,
      access: this.#device.state === "ready" ? access : "no_keys",
      waiting,
      unconfirmed,
      readers,
      changes,
    };
  }
}

export const withoutKeys = (user: string): FolkmootError =>
  encryptionError("without_keys", `${user} has no device with keys: use a normal conversation`);
