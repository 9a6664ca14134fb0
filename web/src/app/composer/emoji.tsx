/** All emoji, with a search. The picker and its data are loaded when it opens for the first time. */
import { Suspense, useEffect, useRef, useState, type MouseEvent } from "react";
import { hasScreenKeyboard } from "../hooks.ts";
import { lazyPart } from "../parts/lazy.ts";
import { Popover, type Anchor } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import type { Group, Post } from "../sdk.ts";
import { useAllowed } from "./allowed.ts";

const StickerPicker = lazyPart(() => import("../stickers/picker.tsx"), "StickerPicker");

export function EmojiPopover({ group, anchor, onPick, onSticker, onClose, isForText = false }: {
  group: Group; anchor: Anchor; onPick: (emoji: string) => void; onSticker?: ((post: Post) => void) | undefined; onClose: () => void;
  /** Otherwise the emoji is a reaction. */
  isForText?: boolean;
}) {
  const allowed = useAllowed(group);
  const [showsOwn, setShowsOwn] = useState(false);
  const place = useRef<HTMLDivElement>(null);
  const pick = useRef(onPick);
  pick.current = onPick;
  useEffect(() => {
    let isOpen = true;
    void import("./picker.ts").then(({ makePicker }) => {
      if (!isOpen || place.current === null) return;
      const picker = makePicker(t.language, place.current.closest('[data-theme="dark"]') !== null, (emoji) => pick.current(emoji));
      place.current.replaceChildren(picker);
      // Its search field exists after it has drawn itself.
      if (!hasScreenKeyboard()) requestAnimationFrame(() => picker.shadowRoot?.querySelector<HTMLElement>("input")?.focus());
    });
    return () => void (isOpen = false);
  }, []);
  const showOwn = ({ currentTarget }: MouseEvent<HTMLElement>): void => {
    currentTarget.focus(); // Safari leaves the focus in the search field, which now hides: Escape would then close nothing
    setShowsOwn(true);
  };
  return (
    <Popover anchor={anchor} onClose={onClose} className="emoji" label={t.emoji}>
      {allowed.stickers && (
        <div className="choices emoji-tabs" role="radiogroup" aria-label={t.emoji}>
          <button type="button" role="radio" aria-checked={!showsOwn} onClick={() => setShowsOwn(false)}>{t.emoji}</button>
          <button type="button" role="radio" aria-checked={showsOwn} onClick={showOwn}>{t.ofGroup}</button>
        </div>
      )}
      <div ref={place} className="emoji-place" hidden={showsOwn}>{t.loading}</div>
      {showsOwn && <Suspense fallback={<div className="emoji-place" />}><StickerPicker group={group} isForText={isForText} onEmoji={onPick} onSticker={onSticker} /></Suspense>}
    </Popover>
  );
}
