/**
 * Checks the conversations that are not open. Each needs a rekey after a change of the user's devices. And if its log has
 * changed, a restored backup or a member with an old list may have brought an ended device back.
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

/** The user gets no new message there. */
const OVER: readonly number[] = [Code.NotFound, Code.Banned, Code.Dissolved];

/** Has the generation of the own keys and the head of the log at the last check, by group. */
const MARKS = "group.checked";

/** Whoever has added the user needs a moment to let them in. */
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

  /** News in the user's list, or in a conversation that was never checked, may mean that the user was let in. */
  bumped(group: string): void {
    if (isSelfGroup(group) || (isEncrypted(group) && !this.#marks[group]?.split(" ")[1]))
      this.runInBackground(NEW_LIST_MS);
  }

  /** Rejects with `unfinished` if some conversations are left. */
  run(): Promise<void> {
    return this.#context.vault.alone("sweep", async () => {
      await this.#device.refreshOnce();
      for (let generation = ""; generation !== this.#device.generation; ) {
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
    this.#show(due.filter((group) => !marks[group]?.startsWith(`${generation} `)));
    let obstacle = "";
    for (const group of due) {
      const others = this.unfinished.filter((one) => one !== group);
      try {
        const head = await this.#check(group, heads.get(group));
        marks[group] = head === undefined ? undefined : `${generation} ${head}`;
        this.#show(others);
      } catch (error) {
        obstacle = asError(error).message;
        this.#show([...others, group]);
      }
    }
    await this.#device.own();
    if (due.length > 0) await vault.setJson(MARKS, marks);
    const left = this.unfinished.length;
    if (left > 0) throw encryptionError("unfinished", `${left} conversations have no new key yet: ${obstacle}`, true);
  }

  /**
   * Returns the head that needs no further check: an empty one while the user waits. Undefined: the user has left the
   * conversation, and its keys are deleted. Its notes stay, to compare the readers.
   */
  async #check(group: string, head: string | undefined): Promise<string | undefined> {
    const isListed = head !== undefined;
    try {
      const status = await this.#trees.update(group);
      if (status.access !== "waiting" && status.access !== "alone") checkAccess(status);
      return status.access === "waiting" ? "" : (head ?? "");
    } catch (error) {
      if (!OVER.includes(asError(error).code)) throw error;
    }
    for (const part of isListed ? [] : (["state", "keys", "page"] as const))
      await this.#context.vault.set(nameOf(group, part), undefined);
    return head;
  }

  /** The chain of each head; empty if its home does not answer. */
  async #latestFirst(): Promise<Map<string, string>> {
    const pages = await allPages((page) => ask(this.#context, { case: "listGroups", value: { page } }, "groups"));
    const groups = pages
      .flatMap(({ groups }) => groups)
      .filter(({ group }) => isEncrypted(group))
      .sort((a, b) => Number((b.head?.hlc ?? 0n) - (a.head?.hlc ?? 0n)));
    return new Map(groups.map(({ group, head }) => [groupIdText(group), head ? hex(head.chain) : ""]));
  }

  #show(unfinished: readonly string[]): void {
    this.unfinished = unfinished;
    this.#changed();
  }
}
