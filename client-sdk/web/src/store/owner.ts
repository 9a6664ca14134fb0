/**
 * The user to whom a store belongs. By naming a store, the application says whose it is, so the client shows it at once.
 * A store without a name stays locked until the client's token names its owner, or a node has said who the user is.
 */
import { FolkmootError, LocalCode } from "../errors.ts";
import { userIdText } from "../ids.ts";
import type { Session } from "../session.ts";
import { subjectOf } from "../token.ts";
import type { Owner, Store } from "./store.ts";

/**
 * The error for a store that was filled from another cluster. The cause may only be that the server has started without
 * its disk.
 */
export class OtherClusterError extends FolkmootError {
  /** The id of the cluster that has filled the store, and of the one that has answered. */
  readonly clusters: { readonly ofStore: string; readonly ofNode: string };
  /** Whether the token names the same user as the one that has filled the store. */
  readonly hasSameSubject: boolean;

  constructor(owner: Owner, cluster: string, subject: string | undefined) {
    const help = "this store belongs to another cluster: check that the server has its data, or use another store";
    super(LocalCode.Closed, "wrong_store", help, false);
    this.clusters = { ofStore: owner.cluster, ofNode: cluster };
    this.hasSameSubject = subject !== undefined && subject === owner.subject;
  }
}

export class StoreOwner {
  /** Whether a server has confirmed that the client's user owns the store. */
  isConfirmed = false;
  /** Whether the store belongs to another user, or the client has ended before it could tell. */
  isForeign = false;
  /** Resolves when the owner that is saved in the store has been read. */
  readonly restored: Promise<void>;
  readonly #store: Store | undefined;
  #known: Owner | undefined;
  #hasLock: boolean;

  constructor(store: Store | undefined) {
    this.#store = store;
    this.#hasLock = store?.isShared === true;
    this.restored = this.#restore();
  }

  /** Whether the store is locked until it is known who the client's user is. */
  get isAwaited(): boolean {
    return this.#hasLock && this.#store?.isLocked === true;
  }

  /** Id of the user, from the store or the first session. */
  get user(): string | undefined {
    return this.isAwaited || this.isForeign ? undefined : this.#known?.user;
  }

  async #restore(): Promise<void> {
    if (this.#hasLock) await this.#store?.lock(); // an earlier client may still be writing
    this.#known = await this.#store?.owner();
  }

  #unlock(): void {
    if (!this.isAwaited || this.isForeign) return; // the next client may have the same store
    this.#hasLock = false;
    this.#store?.unlock();
  }

  /** Unlocks the store if this token names its owner. That needs no connection. */
  async recognize(token: string): Promise<void> {
    await this.restored;
    const subject = subjectOf(token);
    if (subject !== undefined && subject === this.#known?.subject) this.#unlock();
  }

  /**
   * Call this when the client has stopped. A store that is still locked is closed if the client has written to it, so
   * that it never saves those writes. Otherwise it can serve the next client.
   */
  stop(): void {
    if (!this.isAwaited) return;
    this.isForeign = true;
    if (this.#store?.hasLockedWrites) void this.#store.close();
  }

  /** Ends the session and throws if the store belongs to another user. */
  check(session: Session): void {
    if (this.isForeign) return; // the client has stopped during the handshake
    const { cluster, user, visitor } = session.welcome;
    // A visitor has another id in each session.
    const id = user.length === 0 || visitor ? "" : userIdText(user);
    const [known, store] = [this.#known, this.#store];
    const subject = subjectOf(session.token);
    if (store !== undefined && known !== undefined && (known.user !== id || known.cluster !== cluster)) {
      session.goodbye();
      this.isForeign = !this.isConfirmed;
      if (known.cluster !== cluster) throw new OtherClusterError(known, cluster, subject);
      const help =
        "this store belongs to another user: give each user a store with its own name or file, or call `signOut` before the next user signs in";
      throw new FolkmootError(LocalCode.Closed, "wrong_store", help, false);
    }
    if (known === undefined || this.isAwaited || (known.subject === undefined && subject !== undefined)) {
      this.#known = { cluster, user: id, ...(subject !== undefined && { subject }) };
      void store?.rememberOwner(this.#known);
      this.#unlock();
    }
    this.isConfirmed = true;
  }
}
