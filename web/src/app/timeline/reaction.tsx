/** A reaction below a message. A resting pointer, the keyboard's focus or a long press shows who has reacted. */
import { Suspense, useEffect, useId, useRef, useState } from "react";
import { optionalPart } from "../parts/lazy.ts";
import { anchorOf, type Anchor } from "../parts/toasts.tsx";
import { t } from "../preferences.ts";
import type { Group, Reaction } from "../sdk.ts";
import { withOwnEmoji } from "../stickers/emoji.tsx";

const WhoReacted = optionalPart(() => import("./who_reacted.tsx"), "WhoReacted");

const SHOW_AFTER_MS = 400;

export function ReactionButton({ group, seq, reaction, isNew, onToggle }: {
  group: Group; seq: number; reaction: Reaction; onToggle: () => void;
  /** It has changed while the message was on the screen. */
  isNew: boolean;
}) {
  const { emoji, count, own } = reaction;
  const id = useId();
  const [anchor, setAnchor] = useState<Anchor>();
  const press = useRef({ timer: 0, isFinger: false }).current;
  const showSoon = (element: Element): void => {
    clearTimeout(press.timer);
    if (!group.watching) press.timer = window.setTimeout(() => setAnchor(anchorOf(element)), SHOW_AFTER_MS);
  };
  const cancel = (): void => clearTimeout(press.timer);
  const hide = (): void => {
    cancel();
    setAnchor(undefined);
  };
  useEffect(() => cancel, []);
  return (
    <button
      className={own ? "reaction is-own" : "reaction"} disabled={group.watching} aria-pressed={own} aria-label={t.reactedWith(emoji, count)} aria-describedby={anchor && id}
      onPointerEnter={({ pointerType, currentTarget }) => {
        press.isFinger = pointerType === "touch";
        showSoon(currentTarget);
      }}
      // The names stay after a long press, because the finger may have covered them.
      onPointerLeave={() => (press.isFinger ? cancel() : hide())} onBlur={hide}
      onKeyUp={({ key, currentTarget }) => key === "Tab" && showSoon(currentTarget)}
      onContextMenu={(event) => press.isFinger && event.preventDefault()}
      onClick={() => (press.isFinger && anchor !== undefined) || onToggle()}
    >
      <span key={count} className={isNew ? "is-new" : undefined}>{withOwnEmoji(group, emoji)}</span>{count.toLocaleString()}
      {anchor !== undefined && <Suspense><WhoReacted id={id} group={group} seq={seq} reaction={reaction} anchor={anchor} onClose={hide} /></Suspense>}
    </button>
  );
}
