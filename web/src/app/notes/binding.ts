/** Translates between the edits of a note and the transactions of its editor. This module needs no browser. */
import { isolateHistory } from "@codemirror/commands";
import { ChangeSet, type EditorState, Transaction, type TransactionSpec } from "@codemirror/state";
import { type Splice, spliceBetween } from "../sdk_extras.ts";

/**
 * Replaces carriage returns with spaces. The editor would drop one before a line feed, which would shift all later
 * positions.
 */
export const editorText = (text: string): string => text.replaceAll("\r", " ");

const changeOf = ({ at, deleted, inserted }: Splice) => ({ from: at, to: at + deleted, insert: editorText(inserted) });

/** Match the two UTF-16 surrogates of a character beyond U+FFFF. */
const HALF = { first: /[\ud800-\udbff]/, second: /[\udc00-\udfff]/ };

/** The user's edits in a transaction, for `Note.edit`. */
export function ownSplices(transaction: Transaction): Splice[] {
  const splices: Splice[] = [];
  if (transaction.annotation(Transaction.remote)) return splices;
  transaction.changes.iterChanges((from, to, at, _end, inserted) => {
    // If an input method replaces an emoji by a similar one, the editor reports only the half that differs.
    const { doc } = transaction.startState;
    const head = HALF.first.test(doc.sliceString(from - 1, from)) ? doc.sliceString(from - 1, from) : "";
    const tail = HALF.second.test(doc.sliceString(to, to + 1)) ? doc.sliceString(to, to + 1) : "";
    const deleted = head.length + to - from + tail.length;
    splices.push({ at: at - head.length, deleted, inserted: head + inserted.toString() + tail });
  });
  return splices;
}

/**
 * Builds the transaction for other users' edits, which result in `text`. Undo skips it, and adjusts the user's own
 * edits around it.
 */
export function remoteEdit(state: EditorState, splices: readonly Splice[], text: string): TransactionSpec {
  let changes = ChangeSet.empty(state.doc.length);
  const add = (splice: Splice): void => {
    changes = changes.compose(ChangeSet.of(changeOf(splice), changes.newLength));
  };
  for (const splice of splices) if (splice.at + splice.deleted <= changes.newLength) add(splice);
  // Other programs can put things into a text that no splice reports.
  add(spliceBetween(changes.apply(state.doc).toString(), editorText(text)));
  return { changes, annotations: [Transaction.remote.of(true), Transaction.addToHistory.of(false)] };
}

/** Builds the transaction with which the user replaces the note's text by `text`, as one undo step. */
export const replacement = (state: EditorState, text: string): TransactionSpec => ({
  changes: changeOf(spliceBetween(state.doc.toString(), editorText(text))),
  annotations: isolateHistory.of("full"),
});
