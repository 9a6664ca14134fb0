/** Tells the group of a note that the user has begun, as soon as its title is finished. */
import { useEffect } from "react";
import { useChat } from "../chat.ts";
import type { Uploads } from "../media/uploads.ts";
import type { Group } from "../sdk.ts";
import type { Note } from "../sdk_extras.ts";
import { plainLine } from "./lines.ts";
import { NOTE_KIND, NOTE_SIGN } from "./message.ts";

/** Maximum length of a title, as in the list of notes. */
const TITLE_MOST = 100;

/** The new notes that have not been announced to their group yet. */
export const unannounced = new WeakSet<Note>();

function announce(uploads: Uploads, group: Group, note: Note): void {
  const title = [...plainLine(note.text.trim().split("\n")[0] ?? "")].slice(0, TITLE_MOST).join("");
  if (title === "" || note.error !== undefined || !unannounced.delete(note)) return;
  uploads.send(group, { text: NOTE_SIGN + title, kind: NOTE_KIND, data: { group: group.id, note: note.id } }, []);
}

/** Announces a new note once its title is finished: when the next line begins, or when the user leaves the note. */
export function useAnnouncing(group: Group, note: Note): void {
  const { uploads } = useChat();
  useEffect(() => {
    const stop = note.on("change", () => {
      if (note.status !== "saving" && note.text.trimStart().includes("\n")) announce(uploads, group, note);
    });
    return () => {
      stop();
      announce(uploads, group, note);
    };
  }, [uploads, group, note]);
}
