/** The databases of the emoji picker. Besides the list of emoji, they record which ones the user picks most often. */

/**
 * Callbacks that close the picker's database connections, which would block a deletion. The picker adds them when it
 * loads.
 */
export const emojiClosers = new Set<() => void>();

export function forgetEmoji(): void {
  for (const close of emojiClosers) close();
  for (const language of ["en", "zh"]) indexedDB.deleteDatabase(`emoji-picker-element-${language}`);
}
