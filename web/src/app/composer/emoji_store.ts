/** The databases of the emoji picker. Beside the emoji, they have those that the user has picked most often. */

/** The picker loads later, and adds what closes its connections: they would hold up a deletion. */
export const emojiClosers = new Set<() => void>();

export function forgetEmoji(): void {
  for (const close of emojiClosers) close();
  for (const language of ["en", "zh"]) indexedDB.deleteDatabase(`emoji-picker-element-${language}`);
}
