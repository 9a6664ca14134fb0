/** Brings the MLS state of one conversation up to date. The WebAssembly decides each step; this fetches, stores and sends. */
import { create, fromBinary } from "@bufbuild/protobuf";
import { blake3 } from "@noble/hashes/blake3.js";
import type { Change, GroupKey, Listed, Next, Rekey, View } from "../../wasm/keys.ts";
import { asError, Code, encryptionError, protocolError } from "../errors.ts";
import { Kind, MemberStatus } from "../gen/folkmoot/v1/entry_pb.ts";
import { GroupKeysValueSchema, type KeyTreeValue, RekeyBodySchema, RekeySchema } from "../gen/folkmoot/v1/keys_pb.ts";
import { allPages } from "../group_lists.ts";
import { groupIdBytes, hex, hlcMillis, isDirect, newClientMsgId, sameBytes, userIdBytes, userIdText } from "../ids.ts";
import type { Choice, Chosen } from "./chosen.ts";
import { ifRefused } from "./core.ts";
import type { Device } from "./device.ts";
import { fetchEntries, headerOf } from "./entries.ts";
import { ask, type Context, needSession, readGroupKeys } from "./host.ts";
import { readCopies } from "./keyring.ts";
import { backOff } from "./timers.ts";
import type { ConversationKeys } from "./types.ts";
import { nameOf } from "./vault.ts";

const STEPS_MAX = 100;
const CONFLICTS_MAX = 12;
const CHANGES_MAX = 200;
const KNOWN_READERS_MAX = 2_000;
const NONE: Uint8Array = new Uint8Array();

export interface UpdateOptions {
  readonly letIn?: readonly string[];
  /** Stored choices, whose users are also let in, unless the update finds that a choice is no longer valid. */
  readonly choices?: readonly Choice[];
  /** Users to treat as non-members, whatever the node says. */
  readonly without?: readonly string[];
  readonly restart?: boolean;
}

/** What the vault keeps about a conversation, beside its MLS state. */
export interface TreeNotes extends Omit<ConversationKeys, "group" | "chosen"> {
  /** Seq of the newest leave that this device knew of when its access was last `ready`. */
  readonly lastLeave: number;
  /**
   * The ids, in hexadecimal, of all users whom this device has ever seen as readers in the key tree, except intruders.
   */
  readonly knownReaders: readonly string[];
  /** The number of the home's key at the last update; -1 before the first update. */
  readonly number: number;
}

export async function readNotes({ vault }: Context, group: string): Promise<TreeNotes> {
  const stored = await vault.getJson<TreeNotes>(nameOf(group, "notes"));
  const lists = { waiting: [], unconfirmed: [], readers: [], knownReaders: [], changes: [] };
  return { access: "waiting", ...lists, lastLeave: 0, number: -1, ...stored };
}

/** Whether the id of a direct chat derives from these two users. */
export function isChatOf(group: Uint8Array, one: Uint8Array, other: Uint8Array): boolean {
  const [first, second] = hex(one) <= hex(other) ? [one, other] : [other, one];
  const hasher = blake3.create({ context: new TextEncoder().encode("folkmoot v1 direct group") });
  return sameBytes(group.subarray(5), hasher.update(first).update(second).digest().subarray(0, 11));
}

/** One update of a conversation's MLS state. The caller must hold the conversation's lock. */
export class TreeUpdate {
  /** The group keys that this update has learned, by number. */
  readonly keys = new Map<number, Uint8Array>();
  /** The ids of the users who should be let in, but have no keys. */
  readonly withoutKeys = new Set<string>();
  /** Whether the update has found that the old key must no longer be used for writing. */
  isKeyOld = false;
  readonly #context: Context;
  readonly #device: Device;
  readonly #chosen: Chosen;
  readonly #group: string;
  readonly #id: Uint8Array;
  readonly #foundOldKey: () => void;
  #notes: TreeNotes;
  #conversation = NONE;
  #storedNumber = 0;
  #hasTree = false;
  #home = create(GroupKeysValueSchema);
  #tree: KeyTreeValue | undefined;
  #copy = NONE;
  #members: Uint8Array[] = [];
  readonly #lists = new Map<string, Listed>();
  readonly #appliedRanges = new Set<string>();
  #skipLog = false;
  #conflicts = 0;

  /** `foundOldKey` is called when the update sets `isKeyOld`. */
  constructor(
    context: Context,
    device: Device,
    chosen: Chosen,
    group: string,
    notes: TreeNotes,
    foundOldKey: () => void,
  ) {
    this.#foundOldKey = foundOldKey;
    this.#context = context;
    this.#device = device;
    this.#chosen = chosen;
    this.#group = group;
    this.#id = groupIdBytes(group);
    this.#notes = notes;
  }

  async run(
    { letIn = [], choices = [], without = [], restart = false }: UpdateOptions,
    lastLeave: number,
  ): Promise<TreeNotes> {
    await this.#load();
    await this.#readHome();
    await this.#dropLostChanges();
    let restarts = restart;
    for (let steps = 0; steps < STEPS_MAX && this.#conflicts < CONFLICTS_MAX; steps++) {
      const chosen = await this.#chosen.remaining(this.#group, choices, this.#home);
      const wanted = [...new Set([...letIn, ...chosen])];
      // Removing a user drops their choice, so a choice that still exists was made after the removal, and wins.
      const removed = without.filter((user) => !wanted.includes(user));
      const members = this.#members.filter((user) => !removed.includes(userIdText(user)));
      const { step } = await this.#nextStep({ members, letIn: wanted.map(userIdBytes), restart: restarts });
      switch (step.kind) {
        case "needRekeys":
          await this.#applyRekeys(step.value);
          break;
        case "needTree":
          // This device cannot tell who has come and gone in the rekeys that it skips.
          await this.#chosen.outdate(this.#group, () => true);
          await this.#readHome(true);
          break;
        case "needDevices":
          for (const list of await this.#device.lists(step.value)) this.#lists.set(hex(list.user), list);
          break;
        case "send":
          if (await this.#race(this.#sendRekey(step.value))) restarts = false;
          break;
        case "waiting":
          if (!this.#hasTreeLeaves()) return this.#end({ access: "waiting" });
          await this.#race(this.#giveUpLeaves());
          break;
        case "confirm":
          return this.#end({ access: "unconfirmed", unconfirmed: step.value.map(userIdText) });
        case "stuck":
        case "alone":
          return this.#end({ access: step.kind });
        case "ready":
          return this.#end({ access: "ready", lastLeave });
      }
    }
    throw encryptionError("keys_busy", "the keys of this conversation keep changing: try again", true);
  }

  async #load(): Promise<void> {
    const { core, vault, log } = this.#context;
    const stored = await vault.get(nameOf(this.#group, "state"));
    const described = stored && (await core.call("describe", { conversation: stored }).catch(ifRefused));
    if (stored !== undefined && !described) log("the stored state is damaged", this.#group);
    if (described) await this.#noteReaders(described.knownReaders); // the notes may be damaged
    this.#storedNumber = described?.number ?? 0;
    this.#hasTree = this.#storedNumber > 0;
    this.#conversation = stored && described ? stored : await core.call("newConversation", { group: this.#id });
  }

  /**
   * Drops the recorded changes of readers that come after the home's last rekey. After a restored backup, they would
   * name readers who are none. Warnings about intruders stay.
   */
  #dropLostChanges(): Promise<void> {
    const holders = this.#home.holders.map(({ user }) => userIdText(user));
    const changes = this.#notes.changes.filter(
      ({ kind, user, behind }) => behind <= this.#home.seq || kind === "intruder" || holders.includes(user),
    );
    return this.#saveNotes({ changes });
  }

  /**
   * Sets `isKeyOld`, and reports that only once. A voice or video call reacts to the report with another update, so
   * repeated reports would leave no pause between failures.
   */
  #forbidKey(): void {
    if (this.isKeyOld) return;
    this.isKeyOld = true;
    this.#foundOldKey();
  }

  async #readHome(withTree = false): Promise<void> {
    const answer = await readGroupKeys(this.#context, this.#group, withTree);
    if (answer.value?.change !== this.#home.change) this.#lists.clear(); // they must not be older than the tree
    this.#home = answer.value ?? create(GroupKeysValueSchema);
    this.#tree = answer.tree;
    if (this.#home.leaving.length > 0 || this.#home.oldest > this.#storedNumber) this.#forbidKey();
    const number = Number(this.#home.number);
    const [copies] = await Promise.all([
      number === 0 ? [] : readCopies(this.#context, this.#group, number, number),
      this.#readMembers(),
    ]);
    this.#copy = copies[0]?.copy ?? NONE;
    // Every holder of the key must be in the list of members, which may lag, so read again if one is missing. Removing
    // that holder could hit a newcomer, and keeping them could hide a reader.
    const named = new Set([...this.#members, ...this.#home.leaving].map(hex));
    if (this.#home.holders.every(({ user }) => named.has(hex(user)))) return;
    this.#forbidKey();
    if (this.#conflicts >= CONFLICTS_MAX)
      throw encryptionError("keys_busy", "somebody has keys who is not in the list of members", true);
    await backOff(this.#conflicts++);
    await this.#readHome(withTree);
  }

  async #readMembers(): Promise<void> {
    const pages = await allPages((page) => {
      return ask(this.#context, { case: "getMembers", value: { group: this.#id, page, limit: 500 } }, "members");
    });
    const listed = pages
      .flatMap(({ members }) => members)
      .filter(({ value }) => value?.authority?.status === MemberStatus.MEMBER);
    const users = [...listed.map(({ user }) => user), ...this.#home.waiting];
    this.#members = [...new Map(users.map((user) => [hex(user), user])).values()];
    const me = needSession(this.#context).welcome.user;
    if (isDirect(this.#group) && !users.every((user) => sameBytes(user, me) || isChatOf(this.#id, me, user))) {
      throw protocolError("it names a third member of a direct chat");
    }
  }

  async #nextStep(wish: Pick<View, "members" | "letIn" | "restart">): Promise<Next> {
    const { number, check, holders, leaving, seq } = this.#home;
    const view: View = {
      ...wish,
      number: Number(number),
      leaves: holders.flatMap(({ user, devices }) => devices.map((device) => ({ user, device }))),
      leaving,
      check,
      copy: this.#copy,
      direct: isDirect(this.#group),
      info: this.#tree?.info ?? NONE,
      tree: this.#tree?.tree ?? NONE,
      lists: [...this.#lists.values()],
      skipLog: this.#skipLog,
      nowMs: hlcMillis(needSession(this.#context).stamp),
    };
    const { conversation, key, value } = await this.#device.change(async (own) => {
      const result = await this.#context.core.call("next", { own, conversation: this.#conversation, view });
      await this.#noteChanges(result.value.changes, seq);
      return result;
    });
    await this.#store(conversation, key);
    for (const user of value.withoutKeys) this.withoutKeys.add(userIdText(user));
    return value;
  }

  async #applyRekeys(after: number): Promise<void> {
    // Skip the log if this range of rekeys was already followed without success.
    const range = `${after} ${this.#home.number}`;
    this.#skipLog = this.#appliedRanges.has(range);
    if (this.#skipLog) return;
    this.#appliedRanges.add(range);
    const copies = await readCopies(this.#context, this.#group, after + 1, Number(this.#home.number));
    const { entries } = await fetchEntries(
      this.#context,
      this.#group,
      copies.map(({ seq }) => seq),
    );
    const rekeys = entries
      .map((entry) => ({ ...headerOf(entry), body: entry.body }))
      .filter(({ kind }) => kind === Kind.REKEY);
    let conversation = this.#conversation;
    for (const { seq, body } of rekeys.sort((a, b) => Number(a.seq - b.seq))) {
      const { number, commit, welcome, restart } = fromBinary(RekeyBodySchema, body);
      const input = {
        own: await this.#device.own(),
        conversation,
        commit: { number: Number(number), commit, welcome, restart },
      };
      const result = await this.#context.core.call("follow", input).catch(() => undefined);
      if (result === undefined) break;
      conversation = result.conversation;
      if (result.key !== undefined) this.keys.set(result.key.number, result.key.key);
      await this.#noteChanges(result.changes, seq);
    }
    await this.#store(conversation, undefined);
  }

  async #sendRekey({ info, tree, copies, ...rekey }: Rekey): Promise<void> {
    const body = { ...rekey, number: BigInt(rekey.number), previousCheck: this.#home.check };
    const clientMsgId = newClientMsgId(needSession(this.#context).stamp);
    const value = create(RekeySchema, {
      group: this.#id,
      clientMsgId,
      body,
      info,
      tree,
      copies: copies.map((copy) => ({ ...copy, history: BigInt(copy.history) })),
    });
    if (rekey.removed.length > 0 || rekey.newHistoryKey) this.#forbidKey();
    await ask(this.#context, { case: "rekey", value }, "sent");
    this.#context.log(
      `made key ${rekey.number}: ${rekey.added.length} devices added, ${rekey.removed.length} removed`,
      this.#group,
    );
  }

  #hasTreeLeaves(): boolean {
    const me = needSession(this.#context).welcome.user;
    return (
      this.#home.holders.some(({ user }) => sameBytes(user, me)) &&
      !this.#home.leaving.some((user) => sameBytes(user, me))
    );
  }

  /**
   * Requests the removal of the user's leaf nodes from the MLS tree, because the user has lost the keys for them. While
   * these nodes stay, nobody sees that the user is waiting to be let in.
   */
  async #giveUpLeaves(): Promise<void> {
    await ask(this.#context, { case: "giveUpLeaves", value: { group: this.#id, number: this.#home.number } }, "ok");
  }

  /**
   * Awaits a request that may conflict with another member's change, and then reads the home again. Returns false if
   * the other change was first.
   */
  async #race(request: Promise<void>): Promise<boolean> {
    const error = await request.then(() => undefined, asError);
    if (error !== undefined && error.code !== Code.Conflict) throw error;
    if (error !== undefined) await backOff(this.#conflicts++);
    this.#skipLog = false;
    await this.#readHome();
    return error === undefined;
  }

  async #store(conversation: Uint8Array, key: GroupKey | undefined): Promise<void> {
    await this.#device.own(); // it may have been ended meanwhile
    if (!this.#hasTree) await this.#compareFirstTree(conversation);
    if (!sameBytes(conversation, this.#conversation)) {
      await this.#noteReaders((await this.#context.core.call("describe", { conversation })).knownReaders);
      await this.#context.vault.set(nameOf(this.#group, "state"), conversation);
    }
    this.#conversation = conversation;
    if (key !== undefined) this.keys.set(key.number, key.key);
  }

  async #readersOf(conversation: Uint8Array): Promise<string[]> {
    const { readers } = await this.#context.core.call("describe", { conversation });
    return [...new Set(readers.map(({ user }) => userIdText(user)))];
  }

  /** Adds these users to the known readers in the notes, which outlast the MLS state. */
  async #noteReaders(knownReaders: readonly Uint8Array[]): Promise<void> {
    const all = new Set([...this.#notes.knownReaders, ...knownReaders.map(hex)]);
    await this.#saveNotes({ knownReaders: [...all].slice(-KNOWN_READERS_MAX) });
  }

  /**
   * Records as `joined` the readers of the first tree who are not in the notes. A device that has lost its MLS state
   * has only its notes to tell who is new.
   */
  async #compareFirstTree(conversation: Uint8Array): Promise<void> {
    const [before, readers] = [this.#notes.readers, await this.#readersOf(conversation)];
    this.#hasTree = readers.length > 0;
    const added = before.length === 0 ? [] : readers.filter((user) => !before.includes(user));
    await this.#noteChanges(
      added.map((user) => ({ kind: "joined", user: userIdBytes(user).slice() })),
      this.#home.seq,
    );
  }

  /**
   * Records changes of the readers in the notes. Call it before the MLS state is stored, because that state will not
   * report them again.
   */
  async #noteChanges(changes: readonly Change[], seq: bigint): Promise<void> {
    const added = changes.map(({ kind, user }) => ({ kind, user: userIdText(user), behind: Number(seq) }));
    const moved = added.filter(({ kind }) => kind === "joined" || kind === "left").map(({ user }) => user);
    if (moved.length > 0) await this.#chosen.outdate(this.#group, ({ user }) => moved.includes(user));
    const all = new Map([...this.#notes.changes, ...added].map((change) => [JSON.stringify(change), change]));
    // Drop minor changes first, so that a flood of them cannot evict the record of a new reader.
    for (const [name, { kind }] of all)
      if (all.size > CHANGES_MAX && (kind === "newDevice" || kind === "left")) all.delete(name);
    await this.#saveNotes({ changes: [...all.values()].slice(-CHANGES_MAX) });
  }

  async #saveNotes(change: Partial<TreeNotes>): Promise<void> {
    const notes = { ...this.#notes, ...change };
    if (JSON.stringify(notes) !== JSON.stringify(this.#notes))
      await this.#context.vault.setJson(nameOf(this.#group, "notes"), notes);
    this.#notes = notes;
  }

  async #end(result: Partial<TreeNotes>): Promise<TreeNotes> {
    const readers = await this.#readersOf(this.#conversation);
    await this.#saveNotes({
      number: Number(this.#home.number),
      unconfirmed: [],
      waiting: this.#home.waiting.map(userIdText),
      readers: readers.length > 0 ? readers : this.#notes.readers,
      ...result,
    });
    return this.#notes;
  }
}
