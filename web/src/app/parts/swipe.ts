/** Moves an element sideways with a finger. Scrollers need `touch-action: pan-y`, or the browser takes the gesture. */
import type { PointerEvent as ReactEvent } from "react";

/** A finger that has moved this far has chosen its direction. */
const DIRECTION_PX = 12;
/** A swipe of this length counts. */
const SWIPE_PX = 56;
/** Swipes from the edge of the screen belong to the system. */
const EDGE_PX = 16;

export interface Swipe {
  readonly left?: (() => void) | undefined;
  readonly right?: (() => void) | undefined;
  /** Follows the finger. It has the attribute `data-swipe` meanwhile: `far` when letting go would count. */
  readonly element: HTMLElement | null;
  readonly mostPx?: number;
}

/** Follows the finger of a `pointerdown` until it leaves the screen. */
export function followSwipe(down: ReactEvent, { left, right, element, mostPx = Infinity }: Swipe): void {
  const { pointerId, clientX: x, clientY: y } = down;
  const target = down.target as Element;
  // React also passes on the events of dialogs and menus. Unlike `contains`, the path leads through slots.
  if (down.pointerType !== "touch" || !down.isPrimary || element === null || !down.nativeEvent.composedPath().includes(down.currentTarget)) return;
  if (x < EDGE_PX || x > innerWidth - EDGE_PX || (visualViewport?.scale ?? 1) > 1.01 || target.closest("input, textarea, [contenteditable], audio, video, pre, .table") !== null) return;
  const ended = new AbortController();
  let direction = 0;
  let distance = 0;
  const end = (): void => {
    ended.abort();
    if (direction === 0) return;
    element.style.translate = "";
    delete element.dataset["swipe"];
  };
  const on = (name: "pointermove" | "pointerup" | "pointercancel", heard: (event: PointerEvent) => void): void =>
    addEventListener(name, (event) => event.pointerId === pointerId && heard(event), { signal: ended.signal });
  on("pointermove", ({ clientX, clientY }) => {
    const [across, along] = [clientX - x, Math.abs(clientY - y)];
    if (direction === 0) {
      if (Math.hypot(across, along) < DIRECTION_PX) return;
      if (Math.abs(across) < 1.5 * along || (across < 0 ? left : right) === undefined) return end();
      direction = Math.sign(across);
    }
    distance = Math.max(0, across * direction);
    element.style.translate = `${direction * Math.min(distance, mostPx)}px`;
    element.dataset["swipe"] = distance < SWIPE_PX ? "near" : "far";
  });
  on("pointerup", () => {
    if (distance >= SWIPE_PX) (direction < 0 ? left : right)?.(); // first, so that an exit begins where the finger is
    end();
  });
  on("pointercancel", end);
}
