/** Puts a conversation into one of the user's folders, or into a new one. */
import { useState } from "react";
import { useChat, useConversations } from "../chat.ts";
import { attempt } from "../parts/attempt.ts";
import { hasScreenKeyboard } from "../hooks.ts";
import { foldersOf } from "../list_filter.tsx";
import { Icon } from "../parts/icon.tsx";
import { Dialog } from "../parts/popover.tsx";
import { t, translated } from "../preferences.ts";
import type { Conversation } from "../sdk.ts";

/** In characters: the limit of the servers. */
const NAME_MOST = 32;

const en = { newFolder: "New folder", takeOut: "Take out of the folder", help: "Folders stand above your conversations, on all your devices. Only you see them." };
const zh: typeof en = { newFolder: "新建文件夹", takeOut: "移出文件夹", help: "文件夹显示在会话列表上方，并在你的所有设备间同步。仅你自己可见。" };

export function ChooseFolder({ conversation, onClose }: { conversation: Conversation; onClose: () => void }) {
  const words = translated("folders", en, zh);
  const chat = useChat();
  const folders = foldersOf(useConversations());
  const [name, setName] = useState("");
  const choose = (folder: string): void => {
    attempt(async () => (await chat.ready(conversation.group)).setOwn({ folder }));
    onClose();
  };
  return (
    <Dialog title={t.moveToFolder} onClose={onClose} focusField={folders.length === 0 || !hasScreenKeyboard()}>
      {folders.length === 0 ? <p className="quiet">{words.help}</p> : (
        <div className="folders">
          {folders.map((folder) => (
            <button key={folder} className="menu-item" aria-current={folder === conversation.folder} onClick={() => choose(folder)}>
              <Icon name={folder === conversation.folder ? "check" : "folder"} /><bdi>{folder}</bdi>
            </button>
          ))}
          {conversation.folder !== undefined && <button className="menu-item" onClick={() => choose("")}><Icon name="close" />{words.takeOut}</button>}
        </div>
      )}
      <form className="find-form" onSubmit={(event) => { event.preventDefault(); choose(name.trim()); }}>
        <input className="field" dir="auto" value={name} maxLength={NAME_MOST} placeholder={words.newFolder} aria-label={words.newFolder} onChange={(event) => setName(event.target.value)} />
        <button className="button" disabled={name.trim() === ""}>{t.create}</button>
      </form>
    </Dialog>
  );
}
