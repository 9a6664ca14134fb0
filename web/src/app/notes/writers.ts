/** Who writes into a note. */
import { useEffect, useReducer } from "react";
import { useMe } from "../names.ts";
import type { NoteWriter } from "../sdk_extras.ts";

/** The other members who are writing now. Renders again when one of them has stopped. */
export function useWriting<Writer extends NoteWriter>(writers: readonly Writer[]): readonly Writer[] {
  const me = useMe();
  const [, render] = useReducer((turn: number) => turn + 1, 0);
  const writing = writers.filter(({ user, until }) => user !== me && until > Date.now());
  const next = Math.min(...writing.map(({ until }) => until));
  useEffect(() => {
    if (next === Infinity) return;
    const timer = setTimeout(render, next - Date.now() + 50);
    return () => clearTimeout(timer);
  }, [next]);
  return writing;
}
