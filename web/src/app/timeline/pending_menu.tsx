/** What the user can do with a message that has not left the device. */
import { useChat } from "../chat.ts";
import { hasComposer, returnToComposer } from "../composer/returned.ts";
import type { Waiting } from "../media/uploads.ts";
import { type Anchor, copy, Menu, tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import type { Group, Outgoing } from "../sdk.ts";
import { words } from "./texts.ts";
import { fitsComposer, postOf } from "./unsent.ts";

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
  /** Cancels the message. Returns false if it was sent while the menu was open. */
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
        fitsComposer(unsent) && hasComposer(group, post.thread) && { icon: "edit", text: t.edit, run: edit },
        { icon: "trash", text: words().cancelSending, run: () => remove(false), danger: true },
      ]}
    />
  );
}
