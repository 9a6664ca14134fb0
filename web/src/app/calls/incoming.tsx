/** The card for an incoming call. It takes no focus and blocks nothing. */
import { type RefObject, useEffect, useRef, useState } from "react";
import { createPortal } from "react-dom";
import { type CallInfo, readCallSummary } from "../../../../client-sdk/web/src/calls/read.ts";
import { isQuiet } from "../alerts/quiet_time.ts";
import { useChat, useConversation } from "../chat.ts";
import { hasScreenKeyboard } from "../hooks.ts";
import { useHost } from "../host.ts";
import { onEscape } from "../keys.ts";
import { isolated, useName, useNames } from "../names.ts";
import { showNotification } from "../notifications.ts";
import { attempt } from "../parts/attempt.ts";
import { Avatar } from "../parts/avatar.tsx";
import { IconButton } from "../parts/button.tsx";
import { preferencesNow, t } from "../preferences.ts";
import { registration } from "../push_subscription.ts";
import { isDirect } from "../sdk.ts";
import { useTitle } from "../title.ts";
import { CallIcon, type CallIconName } from "./icon.tsx";
import { lineWords } from "./line_texts.ts";
import { isMissed } from "./outcome.ts";
import { usePhone } from "./phone.ts";
import { useBrowserInCall } from "./tabs.ts";
import { words } from "./texts.ts";
import { playRing } from "./tones.ts";

/** Interval at which the ring is put back into the page's title, which the app overwrites whenever a count changes. */
const TITLE_MS = 500;
/** The key that moves the focus to the card. It types nothing, and browsers have no other use for it. */
const FOCUS_KEY = "F8";
/** Time that a user who is in another call has to accept. Then the caller gets the busy signal. */
const BUSY_AFTER_MS = 20_000;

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

/**
 * Shows a system notification for the call, because a page that nobody has touched cannot play sound, and one in the
 * background is not seen.
 */
function useRingNotification(
  { group, seq }: CallInfo,
  title: string,
  body: string,
  caller: string,
  isWanted: boolean,
): void {
  const chat = useChat();
  // Keeps the first texts, although names can arrive later: closing the first notification could close its replacement
  // too.
  const texts = useRef({ title, body, caller }).current;
  useEffect(() => {
    const { title, body, caller } = texts;
    const isSeen = (): boolean => document.hasFocus() && !chat.client.away;
    if (!isWanted || !preferencesNow().notifications || isSeen()) return;
    const tag = `call in ${group}`;
    const options = { body, tag, requireInteraction: true, icon: "icon-192.png", data: { group, call: seq } };
    const shown = registration().then(async (worker) => {
      await worker?.showNotification(title, options);
      return worker;
    });
    const end = async (): Promise<void> => {
      for (const one of (await (await shown)?.getNotifications({ tag })) ?? []) one.close();
      // With a push subscription, the push service reports the missed call.
      if (!preferencesNow().isPushRefused || isSeen()) return;
      const call = await readCallSummary(chat.client, group, seq);
      if (call && isMissed(call)) await showNotification(chat, caller, lineWords().missed, { group, seq });
    };
    // If the notification fails, the page's title and the card still show the call.
    shown.catch(() => {});
    return () => void end().catch(() => {});
  }, [chat, group, seq, texts, isWanted]);
}

/** The uppermost modal dialog. Nothing outside of it takes a click or the focus. */
function useOpenModal(): Element | undefined {
  const [modal, setModal] = useState<Element>();
  useEffect(() => {
    const look = (): void => setModal([...document.querySelectorAll("dialog:modal")].at(-1));
    look();
    const changes = new MutationObserver(look);
    changes.observe(document.body, { subtree: true, childList: true, attributeFilter: ["open"] });
    return () => changes.disconnect();
  }, []);
  return modal;
}

/**
 * Shows the card above everything else, again whenever `modal` changes. The card gets the focus only when the user
 * moves it there.
 */
function useCard(modal: Element | undefined): RefObject<HTMLElement | null> {
  const card = useRef<HTMLElement>(null);
  // biome-ignore lint/correctness/useExhaustiveDependencies: the card is a new element inside each dialog
  useEffect(() => {
    if (card.current?.isConnected) card.current.showPopover?.();
    const keys = ({ key }: KeyboardEvent): void => void (key === FOCUS_KEY && card.current?.focus());
    addEventListener("keydown", keys);
    return () => removeEventListener("keydown", keys);
  }, [modal]);
  return card;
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
  const modal = useOpenModal();
  const card = useCard(modal);
  const mayDisturb = !isQuiet(names.quietTime);
  // Reloads the quiet time, because another device may have turned it on.
  useEffect(() => void names.renewOwn(), [names]);
  const isInCall = useBrowserInCall() || phone.current !== undefined;
  useEffect(() => (mayDisturb ? playRing(isInCall) : undefined), [mayDisturb, isInCall]);
  useEffect(() => {
    if (!isInCall || !isDirect(call.group)) return;
    // If declining fails, the ring ends by its timeout.
    const timer = setTimeout(() => phone.rings.decline(call, { busy: true }).catch(() => {}), BUSY_AFTER_MS);
    return () => clearTimeout(timer);
  }, [phone, call, isInCall]);
  useRingInTitle(`📞 ${text}`.replace(/\s+/g, " "));
  useRingNotification(call, text, kind, title || caller, mayDisturb);
  const answer = (icon: CallIconName, label: string, look: string, run: () => Promise<void>) => (
    <button type="button" className="incoming-answer" onClick={() => attempt(run)}>
      <span className={`call-button ${look}`}>
        <CallIcon name={icon} size={22} />
      </span>
      {label}
    </button>
  );
  return createPortal(
    <section
      ref={card}
      className="incoming"
      popover="manual"
      tabIndex={-1}
      aria-label={text}
      aria-keyshortcuts={FOCUS_KEY}
      onKeyDown={onEscape(ignore)}
      // A click leaves the focus where the user is typing.
      onMouseDown={(event) => event.preventDefault()}
    >
      <header>
        <Avatar id={call.caller} name={caller} size={48} />
        <div className="grow" role={mayDisturb ? "alert" : undefined}>
          <h2>{text}</h2>
          <p className="quiet">
            {kind}
            {isInCall && ` · ${w.leavesOther}`}
            {!hasScreenKeyboard() && ` · ${w.keyToAnswer(FOCUS_KEY)}`}
          </p>
        </div>
        <IconButton icon="close" label={w.ignore} onClick={ignore} />
      </header>
      <div className="incoming-answers">
        {answer("hangUp", w.decline, "is-danger", () => phone.decline(call, isInCall))}
        {answer("phone", w.accept, "is-good", () => phone.accept(call, false))}
        {call.camera && answer("video", w.acceptVideo, "is-good", () => phone.accept(call, true))}
      </div>
    </section>,
    modal ?? overlays,
  );
}
