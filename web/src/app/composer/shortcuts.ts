/** Keyboard shortcuts for Markdown marks. */
import type { KeyboardEvent } from "react";
import type { Mark } from "./marks.ts";

/** The keys that set a mark together with Ctrl, or with Cmd on Apple's devices. A capital letter needs Shift. */
export const MARK_KEYS: Readonly<Record<string, Mark>> = { b: "bold", i: "italic", X: "strike", e: "code" };

/** Whether this is an Apple device, where shortcuts use Cmd because Ctrl+B and Ctrl+E move the caret. */
export const isApple = /Mac|iPhone|iPad/.test(globalThis.navigator?.userAgent ?? ""); // servers import the components too

export function markOf({ key, code, ctrlKey, metaKey, altKey, shiftKey }: KeyboardEvent): Mark | undefined {
  if (altKey || !(isApple ? metaKey : ctrlKey)) return undefined;
  // On a non-Latin keyboard, such as Russian or Greek, the physical position of the key counts.
  const letter = /^\p{Script=Latin}$/u.test(key) || !/^\p{L}$/u.test(key) ? key : code.replace("Key", "");
  return letter.length === 1 ? MARK_KEYS[shiftKey ? letter.toUpperCase() : letter.toLowerCase()] : undefined;
}
