/** After a change of the user's devices, every conversation needs a rekey. This goes on after a restart. */
import { create } from "@bufbuild/protobuf";
import { asError, Code, encryptionError } from "../errors.ts";
import { ListGroupsSchema } from "../gen/folkmoot/v1/client_pb.ts";
import { allPages } from "../group_lists.ts";
import { groupIdText, isEncrypted } from "../ids.ts";
import type { Device } from "./device.ts";
import { ask, type Context } from "./host.ts";
import type { Trees } from "./trees.ts";

/** The user gets no new message there. */
const OVER: readonly number[] = [Code.NotFound, Code.Banned, Code.Dissolved];

export class Sweep {
  unfinished: readonly string[] = [];
  readonly #context: Context;
  readonly #device: Device;
  readonly #trees: Trees;
  readonly #changed: () => void;
  /** The conversations that earlier attempts have finished. */
  #done = { generation: "", groups: new Set<string>() };

  constructor(context: Context, device: Device, trees: Trees, changed: () => void) {
    this.#context = context;
    this.#device = device;
    this.#trees = trees;
    this.#changed = changed;
  }

  get #isDue(): boolean {
    return this.#device.state === "ready" && this.#device.notes.finished !== this.#device.generation;
  }

  runInBackground(): void {
    const { host, timers } = this.#context;
    if (this.#isDue && host.leads() && !host.options.visit) timers.run("rekey all", 0, () => this.run());
  }

  /** Rejects with `unfinished` if some conversations are left. */
  run(): Promise<void> {
    return this.#context.vault.alone("sweep", async () => {
      await this.#device.refreshOnce();
      while (this.#isDue) await this.#updateAll(this.#device.generation);
      this.#show([]);
    });
  }

  async #updateAll(generation: string): Promise<void> {
    if (this.#done.generation !== generation) this.#done = { generation, groups: new Set() };
    this.#show((await this.#latestFirst()).filter((group) => !this.#done.groups.has(group)));
    let obstacle = "";
    for (const group of this.unfinished) {
      const result = await this.#trees.update(group).then(
        ({ access }) => (["ready", "waiting", "alone"].includes(access) ? undefined : access),
        (error) => (OVER.includes(asError(error).code) ? undefined : asError(error).message),
      );
      obstacle = result ?? obstacle;
      if (result !== undefined) continue;
      this.#done.groups.add(group);
      this.#show(this.unfinished.filter((one) => one !== group));
    }
    if (this.unfinished.length > 0) {
      throw encryptionError(
        "unfinished",
        `${this.unfinished.length} conversations have no new key yet: ${obstacle}`,
        true,
      );
    }
    await this.#device.note(() => ({ finished: generation }));
    this.#done.groups.clear();
  }

  async #latestFirst(): Promise<string[]> {
    const pages = await allPages((page) =>
      ask(this.#context, { case: "listGroups", value: create(ListGroupsSchema, { page }) }, "groups"),
    );
    return pages
      .flatMap(({ groups }) => groups)
      .filter(({ group }) => isEncrypted(group))
      .sort((a, b) => Number((b.head?.hlc ?? 0n) - (a.head?.hlc ?? 0n)))
      .map(({ group }) => groupIdText(group));
  }

  #show(unfinished: readonly string[]): void {
    this.unfinished = unfinished;
    this.#changed();
  }
}
