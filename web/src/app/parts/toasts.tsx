/** The overlay code that is needed at startup: toasts (called notes here), and the anchors at which popovers open. */
import { useEffect, useRef, useSyncExternalStore } from "react";
import { reason, t } from "../preferences.ts";

/** Where something opens: beside an element, or at a point. */
export interface Anchor {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}
export const anchorOf = (element: Element): Anchor => element.getBoundingClientRect();
export const pointOf = (event: { clientX: number; clientY: number }): Anchor => ({
  left: event.clientX,
  right: event.clientX,
  top: event.clientY,
  bottom: event.clientY,
});

interface Note {
  readonly key: number;
  readonly text: string;
  readonly action?: { text: string; run: () => void } | undefined;
  /** The label of a button that only closes the toast. */
  readonly otherwise?: string | undefined;
}
let notes: readonly Note[] = [];
let nextKey = 1;
const listeners = new Set<() => void>();
const show = (changed: readonly Note[]): void => {
  notes = changed;
  for (const listener of listeners) listener();
};
const close = (key: number): void => show(notes.filter((note) => note.key !== key));
export const clearNotes = (): void => show([]);
const NOTE_MS = 5_000;
/** Display time per character, so that a long toast stays long enough to be read. */
const CHARACTER_MS = 60;

/** Texts that are not shown as toasts, because the page itself currently shows them. */
const omitted = new Set<string>();

/** Shows a toast for a few seconds or, if it has a button, until the user presses one. */
export function tell(text: string, action?: Note["action"], otherwise?: string): void {
  if (omitted.has(text)) return;
  const key = nextKey++;
  show([...notes.filter((note) => note.text !== text), { key, text, action, otherwise }]);
  if (action === undefined && otherwise === undefined)
    setTimeout(() => close(key), Math.max(NOTE_MS, text.length * CHARACTER_MS));
}

export const tellFailure = (error: unknown): void => tell(t.somethingFailed(reason(error)));

/** Closes the toast with this text. Returns whether it was open. */
export function retract(text: string): boolean {
  const note = notes.find((one) => one.text === text);
  if (note !== undefined) close(note.key);
  return note !== undefined;
}

/** Suppresses toasts with this text until the returned function is called. */
export function omit(text: string): () => void {
  retract(text);
  omitted.add(text);
  return () => void omitted.delete(text);
}

export async function copy(text: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
    tell(t.copied);
  } catch (error) {
    tellFailure(error);
  }
}

export function Notes() {
  const all = useSyncExternalStore(
    (changed) => {
      listeners.add(changed);
      return () => listeners.delete(changed);
    },
    () => notes,
  );
  const brief = all.filter(({ otherwise }) => otherwise === undefined);
  const briefList = useRef<HTMLDivElement>(null);
  const newest = brief.at(-1);
  // Shows toasts as a popover: only the browser's top layer is above an open dialog, and a toast may explain why the
  // dialog's input was rejected.
  useEffect(() => {
    if (!newest) return;
    const element = briefList.current;
    element?.showPopover?.();
    return () => void (element?.isConnected && element.hidePopover?.());
  }, [newest]);
  const list = (className: string, shown: readonly Note[]) => (
    <div className={className} role="status" {...(shown === brief && { ref: briefList, popover: "manual" as const })}>
      {shown.map(({ key, text, action, otherwise }) => (
        <div key={key} className={otherwise === undefined ? "note" : "note is-question"}>
          {text}
          {action && (
            <button
              type="button"
              onClick={() => {
                close(key);
                action.run();
              }}
            >
              {action.text}
            </button>
          )}
          {otherwise && (
            <button type="button" onClick={() => close(key)}>
              {otherwise}
            </button>
          )}
        </div>
      ))}
    </div>
  );
  return (
    <>
      {list(
        "notes questions",
        all.filter(({ otherwise }) => otherwise !== undefined),
      )}
      {list("notes", brief)}
    </>
  );
}
