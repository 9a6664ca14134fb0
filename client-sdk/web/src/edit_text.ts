/** Edits the text of a message. An edit replaces all of the content, so it must repeat everything but the text. */
import { fromBinary } from "@bufbuild/protobuf";
import { act, encodeBody } from "./act.ts";
import { inWords } from "./attachments.ts";
import { withRetries } from "./backoff.ts";
import { readEntry } from "./entry.ts";
import { Code, encryptionError, FolkmootError, refusalError } from "./errors.ts";
import { ContentSchema, Kind } from "./gen/folkmoot/v1/entry_pb.ts";
import { isEncrypted, sameBytes } from "./ids.ts";
import { messagesOf } from "./messages.ts";
import { openings } from "./opened.ts";
import type { TextEdit } from "./outbox_records.ts";
import type { Session } from "./session.ts";

/**
 * The delays before each retry after a `conflict`. A retry reads the message again, because the node's replica may be
 * behind the home.
 */
const PAUSES_MS = [0, 100, 400, 1_500];

/**
 * Changes the text of a message, and returns the seq of the edit. A repeated call with the same client message id makes
 * no second edit.
 */
export function editText(...edit: Parameters<typeof editOnce>): Promise<number> {
  const attempt = () => editOnce(...edit);
  return withRetries(attempt, ({ code }, failures) => {
    if (code !== Code.Conflict) return undefined;
    edit[5] = undefined; // the home remembers that it has refused this client message id
    return PAUSES_MS[failures - 1];
  });
}

async function editOnce(
  session: Session,
  group: Uint8Array,
  seq: number,
  text: string,
  { preview: newPreview, ...mentions }: TextEdit,
  clientMsgId: Uint8Array | undefined,
): Promise<number> {
  // Fetch the message: a view may lack the latest edit, and its parsed data has lost the digits of large numbers.
  const found = await session.request({ case: "getMessages", value: { group, seqs: [BigInt(seq)] } }, "messages");
  const [message] = messagesOf(found);
  const latest = found.changes[0] ?? found.entries[0];
  if (!message || !latest || message.recalled || !["message", "action", "notice"].includes(message.kind)) {
    throw FolkmootError.of(Code.TargetNotFound);
  }
  if (message.unreadable) throw encryptionError(message.unreadable.reason, "this device cannot read the message");
  const { signer, header } = readEntry(latest);
  if (clientMsgId && sameBytes(header.clientMsgId, clientMsgId)) return Number(header.seq);
  const isOwn =
    signer === "current" &&
    sameBytes(header.sender, session.welcome.user) &&
    Number(header.target || header.seq) === seq;
  // The edit signs the content that it repeats, so that content must be this user's own.
  if (isEncrypted(group) && !isOwn)
    throw refusalError(Code.Forbidden, "the present keys of this user have not signed the message");
  const { kind, data, preview: oldPreview } = fromBinary(ContentSchema, openings.get(latest)?.content ?? latest.body);
  const preview = newPreview === undefined && oldPreview && text.includes(oldPreview.url) ? oldPreview : newPreview;
  const fallback = text === "" && message.attachments.length > 0;
  const words = fallback ? inWords(message.attachments) : text;
  const body = encodeBody(ContentSchema, { text: words, fallback, kind, data, ...(preview && { preview }) });
  return act(session, group, Kind.EDIT, {
    ...mentions,
    target: seq,
    basedOn: readEntry(latest).seq,
    body,
    clientMsgId,
  });
}
