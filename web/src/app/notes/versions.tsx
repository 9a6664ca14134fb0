/** The earlier versions of a note: their list, and one of them to look at and restore. */
import { useState } from "react";
import { useLoaded } from "../hooks.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/popover.tsx";
import { dayAndTime, reason, t } from "../preferences.ts";
import type { Note, NoteVersion } from "../sdk_extras.ts";
import { plainLine } from "./lines.ts";
import { words } from "./texts.ts";

interface VersionsProps {
  readonly note: Note;
  /** Undefined: the user may only look. */
  readonly onRestore: ((text: string) => void) | undefined;
  readonly onClose: () => void;
}

export function Versions({ note, onRestore, onClose }: VersionsProps) {
  // Reloads when the note is saved, because an edit that was still in flight can add a version.
  const { value: versions, error } = useLoaded(() => note.versions(), note.isSaved);
  const help = versions === undefined ? t.loading : versions.length === 0 ? words().noVersions : words().versionsHelp;
  const [chosen, setChosen] = useState<NoteVersion>();
  const currentLines = new Set(note.text.split("\n"));
  const isMissing = (line: string): boolean => line.trim() !== "" && !currentLines.has(line);
  /** Summarizes a version by its lines that the current note lacks, or else by its last line. */
  const summaryOf = ({ text }: NoteVersion): string => {
    const lines = text.trimEnd().split("\n");
    const missing = lines.filter(isMissing);
    return (missing.length > 0 ? missing.slice(0, 5) : lines.slice(-1)).map(plainLine).join(" · ").slice(0, 300);
  };
  return (
    <>
      <Dialog title={words().versions} onClose={onClose}>
        <p className="quiet" role="status">
          {error === undefined ? help : t.somethingFailed(reason(error))}
        </p>
        {versions !== undefined && versions.length > 0 && (
          <ul className="page-versions">
            {versions.map((version) => (
              <li key={version.text}>
                <button type="button" className="page-card" onClick={() => setChosen(version)}>
                  <strong>{dayAndTime(version.time)}</strong>
                  <span className="page-preview" dir="auto">
                    {summaryOf(version)}
                  </span>
                </button>
              </li>
            ))}
          </ul>
        )}
      </Dialog>
      {chosen !== undefined && (
        <Dialog title={dayAndTime(chosen.time)} onClose={() => setChosen(undefined)} wide>
          {chosen.text.split("\n").some(isMissing) && <p className="quiet">{words().markedLines}</p>}
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it */}
          <div className="page-version" tabIndex={0}>
            {chosen.text.split("\n").map((line, number) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: a version never changes
              <p key={number} dir="auto">
                {isMissing(line) ? <mark>{plainLine(line)}</mark> : plainLine(line)}
              </p>
            ))}
          </div>
          <div className="dialog-buttons">
            <Button label={t.back} look="quiet" onClick={() => setChosen(undefined)} />
            {onRestore !== undefined && <Button label={words().restore} onClick={() => onRestore(chosen.text)} />}
          </div>
        </Dialog>
      )}
    </>
  );
}
