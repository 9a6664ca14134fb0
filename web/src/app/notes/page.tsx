/** One note of a group, with its state. */
import { redo, undo } from "@codemirror/commands";
import type { StateCommand } from "@codemirror/state";
import { useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { useRole } from "../group/live.ts";
import { useMayWrite } from "../group/may_write.ts";
import { useEvents } from "../hooks.ts";
import { useHost } from "../host.ts";
import { isolated, useMe, useNamesIn } from "../names.ts";
import { colorOf } from "../parts/avatar.tsx";
import { IconButton } from "../parts/button.tsx";
import { Icon, type IconName } from "../parts/icon.tsx";
import { anchorOf, Confirm, copy, Menu, tell, tellFailure, type Anchor } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";
import { Code, isDirect, Role, type Group } from "../sdk.ts";
import type { Note } from "../sdk_extras.ts";
import { replacement } from "./binding.ts";
import { toggleChecklist, toggleTask } from "./commands.ts";
import { useEditor } from "./editor.ts";
import type { TaskLine } from "./lines.ts";
import { unannounced, useAnnouncing } from "./new_notes.ts";
import { notebookOf } from "./notebook.ts";
import { Reader } from "./reader.tsx";
import { words } from "./texts.ts";
import { Versions } from "./versions.tsx";
import { useWriting } from "./writers.ts";

const TEXT_MOST = 16 * 1024;

/** `id`: that of a note, or `new`. */
export function NotePage({ group, id }: { group: Group; id: string }) {
  const { client } = useChat();
  const { go } = useHost();
  const [note, setNote] = useState<Note>();
  const [failure, setFailure] = useState<unknown>();
  useEvents(client, "state");
  useEvents(note, "change", "text");
  useEffect(() => {
    const notebook = notebookOf(client);
    const opening = id === "new" ? notebook.create(group.id) : notebook.open(group.id, id);
    let isCurrent = true;
    opening.then((opened) => {
      if (!isCurrent) return;
      if (id === "new") unannounced.add(opened);
      setNote(opened);
      setFailure(undefined);
      // With its id in the address, a reload finds the note again.
      if (id === "new") go({ group: group.id, panel: `note-${opened.id}` });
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
  if (note.status === "loading") return <p className="panel-help">{client.state === "online" ? t.loading : words().notHere}</p>;
  return <OpenNote key={note.id} group={group} note={note} />;
}

function OpenNote({ group, note }: { group: Group; note: Note }) {
  const { client } = useChat();
  const { back } = useHost();
  const notebook = notebookOf(client);
  useEvents(note, "change", "text");
  useEvents(notebook, "list");
  useAnnouncing(group, note);
  const [me, nameOf, mayWrite] = [useMe(), useNamesIn(group), useMayWrite(group, "notes")];
  const [wantsReading, setReading] = useState(false);
  const [menu, setMenu] = useState<Anchor>();
  const [dialog, setDialog] = useState<"versions" | "delete">();
  const writing = useWriting(note.writers);
  const creator = notebook.list(group.id).find(({ id }) => id === note.id)?.creator;
  const { status, error } = note;
  const isDeleted = error?.code === Code.TargetNotFound;
  const mayDelete = (((useRole(group) >= Role.ADMIN || creator === me) && mayWrite) || isDirect(group.id)) && !isDeleted;
  const isTooLong = error?.code === Code.TooLarge && new TextEncoder().encode(note.text).length > TEXT_MOST;
  const isReadOnly = isDeleted || (note.isSaved && (error !== undefined || !mayWrite));
  const isReading = wantsReading || (!mayWrite && note.isSaved);
  const carets = writing.flatMap(({ user, position }) => (position === undefined ? [] : [{ position, name: nameOf(user), color: colorOf(user) }]));
  const { parent, view, canUndo, canRedo } = useEditor(note, carets, isReadOnly);
  useEffect(() => {
    if (unannounced.has(note)) view?.focus();
  }, [note, view]);

  const leave = (work: Promise<void>): void => {
    unannounced.delete(note);
    work.then(() => back({ group: group.id, panel: "notes" }), tellFailure);
  };
  // All edits go through the editor, also while it is hidden, so that undo knows them.
  const toggle = ({ number, text }: TaskLine): void => {
    const isSameLine = view !== undefined && number <= view.state.doc.lines && view.state.doc.line(number).text === text;
    if (isSameLine) toggleTask(number)(view);
  };
  const restore = (text: string): void => {
    view?.dispatch(replacement(view.state, text));
    setDialog(undefined);
    tell(words().restored);
  };
  const addBoxes: StateCommand = (target) => {
    view?.focus();
    return toggleChecklist(target);
  };
  /** It leaves the focus in the text, so that the keyboard of a phone stays. */
  const tool = (icon: IconName, label: string, command: StateCommand, isEnabled: boolean) => (
    <IconButton icon={icon} label={label} aria-disabled={!isEnabled} onMouseDown={(event) => event.preventDefault()} onClick={() => view && command(view)} />
  );
  return (
    <>
      {error !== undefined && (
        <div className="problem page-problem" role="alert">
          <p>{isDeleted ? words().deleted : isTooLong ? words().tooLong : note.isSaved ? reason(error) : words().refused(reason(error))}</p>
          {note.text !== "" && <button className="link-button" onClick={() => void copy(note.text)}>{t.copy}</button>}
          {!note.isSaved && <button className="link-button" onClick={() => leave(note.discard())}>{words().discard}</button>}
        </div>
      )}
      <div ref={parent} className="page-scroll page-editor" hidden={isReading} />
      {isReading && <Reader group={group} text={note.text} onToggle={isReadOnly ? undefined : toggle} />}
      <footer className="page-bar">
        {status === "waiting" ? <span className="page-status is-waiting" role="status" title={words().waitingHelp}><Icon name="waiting" size={16} />{words().waiting}</span>
          : writing.length > 0 ? <span className="page-status is-writing" role="status">{words().writes(writing.map(({ user }) => isolated(nameOf(user))))}</span>
          : <span className="page-status">{!mayWrite ? words().readOnly : status === "saving" ? words().saving : status === "saved" && note.text !== "" && words().saved}</span>}
        {!isReadOnly && !isReading && tool("checkBox", words().checklist, addBoxes, true)}
        {!isReadOnly && tool("undo", words().undo, undo, canUndo)}
        {!isReadOnly && tool("redo", words().redo, redo, canRedo)}
        {mayWrite && <IconButton icon={isReading ? "edit" : "eye"} label={isReading ? words().write : words().read} onClick={() => setReading(!isReading)} />}
        <IconButton icon="more" label={t.more} aria-haspopup="menu" onClick={(event) => setMenu(anchorOf(event.currentTarget))} />
      </footer>
      {menu !== undefined && (
        <Menu
          anchor={menu} label={words().note} onClose={() => setMenu(undefined)}
          items={[
            { icon: "history", text: words().versions, run: () => setDialog("versions") },
            note.text !== "" && { icon: "copy", text: t.copy, run: () => void copy(note.text) },
            mayDelete && { icon: "trash", text: words().remove, danger: true, run: () => setDialog("delete") },
          ]}
        />
      )}
      {dialog === "versions" && <Versions note={note} onRestore={isReadOnly ? undefined : restore} onClose={() => setDialog(undefined)} />}
      {dialog === "delete" && (
        <Confirm title={words().removeSure} action={words().remove} onClose={() => setDialog(undefined)} onConfirm={() => leave(notebook.delete(group.id, note.id))} />
      )}
    </>
  );
}
