/** The editor of a note: CodeMirror, whose undo takes back only the user's own edits. */
import { history, historyKeymap, insertNewline, redoDepth, standardKeymap, undoDepth } from "@codemirror/commands";
import { Compartment, EditorState, type Extension } from "@codemirror/state";
import { EditorView, keymap, placeholder, ViewPlugin } from "@codemirror/view";
import { type RefObject, useLayoutEffect, useRef, useState } from "react";
import type { Note } from "../sdk_extras.ts";
import { editorText, ownSplices, remoteEdit } from "./binding.ts";
import { type Caret, othersCarets, showCarets } from "./carets.ts";
import { continueList } from "./commands.ts";
import { noteDecorations } from "./decorations.ts";
import { words } from "./texts.ts";

/**
 * Interval at which the editor checks whether an input method's composition has ended. On Android, the page gets no
 * event for that.
 */
const COMPOSITION_CHECK_MS = 100;

const readOnlyPart = new Compartment();

/** Delays the edits of others while an input method composes a word: they would end the composition. */
function holdWhileComposing(note: Note): Extension {
  let timer: ReturnType<typeof setInterval> | undefined;
  const release = (): void => {
    if (timer === undefined) return;
    clearInterval(timer);
    timer = undefined;
    note.hold(false);
  };
  const hold = (view: EditorView): void => {
    note.hold(true);
    timer ??= setInterval(() => view.compositionStarted || release(), COMPOSITION_CHECK_MS);
  };
  return ViewPlugin.define((view) => ({ update: () => view.compositionStarted && hold(view), destroy: release }), {
    eventObservers: { compositionstart: (_, view) => hold(view) },
  });
}

function createView(note: Note, parent: HTMLElement): EditorView {
  return new EditorView({
    parent,
    doc: editorText(note.text),
    extensions: [
      history(),
      keymap.of([
        { key: "Enter", run: (view) => continueList(view) || insertNewline(view), shift: insertNewline },
        ...historyKeymap,
        ...standardKeymap,
      ]),
      readOnlyPart.of([]),
      holdWhileComposing(note),
      noteDecorations,
      othersCarets,
      placeholder(words().placeholder),
      EditorView.lineWrapping,
      // Overrides CodeMirror's defaults, which are meant for code.
      EditorView.contentAttributes.of({
        "aria-label": words().note,
        tabindex: "0",
        spellcheck: "true",
        autocorrect: "on",
        autocapitalize: "sentences",
      }),
      EditorView.updateListener.of(({ transactions }) => {
        for (const splice of transactions.flatMap(ownSplices)) note.edit(splice);
      }),
    ],
  });
}

export interface Editor {
  /**
   * The ref for the element that contains the editor. That element must stay mounted as long as the note is open, or
   * the undo history is lost.
   */
  readonly parent: RefObject<HTMLDivElement | null>;
  readonly view: EditorView | undefined;
  readonly canUndo: boolean;
  readonly canRedo: boolean;
}

/**
 * Creates the editor for a note, which must already be loaded. The calling component must render again after each event
 * of the note.
 */
export function useEditor(note: Note, carets: readonly Caret[], isReadOnly: boolean): Editor {
  const parent = useRef<HTMLDivElement>(null);
  const [view, setView] = useState<EditorView>();
  useLayoutEffect(() => {
    if (parent.current === null) return;
    const created = createView(note, parent.current);
    // Bypasses React, because the editor must have the other users' edits before the next keystroke.
    const stop = note.on("text", (splices) => created.dispatch(remoteEdit(created.state, splices, note.text)));
    setView(created);
    return () => {
      stop();
      created.destroy();
    };
  }, [note]);
  useLayoutEffect(() => {
    view?.dispatch({ effects: readOnlyPart.reconfigure(EditorState.readOnly.of(isReadOnly)) });
  }, [view, isReadOnly]);
  useLayoutEffect(() => {
    if (view !== undefined) showCarets(view, carets);
  }, [view, carets]);
  const canEdit = view !== undefined && !isReadOnly;
  return { parent, view, canUndo: canEdit && undoDepth(view.state) > 0, canRedo: canEdit && redoDepth(view.state) > 0 };
}
