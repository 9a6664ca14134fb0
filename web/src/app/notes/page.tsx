/** One note of a group, with its state. */
import { useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { useRole } from "../group/live.ts";
import { useMayWrite } from "../group/may_write.ts";
import { useEvents } from "../hooks.ts";
import { useHost } from "../host.ts";
import { Markdown } from "../markdown.tsx";
import { isolated, useMe, useNamesIn } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Confirm, copy, tell } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";
import { Code, Role, type Group } from "../sdk.ts";
import type { Note } from "../sdk_extras.ts";
import { Editor } from "./editor.tsx";
import { notebookOf } from "./notebook.ts";
import { words } from "./texts.ts";
import { useWriting } from "./writers.ts";

const TEXT_MOST = 16 * 1024;

/** `id`: that of a note, or `new`. */
export function NotePage({ group, id }: { group: Group; id: string }) {
  const { client } = useChat();
  const { go } = useHost();
  const [note, setNote] = useState<Note>();
  const [failure, setFailure] = useState<unknown>();
  useEvents(client, "state");
  useEffect(() => {
    const notebook = notebookOf(client);
    const opening = id === "new" ? notebook.create(group.id) : notebook.open(group.id, id);
    let isCurrent = true;
    opening.then((opened) => {
      if (!isCurrent) return;
      setNote(opened);
      setFailure(undefined);
      // With its id in the address, a reload finds the note again.
      if (id === "new") go({ group: group.id, panel: `note-${opened.id}` }, true);
    }, setFailure);
    notebook.refresh(group.id).catch(() => {}); // the list says who may delete the note
    return () => {
      isCurrent = false;
      // A new note must stay open until the page has opened it by its id.
      opening.then((opened) => setTimeout(() => opened.close(), id === "new" ? 10_000 : 0), () => {});
    };
  }, [client, group, id, failure !== undefined && client.state === "online"]);
  if (note === undefined || (id !== "new" && note.id !== id)) {
    return <p className="panel-help">{failure === undefined ? t.loading : client.state === "online" ? t.somethingFailed(reason(failure)) : words().notHere}</p>;
  }
  return <OpenNote key={note.id} group={group} note={note} />;
}

function OpenNote({ group, note }: { group: Group; note: Note }) {
  const { client } = useChat();
  const { back } = useHost();
  const notebook = notebookOf(client);
  useEvents(note, "change", "text");
  useEvents(notebook, "list");
  const [me, nameOf, mayWrite] = [useMe(), useNamesIn(group), useMayWrite(group)];
  const [isNew] = useState(note.status === "saved" && note.text === "");
  const [isReading, setReading] = useState(false);
  const [asks, setAsks] = useState(false);
  const writing = useWriting(note.writers);
  const creator = notebook.list(group.id).find(({ id }) => id === note.id)?.creator;
  const mayDelete = (useRole(group) >= Role.ADMIN || creator === me) && mayWrite;
  const { status, error } = note;
  const isDeleted = error?.code === Code.TargetNotFound;
  const leave = (work: Promise<void>): void => {
    work.then(() => back({ group: group.id, panel: "notes" }), (failure: unknown) => tell(t.somethingFailed(reason(failure))));
  };
  if (status === "loading") return <p className="panel-help">{client.state === "online" ? t.loading : words().notHere}</p>;
  const isTooLong = error?.code === Code.TooLarge && new TextEncoder().encode(note.text).length > TEXT_MOST;
  const carets = writing.flatMap(({ user, position }) => (position === undefined ? [] : [{ user, position, name: nameOf(user) }]));
  return (
    <>
      {error !== undefined && (
        <div className="problem page-problem" role="alert">
          <p>{isDeleted ? words().deleted : isTooLong ? words().tooLong : note.isSaved ? reason(error) : words().refused(reason(error))}</p>
          {note.text !== "" && <button className="link-button" onClick={() => void copy(note.text)}>{t.copy}</button>}
          {!note.isSaved && <button className="link-button" onClick={() => leave(note.discard())}>{words().discard}</button>}
        </div>
      )}
      {isReading || (!mayWrite && note.isSaved)
        ? <div className="page-scroll" tabIndex={0}><div className="page-read text"><Markdown text={note.text} names="" own="" group={group} /></div></div>
        : <Editor note={note} carets={carets} readOnly={isDeleted || (error !== undefined && note.isSaved)} takesFocus={isNew} />}
      <footer className="page-bar">
        {status === "waiting" ? <span className="page-status is-waiting" role="status" title={words().waitingHelp}><Icon name="clock" size={16} />{words().waiting}</span>
          : writing.length > 0 ? <span className="page-status is-writing" role="status">{words().writes(writing.map(({ user }) => isolated(nameOf(user))))}</span>
          : <span className="page-status">{!mayWrite ? words().readOnly : status === "saving" ? words().saving : status === "saved" && note.text !== "" && words().saved}</span>}
        {mayWrite && <IconButton icon={isReading ? "edit" : "eye"} label={isReading ? words().write : words().read} onClick={() => setReading(!isReading)} />}
        {mayDelete && !isDeleted && <IconButton icon="trash" label={words().remove} onClick={() => setAsks(true)} />}
      </footer>
      {asks && <Confirm title={words().removeSure} action={words().remove} onClose={() => setAsks(false)} onConfirm={() => leave(notebook.delete(group.id, note.id))} />}
    </>
  );
}
