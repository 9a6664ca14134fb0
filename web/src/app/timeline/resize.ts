/** Keeps the row that the user jumped to on the screen when the list's width changes, as when a phone is rotated. */
import type { Virtualizer } from "@tanstack/react-virtual";
import { type RefObject, useCallback, useEffect, useRef } from "react";

/**
 * Returns a callback that takes the index of the row to keep on the screen. While that row is out of sight, the first
 * row keeps its position instead.
 */
export function useResize(
  box: RefObject<HTMLElement | null>,
  virtualizer: Virtualizer<HTMLDivElement, Element>,
  follows: RefObject<boolean>,
): (at: number) => void {
  const row = useRef({ key: undefined as unknown, isShown: false }).current;
  useEffect(() => {
    const element = box.current;
    if (element === null) return;
    let width = element.clientWidth;
    const scrolled = (): void => {
      // A change of width also fires a scroll event, which must be ignored.
      if (row.key === undefined || element.clientWidth !== width) return;
      const { startIndex = 0, endIndex = -1 } = virtualizer.range ?? {};
      const at = virtualizer.getVirtualItems().find(({ key }) => key === row.key)?.index ?? -1;
      row.isShown = at >= startIndex && at <= endIndex;
    };
    const sizes = new ResizeObserver(() => {
      if (element.clientWidth === width || element.clientWidth === 0) return;
      width = element.clientWidth;
      if (!row.isShown || follows.current) return;
      const { count, getItemKey } = virtualizer.options;
      const at = Array.from({ length: count }, (_, index): unknown => getItemKey(index)).indexOf(row.key);
      if (at >= 0) virtualizer.scrollToIndex(at, { align: "center" });
    });
    sizes.observe(element);
    element.addEventListener("scroll", scrolled, { passive: true });
    return () => {
      sizes.disconnect();
      element.removeEventListener("scroll", scrolled);
    };
  }, [box, virtualizer, follows, row]);
  return useCallback(
    (at) => void Object.assign(row, { key: virtualizer.options.getItemKey(at), isShown: true }),
    [virtualizer, row],
  );
}
