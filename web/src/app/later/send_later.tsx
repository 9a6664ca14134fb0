/** Schedules the message that the user has written or edited. */
import { useRef } from "react";
import { useChat } from "../chat.ts";
import type { Chosen } from "../media/uploads.ts";
import { tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { newDevice, type Folkmoot, type Group, type Post } from "../sdk.ts";
import { Scheduled, type ScheduledMessage } from "../sdk_extras.ts";
import { scheduledChanges } from "./changes.ts";
import { words } from "./texts.ts";
import { ChooseTime, timeInWords, whyFailed } from "./time.tsx";

/** A message that is due sooner might leave while it is being replaced. */
const LEFT_LEAST_MS = 30_000;

export const hasTimeLeft = ({ time, error }: ScheduledMessage): boolean => error === undefined && time > Date.now() + LEFT_LEAST_MS;

/** The last attempt to replace each message. A second one with the same text must not make a second message. */
const attempts = new WeakMap<ScheduledMessage, { text: string | undefined; id: bigint }>();

/** Gives a scheduled message the text, mentions and preview of `post`. Rejects with an error for the user. */
export async function replaceScheduled(client: Folkmoot, group: Group, message: ScheduledMessage, post: Post, time: number): Promise<void> {
  const last = attempts.get(message);
  const id = last !== undefined && last.text === post.text ? last.id : newDevice();
  attempts.set(message, { text: post.text, id });
  try {
    await new Scheduled(client, group.id).replace(message.id, { ...message.post, ...post }, time, id);
  } catch (error) {
    throw new RangeError(whyFailed(error));
  } finally {
    scheduledChanges.report();
  }
}

export function SendLater({ group, files, placed, replaces, compose, onDone, onClose }: {
  group: Group;
  files: readonly Chosen[];
  /** The thread of a new message, and what it answers. */
  placed: Post;
  replaces: ScheduledMessage | undefined;
  compose: () => Promise<Post>;
  onDone: () => void;
  onClose: () => void;
}) {
  const { client, uploads } = useChat();
  // A second attempt after a lost answer must not make a second message.
  const id = useRef(newDevice()).current;
  const schedule = async (time: number): Promise<void> => {
    const post = await compose();
    if (replaces !== undefined) await replaceScheduled(client, group, replaces, post, time);
    else await new Scheduled(client, group.id).add({ ...post, ...placed, attach: await Promise.all(files.map(({ done }) => done)) }, time, id);
    for (const file of files) uploads.remove(group, placed.thread, file);
    tell(words().willSend(timeInWords(time)));
    onDone();
  };
  return <ChooseTime title={t.sendLater} help={words().sendHelp} initial={replaces?.time} onTime={schedule} onClose={onClose} />;
}
