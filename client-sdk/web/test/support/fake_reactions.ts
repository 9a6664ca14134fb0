/** The reactions to the messages of one group. */
export class FakeReactions {
  /** The users by emoji, and the number of changes, by message. */
  readonly #messages = new Map<number, { change: bigint; users: Map<string, Set<string>> }>();

  react(user: string, seq: number, emoji: string, remove: boolean): void {
    const message = this.#messages.get(seq) ?? { change: 0n, users: new Map<string, Set<string>>() };
    const users = message.users.get(emoji) ?? new Set();
    users[remove ? "delete" : "add"](user);
    if (users.size === 0) message.users.delete(emoji);
    else message.users.set(emoji, users);
    message.change++;
    this.#messages.set(seq, message);
  }

  /** Removes the reactions to a recalled message. */
  close(seq: number): void {
    this.#messages.delete(seq);
  }

  has(seq: number): boolean {
    return this.#messages.has(seq);
  }

  /** The users who reacted to the message, with their emoji. */
  users(seq: number): Map<string, string[]> {
    const found = new Map<string, string[]>();
    for (const [emoji, users] of this.#messages.get(seq)?.users ?? []) {
      for (const user of users) found.set(user, [...(found.get(user) ?? []), emoji]);
    }
    return found;
  }

  /** What this user sees of the reactions. */
  of(seq: number, user: string) {
    const { change, users } = this.#messages.get(seq) ?? { change: 0n, users: new Map<string, Set<string>>() };
    const counts = [...users].map(([emoji, who]) => ({ emoji, count: BigInt(who.size) }));
    return { seq: BigInt(seq), reactions: { change, counts }, own: { change, emoji: this.users(seq).get(user) ?? [] } };
  }
}
