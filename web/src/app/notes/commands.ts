/** Editor commands for lists and checkboxes. */
import { isolateHistory } from "@codemirror/commands";
import type { ChangeSpec, StateCommand } from "@codemirror/state";
import { EMPTY_BOX, listItemIn, taskIn } from "./lines.ts";

/** Ticks or clears the box of the line with this number. */
export const toggleTask =
  (lineNumber: number): StateCommand =>
  ({ state, dispatch }) => {
    if (state.readOnly || lineNumber > state.doc.lines) return false;
    const line = state.doc.line(lineNumber);
    const toggle = taskIn(line.text)?.toggle;
    if (toggle === undefined) return false;
    const from = line.from + toggle.at;
    const changes = { from, to: from + toggle.deleted, insert: toggle.inserted };
    dispatch(state.update({ changes, annotations: isolateHistory.of("full") }));
    return true;
  };

/** Gives the selected lines boxes, or removes the boxes if all have one. */
export const toggleChecklist: StateCommand = ({ state, dispatch }) => {
  if (state.readOnly) return false;
  const { from, to } = state.selection.main;
  const [first, last] = [state.doc.lineAt(from).number, state.doc.lineAt(Math.max(from, to - 1)).number];
  const selected = Array.from({ length: last - first + 1 }, (_, at) => state.doc.line(first + at));
  const lines = selected.filter(({ text }) => first === last || text.trim() !== "");
  const withoutBox = lines.filter(({ text }) => taskIn(text) === undefined);
  const insert = withoutBox.length > 0 ? EMPTY_BOX : "";
  const changes = state.changes(
    (withoutBox.length > 0 ? withoutBox : lines).map((line): ChangeSpec => {
      const spaces = line.text.search(/[^ \t]|$/);
      const { indent, textStart } = listItemIn(line.text) ?? { indent: spaces, textStart: spaces };
      return { from: line.from + indent, to: line.from + textStart, insert };
    }),
  );
  const selection = state.selection.map(changes, 1);
  dispatch(state.update({ changes, selection, annotations: isolateHistory.of("full"), scrollIntoView: true }));
  return true;
};

/** Enter: begins the next item of a list. In an empty item, it ends the list. */
export const continueList: StateCommand = ({ state, dispatch }) => {
  const { from, empty } = state.selection.main;
  const line = state.doc.lineAt(from);
  const item = listItemIn(line.text);
  if (state.readOnly || !empty || item === undefined || from < line.from + item.textStart) return false;
  const indent = line.text.slice(0, item.indent);
  const isEmpty = line.text.slice(item.textStart).trim() === "";
  // If the caret is before the text of a task, the new item goes above it, so that a tick stays with its text.
  const isBeforeText = from === line.from + item.textStart && taskIn(line.text) !== undefined;
  const edit = isEmpty
    ? { changes: { from: line.from, to: line.to } }
    : isBeforeText
      ? { changes: { from: line.from, insert: `${indent}${item.nextMark}\n` } }
      : state.replaceSelection(`\n${indent}${item.nextMark}`);
  dispatch(state.update(edit, { userEvent: "input", scrollIntoView: true }));
  return true;
};
