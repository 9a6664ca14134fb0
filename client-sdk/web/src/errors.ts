/** Typed errors: those of the protocol, and those of this client. */
import { Code, CODES } from "./gen/codes.ts";
import type { Error as WireError } from "./gen/folkmoot/v1/client_pb.ts";

export { Code } from "./gen/codes.ts";

/** Codes of errors that this client makes itself. They are below 100; no server sends them. */
export const LocalCode = { Disconnected: 1, Closed: 2, QueueFull: 3, Protocol: 4, Chain: 5, Encryption: 6, FileLost: 7, OutcomeUnknown: 8 } as const;

/** A case of an error code, which an application can show in its own words. */
export interface ErrorReason {
  readonly name: string;
  /** The limit or the word that the message names. May be empty. */
  readonly value: string;
}

/** An error of the protocol or of this client. */
export class FolkmootError extends Error {
  /** One of `Code` for an error from the server; one of `LocalCode`, below 100, for an error of this client. */
  readonly code: number;
  /** Whether the same request can succeed later. */
  readonly temporary: boolean;
  /** Milliseconds to wait before a retry; 0 if the server does not say. */
  readonly retryAfterMs: number;
  /** Only some errors of the server have one. */
  readonly reason: ErrorReason | undefined;

  constructor(code: number, name: string, message: string, temporary: boolean, retryAfterMs = 0, options?: { cause?: unknown; reason?: ErrorReason | undefined }) {
    super(message, options);
    this.code = code;
    this.name = name;
    this.temporary = temporary;
    this.retryAfterMs = retryAfterMs;
    this.reason = options?.reason && { name: options.reason.name, value: options.reason.value };
  }

  /** Makes the error that an error frame describes. */
  static fromWire(error: WireError): FolkmootError {
    return new FolkmootError(error.code, error.name, error.message, error.temporary, Number(error.retryAfterMs), { reason: error.reason });
  }

  /** Makes the error for one of the protocol's codes. */
  static of(code: number, retryAfterMs = 0): FolkmootError {
    const known = CODES[code as keyof typeof CODES] ?? {
      name: "unknown", temporary: false, message: `this client does not know the error code ${code}`,
    };
    return new FolkmootError(code, known.name, known.message, known.temporary, retryAfterMs);
  }
}

export const disconnected = (why: string): FolkmootError =>
  new FolkmootError(LocalCode.Disconnected, "disconnected", `the connection ended: ${why}`, true);
export const closedError = (what = "this client was closed"): FolkmootError =>
  new FolkmootError(LocalCode.Closed, "closed", what, false);
export const protocolError = (what: string): FolkmootError =>
  new FolkmootError(LocalCode.Protocol, "protocol", `the server violated the protocol: ${what}`, false);
export const encryptionError = (name: string, message: string, temporary = false): FolkmootError =>
  new FolkmootError(LocalCode.Encryption, name, message, temporary);
export const noEncryption = (): FolkmootError =>
  encryptionError("no_encryption", "this client has no encrypted conversations: pass the option `encryption`");
/** Makes the error with which a server would refuse a request, for a check that the client does itself. */
export const refusalError = (code: number, message: string): FolkmootError =>
  new FolkmootError(code, FolkmootError.of(code).name, message, false);
export const deadlineError = (): FolkmootError => FolkmootError.of(Code.Deadline);

/** Whether the same request can succeed later, perhaps at another node. A node whose disk has failed ends its sessions. */
export const canSucceedLater = (error: FolkmootError): boolean => error.temporary || error.code === Code.StorageFailed;

/** For calls that programs rarely await: only one that does learns of a failure. Node ends at an unhandled rejection. */
export function ignorable<T>(result: Promise<T>): Promise<T> {
  result.catch(() => {});
  return result;
}

/** A handler for `catch` that turns `not_found` into undefined, and rethrows other errors. */
export function unlessNotFound(error: unknown): undefined {
  if (asError(error).code !== Code.NotFound) throw error;
}

/** Turns any thrown value into a FolkmootError. */
export function asError(thrown: unknown): FolkmootError {
  if (thrown instanceof FolkmootError) return thrown;
  const text = thrown instanceof Error ? thrown.message : String(thrown);
  return new FolkmootError(Code.Internal, "internal", text, false, 0, { cause: thrown });
}
