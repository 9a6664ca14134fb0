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
  /** Cancels the message. Returns false if it was sent or removed while the menu was open. */
  const remove = (): boolean => {
    const wasAttempted = unsent.state === "sending" && unsent.clientMsgId !== undefined;
    if (group.cancel(unsent)) {
      if (wasAttempted) tell(words().maybeSent);
      return true;
    }
    // A red packet or a command for a bot is removed too, but cannot be recalled if it has arrived.
    if (unsent.error?.name === "outcome_unknown") {
      tell(words().cannotRecall, undefined, t.close);
      return true;
    }
    tell(unsent.error ? reason(unsent.error) : words().alreadySent, undefined, unsent.error && t.close);
    return false;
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
