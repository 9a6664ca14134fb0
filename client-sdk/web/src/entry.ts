/**
 * Sealed entries, as in the wire crate's `entry`. With BLAKE3 as `H`:
 * `chain = H(previous chain ‖ u32 length ‖ header ‖ H(salt length ‖ salt ‖ body))`.
 */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { blake3 } from "@noble/hashes/blake3.js";
import {
  BanBodySchema, Cipher, ContentSchema, EntryHeaderSchema, JoinBodySchema, Kind, MuteBodySchema, ProfileBodySchema, RenameBodySchema, RoleBodySchema,
  SealedEntrySchema, SlowBodySchema, type EntryHeader, type SealedEntry,
} from "./gen/folkmoot/v1/entry_pb.ts";
import { dataFromWire, type AppData } from "./app_data.ts";
import { NO_EXTRAS, attachmentOf, encryptedAttachmentOf, type Attachment } from "./attachments.ts";
import { changeFromWire, type SettingsChange } from "./group_settings.ts";
import { hlcMillis, messageIdText, sameBytes, userIdOrEmpty } from "./ids.ts";
import { HOLDS_PACKET, HOLDS_POLL } from "./limits.ts";
import { previewOf, type LinkPreview } from "./link_preview.ts";
import { openings, unreadable, type Signer, type Unreadable } from "./opened.ts";
import { packetFromWire, type Packet } from "./packets.ts";
import { pollFromWire, type NewPoll } from "./polls.ts";

/** Length of a chain value, in bytes. */
export const CHAIN_LEN = 32;

const utf8 = new TextEncoder();

/** Returns the chain value before a group's first entry. `cluster` is the cluster's 16-byte id. */
export function genesis(cluster: Uint8Array, group: Uint8Array): Uint8Array {
  const hasher = blake3.create({ context: utf8.encode("folkmoot v1 chain") });
  return hasher.update(cluster).update(group).digest();
}

/** `H(u64 length of the salt ‖ salt ‖ body)`. */
export function bodyHash(salt: Uint8Array, body: Uint8Array): Uint8Array {
  const length = new Uint8Array(8);
  new DataView(length.buffer).setBigUint64(0, BigInt(salt.length));
  return blake3.create().update(length).update(salt).update(body).digest();
}

/** Returns the chain value after an entry with this header and body hash. */
export function link(previous: Uint8Array, header: Uint8Array, hash: Uint8Array): Uint8Array {
  const length = new Uint8Array(4);
  new DataView(length.buffer).setUint32(0, header.length);
  return blake3.create().update(previous).update(length).update(header).update(hash).digest();
}

/** Stands in a blank entry for the hash of its body. It shows damage, but proves nothing. */
const checksum = (header: Uint8Array, chain: Uint8Array): Uint8Array => link(chain, header, new Uint8Array(CHAIN_LEN));

/** The same entry without nick and body, as after the erasure of a person. */
export function blanked({ header: whole, chain }: SealedEntry): SealedEntry {
  const header = toBinary(EntryHeaderSchema, { ...fromBinary(EntryHeaderSchema, whole), nick: "", anonymous: false, blank: true });
  return create(SealedEntrySchema, { header, bodyHash: checksum(header, chain), chain });
}

function isBlank({ header, chain, bodyHash: hash }: SealedEntry): boolean {
  if (chain.length !== CHAIN_LEN || !sameBytes(hash, checksum(header, chain))) return false;
  const { blank, nick } = fromBinary(EntryHeaderSchema, header);
  return blank && nick === "";
}

const anonymousChecksum = (header: Uint8Array, body: Uint8Array, chain: Uint8Array): Uint8Array =>
  link(chain, header, bodyHash(new Uint8Array(), body));

/** The same entry without its nick, as after an erasure that keeps the messages. */
export function anonymized(sealed: SealedEntry): SealedEntry {
  if (sealed.bodyHash.length > 0) return blanked(sealed);
  const { body, chain } = sealed;
  const header = toBinary(EntryHeaderSchema, { ...fromBinary(EntryHeaderSchema, sealed.header), nick: "", anonymous: true });
  return create(SealedEntrySchema, { header, salt: anonymousChecksum(header, body, chain), body, chain });
}

/** Whether an erasure has removed the nick and kept the body. The salt is then a checksum, which shows damage. */
export function isAnonymous({ header, salt, body, chain, bodyHash: hash }: SealedEntry): boolean {
  if (hash.length > 0 || salt.length !== CHAIN_LEN || chain.length !== CHAIN_LEN) return false;
  if (!sameBytes(salt, anonymousChecksum(header, body, chain))) return false;
  const { anonymous, nick } = fromBinary(EntryHeaderSchema, header);
  return anonymous && nick === "";
}

/** Returns whether the entry follows the chain value `previous`. A blank or anonymous entry follows any. */
export function follows(sealed: SealedEntry, previous: Uint8Array): boolean {
  const erased = sealed.bodyHash.length > 0;
  if (erased && sealed.bodyHash.length !== CHAIN_LEN) return false;
  const hash = erased ? sealed.bodyHash : bodyHash(sealed.salt, sealed.body);
  return sameBytes(link(previous, sealed.header, hash), sealed.chain) || isBlank(sealed) || isAnonymous(sealed);
}

/** The kind of an entry, named as in `folkmoot log --json`. */
export type EntryKind =
  | "message" | "action" | "join" | "leave" | "rename" | "notice" | "create" | "role" | "mute" | "ban"
  | "unban" | "profile" | "edit" | "recall" | "dissolve" | "listed" | "slow" | "unknown";

const KINDS: Record<number, EntryKind> = {
  [Kind.MESSAGE]: "message", [Kind.ACTION]: "action", [Kind.JOIN]: "join", [Kind.LEAVE]: "leave",
  [Kind.RENAME]: "rename", [Kind.NOTICE]: "notice", [Kind.CREATE]: "create", [Kind.ROLE]: "role",
  [Kind.MUTE]: "mute", [Kind.BAN]: "ban", [Kind.UNBAN]: "unban", [Kind.PROFILE]: "profile",
  [Kind.EDIT]: "edit", [Kind.RECALL]: "recall", [Kind.DISSOLVE]: "dissolve", [Kind.LISTED]: "listed",
  [Kind.SLOW]: "slow",
};

/** One decoded entry of a group's log. */
export interface Entry {
  readonly seq: number;
  readonly hlc: bigint;
  /** Time of the entry, in milliseconds since 1970. */
  readonly time: number;
  /** Text of the message id. */
  readonly id: string;
  readonly kind: EntryKind;
  /** User id of the sender; empty for entries of the system. */
  readonly sender: string;
  /** Nick of the sender when the entry was made. */
  readonly nick: string;
  /** Id of the user that the entry acts on; empty if there is none. */
  readonly subject: string;
  /** The text of a message, action, notice or edit; the nick in a join; the new nick in a rename; the reason of a mute, a ban or slow mode. */
  readonly text: string;
  /** The text only says in words what else the message contains, for clients that do not show it. */
  readonly fallback: boolean;
  /** What the message is in your application, such as `shop.order`. */
  readonly contentKind?: string | undefined;
  readonly data?: AppData | undefined;
  readonly attachments: readonly Attachment[];
  readonly preview?: LinkPreview | undefined;
  /** How many times the message was forwarded. */
  readonly forwarded: number;
  readonly forwardedFrom?: string | undefined;
  /** The view of the group has the votes. */
  readonly poll: NewPoll | undefined;
  /** The changed settings of the group, in an entry of the kind "profile". Old clients do not name them. */
  readonly settings?: SettingsChange | undefined;
  /** The view of the group has what was taken. */
  readonly packet: Packet | undefined;
  /** In an entry of the kind "role": the new `Role` of the subject. */
  readonly role?: number | undefined;
  /** In an entry of the kind "mute": the end of the mute, in milliseconds since 1970. If it has passed, the entry ended a mute. */
  readonly mutedUntil?: number | undefined;
  /** In an entry of the kind "ban": the end of the ban, if it has one. */
  readonly bannedUntil?: number | undefined;
  /** In an entry of the kind "slow": the time between two messages of a member, in milliseconds; 0 ends slow mode. */
  readonly slowMode?: number | undefined;
  /** It is encrypted, and this device cannot open it. */
  readonly unreadable?: Unreadable | undefined;
  /** Of an encrypted entry that this device has opened. */
  readonly signer?: Signer | undefined;
  /** @internal Its content with the signature. */
  readonly proof?: Uint8Array | undefined;
  /** The content was erased; only its hash remains. */
  readonly erased: boolean;
  /** Ids of the mentioned users. */
  readonly mentions: readonly string[];
  readonly mentionsAll: boolean;
  /** Id of the user whose message this one answers. That counts like a mention. */
  readonly answers?: string | undefined;
  /** Number of entries up to this one that count as unread messages. */
  readonly count: number;
  /** Number of entries up to this one that mention all members. */
  readonly atAll: number;
  readonly clientMsgId: Uint8Array;
  readonly device: bigint;
  readonly chain: Uint8Array;
  readonly header: EntryHeader;
}

type Body = Pick<Entry, "text" | "fallback" | "contentKind" | "data" | "attachments" | "preview" | "forwarded" | "forwardedFrom" | "poll" | "packet" | "settings" | "role" | "mutedUntil" | "bannedUntil" | "slowMode" | "unreadable" | "signer" | "proof">;
const EMPTY: Body = { text: "", fallback: false, ...NO_EXTRAS, packet: undefined };

function readBody(kind: EntryKind, body: Uint8Array, holds: number, fileOf = attachmentOf): Body {
  switch (kind) {
    case "message":
    case "action":
    case "notice":
    case "edit": {
      const { text, fallback, kind: contentKind, data, attachments, preview, forwarded, forwardedFrom, poll, packet } = fromBinary(ContentSchema, body);
      // A node that did not know polls took the message. Nobody can vote, so show the words.
      const uncounted = poll !== undefined && (holds & HOLDS_POLL) === 0;
      const unpaid = packet !== undefined && (holds & HOLDS_PACKET) === 0;
      return {
        text, fallback: fallback && !uncounted && !unpaid, attachments: attachments.map(fileOf), forwarded,
        forwardedFrom: forwardedFrom || undefined, contentKind: contentKind || undefined, data: dataFromWire(data), preview: previewOf(preview),
        poll: poll === undefined || uncounted ? undefined : pollFromWire(poll),
        packet: packet === undefined || unpaid ? undefined : packetFromWire(packet),
      };
    }
    case "join":
      return { ...EMPTY, text: fromBinary(JoinBodySchema, body).nick };
    case "rename":
      return { ...EMPTY, text: fromBinary(RenameBodySchema, body).to };
    case "role":
      return { ...EMPTY, role: fromBinary(RoleBodySchema, body).role };
    case "mute": {
      const { untilMs, reason } = fromBinary(MuteBodySchema, body);
      return { ...EMPTY, text: reason, mutedUntil: Number(untilMs) };
    }
    case "ban": {
      const { untilMs, reason } = fromBinary(BanBodySchema, body);
      return { ...EMPTY, text: reason, bannedUntil: Number(untilMs) || undefined };
    }
    case "slow": {
      const { intervalMs, reason } = fromBinary(SlowBodySchema, body);
      return { ...EMPTY, text: reason, slowMode: Number(intervalMs) };
    }
    case "profile": {
      const { settings } = fromBinary(ProfileBodySchema, body);
      return { ...EMPTY, settings: settings && changeFromWire(settings) };
    }
    default:
      return EMPTY;
  }
}

/** Decodes a sealed entry. Throws when its header or an id is malformed. */
export function readEntry(sealed: SealedEntry): Entry {
  const opening = openings.get(sealed);
  const header = opening?.header ?? fromBinary(EntryHeaderSchema, sealed.header);
  const kind = opening?.isHidden ? "unknown" : KINDS[header.kind] ?? "unknown";
  const erased = sealed.bodyHash.length > 0;
  let body = EMPTY;
  try {
    if (opening?.content) body = { ...readBody(kind, opening.content, header.holds & HOLDS_POLL, encryptedAttachmentOf), signer: opening.signer, proof: opening.proof };
    else if (opening?.unreadable) body = { ...EMPTY, unreadable: opening.unreadable };
    else if (!erased && header.cipher === Cipher.NONE) body = readBody(kind, sealed.body, header.holds);
  } catch {
    // Keep an entry whose body cannot be read: it may be encrypted or of a newer kind.
    if (opening !== undefined) body = { ...EMPTY, unreadable: unreadable("damaged") };
  }
  if (opening?.keepMs) {
    const signedEnd = BigInt(hlcMillis(header.hlc) + opening.keepMs);
    if (header.eraseAtMs === 0n || signedEnd < header.eraseAtMs) header.eraseAtMs = signedEnd;
  }
  return {
    seq: Number(header.seq),
    hlc: header.hlc,
    time: Number(header.saidMs) || hlcMillis(header.hlc),
    id: header.id.length === 0 ? "" : messageIdText(header.id),
    kind,
    sender: userIdOrEmpty(header.sender),
    nick: header.nick,
    subject: userIdOrEmpty(header.subject),
    ...body,
    erased,
    mentions: header.mentions.map(userIdOrEmpty),
    mentionsAll: header.mentionsAll,
    answers: userIdOrEmpty(header.answers) || undefined,
    count: Number(header.count),
    atAll: Number(header.atAll),
    clientMsgId: header.clientMsgId,
    device: header.device,
    chain: sealed.chain,
    header,
  };
}

/** Whether somebody has written it as a message. Edits, recalls and events such as joins are none. */
export const isMessage = ({ kind }: Entry): boolean => kind === "message" || kind === "action" || kind === "notice";

/** Whether a message looks the same without an edit, if it has this later change. Files and mentions outlast their edit. */
export const isOverwritten = (edit: Entry, later: Entry): boolean =>
  edit.kind === "edit" && later.kind === "edit" && !later.erased && edit.sender === later.sender && edit.signer === later.signer
  && edit.attachments.length + edit.mentions.length + edit.header.removedMentions.length === 0 && !edit.header.removesMentionOfAll;

/** @internal */
export const bySeq = (one: Entry, other: Entry): number => one.seq - other.seq;
