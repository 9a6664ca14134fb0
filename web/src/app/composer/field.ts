/** The text in the composer: its draft, its caret, and the changes that the app makes to it. */
import { type RefObject, useEffect, useLayoutEffect, useRef, useState } from "react";
import { flushSync } from "react-dom";
import { useChat } from "../chat.ts";
import { hasFocus } from "../keys.ts";
import type { Group } from "../sdk.ts";
import { draftKey } from "./drafts.ts";
import type { TextChange } from "./marks.ts";
import { afterEdit, type Picked } from "./mentions.ts";
import { MENTIONS_MOST } from "./typed_names.ts";
import { restorePicked } from "./unfinished.ts";

/** A sent or scheduled message that the user edits. */
export interface Original {
  /** Identifies the edit. When it changes, a new edit begins. */
  readonly id: string;
  readonly text: string;
  readonly mentions: readonly string[];
}

export interface Field {
  readonly area: RefObject<HTMLTextAreaElement | null>;
  readonly text: string;
  readonly caret: number;
  setCaret(at: number): void;
  /** The members whom the user has chosen from the suggestions. */
  picked(): readonly Picked[];
  addPicked(more: readonly Picked[]): void;
  /** Sets the text, and leaves the focus where it is. `end`: the position behind what has changed. */
  write(text: string, end: number): void;
  /** Changes the text as if the user had typed it: the field gets the focus, and Ctrl+Z undoes it. */
  change(change: TextChange): void;
  /** Removes the text that the field had in this render, but keeps what the user has typed since. */
  clear(): void;
  /**
   * Call this after saving the edited text of this render. Moves what the user has appended since into the draft.
   * Returns false if they have changed the saved text itself, so the edit must stay open.
   */
  keepTypedSince(): boolean;
}

/**
 * Manages the composer's text. While the user edits `original`, the field shows that text, and the draft is kept for
 * later.
 */
export function useField(group: Group, thread: number | undefined, original: Original | undefined): Field {
  const chat = useChat();
  const { drafts } = chat;
  const area = useRef<HTMLTextAreaElement>(null);
  const key = draftKey(group, thread);
  // The SDK keeps the text for a group, and gives it to the user's other devices.
  const isSynced = thread === undefined;
  const [written, setWritten] = useState(isSynced ? group.draft : (drafts.get(key)?.text ?? ""));
  const [edited, setEdited] = useState<{ id: string; text: string }>();
  const [caret, setCaret] = useState(0);
  if (edited?.id !== original?.id)
    setEdited(original && { id: original.id, text: drafts.get(key)?.edited ?? original.text });
  const text = edited?.text ?? written;

  useEffect(() => {
    if (!isSynced) return;
    let isCurrent = true;
    void group.restored.then(() => isCurrent && setWritten((now) => now || group.draft));
    const stop = group.on("draft", setWritten);
    return () => {
      isCurrent = false;
      stop();
    };
  }, [group, isSynced]);
  // Moves the caret to the end, because browsers put it before a field's initial text.
  useLayoutEffect(() => {
    const length = area.current?.value.length ?? 0;
    if (length > 0) area.current?.setSelectionRange(length, length);
  }, []);
  const [width, setWidth] = useState<number>();
  useEffect(() => {
    const sizes = new ResizeObserver(([entry]) => setWidth(entry?.borderBoxSize[0]?.inlineSize));
    if (area.current !== null) sizes.observe(area.current);
    return () => sizes.disconnect();
  }, []);
  useLayoutEffect(() => {
    const element = area.current;
    const row = element?.parentElement;
    if (!element || !row || width === 0) return; // a hidden field cannot be measured
    // If the row shrank while the field is measured, the timeline would grow, and the browser would scroll it up.
    row.style.minHeight = `${row.offsetHeight}px`;
    element.style.height = "0";
    element.style.height = text === "" ? "" : `${element.scrollHeight}px`;
    row.style.minHeight = "";
  }, [text, width]);

  const picked = (): readonly Picked[] =>
    original === undefined
      ? (drafts.get(key)?.picked ?? [])
      : (drafts.get(key)?.editedPicked ?? restorePicked(chat, group, original.mentions));
  const setPicked = (all: readonly Picked[]): void => {
    const latest = all.length === 0 ? undefined : all.slice(-2 * MENTIONS_MOST);
    drafts.update(key, original === undefined ? { picked: latest } : { editedPicked: latest });
  };
  /** Returns the stored draft, which is current even if the user has left the conversation. */
  const draft = (): string => (isSynced ? group.draft : (drafts.get(key)?.text ?? ""));
  const setDraft = (changed: string): void => {
    setWritten(changed);
    if (isSynced) group.setDraft(changed);
    else drafts.update(key, { text: changed || undefined });
  };
  const write = (changed: string, end: number): void => {
    setCaret(end);
    setPicked(afterEdit(picked(), text, changed, end));
    if (original !== undefined) {
      setEdited({ id: original.id, text: changed });
      drafts.update(key, { edited: changed });
      return;
    }
    setDraft(changed);
  };
  const change = ({ from, to, insert, selected }: TextChange): void => {
    const element = area.current;
    if (element === null) return;
    element.focus();
    element.setSelectionRange(from, to);
    const isDone =
      (from === to && insert === "") ||
      (hasFocus(element) && document.execCommand(insert === "" ? "delete" : "insertText", false, insert));
    // Renders synchronously, before the next key arrives, so that a fast typist continues after the inserted text.
    if (!isDone) flushSync(() => write(text.slice(0, from) + insert + text.slice(to), from + insert.length));
    element.setSelectionRange(...selected);
    setCaret(selected[0]);
  };
  const clear = (): void => {
    const now = area.current?.value ?? draft();
    const rest = now.startsWith(text) ? now.slice(text.length) : now;
    setPicked([]);
    flushSync(() => write(rest, rest.length));
  };
  const keepTypedSince = (): boolean => {
    const now = drafts.get(key)?.edited ?? text;
    if (!now.startsWith(text)) return false;
    if (now !== text) setDraft([draft(), now.slice(text.length)].filter((part) => part !== "").join("\n"));
    return true;
  };
  return {
    area,
    text,
    caret,
    setCaret,
    picked,
    addPicked: (more) => setPicked([...picked(), ...more]),
    write,
    change,
    clear,
    keepTypedSince,
  };
}
