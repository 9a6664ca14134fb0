/**
 * The controls that start or join a call from a conversation: the buttons in its header, its banner, and the link in a
 * call's message.
 */
import { useState } from "react";
import { useConversation } from "../chat.ts";
import { useMessage } from "../group/messages.ts";
import { isLarge } from "../group/size.ts";
import { PHONE, useMedia } from "../hooks.ts";
import { useSenderNames } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { Button } from "../parts/button.tsx";
import { type Anchor, anchorOf, Popover } from "../parts/popover.tsx";
import type { Group } from "../sdk.ts";
import { CallButton, CallIcon } from "./icon.tsx";
import { useHasCalls, useMayCall } from "./may_call.ts";
import { usePhone } from "./phone.ts";
import { useCallIn, useRunningCall, useWhoIsIn } from "./running.ts";
import { words } from "./texts.ts";

export function CallButtons({ group }: { group: Group }) {
  const phone = usePhone();
  const isDirect = useConversation(group.id)?.peer !== undefined;
  const isNarrow = useMedia(PHONE);
  const [anchor, setAnchor] = useState<Anchor>();
  const w = words();
  if (!useMayCall(group)) return null;
  const open = (camera: boolean) => (): void => {
    setAnchor(undefined);
    attempt(() => phone.open(group, camera));
  };
  if (!isNarrow) {
    return (
      <>
        <CallButton icon="phone" label={w.voiceCall} onClick={open(false)} />
        <CallButton icon="video" label={w.videoCall} onClick={open(true)} />
      </>
    );
  }
  // On a phone, the header has room for only one button. In a group, the user chooses the camera in the preview.
  return (
    <>
      <CallButton
        icon="phone"
        label={w.call}
        onClick={isDirect ? (event) => setAnchor(anchorOf(event.currentTarget)) : open(false)}
      />
      {anchor !== undefined && (
        <Popover anchor={anchor} className="menu" label={w.call} onClose={() => setAnchor(undefined)}>
          {[false, true].map((camera) => (
            <button key={String(camera)} type="button" className="menu-item" onClick={open(camera)}>
              <CallIcon name={camera ? "video" : "phone"} />
              {camera ? w.videoCall : w.voiceCall}
            </button>
          ))}
        </Popover>
      )}
    </>
  );
}

export function CallBanner({ group }: { group: Group }) {
  const phone = usePhone();
  const running = useCallIn(group);
  const isShown = useHasCalls() && group.lost === undefined && phone.current?.group.id !== group.id;
  // In a large group, only the preview asks who is in the call, so that not every viewer sends that request.
  const seq = isShown ? running?.seq : undefined;
  const whoIsIn = useWhoIsIn(group, useRunningCall(group, isLarge(group) ? undefined : seq));
  const start = useMessage(group, isLarge(group) ? seq : undefined);
  const senderName = useSenderNames(group);
  if (!isShown || running === undefined) return null;
  const text = start === undefined || start.recalled ? whoIsIn : words().startedBy(senderName(start));
  return (
    <div className="above call-banner">
      <CallIcon name={running.camera ? "video" : "phone"} size={18} />
      <strong className="above-line grow">{text}</strong>
      <Button label={words().join} onClick={() => attempt(() => phone.open(group, running.camera))} />
    </div>
  );
}

export function CallAction({ group, camera, isRunning }: { group: Group; camera: boolean; isRunning: boolean }) {
  const phone = usePhone();
  const [hasCalls, mayCall] = [useHasCalls(), useMayCall(group)];
  const isOffered = isRunning ? hasCalls && group.lost === undefined && !group.watching : mayCall;
  if (!isOffered || phone.current?.group.id === group.id) return null;
  // It was the other person who chose video, so the user first sees their own picture in the preview.
  const open = (): void =>
    camera || isRunning ? phone.setPreview({ group: group.id, camera }) : attempt(() => phone.open(group, false));
  return <Button label={isRunning ? words().join : words().callBack} look="link" onClick={open} />;
}
