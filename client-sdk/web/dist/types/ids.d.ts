/**
 * Converts ids between bytes and text. The text is a letter for the kind of id, followed by the other bytes in
 * Crockford's base 32, lower case. The wire crate's `id` and `id_text` do the same.
 */
/** Length of a user or group id, in bytes. */
export declare const PLACED_LEN = 16;
/** Length of a message id, in bytes. */
export declare const MESSAGE_ID_LEN = 12;
/** Encodes bytes, most significant bits first. */
export declare function base32Encode(bytes: Uint8Array): string;
/**
 * Decodes `text` into `length` bytes. Returns undefined if `base32Encode` would not write these bytes in exactly this
 * way: each id has only one text.
 */
export declare function base32Decode(text: string, length: number): Uint8Array | undefined;
/** Returns the text of a user id. Throws a TypeError if the bytes are not a user id. */
export declare const userIdText: (id: Uint8Array) => string;
/** Like `userIdText`, but returns an empty text for the empty id, which stands for the system. */
export declare const userIdOrEmpty: (id: Uint8Array) => string;
/** Returns the bytes of a user id. Throws a TypeError if the text is not a user id. */
export declare const userIdBytes: (text: string) => Uint8Array;
/** Returns the text of the id of a group of any kind. Throws a TypeError if the bytes are not a group id. */
export declare const groupIdText: (id: Uint8Array) => string;
/** Returns the bytes of a group id. Throws a TypeError if the text is not a group id. */
export declare const groupIdBytes: (text: string) => Uint8Array;
/** Returns whether this is the id of a chat of two users, encrypted or not. */
export declare const isDirect: (group: string) => boolean;
/** Returns whether this is the id of a conversation that only the devices of its members can read. */
export declare function isEncrypted(group: string | Uint8Array): boolean;
/** Returns the bytes of the id of a user's private group. */
export declare function selfGroupBytes(user: Uint8Array): Uint8Array;
/** Returns the text of a message id. Throws a TypeError if the bytes are not a message id. */
export declare function messageIdText(id: Uint8Array): string;
/** Returns the bytes of a message id. Throws a TypeError if the text is not a message id. */
export declare function messageIdBytes(text: string): Uint8Array;
/** Returns the text of the id of an uploaded file. Throws a TypeError if the bytes are not such an id. */
export declare function objectIdText(id: Uint8Array): string;
/** Like `objectIdText`, but returns undefined for the empty id, which stands for no file. */
export declare const objectIdIfAny: (id: Uint8Array) => string | undefined;
/** Returns the bytes of the id of an uploaded file. Throws a TypeError if the text is not such an id. */
export declare function objectIdBytes(text: string): Uint8Array;
/** Returns the text of a client message id. */
export declare const clientMsgIdText: (id: Uint8Array) => string;
/** Makes a client message id: the latest stamp of the edge, big endian, and 8 random bytes. */
export declare function newClientMsgId(stamp: bigint, random?: Uint8Array): Uint8Array;
/** Returns random bytes from the platform's secure generator. */
export declare function randomBytes(length: number): Uint8Array;
/** Makes a random device id. Store it, and pass it to `Folkmoot.connect` each time. */
export declare function newDevice(): bigint;
/** Returns the time of a hybrid logical clock value: its upper 48 bits are milliseconds since 1970. */
export declare const hlcMillis: (hlc: bigint) => number;
/** Returns an HLC in hex: such texts sort like the times. */
export declare const hlcText: (hlc: bigint) => string;
/** Returns the bytes as lower-case hexadecimal digits. */
export declare const hex: (bytes: Uint8Array) => string;
/** Returns whether two byte arrays are equal. */
export declare function sameBytes(a: Uint8Array, b: Uint8Array): boolean;
