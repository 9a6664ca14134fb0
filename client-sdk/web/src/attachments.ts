/** The files and the poll of a message, and the words that older clients show instead. */
import { create } from "@bufbuild/protobuf";
import { dataToWire, type AppData } from "./app_data.ts";
import { splitSecret, withSecret } from "./file_secret.ts";
import { AttachmentSchema, ContentSchema, type Attachment as WireAttachment, type Content } from "./gen/folkmoot/v1/entry_pb.ts";
import { objectIdBytes, objectIdText, objectIdIfAny } from "./ids.ts";
import type { LinkPreview } from "./link_preview.ts";
import { pollInWords, pollToWire, type NewPoll } from "./polls.ts";

/** A file of a message. `group.media` reads it. */
export interface Attachment {
  /** Id of the file. In an encrypted conversation it also has the key, like `thumbnail`: keep it as secret as the file. */
  readonly object: string;
  /** Media type according to the content, such as `image/jpeg`. */
  readonly type: string;
  readonly name: string;
  /** In bytes. */
  readonly size: number;
  /** Size in pixels of a picture or video, as it is shown. Show an attachment without it as a file. */
  readonly width: number | undefined;
  readonly height: number | undefined;
  /** Placeholder for a picture: a ThumbHash. */
  readonly thumbhash: Uint8Array | undefined;
  /** Length of a video or sound, in milliseconds. */
  readonly duration: number | undefined;
  /** Loudness of a sound over time, from 0 to 255. */
  readonly waveform: Uint8Array | undefined;
  /** Id of a smaller picture. Small pictures have none: show `object`. */
  readonly thumbnail: string | undefined;
}

/** What a message has beside its text. */
export interface Extras {
  readonly attachments: readonly Attachment[];
  /** How many times the message was forwarded. */
  readonly forwarded: number;
  /** The name of its first author, as the sender claims it. */
  readonly forwardedFrom?: string | undefined;
  readonly poll: NewPoll | undefined;
  readonly preview?: LinkPreview | undefined;
  /** What the message is in your application, such as `shop.order`. */
  readonly contentKind?: string | undefined;
  readonly data?: AppData | undefined;
  /** The message mentions all members. */
  readonly mentionsAll?: boolean | undefined;
  /** A reply in a thread that shows in the group too. */
  readonly alsoInGroup?: boolean | undefined;
  /** The timer of the message, in milliseconds. */
  readonly keepFor?: number | undefined;
}

export const NO_EXTRAS: Extras & { readonly data: undefined } = { attachments: [], forwarded: 0, forwardedFrom: undefined, poll: undefined, preview: undefined, contentKind: undefined, data: undefined };

const some = (bytes: Uint8Array): Uint8Array | undefined => (bytes.length === 0 ? undefined : bytes);

export function attachmentOf(wire: WireAttachment): Attachment {
  return {
    object: objectIdText(wire.object), type: wire.type, name: wire.name, size: Number(wire.size),
    width: wire.width || undefined, height: wire.height || undefined, thumbhash: some(wire.thumbhash),
    duration: wire.durationMs || undefined, waveform: some(wire.waveform),
    thumbnail: objectIdIfAny(wire.thumbnail),
  };
}

/** The same for an attachment in an encrypted message. */
export function encryptedAttachmentOf(wire: WireAttachment): Attachment {
  const plain = attachmentOf(wire);
  const thumbnail = plain.thumbnail && withSecret(plain.thumbnail, { key: wire.thumbnailKey, hash: wire.thumbnailHash, type: "image/jpeg" });
  return { ...plain, object: withSecret(plain.object, wire), thumbnail };
}

function encryptedToWire(attachment: Attachment): WireAttachment {
  const [{ id, key, hash }, small] = [splitSecret(attachment.object), splitSecret(attachment.thumbnail ?? "")];
  return { ...toWire({ ...attachment, object: id, thumbnail: small.id || undefined }), key, hash, thumbnailKey: small.key, thumbnailHash: small.hash };
}

export function toWire(attachment: Attachment): WireAttachment {
  if (attachment.object.includes("#")) throw new TypeError("an encrypted file can only be sent in a message of its own conversation");
  const { object, type, name, size, width, height, thumbhash, duration, waveform, thumbnail } = attachment;
  return create(AttachmentSchema, {
    object: objectIdBytes(object), type, name, size: BigInt(size), width: width ?? 0, height: height ?? 0,
    thumbhash: thumbhash ?? new Uint8Array(), durationMs: Math.round(duration ?? 0), waveform: waveform ?? new Uint8Array(),
    thumbnail: thumbnail === undefined ? new Uint8Array() : objectIdBytes(thumbnail),
  });
}

/** Says in words what a message without text contains. */
export function inWords(attachments: readonly Attachment[]): string {
  const words = attachments.map(({ type, name, waveform }) => {
    if (waveform !== undefined) return "[voice message]";
    const [kind] = type.split("/");
    if (kind === "image") return "[photo]";
    return kind === "video" ? "[video]" : `[file: ${name}]`;
  });
  const [first] = words;
  return words.length > 1 && words.every((word) => word === "[photo]") ? `[${words.length} photos]` : first ?? "";
}

export function contentOf(text: string, { attachments, forwarded, forwardedFrom = "", poll, preview, contentKind = "", data }: Extras, isEncrypted = false): Content {
  const fallback = text === "" && (attachments.length > 0 || poll !== undefined);
  const words = poll === undefined ? inWords(attachments) : pollInWords(poll);
  return create(ContentSchema, {
    text: fallback ? words : text, fallback, attachments: attachments.map(isEncrypted ? encryptedToWire : toWire), forwarded, forwardedFrom, kind: contentKind, data: dataToWire(data),
    ...(poll && { poll: pollToWire(poll) }), ...(preview && { preview }),
  });
}
