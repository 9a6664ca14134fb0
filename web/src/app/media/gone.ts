/** Detects that a message is gone, even one that is too old to be in the group's view. */
import type { Group } from "../sdk.ts";

/**
 * Calls `listener` when the message is recalled, deleted or expired, or the user loses access to its group. Returns a
 * function that unsubscribes.
 */
export function onGone(group: Group, seq: number, listener: () => void): () => void {
  const wasInView = group.view.get(seq) !== undefined;
  let isWatching = true;
  const tell = (): void => void (isWatching && listener());
  const ends = [
    group.on("lost", (why) => why && tell()),
    group.on(
      "entries",
      (entries) => entries.some(({ kind, header }) => kind === "recall" && Number(header.target) === seq) && tell(),
    ),
    group.view.on("change", (changes) => {
      for (const { kind } of changes) {
        if ((kind === "hidden" || kind === "expired") && wasInView && group.view.get(seq) === undefined) tell();
        // The client has skipped entries, and the recall may be among them.
        if (kind === "restarted" && seq > 0)
          void group.message(seq).then((message) => message?.recalled === false || tell(), tell);
      }
    }),
  ];
  return () => {
    isWatching = false;
    for (const end of ends) end();
  };
}
