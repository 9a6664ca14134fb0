/** Schedules the message that the user has written or edited. */
import { useEffect, useRef } from "react";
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

/** Gives a scheduled message the text, mentions and preview of `post`. Rejects with an error for the user. */
export async function replaceScheduled(client: Folkmoot, group: Group, message: ScheduledMessage, post: Post, time: number): Promise<void> {
  try {
    await new Scheduled(client, group.id).replace(message.id, { ...message.post, ...post }, time);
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
  const isOpen = useRef(true);
  useEffect(() => {
    isOpen.current = true;
    return () => void (isOpen.current = false);
  }, []);
  const schedule = async (time: number): Promise<void> => {
    const post = await compose();
    const attach = await Promise.all(files.map(async ({ begun }) => (await begun).done));
    // The message is still in the composer, from where the user may have sent or scheduled it since.
    if (!isOpen.current) throw new Error("the user has closed the dialog");
    if (replaces !== undefined) await replaceScheduled(client, group, replaces, post, time);
    else await new Scheduled(client, group.id).add({ ...post, ...placed, attach }, time, id);
    for (const file of files) uploads.remove(group, placed.thread, file);
    tell(words().willSend(timeInWords(time)));
    onDone();
  };
  const help = files.some(({ upload }) => upload?.state !== "done") ? words().waitsForFiles : words().sendHelp;
  return <ChooseTime title={t.sendLater} help={help} initial={replaces?.time} onTime={schedule} onClose={onClose} />;
}
