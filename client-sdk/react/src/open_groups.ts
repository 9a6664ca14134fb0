/** Counts the components that show each group, and closes the groups that nobody shows: an open group gets every message. */
import type { Folkmoot, Group } from "@folkmoot/client";

interface Lease {
  group: Group;
  users: number;
  timer?: ReturnType<typeof setTimeout> | undefined;
}

export class OpenGroups {
  readonly client: Folkmoot;
  keepOpenMs: number;
  readonly #leases = new Map<string, Lease>();

  constructor(client: Folkmoot, keepOpenMs: number) {
    this.client = client;
    this.keepOpenMs = keepOpenMs;
  }

  /** Opens a group for a render. React may discard the render, so the group closes again unless somebody retains it. */
  open(id: string): Group {
    return this.#lease(id).group;
  }

  /** Keeps a group open until the returned function is called. */
  retain(id: string): () => void {
    const lease = this.#lease(id);
    lease.users++;
    clearTimeout(lease.timer);
    lease.timer = undefined;
    return () => {
      if (--lease.users === 0) this.#closeLater(id, lease);
    };
  }

  #lease(id: string): Lease {
    const known = this.#leases.get(id);
    if (known !== undefined) {
      // The application may have left the group and joined it again.
      if (known.users === 0) known.group = this.client.group(id);
      return known;
    }
    const lease: Lease = { group: this.client.group(id), users: 0 };
    this.#leases.set(id, lease);
    this.#closeLater(id, lease);
    return lease;
  }

  #closeLater(id: string, lease: Lease): void {
    if (this.keepOpenMs === Infinity || this.client.state === "closed") return;
    const timer = (lease.timer = setTimeout(async () => {
      await lease.group.flush(); // closing would fail what waits
      if (lease.timer !== timer) return;
      // The user still has to see a failed message, and to learn the result of an accepted one.
      if (lease.group.outgoing.some(({ state }) => state !== "committed")) return;
      this.#leases.delete(id);
      this.client.closeGroup(id);
    }, this.keepOpenMs));
  }
}
