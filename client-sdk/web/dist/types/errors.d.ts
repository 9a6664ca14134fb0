import type { Error as WireError } from "./gen/folkmoot/v1/client_pb.js";
export { Code } from "./gen/codes.js";
/** Codes of errors that this client makes itself. They are below 100; no server sends them. */
export declare const LocalCode: {
    readonly Disconnected: 1;
    readonly Closed: 2;
    readonly QueueFull: 3;
    readonly Protocol: 4;
    readonly Chain: 5;
    readonly Encryption: 6;
    readonly FileLost: 7;
    readonly OutcomeUnknown: 8;
};
/** A case of an error code, which an application can show in its own words. */
export interface ErrorReason {
    readonly name: string;
    /** The limit or the word that the message names. May be empty. */
    readonly value: string;
}
/** An error of the protocol or of this client. */
export declare class FolkmootError extends Error {
    /** One of `Code` for an error from the server; one of `LocalCode`, below 100, for an error of this client. */
    readonly code: number;
    /** Whether the same request can succeed later. */
    readonly temporary: boolean;
    /** Milliseconds to wait before a retry; 0 if the server does not say. */
    readonly retryAfterMs: number;
    /** Only some errors of the server have one. */
    readonly reason: ErrorReason | undefined;
    constructor(code: number, name: string, message: string, temporary: boolean, retryAfterMs?: number, options?: {
        cause?: unknown;
        reason?: ErrorReason | undefined;
    });
    /** Makes the error that an error frame describes. */
    static fromWire(error: WireError): FolkmootError;
    /** Makes the error for one of the protocol's codes. */
    static of(code: number, retryAfterMs?: number): FolkmootError;
}
export declare const disconnected: (why: string) => FolkmootError;
export declare const closedError: (what?: string) => FolkmootError;
export declare const protocolError: (what: string) => FolkmootError;
export declare const encryptionError: (name: string, message: string, temporary?: boolean) => FolkmootError;
export declare const noEncryption: () => FolkmootError;
/** Makes the error with which a server would refuse a request, for a check that the client does itself. */
export declare const refusalError: (code: number, message: string) => FolkmootError;
export declare const deadlineError: () => FolkmootError;
/** Whether the same request can succeed later, perhaps at another node. A node whose disk has failed ends its sessions. */
export declare const canSucceedLater: (error: FolkmootError) => boolean;
/** For calls that programs rarely await: only one that does learns of a failure. Node ends at an unhandled rejection. */
export declare function ignorable<T>(result: Promise<T>): Promise<T>;
/** A handler for `catch` that turns `not_found` into undefined, and rethrows other errors. */
export declare function unlessNotFound(error: unknown): undefined;
/** Turns any thrown value into a FolkmootError. */
export declare function asError(thrown: unknown): FolkmootError;
