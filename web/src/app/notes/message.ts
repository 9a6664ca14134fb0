/** The message that announces a new note to its group. Clients that do not know its kind show its text. */
import type { Group, Message } from "../sdk.ts";

export const NOTE_KIND = "folkmoot.note";
export const NOTE_SIGN = "📝 ";

/**
 * The id of the note that a message announces. Undefined for a forwarded or edited announcement, which counts as plain
 * text.
 */
export function noteIdIn(group: Group, { contentKind, data, edited }: Message): string | undefined {
  if (contentKind !== NOTE_KIND || edited !== undefined) return undefined;
  const { group: ofGroup, note } = data ?? {};
  return ofGroup === group.id && typeof note === "string" && /^[0-9a-f]{16}$/.test(note) ? note : undefined;
}
