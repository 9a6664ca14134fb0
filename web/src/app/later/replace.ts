/** Saves the edit of a scheduled message. The user may try again, with another text or time, after an answer was lost. */
import { newDevice, type Post } from "../sdk.ts";
import type { Scheduled, ScheduledMessage } from "../sdk_extras.ts";

/** The last attempt for each message: the id that it was to replace, and its own. */
const attempts = new WeakMap<ScheduledMessage, { old: bigint; id: bigint }>();

/** The id under which the message waits now. Removes a second one that an unfinished attempt has left. */
async function currentId(scheduled: Scheduled, message: ScheduledMessage): Promise<bigint> {
  const last = attempts.get(message);
  if (last === undefined) return message.id;
  const waiting = (await scheduled.list()).map(({ id }) => id);
  if (!waiting.includes(last.id)) return last.old;
  if (!waiting.includes(last.old)) return last.id;
  await scheduled.cancel(last.id);
  return last.old;
}

/** Gives a scheduled message the text, mentions and preview of `post`. */
export async function saveEdit(
  scheduled: Scheduled,
  message: ScheduledMessage,
  post: Post,
  time: number,
): Promise<void> {
  // Always a new id: the server ignores one that it has seen, also if the user has deleted that message since.
  const attempt = { old: await currentId(scheduled, message), id: newDevice() };
  attempts.set(message, attempt);
  await scheduled.replace(attempt.old, { ...message.post, ...post }, time, attempt.id);
}
