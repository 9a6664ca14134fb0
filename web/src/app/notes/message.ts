/** The message that tells a group of a new note. Programs that do not know its kind show its text. */
import type { Group, Message } from "../sdk.ts";

export const NOTE_KIND = "folkmoot.note";
export const NOTE_SIGN = "📝 ";

/** The id of the note of which a message tells. A forwarded or edited one is only a text. */
export function noteIdIn(group: Group, { contentKind, data, edited }: Message): string | undefined {
  if (contentKind !== NOTE_KIND || edited !== undefined) return undefined;
  const { group: ofGroup, note } = data ?? {};
  return ofGroup === group.id && typeof note === "string" && /^[0-9a-f]{16}$/.test(note) ? note : undefined;
}
