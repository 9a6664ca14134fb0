/** Keeps the newest message in view until the user scrolls up, however many arrive and however high they are. */
import { useCallback, useEffect, useLayoutEffect, useRef, type RefObject } from "react";

/** This close to its end, the timeline is at its end. */
export const END_PX = 60;
/** The browser itself moves the timeline this far when rows change their height. */
const JITTER_PX = 4;

const isNearEnd = ({ scrollHeight, scrollTop, clientHeight }: HTMLElement): boolean => scrollHeight - scrollTop - clientHeight < END_PX;

/** `rows` is another value when rows were added. */
export function useEnd(box: RefObject<HTMLElement | null>, rows: unknown): {
  /** Whether the timeline follows its end. */
  follows: RefObject<boolean>;
  toEnd: () => void;
  /** Stops following for a jump. Call the result when that has ended. */
  leave: () => () => void;
} {
  const follows = useRef(true);
  /** Jumps that are under way. Their first scroll events can still be from the end. */
  const jumps = useRef(0);
  const leave = useCallback(() => {
    follows.current = false;
    jumps.current++;
    return () => {
      if (--jumps.current === 0 && box.current !== null) follows.current = isNearEnd(box.current);
    };
  }, [box]);
  const toEnd = useCallback(() => {
    follows.current = true;
    if (box.current !== null) box.current.scrollTop = box.current.scrollHeight;
  }, [box]);
  useLayoutEffect(() => {
    if (follows.current) toEnd();
  }, [rows, toEnd]);
  useEffect(() => {
    const element = box.current;
    if (element === null) return;
    let top = element.scrollTop;
    const scrolled = (): void => {
      const isUp = element.scrollTop < top - JITTER_PX;
      top = element.scrollTop;
      if (jumps.current > 0) return;
      if (isNearEnd(element)) follows.current = true;
      else if (isUp) follows.current = false;
    };
    // New rows get their height after they are drawn, and a keyboard or a longer text makes the timeline smaller.
    const sizes = new ResizeObserver(() => follows.current && toEnd());
    for (const part of [element, ...element.children]) sizes.observe(part);
    element.addEventListener("scroll", scrolled, { passive: true });
    return () => {
      sizes.disconnect();
      element.removeEventListener("scroll", scrolled);
    };
  }, [box, toEnd]);
  return { follows, toEnd, leave };
}
