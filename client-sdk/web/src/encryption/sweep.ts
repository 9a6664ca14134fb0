/**
 * Checks the keys of the conversations that are not open. Each needs a rekey after the user's devices have changed.
 * Each also needs a check when its log has changed, because a restored backup or a member with an old list of devices
 * may have brought an ended device back.
 */
import { asError, Code, encryptionError } from "../errors.ts";
import { allPages } from "../group_lists.ts";
import { groupIdText, hex, isEncrypted } from "../ids.ts";
import { isSelfGroup } from "../moderator_notice.ts";
import type { Chosen } from "./chosen.ts";
import type { Device } from "./device.ts";
import { ask, type Context } from "./host.ts";
import { checkAccess, type Trees } from "./trees.ts";
import { nameOf } from "./vault.ts";

/** The error codes that mean that the user gets no new messages in a conversation. */
const ACCESS_ENDED_CODES: readonly number[] = [Code.NotFound, Code.Banned, Code.Dissolved];

/**
 * The name of the vault's record that stores, for each group, the generation of this device's keys and the head of the
 * log at the last check.
 */
const MARKS = "group.checked";

/** The delay between a notice that a group has changed and its check. Whoever added the user must first let them in. */
const NEW_LIST_MS = 1_000;

export class Sweep {
  unfinished: readonly string[] = [];
  readonly #context: Context;
  readonly #device: Device;
  readonly #trees: Trees;
  readonly #chosen: Chosen;
  readonly #changed: () => void;
  #marks: Partial<Record<string, string>> = {};

  constructor(context: Context, device: Device, trees: Trees, chosen: Chosen, changed: () => void) {
    this.#context = context;
    this.#device = device;
    this.#trees = trees;
    this.#chosen = chosen;
    this.#changed = changed;
  }

  runInBackground(afterMs = 0): void {
    const { host, timers } = this.#context;
    if (host.leads() && !host.options.visit)
      timers.run("check all conversations", afterMs, async () => this.#device.state === "ready" && this.run());
  }

  /**
   * Schedules a check after a bump (a notice of a change) for the user's private group, or for a conversation that was
   * never checked. Either may mean that the user was let in.
   */
  bumped(group: string): void {
    if (isSelfGroup(group) || (isEncrypted(group) && !this.#marks[group]?.split(" ")[1]))
      this.runInBackground(NEW_LIST_MS);
  }

  /** Checks all conversations that are due. Rejects with `unfinished` if some still have no new key. */
  run(): Promise<void> {
    return this.#context.vault.alone("sweep", async () => {
      await this.#device.refreshOnce();
      for (let generation = ""; generation !== this.#device.generation;) {
        await this.#device.own();
        generation = this.#device.generation;
        await this.#checkAll(generation);
      }
    });
  }

  async #checkAll(generation: string): Promise<void> {
    const { vault } = this.#context;
    const [marks, heads] = await Promise.all([vault.getJson<Record<string, string>>(MARKS), this.#latestFirst()]);
    this.#marks = marks;
    const withChosen = new Set((await this.#chosen.all()).map(({ group }) => group));
    const due = [...new Set([...heads.keys(), ...Object.keys(marks)])].filter(
      (group) => !heads.get(group) || withChosen.has(group) || marks[group] !== `${generation} ${heads.get(group)}`,
    );
    this.#setUnfinished(due.filter((group) => !marks[group]?.startsWith(`${generation} `)));
    let obstacle = "";
    for (const group of due) {
      const others = this.unfinished.filter((one) => one !== group);
      try {
        const head = await this.#check(group, heads.get(group));
        marks[group] = head === undefined ? undefined : `${generation} ${head}`;
        this.#setUnfinished(others);
      } catch (error) {
        obstacle = asError(error).message;
        this.#setUnfinished([...others, group]);
      }
    }
    await this.#device.own();
    if (due.length > 0) await vault.setJson(MARKS, marks);
    const left = this.unfinished.length;
    if (left > 0) throw encryptionError("unfinished", `${left} conversations have no new key yet: ${obstacle}`, true);
  }

  /**
   * Updates the keys of one conversation. Returns the head to record as checked, which is empty while the user waits to
   * be let in. Returns undefined if the user has left: the conversation's keys are then deleted, but its notes stay, to
   * compare the readers later.
   */
  async #check(group: string, head: string | undefined): Promise<string | undefined> {
    const isListed = head !== undefined;
    try {
      const status = await this.#trees.update(group);
      if (status.access !== "waiting" && status.access !== "alone") checkAccess(status);
      return status.access === "waiting" ? "" : (head ?? "");
    } catch (error) {
      if (!ACCESS_ENDED_CODES.includes(asError(error).code)) throw error;
    }
    for (const part of isListed ? [] : (["state", "keys", "page"] as const))
      await this.#context.vault.set(nameOf(group, part), undefined);
    return head;
  }

  /**
   * Lists the user's encrypted groups, the most recently changed first, each with the chain of its head. The chain is
   * empty if the group's home does not answer.
   */
  async #latestFirst(): Promise<Map<string, string>> {
    const pages = await allPages((page) => ask(this.#context, { case: "listGroups", value: { page } }, "groups"));
    const groups = pages
      .flatMap(({ groups }) => groups)
      .filter(({ group }) => isEncrypted(group))
      .sort((a, b) => Number((b.head?.hlc ?? 0n) - (a.head?.hlc ?? 0n)));
    return new Map(groups.map(({ group, head }) => [groupIdText(group), head ? hex(head.chain) : ""]));
  }

  #setUnfinished(unfinished: readonly string[]): void {
    this.unfinished = unfinished;
    this.#changed();
  }
}
