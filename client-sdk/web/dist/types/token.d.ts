import type { ConnectOptions } from "./client_types.js";
import type { Session } from "./session.js";
export declare function newToken(source: ConnectOptions["token"]): Promise<string>;
/** Whom a token names: its claims `iss` and `sub`, or a hash of the token if it has no subject. */
export interface Bearer {
    readonly issuer?: string;
    readonly subject?: string;
    readonly hash?: string;
}
export declare function bearerOf(token: string): Bearer;
/** Two different tokens can belong to one user, so they only tell users apart if both have a subject. */
export declare function compareBearers(one: Bearer | undefined, other: Bearer): "same" | "other" | "unknown";
/**
 * Returns a function that waits until the token of a session is about to expire, and then gets one that lasts longer.
 * It stays pending if there will be none: the session then ends with its token.
 */
export declare function laterTokens(session: Session, getToken: () => Promise<string>, random: () => number): () => Promise<string>;
