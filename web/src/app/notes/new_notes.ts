/** Tells the group of a note that the user has begun, as soon as its title is finished. */
import { useEffect } from "react";
import type { Group } from "../sdk.ts";
import type { Note } from "../sdk_extras.ts";
import { plainLine } from "./lines.ts";
import { NOTE_KIND, NOTE_SIGN } from "./message.ts";

/** Maximum length of a title, as in the list of notes. */
const TITLE_MOST = 100;

/** The new notes that have not been announced to their group yet. */
export const unannounced = new WeakSet<Note>();

function announce(group: Group, note: Note): void {
  const title = [...plainLine(note.text.trim().split("\n")[0] ?? "")].slice(0, TITLE_MOST).join("");
  if (title === "" || note.error !== undefined || !unannounced.delete(note)) return;
  group.post({ text: NOTE_SIGN + title, kind: NOTE_KIND, data: { group: group.id, note: note.id } });
}

/** Announces a new note once its title is finished: when the next line begins, or when the user leaves the note. */
export function useAnnouncing(group: Group, note: Note): void {
  useEffect(() => {
    const stop = note.on("change", () => {
      if (note.status !== "saving" && note.text.trimStart().includes("\n")) announce(group, note);
    });
    return () => {
      stop();
      announce(group, note);
    };
  }, [group, note]);
}
