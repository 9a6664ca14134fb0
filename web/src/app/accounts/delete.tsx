/** The dialog "Delete my account", which lists what is deleted and what stays, and asks for the password. */
import { useState } from "react";
import { DownloadData } from "../own/download.tsx";
import { Icon } from "../parts/icon.tsx";
import { Dialog } from "../parts/popover.tsx";
import { translated } from "../preferences.ts";
import { useSession } from "../session.ts";
import { isRefusal } from "./api.ts";
import { Form, KnownName, PasswordField, passwordProblem } from "./form.tsx";
import { words } from "./texts.ts";

const en = {
  title: "Delete my account",
  final: "Nobody can undo this.",
  goes: "What goes",
  going: [
    "Your name, picture, contacts and sign-in",
    "Your messages and files, for everybody",
    "Your place in all groups. Those that you own pass to another member",
    "Your data and encryption keys on this device, and on your others when they next connect",
  ],
  stays: "What stays",
  staying: [
    "What others wrote, forwarded or exported, your name where they mentioned you, and shared notes",
    "Your reactions and votes, without your name",
    "Copies in reports and backups until they expire",
    "What the operator must keep by law. Such messages can stay visible with your name for that time",
  ],
  action: "Delete for ever",
  lastOwner: "You are the only owner of this chat. Make somebody else an owner in the console first.",
};

const zh: typeof en = {
  title: "注销账号",
  final: "此操作无法撤销。",
  goes: "将被删除",
  going: [
    "你的名字、头像、联系人和登录方式",
    "你的消息和文件，所有人都将无法看到",
    "你在所有群组中的成员身份；你的群组将转交给其他成员",
    "此设备上的数据和加密密钥；其他设备会在下次连接时清除",
  ],
  stays: "仍会保留",
  staying: [
    "他人撰写、转发或导出的内容，他人提及你时写下的名字，以及共享笔记",
    "你的表情回应和投票，但不显示你的名字",
    "举报和备份中的副本（到期后删除）",
    "运营方依法必须保留的内容；在保留期间，这些消息及你的名字可能仍然可见",
  ],
  action: "永久注销",
  lastOwner: "你是此聊天唯一的所有者。请先在控制台中将其他人设为所有者。",
};

function Consequences({ title, lines }: { title: string; lines: readonly string[] }) {
  return (
    <div className="consequences">
      <h3>{title}</h3>
      <ul>
        {lines.map((line) => (
          <li key={line}>{line}</li>
        ))}
      </ul>
    </div>
  );
}

/** The dialog that deletes the account. `name` is the sign-in name, if the user can use a password. */
export function DeleteAccount({ name }: { name: string | undefined }) {
  const session = useSession();
  const [isOpen, setOpen] = useState(false);
  const w = translated("deletion", en, zh);
  const explain = (error: unknown): string => (isRefusal(error, "last_owner") ? w.lastOwner : passwordProblem(error));
  return (
    <>
      <button type="button" className="menu-item is-danger" onClick={() => setOpen(true)}>
        <Icon name="trash" />
        {w.title}
      </button>
      {isOpen && (
        <Dialog title={w.title} onClose={() => setOpen(false)} focusField={false}>
          <p className="notice">{w.final}</p>
          <Consequences title={w.goes} lines={w.going} />
          <Consequences title={w.stays} lines={w.staying} />
          <DownloadData />
          <Form action={w.action} isDanger work={({ password }) => session.deleteAccount(password)} explain={explain}>
            {name !== undefined && (
              <>
                <KnownName name={name} />
                <PasswordField label={words().password} />
              </>
            )}
          </Form>
        </Dialog>
      )}
    </>
  );
}
