/** Keeps the newest message in view until the user scrolls up, however many arrive and however high they are. */
import { useCallback, useEffect, useLayoutEffect, useRef, type RefObject } from "react";

/** This close to its end, the timeline is at its end. */
export const END_PX = 60;
/** The browser itself moves the timeline this far when rows change their height. */
const JITTER_PX = 4;

/**
 * `rows` is another value when rows were added. With `isPast`, they grow by older pages, which nobody wants to skip. Returns
 * whether the timeline follows its end, and a way to go there.
 */
export function useEnd(box: RefObject<HTMLElement | null>, rows: unknown, isPast: boolean): { follows: RefObject<boolean>; toEnd: () => void } {
  const follows = useRef(true);
  const isLive = useRef(true);
  isLive.current = !isPast;
  const toEnd = useCallback(() => {
    follows.current = true;
    if (box.current !== null) box.current.scrollTop = box.current.scrollHeight;
  }, [box]);
  useLayoutEffect(() => {
    if (follows.current && isLive.current) toEnd();
  }, [rows, toEnd]);
  useEffect(() => {
    const element = box.current;
    if (element === null) return;
    let top = element.scrollTop;
    const scrolled = (): void => {
      const isUp = element.scrollTop < top - JITTER_PX;
      top = element.scrollTop;
      if (isLive.current && element.scrollHeight - top - element.clientHeight < END_PX) follows.current = true;
      else if (isUp) follows.current = false;
    };
    // New rows get their height after they are drawn, and a keyboard or a longer text makes the timeline smaller.
    const sizes = new ResizeObserver(() => follows.current && isLive.current && toEnd());
    for (const part of [element, ...element.children]) sizes.observe(part);
    element.addEventListener("scroll", scrolled, { passive: true });
    return () => {
      sizes.disconnect();
      element.removeEventListener("scroll", scrolled);
    };
  }, [box, toEnd]);
  return { follows, toEnd };
}
