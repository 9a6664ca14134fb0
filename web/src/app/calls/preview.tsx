/** The dialog before a call, with the user's own picture, the microphone's level, the devices, and whom to ring. */
import { useEffect, useMemo, useRef, useState } from "react";
import { useChat, useConversation } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { useMe, useName } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Button } from "../parts/button.tsx";
import { Dialog, tell } from "../parts/popover.tsx";
import { Problem } from "../parts/work.tsx";
import { t } from "../preferences.ts";
import { isDirect } from "../sdk.ts";
import { useTitle } from "../title.ts";
import { Devices } from "./devices.ts";
import { DeviceChoice, facesUser, problemsOf, Switches, Video } from "./own_devices.tsx";
import { TALKING_MOST, usePhone } from "./phone.ts";
import { useCallIn, useRunningCall, useWhoIsIn } from "./running.ts";
import { useBrowserInCall } from "./tabs.ts";
import { words } from "./texts.ts";
import { useRung, Whom } from "./whom.tsx";

export function Preview({ id, camera }: { id: string; camera: boolean }) {
  const chat = useChat();
  const phone = usePhone();
  const w = words();
  const me = useMe() ?? "";
  const name = useName(me) ?? "";
  const group = useMemo(() => chat.open(id), [chat, id]);
  const title = useTitle(useConversation(id));
  const seq = useCallIn(group)?.seq;
  const running = useRunningCall(group, seq);
  const whoIsIn = useWhoIsIn(group, running);
  const rung = useRung(group);
  const isInCall = useBrowserInCall() || phone.current !== undefined;
  const [devices] = useState(() => new Devices());
  const isHandedOver = useRef(false);
  useEvents(devices, "change");
  useEffect(() => {
    void devices.turnOn("microphone");
    if (camera) void devices.turnOn("camera");
  }, [devices, camera]);
  useEffect(() => () => void (isHandedOver.current || devices.close()), [devices]);

  // The seat of a page that was reloaded can linger, and is no second device.
  const isSecond = running?.people.some(({ user, reconnecting }) => user === me && !reconnecting) === true;
  const isCrowded = (running?.seats ?? 0) > TALKING_MOST;
  useEffect(() => void ((isSecond || isCrowded) && devices.setMuted(true)), [devices, isSecond, isCrowded]);

  // Closes the preview when the call ends, so that "Join" does not turn into "Start" just as the user taps it.
  const hadCall = useRef(false);
  useEffect(() => {
    if (hadCall.current && seq === undefined) {
      phone.setPreview(undefined);
      tell(words().over);
    }
    hadCall.current = seq !== undefined;
  }, [phone, seq]);

  const { microphone, camera: picture } = devices.tracks;
  const close = (): void => phone.setPreview(undefined);
  const enter = (): void => {
    isHandedOver.current = true;
    close();
    const ring = isDirect(id) ? [] : rung.users;
    attempt(() => phone.enter({ group: id, seq, camera: devices.isOn("camera"), ring, devices, isSilent: isSecond }));
  };
  const hints = [isInCall && !isSecond && w.leavesOther, isSecond ? w.secondDevice : isCrowded && w.joinsMuted];
  const joinText = devices.problems.microphone === undefined ? w.join : w.joinToListen;
  return (
    <Dialog title={w.callWith(title)} onClose={close} focusField={false}>
      <div className="call-preview">
        {picture === undefined ? (
          <Avatar id={me} name={name} size={72} />
        ) : (
          <Video track={picture} isMirrored={facesUser(picture)} />
        )}
        <div className="call-controls">
          <Switches devices={devices} />
        </div>
      </div>
      {problemsOf(devices, seq !== undefined).map((text) => (
        <Problem key={text} text={text} />
      ))}
      <DeviceChoice devices={devices} />
      {seq === undefined ? !isDirect(id) && <Whom group={group} rung={rung} /> : <strong>{whoIsIn}</strong>}
      {hints.some(Boolean) && (
        <p className="quiet" role="status">
          {hints.filter(Boolean).join(" ")}
        </p>
      )}
      <div className="dialog-buttons call-enter">
        <Button label={t.cancel} look="quiet" onClick={close} />
        <Button
          label={seq === undefined ? w.start : joinText}
          disabled={(seq === undefined ? microphone : running) === undefined}
          onClick={enter}
        />
      </div>
    </Dialog>
  );
}
