/** A reminder of a message is a scheduled message in the user's saved messages, with a link to it. */
import { useState } from "react";
import { useChat, useConversation } from "../chat.ts";
import { useHost } from "../host.ts";
import { plain } from "../markup.ts";
import { inWords } from "../media/files.ts";
import { useSenderNames } from "../names.ts";
import { findOrCreate } from "../own/to_self.tsx";
import { tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { isEncrypted, newDevice, type Group, type Message } from "../sdk.ts";
import { Scheduled } from "../sdk_extras.ts";
import { useTitle } from "../title.ts";
import { words } from "./texts.ts";
import { ChooseTime, timeInWords } from "./time.tsx";

const QUOTED_MOST = 80;

export function Remind({ group, message, onClose }: { group: Group; message: Message; onClose: () => void }) {
  const chat = useChat();
  const { messageAddress } = useHost();
  const senderName = useSenderNames(group);
  const title = useTitle(useConversation(group.id));
  const [id] = useState(newDevice);
  const remind = async (time: number): Promise<void> => {
    // A copy would outlast a message that is meant to disappear, and the server can read a reminder.
    const disappears = message.disappears !== undefined || Boolean(group.knownSettings?.keepFor);
    const letters = disappears || isEncrypted(group.id) ? [] : [...plain(inWords(message))];
    const quoted = letters.slice(0, QUOTED_MOST).join("") + (letters.length > QUOTED_MOST ? "…" : "");
    const label = title.replace(/[[\]\\]/g, "\\$&");
    const link = messageAddress === undefined ? title : `[${label}](${messageAddress(group.id, message.seq)})`;
    const text = `⏰ ${senderName(message)}${quoted === "" ? "" : `: ${quoted}`}\n${link}`;
    await new Scheduled(chat.client, await findOrCreate(chat)).add({ text }, time, id);
    tell(words().willRemind(timeInWords(time)));
  };
  return <ChooseTime title={t.remindMe} help={words().remindHelp} onTime={remind} onClose={onClose} />;
}
