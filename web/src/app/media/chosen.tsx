/** Takes the files that the user chooses or drops. */
import { useEffect, useRef, useState } from "react";
import { useChat } from "../chat.ts";
import { useHost } from "../host.ts";
import { tell } from "../parts/toasts.tsx";
import { t } from "../preferences.ts";
import { ATTACHMENTS_MAX, type Group } from "../sdk.ts";

/** Takes files for the next message. Says so if that is not possible now. */
export function useAddFiles(group: Group, thread: number | undefined, isAllowed: boolean): (files: readonly File[]) => void {
  const { uploads } = useChat();
  return (files) => {
    if (files.length === 0) return;
    if (!isAllowed) return tell(t.noFilesHere);
    const empty = files.find((file) => file.size === 0);
    if (empty !== undefined) tell(t.emptyFile(empty.name));
    const room = ATTACHMENTS_MAX - uploads.chosen(group, thread).length;
    const full = files.filter((file) => file.size > 0);
    if (full.length > room) tell(t.tooManyFiles(ATTACHMENTS_MAX));
    if (room > 0 && full.length > 0) uploads.add(group, thread, full.slice(0, room));
  };
}

const hasFiles = (event: DragEvent): boolean => event.dataTransfer?.types.includes("Files") === true;
/** While files are above the page, the browser says so more often than this. */
const OVER_MS = 400;

/** Takes files that are dropped on the part of the page around `inside`. Returns whether some are above it. */
export function useDrop(inside: { readonly current: Element | null }, add: (files: readonly File[]) => void): boolean {
  const root = useHost().root as Document; // a shadow root has the same events
  const [isOver, setOver] = useState(false);
  const latest = useRef(add);
  latest.current = add;
  useEffect(() => {
    let timer = 0;
    const isHere = (event: DragEvent): boolean => inside.current?.closest(".conversation, .panel")?.contains(event.target as Node) === true;
    const over = (event: DragEvent): void => {
      if (!hasFiles(event)) return;
      event.preventDefault(); // otherwise the browser leaves the app and opens the file
      clearTimeout(timer);
      setOver(isHere(event));
      timer = window.setTimeout(() => setOver(false), OVER_MS);
    };
    const drop = (event: DragEvent): void => {
      if (!hasFiles(event)) return;
      event.preventDefault();
      setOver(false);
      if (!isHere(event)) return;
      const items = [...(event.dataTransfer?.items ?? [])].filter((item) => item.kind === "file" && item.webkitGetAsEntry()?.isDirectory !== true);
      const files = items.flatMap((item) => item.getAsFile() ?? []);
      if (files.length === 0) tell(t.noFolders);
      latest.current(files);
    };
    root.addEventListener("dragover", over);
    root.addEventListener("drop", drop);
    return () => {
      clearTimeout(timer);
      root.removeEventListener("dragover", over);
      root.removeEventListener("drop", drop);
    };
  }, [inside, root]);
  return isOver;
}
