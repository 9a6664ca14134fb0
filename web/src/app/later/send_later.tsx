/** Schedules the message that the user has written. */
import { useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { newDevice, type Group, type Post } from "../sdk.ts";
import { Scheduled } from "../sdk_extras.ts";
import { words } from "./texts.ts";
import { ChooseTime, timeInWords } from "./time.tsx";

export function SendLater({ group, post, onDone, onClose }: { group: Group; post: Post; onDone: () => void; onClose: () => void }) {
  const { client, uploads } = useChat();
  // A second attempt after a lost answer must not make a second message.
  const [id] = useState(newDevice);
  const [isEmpty] = useState(post.text === "" && uploads.chosen(group, post.thread).length === 0);
  useEffect(() => {
    if (!isEmpty) return;
    tell(words().writeFirst);
    onClose();
  }, []);
  const schedule = async (time: number): Promise<void> => {
    const files = uploads.chosen(group, post.thread);
    await new Scheduled(client, group.id).add({ ...post, attach: await Promise.all(files.map(({ done }) => done)) }, time, id);
    for (const file of files) uploads.remove(group, post.thread, file);
    tell(words().willSend(timeInWords(time)));
    onDone();
  };
  return !isEmpty && <ChooseTime title={t.sendLater} help={words().sendHelp} onTime={schedule} onClose={onClose} />;
}
