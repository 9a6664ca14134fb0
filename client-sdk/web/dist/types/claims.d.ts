/** Reads the claims of a token. Only nodes verify it. */
export declare function claimsOf(token: string): {
    exp?: unknown;
    iss?: unknown;
    sub?: unknown;
};
/** Whom a token names: its claims `iss` and `sub`, or a hash of the token if it has no subject. */
export interface Bearer {
    readonly issuer?: string;
    readonly subject?: string;
    readonly hash?: string;
}
export declare function bearerOf(token: string): Bearer;
/**
 * Compares the users whom two tokens name. Two different tokens can belong to one user, so the result is `other` only
 * if both have a subject.
 */
export declare function compareBearers(one: Bearer | undefined, other: Bearer): "same" | "other" | "unknown";
