/** On phones, shows the message whose menu is open above the dimmed backdrop. */
import { useLayoutEffect, useRef } from "react";
import { createPortal } from "react-dom";
import { useHost } from "../host.ts";
import type { Anchor } from "../parts/popover.tsx";
import type { Group, Message } from "../sdk.ts";
import { useBubbles } from "./bubbles.ts";
import { MessageRow } from "./message.tsx";

/** Distance to the menu and to the top of the screen. */
const GAP_PX = 12;

/** A copy of the touched message. Render it inside the menu. `anchor` is where the user has touched it. */
export function Lifted({ group, message, anchor }: { group: Group; message: Message; anchor: Anchor }) {
  const { root, overlays } = useHost();
  const bubbles = useBubbles(group);
  const inMenu = useRef<HTMLSpanElement>(null);
  const copy = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const [menu, lifted] = [inMenu.current?.closest<HTMLElement>(".popover"), copy.current];
    if (!menu || !lifted) return;
    // Takes the last match, because a thread's first message is both in the thread and in the timeline underneath.
    const original = [...root.querySelectorAll(`.timeline-row > [data-seq="${message.seq}"]`)].at(-1);
    const from = (original?.getBoundingClientRect().bottom ?? anchor.bottom) - lifted.offsetHeight;
    const place = (): void => {
      const room = innerHeight - menu.offsetHeight - GAP_PX;
      lifted.style.maxHeight = `${Math.max(0, room - GAP_PX)}px`;
      lifted.style.translate = `0 ${Math.max(GAP_PX, Math.min(from, room - lifted.offsetHeight)) - from}px`;
    };
    lifted.style.top = `${from}px`;
    original?.setAttribute("data-lifted", "");
    const sizes = new ResizeObserver(place);
    for (const element of [menu, lifted]) sizes.observe(element);
    return () => {
      sizes.disconnect();
      original?.removeAttribute("data-lifted");
    };
  }, [root, message.seq, anchor]);
  return (
    <span ref={inMenu} className="lifts-message" hidden>
      {createPortal(
        <div ref={copy} className={`lifted${bubbles}`} inert aria-hidden="true">
          <MessageRow group={group} message={message} isContinued={false} quoted={undefined} inThread />
        </div>,
        overlays,
      )}
    </span>
  );
}
