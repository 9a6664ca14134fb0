/** The refusals of moderation and of the archive have no codes of their own, which released SDKs would not know. Their messages tell them apart. */
import type { Texts } from "./en.ts";

/** The user's words for such a message of the server; undefined for any other. */
export function knownRefusal(message: string, t: Texts): string | undefined {
  const [, limit, count] = /new accounts can (send|begin) (\d+)/.exec(message) ?? [];
  if (limit !== undefined) return (limit === "send" ? t.refusals.newSends : t.refusals.newBegins)(Number(count));
  if (message.startsWith("new accounts can add")) return t.refusals.newAdds;
  const word = /^this contains a word that is not allowed here(?:: (.*))?$/.exec(message);
  if (word) return word[1] ? `${t.refusals.word} (${word[1]})` : t.refusals.word;
  if (message === "this message is not allowed here") return t.refusals.message;
  if (message.includes("the message is archived")) return t.refusals.archived;
  if (message === "a moderator has frozen this group") return t.frozen;
  return message === "the message cannot be checked now" ? t.refusals.unchecked : undefined;
}

/** Only the message of `forbidden` says why, and the operator may have written it. */
export function forbiddenInWords(message: string, t: Texts): string {
  // The code's general message. The repetition of a refused text gets it too, whatever the role.
  if (message === "your role in the group does not allow this") return t.errors.forbidden ?? message;
  return `${t.errors.forbidden} ${message.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase())}`;
}
