/** Keeps the row to which a jump has led on the screen when the list gets another width, as on a phone that is turned. */
import type { Virtualizer } from "@tanstack/react-virtual";
import { type RefObject, useCallback, useEffect, useRef } from "react";

/** Returns the function that names this row by its index. While it is out of sight, the first row keeps its place. */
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
      // A new width scrolls too.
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
