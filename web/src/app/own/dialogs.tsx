/** Asks before messages are deleted for this user, and writes a private notice. They come with their own texts. */
import { useChat } from "../chat.ts";
import { attempt } from "../parts/attempt.ts";
import { Confirm, Dialog, tell } from "../parts/popover.tsx";
import { useAction } from "../parts/work.tsx";
import { t, translated } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { useTyped } from "../typed.ts";

/** Most characters of a private notice. */
const NOTICE_MOST = 300;

const en = {
  deleteSure: "Delete this message for you?",
  deleteHelp: "It disappears on all your devices. Others still see it.",
  clearSure: (name: string) => `Delete all messages in “${name}” for you?`,
  clear: "Delete all",
  clearHelp: "They disappear on all your devices, and you cannot get them back. Others still see them.",
  noticeTo: (name: string) => `Private notice to ${name}`,
  notice: "Notice",
  noticeHelp: "Only they see it, for 30 days. They see that it is from you.",
  tooLong: "This notice is too long.",
  sent: "Sent",
};
const zh: typeof en = {
  deleteSure: "仅为你删除这条消息？",
  deleteHelp: "它会从你的所有设备上消失，其他人仍然可以看到。",
  clearSure: (name) => `为你删除“${name}”中的所有消息？`,
  clear: "全部删除",
  clearHelp: "它们会从你的所有设备上消失，无法恢复。其他人仍然可以看到。",
  noticeTo: (name) => `给${name}的私密提示`,
  notice: "提示",
  noticeHelp: "只有对方能看到，保留 30 天。对方会看到这是你发送的。",
  tooLong: "提示太长了。",
  sent: "已发送",
};
const texts = (): typeof en => translated("own", en, zh);

export function DeleteForMe({ group, seq, onClose }: { group: Group; seq: number; onClose: () => void }) {
  const { deleteSure, deleteHelp } = texts();
  return <Confirm title={deleteSure} help={deleteHelp} action={t.deleteForMe} onClose={onClose} onConfirm={() => attempt(() => group.hide([seq]))} />;
}

export function Clear({ group: id, title, onClose }: { group: string; title: string; onClose: () => void }) {
  const chat = useChat();
  const own = texts();
  const clear = async (): Promise<void> => (await chat.ready(id)).clear();
  return <Confirm title={own.clearSure(title)} help={own.clearHelp} action={own.clear} onClose={onClose} onConfirm={() => attempt(clear)} />;
}

export function WriteNotice({ group, user, name, onClose }: { group: Group; user: string; name: string; onClose: () => void }) {
  const own = texts();
  const [text, setText] = useTyped(`notice ${group.id} ${user}`, "");
  const { isBusy, submit } = useAction();
  const send = async (): Promise<void> => {
    if ([...text.trim()].length > NOTICE_MOST) return tell(own.tooLong);
    await group.tell(user, text.trim());
    setText(undefined);
    tell(own.sent);
    onClose();
  };
  return (
    <Dialog title={own.noticeTo(name)} onClose={onClose}>
      <form className="form" onSubmit={submit(send)}>
        <label>{own.notice}<input className="field" value={text} onChange={(event) => setText(event.target.value)} /></label>
        <p className="quiet">{own.noticeHelp}</p>
        <button className="button" disabled={isBusy || text.trim() === ""}>{t.send}</button>
      </form>
    </Dialog>
  );
}
