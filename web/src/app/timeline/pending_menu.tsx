/** What the user can do with a message that has not left the device. */
import { useChat } from "../chat.ts";
import { hasComposer, returnToComposer } from "../composer/returned.ts";
import type { Waiting } from "../media/uploads.ts";
import { type Anchor, copy, Menu, tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import type { Group, Outgoing, Post } from "../sdk.ts";
import { words } from "./texts.ts";

function postOf({ text, action, mentions, replyTo, thread, alsoInGroup, keepFor }: Outgoing): Post {
  return { text, action, mentions, alsoInGroup, keepFor, ...(replyTo && { replyTo }), ...(thread && { thread }) };
}

export function PendingMenu({
  group,
  unsent,
  anchor,
  onClose,
}: {
  group: Group;
  unsent: Outgoing | Waiting;
  anchor: Anchor;
  onClose: () => void;
}) {
  const { uploads } = useChat();
  const isWaiting = "post" in unsent;
  const post = isWaiting ? unsent.post : postOf(unsent);
  const { text = "" } = post;
  const isPlain = isWaiting
    ? post.poll === undefined && post.attach === undefined
    : unsent.poll === undefined && unsent.attachments.length === 0 && unsent.forwarded === 0;
  // The composer would send it again without them.
  const hasKindOrData = Boolean(isWaiting ? post.kind || post.data : unsent.contentKind || unsent.data);
  const isHere = isWaiting || unsent.state === "sending" || unsent.state === "failed";
  /** Returns false if the message has left while the menu was open. */
  const remove = (keepsFiles: boolean): boolean => {
    const wasAttempted = !isWaiting && unsent.state === "sending" && unsent.clientMsgId !== undefined;
    const isRemoved = isWaiting ? uploads.waiting(group).includes(unsent) : group.cancel(unsent);
    if (!isRemoved) tell(words().alreadySent);
    else if (!isWaiting && wasAttempted) tell(words().maybeSent);
    else if (isWaiting && keepsFiles) uploads.takeBack(unsent);
    else if (isWaiting) uploads.discard(unsent);
    return isRemoved;
  };
  const edit = (): void => void (hasComposer(group, post.thread) && remove(true) && returnToComposer(group, post));
  return (
    <Menu
      anchor={anchor}
      label={t.actions}
      onClose={onClose}
      items={[
        text !== "" && { icon: "copy", text: t.copy, run: () => void copy(text) },
        isHere &&
          isPlain &&
          !hasKindOrData &&
          hasComposer(group, post.thread) && { icon: "edit", text: t.edit, run: edit },
        { icon: "trash", text: words().cancelSending, run: () => remove(false), danger: true },
      ]}
    />
  );
}
