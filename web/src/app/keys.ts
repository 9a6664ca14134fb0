/** What keys mean in all parts of the app. */
import type { KeyboardEvent } from "react";

/**
 * Whether the key belongs to an input method, such as one for Chinese. Safari ends the composition before the key that
 * confirms it arrives: only the key code 229 shows it then.
 */
export const isComposing = ({ nativeEvent }: KeyboardEvent): boolean => nativeEvent.isComposing || nativeEvent.keyCode === 229;

/** For a key that has done its work here. An Escape would otherwise also close a dialog around the chat. */
export function consume(event: Pick<Event, "preventDefault" | "stopPropagation">): void {
  event.preventDefault();
  event.stopPropagation();
}

/** A handler of keys that calls `close` for Escape, and closes nothing else. */
export const onEscape = (close: () => void) => (event: KeyboardEvent): void => {
  if (event.key !== "Escape" || isComposing(event)) return;
  consume(event);
  close();
};

/** Also works in a shadow root, and while another window is in front. */
export const hasFocus = (element: Element): boolean => (element.getRootNode() as Document | ShadowRoot).activeElement === element;

/** Moves the focus through these elements with the keys up and down. */
export function moveFocus(event: KeyboardEvent, elements: readonly HTMLElement[]): void {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step === undefined || event.altKey || elements.length === 0) return;
  event.preventDefault();
  const now = elements.findIndex(hasFocus);
  elements.at(now < 0 ? Math.min(0, step) : (now + step) % elements.length)?.focus();
}
