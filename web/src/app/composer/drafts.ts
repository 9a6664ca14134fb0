/** What the user has written and not sent, beyond the text of a group's draft, which the SDK keeps. */
import type { Group } from "../sdk.ts";
import type { Picked } from "./mentions.ts";

/** The unsent message of a group or thread. */
export interface Draft {
  /** Only for a thread. */
  readonly text?: string | undefined;
  readonly picked?: readonly Picked[] | undefined;
  /** The message that the user answers or edits. */
  readonly about?: { readonly kind: "reply" | "edit"; readonly seq: number } | undefined;
  /** The message that the draft answers, while the user edits another one. */
  readonly quote?: number | undefined;
  /** The new text of the message that the user edits. */
  readonly edited?: string | undefined;
  readonly editedPicked?: readonly Picked[] | undefined;
  /** The id of the scheduled message that the user edits. */
  readonly scheduled?: string | undefined;
}

/** The change of a draft with which an edit ends. */
export const NO_EDIT: Draft = { edited: undefined, editedPicked: undefined, scheduled: undefined };

/** The message that a draft answers, also during an edit. */
export const quoteOf = (draft: Draft | undefined): number | undefined => (draft?.about?.kind === "reply" ? draft.about.seq : draft?.quote);

/** The change of a draft when the user begins or ends an answer or an edit. After an edit, the quote returns. */
export function turnTo(draft: Draft | undefined, about: Draft["about"]): Draft {
  const quote = quoteOf(draft);
  if (about !== undefined) return { ...NO_EDIT, about, quote: about.kind === "edit" ? quote : undefined };
  const wasEdit = draft?.about?.kind === "edit" || draft?.scheduled !== undefined;
  return { ...NO_EDIT, about: wasEdit && quote !== undefined ? { kind: "reply", seq: quote } : undefined, quote: undefined };
}

export const draftKey = (group: Group, thread: number | undefined): string => `${group.id} ${thread ?? 0}`;
