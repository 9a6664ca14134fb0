/** Counts the components that show each group, and closes the groups that nobody shows: an open group gets every message. */
import type { Folkmoot, Group, OpenOptions } from "@folkmoot/client";

interface Lease {
  group: Group;
  /** One function for each component, which renders it again. */
  readonly users: Set<() => void>;
  timer?: ReturnType<typeof setTimeout> | undefined;
}

export class OpenGroups {
  readonly client: Folkmoot;
  keepOpenMs: number;
  readonly #leases = new Map<string, Lease>();

  constructor(client: Folkmoot, keepOpenMs: number) {
    this.client = client;
    this.keepOpenMs = keepOpenMs;
    client.on("opened", (id) => this.#replace(id));
  }

  /** Opens a group for a render. React may discard the render, so the group closes again unless somebody retains it. */
  open(id: string, options?: OpenOptions): Group {
    if (options !== undefined && this.client.state !== "closed") this.client.group(id, options);
    return this.#lease(id).group;
  }

  /** Keeps a group open until the returned function is called. Calls `replaced` when the id has another `Group`. */
  retain(id: string, replaced: () => void): () => void {
    const lease = this.#lease(id);
    lease.users.add(replaced);
    clearTimeout(lease.timer);
    lease.timer = undefined;
    return () => {
      lease.users.delete(replaced);
      if (lease.users.size === 0) this.#closeLater(id, lease);
    };
  }

  #lease(id: string): Lease {
    if (this.client.state !== "closed") this.client.group(id); // the application may have closed it
    const known = this.#leases.get(id);
    if (known !== undefined) return known;
    const lease: Lease = { group: this.client.group(id), users: new Set() };
    this.#leases.set(id, lease);
    this.#closeLater(id, lease);
    return lease;
  }

  /** The client has opened a group again, for example after the user left and joined it. */
  #replace(id: string): void {
    const lease = this.#leases.get(id);
    if (lease === undefined) return;
    clearTimeout(lease.timer);
    lease.timer = undefined;
    if (lease.users.size === 0) return void this.#leases.delete(id);
    lease.group = this.client.group(id);
    queueMicrotask(() => lease.users.forEach((replaced) => replaced())); // React may be rendering now
  }

  #closeLater(id: string, lease: Lease): void {
    if (this.keepOpenMs === Infinity || this.client.state === "closed") return;
    const timer = (lease.timer = setTimeout(async () => {
      await lease.group.flush(); // closing would fail what waits
      if (lease.timer !== timer) return;
      // The user still has to see a failed message, and to learn the result of an accepted one.
      if (lease.group.outgoing.some(({ state }) => state !== "committed")) {
        const stop = lease.group.on("outbox", () => {
          stop();
          if (lease.timer === timer) this.#closeLater(id, lease);
        });
        return;
      }
      this.#leases.delete(id);
      this.client.closeGroup(id);
    }, this.keepOpenMs));
  }
}
