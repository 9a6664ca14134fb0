/** A call rings. */
import { useEffect, useRef } from "react";
import { createPortal } from "react-dom";
import type { CallInfo } from "../../../../client-sdk/web/src/calls/read.ts";
import { isQuiet } from "../alerts/quiet_time.ts";
import { useConversation } from "../chat.ts";
import { useHost } from "../host.ts";
import { isolated, useName, useNames } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { Avatar } from "../parts/avatar.tsx";
import { IconButton } from "../parts/button.tsx";
import { useModal } from "../parts/popover.tsx";
import { preferencesNow, t } from "../preferences.ts";
import { registration } from "../push_subscription.ts";
import { isDirect } from "../sdk.ts";
import { useTitle } from "../title.ts";
import { CallIcon, type CallIconName } from "./icon.tsx";
import { usePhone } from "./phone.ts";
import { words } from "./texts.ts";
import { playRing } from "./tones.ts";

/** The app writes its own title whenever a count changes. */
const TITLE_MS = 500;

function useRingInTitle(text: string): void {
  useEffect(() => {
    let usual = document.title;
    const show = (): void => {
      if (document.title === text) return;
      usual = document.title;
      document.title = text;
    };
    show();
    const timer = setInterval(show, TITLE_MS);
    return () => {
      clearInterval(timer);
      if (document.title === text) document.title = usual;
    };
  }, [text]);
}

/** A page that nobody has touched may play no sound, and one in the background is not seen. */
function useRingNotification({ group, seq }: CallInfo, title: string, body: string, isWanted: boolean): void {
  // Names can arrive later. Closing the first notification then could close the second too.
  const texts = useRef({ title, body }).current;
  useEffect(() => {
    const { title, body } = texts;
    if (!isWanted || !preferencesNow().notifications || document.hasFocus()) return;
    const tag = `call in ${group}`;
    const options = { body, tag, requireInteraction: true, icon: "icon-192.png", data: { group, call: seq } };
    const shown = registration().then(async (worker) => {
      await worker?.showNotification(title, options);
      return worker;
    });
    const close = async (): Promise<void> => {
      for (const one of (await (await shown)?.getNotifications({ tag })) ?? []) one.close();
    };
    // The title and the dialog remain.
    shown.catch(() => {});
    return () => void close().catch(() => {});
  }, [group, seq, texts, isWanted]);
}

export function Incoming({ call }: { call: CallInfo }) {
  const names = useNames();
  const { overlays } = useHost();
  const phone = usePhone();
  const w = words();
  const conversation = useConversation(call.group);
  const title = useTitle(conversation);
  const caller = useName(call.caller) || call.callerName || t.unknownPerson;
  const text =
    isDirect(call.group) || title === "" ? w.calls(isolated(caller)) : w.callsIn(isolated(caller), isolated(title));
  const kind = call.camera ? w.videoCall : w.voiceCall;
  const ignore = (): void => phone.rings.ignore(call);
  const dialog = useModal(ignore);
  const mayDisturb = !isQuiet(names.quietTime);
  // Another device may have turned it on.
  useEffect(() => void names.renewOwn(), [names]);
  const isInCall = phone.current !== undefined;
  // Not a button: the user may be typing, and the next space would press it.
  useEffect(() => dialog.current?.focus(), [dialog]);
  useEffect(() => (mayDisturb ? playRing(isInCall) : undefined), [mayDisturb, isInCall]);
  useRingInTitle(`📞 ${text}`.replace(/\s+/g, " "));
  useRingNotification(call, text, kind, mayDisturb);
  const answer = (icon: CallIconName, label: string, look: string, run: () => Promise<void>) => (
    <button type="button" className="incoming-answer" onClick={() => attempt(run)}>
      <span className={`call-button ${look}`}>
        <CallIcon name={icon} size={26} />
      </span>
      {label}
    </button>
  );
  return createPortal(
    <dialog
      ref={dialog}
      className="dialog incoming"
      role="alertdialog"
      tabIndex={-1}
      aria-label={text}
      aria-describedby="incoming-kind"
      onCancel={(event) => {
        event.preventDefault();
        ignore();
      }}
    >
      <div className="dialog-body">
        <IconButton icon="close" label={w.ignore} onClick={ignore} />
        <Avatar id={call.caller} name={caller} size={88} />
        <h2>{text}</h2>
        <p id="incoming-kind" className="quiet">
          {kind}
          {isInCall && ` · ${w.leavesOther}`}
        </p>
        <div className="incoming-answers">
          {answer("hangUp", w.decline, "is-danger", () => phone.rings.decline(call))}
          {answer("phone", w.accept, "is-good", () => phone.accept(call, false))}
          {call.camera && answer("video", w.acceptVideo, "is-good", () => phone.accept(call, true))}
        </div>
      </div>
    </dialog>,
    overlays,
  );
}
