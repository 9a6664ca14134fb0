/** Which messages of a group notify the user. It comes with its own texts. */
import { useState } from "react";
import { useChat } from "../chat.ts";
import { attempt } from "../parts/attempt.ts";
import { Dialog } from "../parts/popover.tsx";
import { t, translated } from "../preferences.ts";
import { NOTIFY_ALL_DEFAULT_MAX, type Conversation, type NotifyAbout } from "../sdk.ts";

const en = {
  all: "All messages",
  allHelp: "In groups with more than 2,000 members, only mentions.",
  mentions: "Only mentions",
  mentionsHelp: "Messages to you or to all members.",
  nothing: "Nothing",
};
const zh: typeof en = {
  all: "所有消息",
  allHelp: "超过 2000 人的群组仅限提及。",
  mentions: "仅限提及",
  mentionsHelp: "提到你或所有成员的消息。",
  nothing: "不通知",
};

export function Notify({ conversation: { group: id, notify }, onClose }: { conversation: Conversation; onClose: () => void }) {
  const chat = useChat();
  const texts = translated("notify", en, zh);
  const isSmall = (chat.client.group(id).memberCount ?? 0) <= NOTIFY_ALL_DEFAULT_MAX;
  const [chosen, setChosen] = useState<NotifyAbout>(notify === "default" ? (isSmall ? "all" : "mentions") : notify);
  const choose = (level: NotifyAbout): void => {
    setChosen(level);
    attempt(async () => (await chat.ready(id)).setOwn({ notify: level }));
  };
  const choice = (level: NotifyAbout, text: string, help?: string) => (
    <label className="check setting">
      <input type="radio" name="notify" checked={chosen === level} onChange={() => choose(level)} />
      <span>{text}{help !== undefined && <small>{help}</small>}</span>
    </label>
  );
  return (
    <Dialog title={t.notifications} onClose={onClose}>
      {choice("all", texts.all, texts.allHelp)}
      {choice("mentions", texts.mentions, texts.mentionsHelp)}
      {choice("nothing", texts.nothing)}
    </Dialog>
  );
}
