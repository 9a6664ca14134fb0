/** The forms of an outgoing message: checked, forwarded, stored and sent. */
import { create, toBinary } from "@bufbuild/protobuf";
import { dataFromWire, dataToWire } from "./app_data.ts";
import { contentOf, type Extras } from "./attachments.ts";
import { asError, Code, FolkmootError, refusalError } from "./errors.ts";
import { type Send, SendSchema } from "./gen/folkmoot/v1/client_pb.ts";
import { ContentSchema, Kind } from "./gen/folkmoot/v1/entry_pb.ts";
import type { Post, QueuedPost } from "./group_types.ts";
import { isEncrypted, userIdBytes } from "./ids.ts";
import { ATTACHMENTS_MAX, FORWARDED_OFTEN, FORWARDS, POLL_OPTIONS_MAX, POLL_OPTIONS_MIN } from "./limits.ts";
import type { Media } from "./media.ts";
import { type NewMessage, type Outgoing, type Preparations, waitingFile, withFiles } from "./outbox_records.ts";
import { pollAgain } from "./polls.ts";
import { Upload } from "./upload.ts";
import type { Message } from "./view.ts";

/** Maximum number of characters in the name of a forwarded message's author. */
const FORWARDED_FROM_MAX = 256;

/** Throws a TypeError if no server would take this message. */
export function checkPost({ text = "", attach = [], files = [], poll, packet }: QueuedPost): void {
  const attachments = [...attach, ...files];
  const isEmpty = text === "" && attachments.length === 0 && poll === undefined;
  if (isEmpty && packet === undefined) throw new TypeError("a message needs a text, an attachment or a poll");
  if (poll !== undefined && (poll.options.length < POLL_OPTIONS_MIN || poll.options.length > POLL_OPTIONS_MAX)) {
    throw new TypeError(`a poll needs ${POLL_OPTIONS_MIN} to ${POLL_OPTIONS_MAX} options`);
  }
  if (attachments.length > ATTACHMENTS_MAX) throw new TypeError(`a message can have ${ATTACHMENTS_MAX} attachments`);
}

/** Returns the optional parts of a post as `Extras`. Throws a TypeError if `post.data` is not an object. */
export function extrasOf(post: Post): Extras {
  const data = dataFromWire(dataToWire(post.data)); // a copy, so that each attempt sends the same
  if (post.data && data === undefined) throw new TypeError("the data of a message must be an object");
  const { mentionsAll, keepFor, alsoInGroup, attach = [], poll, preview, kind, forwarded } = post;
  return {
    ...{ attachments: attach, forwarded: forwarded?.times ?? 0, forwardedFrom: forwarded?.from },
    ...{ poll, preview, contentKind: kind, data, mentionsAll, alsoInGroup, keepFor },
  };
}

/** A message or its seq. `author` is the name that the copy shows. */
export type Forwarded = number | ((Message | { readonly seq: number }) & { readonly author?: string | undefined });

interface Source {
  readonly id: string;
  message(seq: number): Promise<Message | undefined>;
}

/**
 * @internal Returns the message to forward. In an encrypted conversation, that is the message as the user saw it: no
 * signature covers a seq, so a node could put another encrypted message or edit there, and read the forwarded copy.
 */
export async function toForward(from: Source, wanted: Forwarded): Promise<Message | undefined> {
  const named = typeof wanted === "number" ? { seq: wanted } : wanted;
  if (!isEncrypted(from.id)) return from.message(named.seq);
  if (!("entry" in named)) throw new TypeError("in an encrypted conversation, forward the message, not its seq");
  return (await from.message(named.seq))?.recalled === false ? named : undefined;
}

/**
 * Copies the files of a message into other groups. Returns what `Group.forward` would post in each of them. Pass an
 * encrypted message as the user saw it: if you read it again by its seq, a node can exchange it.
 */
export async function forwardedCopies<Target extends { readonly id: string }>(
  message: Message | undefined,
  media: Media,
  to: readonly Target[],
  author: string | undefined,
): Promise<{ group: Target; post: Post }[]> {
  if (message === undefined || message.recalled || message.unreadable) throw FolkmootError.of(Code.TargetNotFound);
  if (message.packet ?? message.call ?? message.disappears) {
    throw new TypeError("a red packet, a call or a disappearing message cannot be forwarded");
  }
  const { text, forwarded, poll, preview, contentKind, data } = message;
  const most = forwarded >= FORWARDED_OFTEN ? 1 : FORWARDS;
  if (to.length > most) throw new TypeError(`this message can go to at most ${most} conversations at once`);
  // Keep the original author. If a forwarded copy names none, do not name its sender instead.
  const name = forwarded > 0 ? message.forwardedFrom : author;
  const forwardedFrom = author && name && [...name].slice(0, FORWARDED_FROM_MAX).join("");
  return Promise.all(
    to.map(async (group) => {
      const attachments = await media.copyTo(group.id, message.attachments);
      const post = {
        text,
        attach: attachments,
        preview,
        kind: contentKind,
        data,
        ...(poll && { poll: pollAgain(poll) }),
      };
      return { group, post: { ...post, forwarded: { times: forwarded + 1, from: forwardedFrom } } };
    }),
  );
}

/** Throws a TypeError if a red packet is malformed, or comes with other content, which its request would drop. */
function checkPacket(text: string, { attach = [], files = [], poll, packet, thread }: Omit<QueuedPost, "text">): void {
  if (packet === undefined) return;
  if (text !== "" || attach.length + files.length > 0 || poll !== undefined || thread !== undefined) {
    throw new TypeError("a red packet can have no text, attachment, poll or thread");
  }
  if (![packet.cents, packet.shares, packet.seconds ?? 0].every((value) => Number.isSafeInteger(value) && value >= 0)) {
    throw new TypeError("the cents, shares and seconds of a red packet must be whole numbers, and not negative");
  }
}

/** Builds the outbox's form of a message. Throws a TypeError if `post.data` is not an object, or a red packet is malformed. */
export function newMessageOf(text: string, post: Omit<QueuedPost, "text">): NewMessage & Preparations {
  const { action = false, mentions = [], replyTo, thread, unfinished, packet } = post;
  checkPacket(text, post);
  const extras = extrasOf(post);
  return {
    ...extras,
    kind: "message",
    text,
    action,
    mentions,
    replyTo,
    thread,
    data: dataToWire(extras.data),
    ...(unfinished && { unfinished }),
    ...(packet && { packet: { ...packet } }),
  };
}

/**
 * Adds a post's files to its message, and starts their uploads. Returns the message, and the uploads unless all are
 * done.
 */
export function withUploads(
  message: NewMessage,
  files: QueuedPost["files"] = [],
  media: Media,
): [NewMessage & Preparations, Promise<Upload>[]?] {
  if (files.length === 0) return [message];
  const all = files.map((one) => (one instanceof Upload || "upload" in one ? one : media.upload(one)));
  const uploaded = all.flatMap((one) => (one instanceof Upload && one.attachment) || []);
  if (uploaded.length === all.length) return [{ ...message, attachments: [...message.attachments, ...uploaded] }];
  const described = all.map((one) => {
    if (one instanceof Upload) return waitingFile(one);
    const { name = "file", type, size } = one.file as File;
    return { name, type, size };
  });
  return [withFiles(message, described), all.map(async (one) => (one instanceof Upload ? one : one.upload))];
}

type Sendable = Extras & Pick<Outgoing, "text" | "action" | "mentions" | "replyTo" | "thread" | "clientMsgId">;

/** Builds the `Send` request for a message. Throws `invalid` for a wrong id or number, as a server would. */
export function sendOf(group: Uint8Array, item: Sendable): Send {
  try {
    return create(SendSchema, {
      group,
      clientMsgId: item.clientMsgId ?? new Uint8Array(),
      kind: item.action ? Kind.ACTION : Kind.MESSAGE,
      body: toBinary(ContentSchema, contentOf(item.text, item, isEncrypted(group))),
      mentions: item.mentions.map(userIdBytes),
      mentionsAll: item.mentionsAll ?? false,
      keepMs: BigInt(Math.ceil(item.keepFor ?? 0)),
      replyTo: BigInt(item.replyTo ?? 0),
      thread: BigInt(item.thread ?? 0),
      alsoInGroup: item.thread !== undefined && item.alsoInGroup === true,
    });
  } catch (error) {
    throw refusalError(Code.Invalid, asError(error).message);
  }
}
