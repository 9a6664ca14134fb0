/** Changes and applies the user's private state of one open group, such as hidden messages and a mute. */
import type { OwnChange } from "./group_types.ts";
import type { Own } from "./own.ts";
import { isHidden } from "./own_values.ts";
import type { RequestQueue } from "./request_queue.ts";
import type { Settings } from "./settings.ts";
import type { View } from "./view.ts";

/**
 * Hides from a view the messages that the user has deleted. A new device hides all messages until it knows which those
 * are.
 */
export function leaveOutHidden(own: Own, group: string, view: View): void {
  const kept = own.get(group);
  view.hide((seq) => !own.isKnown || isHidden(kept, seq));
  if (!own.isKnown) void own.known.then(() => leaveOutHidden(own, group, view));
}

/**
 * Changes the user's personal settings of a group. Some are stored in the user's private state, and the others in their
 * member row.
 */
export async function changeOwn(
  own: Own,
  queue: RequestQueue,
  settings: Settings,
  group: string,
  change: OwnChange,
): Promise<void> {
  const { mutedFor, folder, markedUnread, unreadFrom = 0, ...wanted } = change;
  if ((folder ?? markedUnread) !== undefined)
    own.take(await queue.keep({ folder, markedUnread, unreadFrom: BigInt(unreadFrom) }));
  const isMuted = own.get(group).mutedUntil > own.now();
  const time = mutedFor ?? (wanted.muted !== undefined && isMuted ? 0 : undefined);
  if (time !== undefined) own.take(await queue.keep({ muteForMs: BigInt(time) }));
  if (Object.keys(wanted).length > 0) await settings.set(wanted);
}
