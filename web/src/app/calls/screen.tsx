/** The call that the user is in: above the conversation, over the whole window, or as a bar. */
import { useEffect, useReducer, useRef, useState } from "react";
import { useConversation } from "../chat.ts";
import { PHONE, useEvents, useMedia } from "../hooks.ts";
import { isolated, useNamesIn } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Dialog, tell, useBackCloses } from "../parts/popover.tsx";
import { length } from "../preferences.ts";
import { go, onRoute, routeNow } from "../route.ts";
import { useTitle } from "../title.ts";
import { canShareScreen } from "./devices.ts";
import { CallButton, CallIcon } from "./icon.tsx";
import { useMayCall } from "./may_call.ts";
import type { OwnCall } from "./own_call.ts";
import { DeviceChoice, problemsOf, Switches } from "./own_devices.tsx";
import { People } from "./people.tsx";
import { words } from "./texts.ts";
import { Tiles } from "./tiles.tsx";
import { RingMore } from "./whom.tsx";

/** Media query for a phone in portrait or landscape. The style sheets use the same height. */
const SMALL = `${PHONE}, (max-height: 480px)`;

function Clock({ since }: { since: number }) {
  const [, tick] = useReducer((count: number) => count + 1, 0);
  useEffect(() => {
    const timer = setInterval(tick, 1_000);
    return () => clearInterval(timer);
  }, []);
  return <span role="timer">{length(Date.now() - since)}</span>;
}

/**
 * Rendered while the call covers the page. Calls `onEnd` on the back button, and when a banner leads to another
 * conversation.
 */
function Cover({ onEnd }: { onEnd: () => void }) {
  useBackCloses(onEnd);
  useEffect(() => {
    const { group } = routeNow();
    return onRoute(() => routeNow().group !== group && onEnd());
  }, [onEnd]);
  return null;
}

/** The status text of the call. Empty while all is well. */
function stateInWords({ call, devices, isRinging, isDirect, rung }: OwnCall): string {
  const w = words();
  const isAsking = devices.isOn("microphone") && devices.tracks.microphone === undefined;
  if (isAsking) return w.waitsForMicrophone;
  if (call === undefined) return w.connecting;
  if (call.state === "reconnecting") return w.reconnecting;
  if (isRinging) return w.ringing;
  if (call.state !== "connected") return w.connecting;
  if (call.waitsForKey) return w.waitsForKey;
  return call.seats > 1 ? "" : isDirect ? w.connecting : rung.length > 0 ? w.ringing : w.alone;
}

/** The notices in a call: why somebody is not heard or seen, and who has raised a hand. */
function Notices({ own }: { own: OwnCall }) {
  const { call, devices } = own;
  const w = words();
  const nameOf = useNamesIn(own.group);
  const hands = call?.people.filter(({ hand, seat }) => hand && seat !== call.seat) ?? [];
  const texts = [
    ...(call?.maySend === false ? [w.onlyListens] : problemsOf(devices, true)),
    ...(call?.lacksBandwidth && own.size !== "bar" ? [w.weakNetwork] : []),
    ...(devices.tracks.screen === undefined ? [] : [w.youShare]),
  ];
  return (
    <div className="call-notices" aria-live="polite">
      {texts.map((text) => (
        <p key={text}>{text}</p>
      ))}
      {own.isSilent && (
        <p>
          <CallIcon name="soundOff" size={16} />
          {w.isSilent}
          <button type="button" onClick={() => own.setSilent(false)}>
            {w.soundOn}
          </button>
        </p>
      )}
      {hands.map(({ seat, user, name }) => (
        <span key={seat} className="unseen">
          {w.raisedHand(isolated(nameOf(user, name)))}
        </span>
      ))}
    </div>
  );
}

function Controls({ own }: { own: OwnCall }) {
  const { call, devices, size } = own;
  const w = words();
  const onlyListens = call?.maySend === false;
  const shares = devices.tracks.screen !== undefined;
  const share = (): void => void devices.shareScreen().catch(() => tell(w.notShared));
  return (
    <div className="call-controls">
      <Switches devices={devices} disabled={onlyListens} />
      {canShareScreen() && (size !== "bar" || shares) && (
        <CallButton
          className={shares ? "call-button is-good" : "call-button"}
          icon="screen"
          label={shares ? w.stopSharing : w.share}
          disabled={onlyListens && !shares}
          onClick={shares ? () => devices.stopSharing() : share}
        />
      )}
      {!own.isDirect && size !== "bar" && (
        <CallButton
          className={call?.hand ? "call-button is-raised" : "call-button"}
          icon="hand"
          label={call?.hand ? w.lowerHand : w.raiseHand}
          disabled={call === undefined}
          onClick={() => call?.raiseHand(!call.hand)}
        />
      )}
      <CallButton className="call-button is-danger" icon="hangUp" label={w.hangUp} onClick={() => own.hangUp()} />
    </div>
  );
}

export function CallScreen({ own }: { own: OwnCall }) {
  useEvents(own, "change");
  const { call, group, size, since } = own;
  const w = words();
  const title = useTitle(useConversation(group.id));
  const isNarrow = useMedia(SMALL);
  const mayRing = useMayCall(group);
  const box = useRef<HTMLElement>(null);
  const [dialog, setDialog] = useState<"people" | "devices" | "ring">();
  const [chosenLayout, chooseLayout] = useState<"grid" | "speaker">();
  const hasScreen = call?.people.some(({ seat, screen }) => screen && seat !== call.seat) === true;
  const showsSpeaker = chosenLayout === undefined ? hasScreen : chosenLayout === "speaker";
  const hasPictures = own.devices.isOn("camera") || call?.people.some(({ camera, screen }) => camera || screen);
  const isBar = size === "bar";
  const covers = size === "full" || (isNarrow && !isBar);
  const state = stateInWords(own);
  // When somebody starts to share a screen, it is shown large, whatever layout the user had chosen.
  useEffect(() => void (hasScreen && chooseLayout(undefined)), [hasScreen]);
  useEffect(() => void (isBar && call?.want([])), [isBar, call]);
  // Takes the focus, so that the next Tab leads to the buttons of the call.
  useEffect(() => box.current?.focus({ preventScroll: true }), []);
  const uncover = (): void => own.setSize(isNarrow ? "bar" : "half");
  const showChat = (): void => {
    if (covers) uncover();
    go({ group: group.id });
  };
  const close = (): void => setDialog(undefined);
  return (
    <section
      ref={box}
      className={`call is-${covers ? "full" : size}${hasPictures ? "" : " is-voices"}`}
      role={covers ? "main" : undefined}
      tabIndex={-1}
      aria-label={w.callWith(title)}
    >
      <header className="call-head">
        <IconButton
          icon={isBar === isNarrow ? "up" : "down"}
          label={isBar ? w.grow : w.shrink}
          onClick={() => own.setSize(isBar ? "half" : "bar")}
        />
        <div className="two-lines">
          <strong dir="auto" {...(covers && { role: "heading", "aria-level": 1 })}>
            <button type="button" title={w.showChat} onClick={showChat}>
              {title}
            </button>
          </strong>
          <small>
            {call?.isSealed && (
              <span className="call-sealed" title={w.sealed}>
                <Icon name="lock" size={12} />
                <span className={isNarrow && isBar ? "unseen" : undefined}>{w.sealed} · </span>
              </span>
            )}
            <span role="status">{state}</span>
            {state === "" && since !== undefined && <Clock since={since} />}
          </small>
        </div>
        {!isBar && !own.isDirect && (
          <>
            <CallButton
              icon={showsSpeaker ? "grid" : "speaker"}
              label={showsSpeaker ? w.showGrid : w.showSpeaker}
              onClick={() => chooseLayout(showsSpeaker ? "grid" : "speaker")}
            />
            {mayRing && (
              <IconButton
                icon="addPerson"
                label={w.ringMore}
                disabled={call === undefined}
                onClick={() => setDialog("ring")}
              />
            )}
            <IconButton
              icon="people"
              label={w.people(call?.seats ?? 0)}
              disabled={!call?.seats}
              onClick={() => setDialog("people")}
            />
          </>
        )}
        {!isBar && <IconButton icon="settings" label={w.devices} onClick={() => setDialog("devices")} />}
        {!isBar && !isNarrow && (
          <CallButton
            icon={covers ? "smaller" : "larger"}
            label={covers ? w.showChat : w.fill}
            onClick={() => own.setSize(covers ? "half" : "full")}
          />
        )}
      </header>
      <Notices own={own} />
      {!isBar && <Tiles own={own} showsSpeaker={showsSpeaker} />}
      <Controls own={own} />
      {covers && <Cover onEnd={uncover} />}
      {dialog === "people" && call !== undefined && <People group={group} call={call} onClose={close} />}
      {dialog === "ring" && <RingMore own={own} onClose={close} />}
      {dialog === "devices" && (
        <Dialog title={w.devices} onClose={close}>
          <DeviceChoice devices={own.devices} />
        </Dialog>
      )}
    </section>
  );
}
