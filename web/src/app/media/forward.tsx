/** Sends messages on to other conversations. */
import { useState } from "react";
import { useChat, useConversations } from "../chat.ts";
import { Lock } from "../encryption/lock.tsx";
import { hasScreenKeyboard } from "../hooks.ts";
import { contains } from "../matching.ts";
import { withBotLabel } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Dialog, tell } from "../parts/popover.tsx";
import { Problem, useWork } from "../parts/work.tsx";
import { t, translated } from "../preferences.ts";
import { isEncrypted, FORWARDED_OFTEN, FORWARDS, forwardedCopies, type Conversation, type Group, type Message } from "../sdk.ts";
import { shareEmojiIn } from "../stickers/share.ts";
import { useTitle } from "../title.ts";
import { isDoubtful } from "./files.ts";

/** Rows of the list. The search finds the others. */
const SHOWN_MOST = 50;

const en = {
  warning: "You have chosen a conversation that is not encrypted. The server can read the copy there, with its files.",
  doubtful: "It is not certain who wrote a message that you have chosen. The copy names the sender, without this warning.",
  unencrypted: "Forward without encryption",
};
const zh: typeof en = {
  warning: "你选择了未加密的会话。服务器能读取那里的副本及其文件。",
  doubtful: "无法确定你选择的某条消息是谁写的。副本会显示发送者，但不带此警告。",
  unencrypted: "不加密转发",
};

export function Forward({ group, messages, onClose, onSent = onClose }: { group: Group; messages: readonly Message[]; onClose: () => void; onSent?: () => void }) {
  const chat = useChat();
  const conversations = useConversations();
  const [text, setText] = useState("");
  const [chosen, setChosen] = useState<readonly string[]>([]);
  const { isBusy, problem, submit } = useWork();
  /** A second attempt continues where the first one failed. */
  const [forwarded] = useState(() => new Set<number>());
  const most = messages.some(({ forwarded }) => forwarded >= FORWARDED_OFTEN) ? 1 : FORWARDS;
  const found = conversations.filter(({ name, peer }) => contains(peer === undefined ? name : chat.names.known(peer) ?? name, text));
  const leavesEncryption = isEncrypted(group.id) && !chosen.every(isEncrypted);
  const send = async (): Promise<void> => {
    const groups = await Promise.all(chosen.map((id) => chat.ready(id)));
    for (const shown of messages.filter(({ seq }) => !forwarded.has(seq))) {
      const { seq, text, sender, nick } = shown;
      await shareEmojiIn(chat, text, group, groups);
      // Not the name that this user has given a friend: that one is private.
      const [author] = sender === "" ? [] : (await chat.client.people.get([sender]).catch(() => undefined))?.values() ?? [];
      const current = await group.message(seq);
      // A node could put another encrypted message in its place, and read the copy.
      const copies = await forwardedCopies(isEncrypted(group.id) && current?.recalled === false ? shown : current, group.media, groups, author || withBotLabel(sender, nick));
      for (const copy of copies) copy.group.post(copy.post);
      forwarded.add(seq);
    }
    tell(t.forwardedTo(groups.length));
    onSent();
  };
  return (
    <Dialog title={t.forwardTo} onClose={onClose} focusField={!hasScreenKeyboard()}>
      <form className="form" onSubmit={submit(send)}>
        <input className="field" type="search" value={text} placeholder={t.search} aria-label={t.search} onChange={(event) => setText(event.target.value)} />
        <ul className="targets">
          {found.slice(0, SHOWN_MOST).map((one) => {
            const isChosen = chosen.includes(one.group);
            return (
              <Target
                key={one.group} conversation={one} isChosen={isChosen} isDisabled={!isChosen && chosen.length >= most}
                onToggle={() => setChosen(isChosen ? chosen.filter((id) => id !== one.group) : [...chosen, one.group])}
              />
            );
          })}
        </ul>
        {found.length === 0 && <p className="quiet">{t.nothingFound}</p>}
        {chosen.length >= most && <p className="quiet">{t.forwardMost(most)}</p>}
        {messages.some(isDoubtful) && <p className="notice">{translated("forward", en, zh).doubtful}</p>}
        {leavesEncryption && <p className="notice" role="alert">{translated("forward", en, zh).warning}</p>}
        <Problem text={problem} />
        <div className="dialog-buttons"><button className="button" disabled={chosen.length === 0 || isBusy}>{leavesEncryption ? translated("forward", en, zh).unencrypted : t.forward}</button></div>
      </form>
    </Dialog>
  );
}

function Target({ conversation, isChosen, isDisabled, onToggle }: { conversation: Conversation; isChosen: boolean; isDisabled: boolean; onToggle: () => void }) {
  const title = useTitle(conversation);
  return (
    <li>
      <label className="check target">
        <Avatar id={conversation.peer ?? conversation.group} name={title} size={36} group={conversation.peer === undefined} picture={conversation.picture} />
        <span className="grow line"><span className="target-name" dir="auto">{title}</span><Lock group={conversation.group} /></span>
        <input type="checkbox" checked={isChosen} disabled={isDisabled} onChange={onToggle} />
      </label>
    </li>
  );
}
