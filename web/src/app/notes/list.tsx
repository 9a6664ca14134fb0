/** The pages of a group: first its announcement, then its notes. */
import { useEffect } from "react";
import { useChat } from "../chat.ts";
import { isOnlyForOwner, useSettings } from "../group/live.ts";
import { useMayWrite } from "../group/may_write.ts";
import { useEvents } from "../hooks.ts";
import { useHost } from "../host.ts";
import { plain } from "../markup.ts";
import { isolated, useNamesIn } from "../names.ts";
import { Icon } from "../parts/icon.tsx";
import { tell } from "../parts/popover.tsx";
import { short, t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import type { NoteSummary } from "../sdk_extras.ts";
import { plainLine } from "./lines.ts";
import { notebookOf } from "./notebook.ts";
import { words } from "./texts.ts";
import { useWriting } from "./writers.ts";

const NOTES_MOST = 20;

export function NoteList({ group }: { group: Group }) {
  const { client } = useChat();
  const { go } = useHost();
  const notebook = notebookOf(client);
  const settings = useSettings(group);
  const mayWrite = useMayWrite(group, "notes");
  useEvents(notebook, "list");
  useEvents(client, "state");
  // Without a connection, the list of the last visit shows.
  useEffect(() => void Promise.allSettled([notebook.refresh(group.id), notebook.resume()]), [notebook, group, client.state === "online"]);
  const notes = notebook.list(group.id);
  const open = (page: string): void => go({ group: group.id, panel: `note-${page}` });
  return (
    <div className="pages">
      <ul>
        {settings !== undefined && !settings.direct && !isOnlyForOwner(settings) && (
          <li>
            <button className="page-card is-announcement" onClick={() => open("announcement")}>
              <span className="page-title"><Icon name="announcement" size={18} /><strong>{t.group.announcement}</strong></span>
              <span className="page-preview" dir="auto">{plain(settings.announcement.slice(0, 300)) || words().noAnnouncement}</span>
            </button>
          </li>
        )}
        {notes.map((note) => <Card key={note.id} group={group} note={note} onOpen={() => open(note.id)} />)}
      </ul>
      {notes.length === 0 && <p className="quiet">{words().none}</p>}
      {mayWrite && (
        <button className="button" onClick={() => (notes.length < NOTES_MOST ? open("new") : tell(words().tooMany(NOTES_MOST)))}>
          <Icon name="plus" />{words().newNote}
        </button>
      )}
    </div>
  );
}

function Card({ group, note, onOpen }: { group: Group; note: NoteSummary; onOpen: () => void }) {
  const nameOf = useNamesIn(group);
  const writing = useWriting(note.writers).map(({ user }) => isolated(nameOf(user)));
  const last = note.writers[0]?.user;
  const state = note.isUnsent ? words().waiting : [last && isolated(nameOf(last)), short(note.time)].filter(Boolean).join(" · ");
  return (
    <li>
      <button className="page-card" onClick={onOpen}>
        <span className="page-title"><strong dir="auto">{plainLine(note.title) || words().untitled}</strong></span>
        {note.preview !== "" && <span className="page-preview" dir="auto">{note.preview.split("\n").map(plainLine).join(" · ")}</span>}
        {writing.length > 0 ? <small className="is-writing">{words().writes(writing)}</small> : <small>{state}</small>}
      </button>
    </li>
  );
}
