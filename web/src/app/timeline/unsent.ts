/** Decides what the composer can restore from a message that has not reached a server. */
import type { Chat } from "../chat.ts";
import { returnToComposer } from "../composer/returned.ts";
import type { Group, Outgoing, Post } from "../sdk.ts";

export function postOf({ text, action, mentions, replyTo, thread, alsoInGroup, keepFor }: Outgoing): Post {
  return { text, action, mentions, alsoInGroup, keepFor, ...(replyTo && { replyTo }), ...(thread && { thread }) };
}

/**
 * Whether an unsent message can go back into the composer. False also if the composer would drop a part of it, such as
 * its data.
 */
export function fitsComposer(unsent: Outgoing): boolean {
  const { state, poll, packet, attachments, files, uploads, forwarded, contentKind, data } = unsent;
  const lacksFiles = files !== undefined && uploads === undefined;
  return (
    (state === "sending" || state === "failed") &&
    !(poll || packet || attachments.length > 0 || lacksFiles || forwarded > 0 || contentKind || data)
  );
}

/** Puts the text and the files of a message that has left the outbox back into the composer. */
export function takeBack({ uploads }: Chat, group: Group, unsent: Outgoing): void {
  returnToComposer(group, postOf(unsent));
  for (const { file, name, type, options } of unsent.uploads ?? [])
    uploads.add(group, unsent.thread, [new File([file], name, { type })], { ...options, begun: undefined });
}
