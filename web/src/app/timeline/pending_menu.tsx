/** What the user can do with a message that has not left the device. */
import { useChat } from "../chat.ts";
import { hasComposer } from "../composer/returned.ts";
import { type Anchor, copy, Menu, tell } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";
import type { Group, Outgoing } from "../sdk.ts";
import { words } from "./texts.ts";
import { fitsComposer, takeBack } from "./unsent.ts";

export function PendingMenu({
  group,
  unsent,
  anchor,
  onClose,
}: {
  group: Group;
  unsent: Outgoing;
  anchor: Anchor;
  onClose: () => void;
}) {
  const chat = useChat();
  const { text, thread } = unsent;
  /** Cancels the message. Returns false if it was sent while the menu was open, or is a red packet that may be paid. */
  const remove = (): boolean => {
    const wasAttempted = unsent.state === "sending" && unsent.clientMsgId !== undefined;
    const isRemoved = group.cancel(unsent);
    if (!isRemoved) tell(unsent.error ? reason(unsent.error) : words().alreadySent, undefined, unsent.error && t.close);
    else if (wasAttempted) tell(words().maybeSent);
    return isRemoved;
  };
  const edit = (): void => void (hasComposer(group, thread) && remove() && takeBack(chat, group, unsent));
  return (
    <Menu
      anchor={anchor}
      label={t.actions}
      onClose={onClose}
      items={[
        text !== "" && { icon: "copy", text: t.copy, run: () => void copy(text) },
        fitsComposer(unsent) && hasComposer(group, thread) && { icon: "edit", text: t.edit, run: edit },
        { icon: "trash", text: words().cancelSending, run: remove, danger: true },
      ]}
    />
  );
}
