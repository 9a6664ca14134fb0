/** The card for a new note in the timeline. It shows the note's current title, and opens the note. */
import { useEffect } from "react";
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { useHost } from "../host.ts";
import { Icon } from "../parts/icon.tsx";
import type { Group } from "../sdk.ts";
import { plainLine } from "./lines.ts";
import { NOTE_SIGN } from "./message.ts";
import { notebookOf } from "./notebook.ts";
import { words } from "./texts.ts";

/**
 * The groups whose list of notes was already requested. Once is enough, although cards come and go while the user
 * scrolls: pushes keep an open group's list up to date.
 */
const listed = new WeakSet<Group>();

export function NoteCard({ group, id, text }: { group: Group; id: string; text: string }) {
  const { go } = useHost();
  const notebook = notebookOf(useChat().client);
  useEvents(notebook, "list");
  useEffect(() => {
    if (listed.has(group)) return;
    listed.add(group);
    notebook.refresh(group.id).catch(() => listed.delete(group));
  }, [notebook, group]);
  const title = notebook.list(group.id).find((note) => note.id === id)?.title;
  return (
    <p>
      <button type="button" className="page-message" onClick={() => go({ group: group.id, panel: `note-${id}` })}>
        <Icon name="note" size={24} />
        <span>
          <strong dir="auto">{title ? plainLine(title) : text.replace(NOTE_SIGN, "")}</strong>
          <small>{words().newNote}</small>
        </span>
      </button>
    </p>
  );
}
