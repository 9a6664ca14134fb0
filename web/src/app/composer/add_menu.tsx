/** The menu behind the paperclip button, with what can be added to a message besides text. */
import { Suspense, useState } from "react";
import { PHONE, TOUCH, useMedia } from "../hooks.ts";
import { lazyPart } from "../parts/lazy.ts";
import { type Anchor, Menu } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import type { Group, Post } from "../sdk.ts";
import { type Allowed, addLabel } from "./allowed.ts";
import { draftKey } from "./drafts.ts";
import { words } from "./texts.ts";

const ExpiryDialog = lazyPart(() => import("../group/expiry.tsx"), "ExpiryDialog");
const NewPacketDialog = lazyPart(() => import("../packets/new_packet.tsx"), "NewPacketDialog");
const NewPollDialog = lazyPart(() => import("../polls/new_poll.tsx"), "NewPollDialog");

interface AddMenuProps {
  group: Group;
  thread: number | undefined;
  allowed: Allowed;
  /** Where the menu opens. Undefined while it is closed; a dialog that it has opened then stays open. */
  anchor: Anchor | undefined;
  /** The time after which the next message disappears, in milliseconds; 0 for never. */
  timer: number;
  onTimer: (timer: number) => void;
  /** Opens the system's file picker for these types, or the camera. */
  onFiles: (accept: string, fromCamera?: boolean) => void;
  onFormat: () => void;
  onPost: (post: Post) => void;
  onSent: () => void;
  onClose: () => void;
}

export function AddMenu({
  group,
  thread,
  allowed,
  anchor,
  timer,
  onTimer,
  onFiles,
  onFormat,
  onPost,
  onSent,
  onClose,
}: AddMenuProps) {
  const [dialog, setDialog] = useState<"poll" | "timer" | "packet">();
  const hasTouch = useMedia(TOUCH);
  const isNarrow = useMedia(PHONE);
  const close = (): void => setDialog(undefined);
  return (
    <>
      {anchor !== undefined && (
        <Menu
          anchor={anchor}
          label={addLabel(allowed)}
          onClose={onClose}
          items={[
            allowed.files && { icon: "picture", text: words().photo, run: () => onFiles("image/*,video/*") },
            allowed.files && hasTouch && { icon: "camera", text: words().camera, run: () => onFiles("image/*", true) },
            allowed.files && { icon: "file", text: words().file, run: () => onFiles("") },
            allowed.polls && { icon: "poll", text: t.newPoll, run: () => setDialog("poll") },
            isNarrow && { icon: "format", text: t.formatting, run: onFormat },
            allowed.timers && { icon: "disappearing", text: t.disappearing, run: () => setDialog("timer") },
            allowed.packets &&
              thread === undefined && { icon: "packet", text: t.newPacket, run: () => setDialog("packet") },
          ]}
        />
      )}
      <Suspense>
        {dialog === "poll" && (
          <NewPollDialog place={draftKey(group, thread)} onPost={(poll) => onPost({ poll })} onClose={close} />
        )}
        {dialog === "timer" && <ExpiryDialog group={group} timer={timer} onTimer={onTimer} onClose={close} />}
        {dialog === "packet" && <NewPacketDialog group={group} onSent={onSent} onClose={close} />}
      </Suspense>
    </>
  );
}
