/** Refusals of the server in the user's words. */
import { Code, type ErrorReason, FolkmootError } from "../sdk.ts";
import type { Texts } from "./en.ts";

/** The user's text for a refusal. Undefined if the app does not know its reason. */
export function knownRefusal(reason: ErrorReason | undefined, t: Texts): string | undefined {
  switch (reason?.name) {
    case "frozen":
      return t.frozen;
    case "archived":
      return t.refusals.archived;
    case "new_user_messages":
      return t.refusals.newSends(Number(reason.value));
    case "new_user_groups":
      return t.refusals.newBegins(Number(reason.value));
    case "new_user_additions":
      return t.refusals.newAdds;
    case "refused_word":
      return `${t.refusals.word} (${reason.value})`;
    case "refused_word_in_name":
      return `${t.name}: ${t.refusals.word} (${reason.value})`;
    case "refused_message":
      return t.refusals.message;
    case "unchecked":
      return t.refusals.unchecked;
    case "clock_jumped":
      return t.refusals.clockJumped;
    default:
      return undefined;
  }
}

/**
 * Words a `forbidden` error that has no reason. Only the server's message says why then, and the operator may have
 * written it.
 */
export function forbiddenInWords(message: string, t: Texts): string {
  // The generic message of this code adds nothing. The server also sends it when a refused text is repeated, whatever
  // the role.
  if (message === FolkmootError.of(Code.Forbidden).message) return t.errors.forbidden ?? message;
  return `${t.errors.forbidden} ${message.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase())}`;
}
