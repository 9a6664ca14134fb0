/** Decides what the composer can restore from a message that has not reached a server. */
import type { Waiting } from "../media/uploads.ts";
import type { Outgoing, Post } from "../sdk.ts";

export function postOf({ text, action, mentions, replyTo, thread, alsoInGroup, keepFor }: Outgoing): Post {
  return { text, action, mentions, alsoInGroup, keepFor, ...(replyTo && { replyTo }), ...(thread && { thread }) };
}

/**
 * Whether an unsent message can go back into the composer. False also if the composer would drop a part of it, such as
 * its data.
 */
export function fitsComposer(unsent: Outgoing | Waiting): boolean {
  if ("post" in unsent) {
    const { poll, attach, kind, data } = unsent.post;
    return !(poll || attach || kind || data);
  }
  const { state, poll, attachments, forwarded, contentKind, data } = unsent;
  return (
    (state === "sending" || state === "failed") &&
    !(poll || attachments.length > 0 || forwarded > 0 || contentKind || data)
  );
}
