/**
 * Keeps a store locked until the client's user is known to own it: from the subject of a token, or else from a node.
 * If neither can tell because the token function fails or no node answers, a store with a name opens unless its last
 * user was somebody else.
 */
import { atMost } from "../backoff.ts";
import { bearerOf, compareBearers } from "../claims.ts";
import { FolkmootError, LocalCode } from "../errors.ts";
import { userIdText } from "../ids.ts";
import { REACH_DEADLINE_MS, TOKEN_PATIENCE_MS } from "../limits.ts";
import type { Session } from "../session.ts";
import type { Claim, Owner, Store } from "./store.ts";

/**
 * The error for a store that was filled from another cluster. The cause may only be that the server has started without
 * its disk.
 */
export class OtherClusterError extends FolkmootError {
  /** The id of the cluster that has filled the store, and of the one that has answered. */
  readonly clusters: { readonly ofStore: string; readonly ofNode: string };
  /** Whether the token names the same user as the one that has filled the store. */
  readonly hasSameSubject: boolean;

  constructor(owner: Owner, cluster: string, hasSameSubject: boolean) {
    const help = "this store belongs to another cluster: check that the server has its data, or use another store";
    super(LocalCode.Closed, "wrong_store", help, false);
    this.clusters = { ofStore: owner.cluster, ofNode: cluster };
    this.hasSameSubject = hasSameSubject;
  }
}

function otherUserError(): FolkmootError {
  const help =
    "this store belongs to another user: give each user a store with its own name or file, or call `signOut` before the next user signs in";
  return new FolkmootError(LocalCode.Closed, "wrong_store", help, false);
}

export class StoreOwner {
  /** Whether a server has confirmed that the client's user owns the store. */
  isConfirmed = false;
  /** Whether the store belongs to another user, or the client has ended before it could tell. */
  isForeign = false;
  /** Resolves when the owner that is saved in the store has been read. */
  readonly restored: Promise<void>;
  /** Resolves with true when the store opens for this client, and with false if it never will. */
  readonly verdict: Promise<boolean>;
  /** Resolves when the store has saved the latest claim. */
  saved: Promise<void> | undefined;
  readonly #store: Store | undefined;
  #resolveVerdict!: (isOwner: boolean) => void;
  #owner: Owner | undefined;
  #claim: Claim = {};
  /** How far the store is unlocked. `assumed` means that it has opened without proof, because the client was offline. */
  #stage: "locked" | "assumed" | "open" = "locked";

  /** `user` is the option of that name. */
  constructor(store: Store | undefined, user: string | undefined) {
    this.#store = store;
    this.verdict = new Promise((resolve) => (this.#resolveVerdict = resolve));
    this.restored = store === undefined ? Promise.resolve() : this.#restore(store, user);
  }

  /** Whether the store is locked until it is known who the client's user is. */
  get isAwaited(): boolean {
    return this.#stage === "locked" && this.#store?.isLocked === true;
  }

  /** Id of the user, from the store or the first session. */
  get user(): string | undefined {
    return this.isAwaited || this.isForeign ? undefined : this.#owner?.user;
  }

  async #restore(store: Store, user: string | undefined): Promise<void> {
    await store.lock(this.verdict); // an earlier client may still be writing
    [this.#owner, this.#claim] = await Promise.all([store.owner(), store.claim()]);
    const { bearer } = this.#claim;
    if (this.#owner === undefined && bearer === undefined) {
      // Nobody has used the store yet, unless it has failed to say so.
      if (!store.isShared && store.problem === undefined) this.#unlock("open");
    } else if (user !== undefined && [this.#owner?.user, bearer?.subject].includes(user)) {
      this.#saveClaim({ ...this.#claim, isContested: false });
      this.#unlock("open");
    } else if (user !== undefined && bearer?.subject !== undefined) {
      this.#saveClaim({ bearer, isContested: true });
    }
  }

  #unlock(stage: "assumed" | "open"): void {
    if (this.isForeign) return;
    this.#stage = stage;
    this.#resolveVerdict(true);
  }

  #saveClaim(claim: Claim): void {
    if (JSON.stringify(claim) === JSON.stringify(this.#claim)) return;
    this.#claim = claim;
    this.saved = this.#store?.rememberClaim(claim);
  }

  /**
   * Unlocks the store if this token names its owner. That needs no connection. Throws if the store has opened without
   * proof and the token names somebody else.
   */
  async recognize(token: string): Promise<void> {
    await this.restored;
    if (this.#store === undefined || this.isConfirmed || this.isForeign) return;
    const [bearer, kept] = [bearerOf(token), this.#claim.bearer];
    if (this.#stage === "open") {
      // What this user writes before their first session must not show to the next one.
      if (kept === undefined && this.#owner === undefined) this.#saveClaim({ bearer, isContested: false });
      return;
    }
    const match = compareBearers(kept, bearer);
    if (match === "unknown") return;
    this.#saveClaim({ ...this.#claim, isContested: match === "other" });
    if (match === "same") return this.#unlock("open");
    // A locked store waits for a node, because one user can have several subjects.
    if (this.#stage === "locked") return;
    this.isForeign = true;
    throw otherUserError();
  }

  /** Unlocks a store with a name if no node can be reached, unless its last user was not its owner. */
  async assumeIfOffline(reachesNode: () => Promise<boolean>): Promise<void> {
    await this.restored;
    const mayAssume = (): boolean => this.isAwaited && !this.#store?.isShared && !this.#claim.isContested;
    if (mayAssume() && !(await reachesNode()) && mayAssume()) this.#unlock("assumed");
  }

  /**
   * Call this when the client has stopped. What it has written to a locked store is saved only if its last `attempt`
   * to unlock the store succeeds soon.
   */
  async stop(attempt: Promise<unknown>): Promise<void> {
    if (!this.isAwaited) return;
    if (!this.isForeign) await atMost(TOKEN_PATIENCE_MS + 2 * REACH_DEADLINE_MS, Promise.race([attempt, this.verdict]));
    this.isForeign ||= this.#stage === "locked";
    this.#resolveVerdict(false);
  }

  /** Ends the session and throws if the store belongs to another user. */
  check(session: Session): void {
    if (this.isForeign) return; // the client has stopped during the handshake
    const { cluster, user, visitor } = session.welcome;
    // A visitor has another id in each session.
    const id = user.length === 0 || visitor ? "" : userIdText(user);
    const [known, store, bearer] = [this.#owner, this.#store, bearerOf(session.token)];
    const match = compareBearers(this.#claim.bearer, bearer);
    // Somebody may have written to the store without ever reaching a node.
    const isOtherUser = known === undefined ? this.isAwaited && match === "other" : known.user !== id;
    const isOtherCluster = known !== undefined && known.cluster !== cluster;
    if (store !== undefined && (isOtherUser || isOtherCluster)) {
      session.goodbye();
      this.isForeign = !this.isConfirmed;
      if (isOtherCluster) throw new OtherClusterError(known, cluster, match === "same");
      this.#saveClaim({ ...this.#claim, isContested: true });
      throw otherUserError();
    }
    if (known === undefined) {
      this.#owner = { cluster, user: id };
      void store?.rememberOwner(this.#owner);
    }
    this.#saveClaim({ bearer, isContested: false });
    this.#unlock("open");
    this.isConfirmed = true;
  }
}
