/** Reads the claims of a token. Only nodes verify it. */

import { base64Decode } from "@bufbuild/protobuf/wire";
import { blake3 } from "@noble/hashes/blake3.js";
import { hex } from "./ids.ts";

export function claimsOf(token: string): { exp?: unknown; iss?: unknown; sub?: unknown } {
  try {
    return { ...JSON.parse(new TextDecoder().decode(base64Decode(token.split(".")[1] ?? ""))) };
  } catch {
    return {};
  }
}

/** Whom a token names: its claims `iss` and `sub`, or a hash of the token if it has no subject. */
export interface Bearer {
  readonly issuer?: string;
  readonly subject?: string;
  readonly hash?: string;
}

export function bearerOf(token: string): Bearer {
  const { iss = "", sub } = claimsOf(token);
  if (sub) return { issuer: String(iss), subject: String(sub) };
  return { hash: hex(blake3(new TextEncoder().encode(token))) };
}

/**
 * Compares the users whom two tokens name. Two different tokens can belong to one user, so the result is `other` only
 * if both have a subject.
 */
export function compareBearers(one: Bearer | undefined, other: Bearer): "same" | "other" | "unknown" {
  if (one === undefined) return "unknown";
  if (one.issuer === other.issuer && one.subject === other.subject && one.hash === other.hash) return "same";
  return one.subject === undefined || other.subject === undefined ? "unknown" : "other";
}
