/** What a finger does with a message: a tap opens its menu, two taps react, and a swipe to the left answers it. */
import { useEffect, useRef, type MouseEvent, type PointerEvent } from "react";
import { TOUCH } from "../hooks.ts";
import { pointOf } from "../parts/toasts.tsx";
import { followSwipe } from "../parts/swipe.ts";
import type { Message } from "../sdk.ts";
import { useActions } from "./actions.ts";

/** A tap waits this long for a second one. */
const DOUBLE_TAP_MS = 280;
const DOUBLE_TAP_REACTION = "❤️";
const BOUNCE_MS = 600;
const REPLY_PX = 72;

type Handlers = Record<"onClick" | "onContextMenu", (event: MouseEvent) => void> & { onPointerDown: (event: PointerEvent<HTMLElement>) => void };

const CONTROLS = "a, button, input, pre, [slot] :is(label, select, textarea, summary, [role=button])";

/** Whether a click is meant for a control or a selected text of the message, or for a dialog that its renderer has opened. */
export const isOnContent = ({ target, currentTarget, nativeEvent }: MouseEvent): boolean =>
  (target as Element).closest(CONTROLS) !== null || String(getSelection()) !== "" || !nativeEvent.composedPath().includes(currentTarget);

/** Any element that a renderer has drawn may listen for taps. A long press on it still opens the menu. */
export const isTapOnContent = (event: MouseEvent): boolean => isOnContent(event) || (event.target as Element).closest("[slot]") !== null;

/** The styles let the message bounce while it has this attribute. */
function bounce(element: Element): void {
  element.setAttribute("data-bounce", DOUBLE_TAP_REACTION);
  setTimeout(() => element.removeAttribute("data-bounce"), BOUNCE_MS);
}

export function useTouches(message: Message, mayReact: boolean, mayReply: boolean): Handlers {
  const actions = useActions();
  const tap = useRef({ isFinger: false, timer: 0 }).current;
  useEffect(() => () => clearTimeout(tap.timer), [tap]);
  return {
    onPointerDown: (event) => {
      tap.isFinger = event.pointerType === "touch";
      if (mayReply && !message.recalled) followSwipe(event, { element: event.currentTarget, mostPx: REPLY_PX, left: () => actions.reply(message) });
    },
    onClick: (event) => {
      if (isTapOnContent(event) || !(tap.isFinger || matchMedia(TOUCH).matches)) return;
      const isSecond = tap.timer !== 0;
      const point = pointOf(event);
      clearTimeout(tap.timer);
      tap.timer = isSecond ? 0 : window.setTimeout(() => {
        tap.timer = 0;
        actions.openMenu(message, point);
      }, DOUBLE_TAP_MS);
      if (!isSecond || message.recalled || !mayReact) return;
      if (!message.reactions.some(({ emoji, own }) => own && emoji === DOUBLE_TAP_REACTION)) bounce(event.currentTarget);
      actions.react(message, DOUBLE_TAP_REACTION);
    },
    onContextMenu: (event) => {
      // A long press is the only way to the menu of a photo without a text.
      if (isOnContent(event) && !(tap.isFinger && (event.target as Element).closest(".picture") !== null)) return;
      event.preventDefault();
      actions.openMenu(message, pointOf(event));
    },
  };
}
