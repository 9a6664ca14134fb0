/**
 * The text of a note, with the carets of the others. A plain text field does the editing, so that keyboards, input methods
 * and screen readers work. An unseen copy of the text behind it gives it its height, and the carets their places.
 */
import { useLayoutEffect, useRef, type ReactNode } from "react";
import { hasFocus } from "../keys.ts";
import { colorOf } from "../parts/avatar.tsx";
import { moved, spliceBetween, type Note } from "../sdk_extras.ts";
import { words } from "./texts.ts";

export interface Caret {
  readonly user: string;
  readonly name: string;
  readonly position: number;
}

/** Text fields remove carriage returns, which would shift all later positions. */
const shownText = (note: Note): string => note.text.replaceAll("\r", " ");

export function Editor({ note, carets, readOnly, takesFocus }: { note: Note; carets: readonly Caret[]; readOnly: boolean; takesFocus: boolean }) {
  const field = useRef<HTMLTextAreaElement>(null);
  // Not through React: the field must have the text of the others before the next key.
  useLayoutEffect(() => {
    const element = field.current;
    if (element === null) return;
    element.value = shownText(note);
    if (takesFocus) element.focus();
    return note.on("text", (splices) => {
      const { selectionStart, selectionEnd, selectionDirection } = element;
      element.value = shownText(note);
      // Safari gives the focus to a field whose selection is set.
      if (hasFocus(element)) element.setSelectionRange(moved(selectionStart, splices), moved(selectionEnd, splices), selectionDirection);
    });
  }, [note]);
  return (
    <div className="page-scroll">
      <div className="page-sheet">
        <div className="page-text page-copy" dir="auto" aria-hidden="true">{withCarets(shownText(note), carets)}</div>
        <textarea
          ref={field} className="page-text" dir="auto" aria-label={words().note} placeholder={words().placeholder} readOnly={readOnly}
          onInput={({ currentTarget: { value, selectionEnd } }) => note.edit(spliceBetween(shownText(note), value, selectionEnd))}
          onCompositionStart={() => note.hold(true)} onCompositionEnd={() => note.hold(false)}
        />
      </div>
    </div>
  );
}

function withCarets(text: string, carets: readonly Caret[]): ReactNode[] {
  const titleEnd = `${text}\n`.indexOf("\n");
  const cuts = [...new Set([0, titleEnd, text.length, ...carets.map(({ position }) => position)])].sort((a, b) => a - b);
  return cuts.map((cut, at) => (
    <span key={at} className={cut < titleEnd ? "page-heading" : undefined}>
      {carets.filter(({ position }) => position === cut).map(({ user, name }) => <i key={user} className={`page-caret ink-${colorOf(user)}`} data-name={name} />)}
      {/* The last line needs its height also while it is empty. */}
      {cut === text.length ? "\u200b" : text.slice(cut, cuts[at + 1])}
    </span>
  ));
}
