/** The setting with which users download their own data. */
import { useState } from "react";
import { useChat, useConversations } from "../chat.ts";
import { useEncryption } from "../encryption/hooks.ts";
import { Button } from "../parts/button.tsx";
import { tellFailure } from "../parts/popover.tsx";
import { Problem } from "../parts/work.tsx";
import { translated } from "../preferences.ts";
import { saveFile } from "../save_file.ts";
import { isEncrypted } from "../sdk.ts";

const en = {
  download: "Download my data",
  preparing: "Preparing your data…",
  help: "Your profile, contacts, messages and files, also from groups that you have left.",
  encrypted: "This device adds your messages in the encrypted conversations that it can read.",
  withoutKeys: "This device lacks your keys, so the download will have none of your encrypted messages. Use a device that can read them.",
  incomplete: "The download lacks encrypted messages or files that this device could not read. Try again, or use another device.",
};
const zh: typeof en = {
  download: "下载我的数据",
  preparing: "正在准备你的数据…",
  help: "你的个人资料、联系人、消息和文件，也包括你已退出的群组中的内容。",
  encrypted: "此设备会加入你在它能读取的加密会话中发送的消息。",
  withoutKeys: "此设备没有你的密钥，下载的数据将不包含你的加密消息。请使用能读取这些消息的设备。",
  incomplete: "下载的数据缺少此设备未能读取的加密消息或文件。请重试，或使用其他设备。",
};

export function DownloadData() {
  const { client } = useChat();
  const [isWaiting, setWaiting] = useState(false);
  const [isIncomplete, setIncomplete] = useState(false);
  const hasEncrypted = useConversations().some(({ group }) => isEncrypted(group)) || client.conversations.withheld > 0;
  const hasKeys = useEncryption()?.state === "ready";
  const words = translated("download", en, zh);
  const download = async (): Promise<void> => {
    if (isWaiting) return;
    setWaiting(true);
    setIncomplete(false);
    try {
      saveFile("my-data.zip", (await client.exportData(() => setIncomplete(true))) as Blob);
    } catch (error) {
      tellFailure(error);
    }
    setWaiting(false);
  };
  return (
    <div className="setting">
      <Button label={isWaiting ? words.preparing : words.download} look="quiet" aria-disabled={isWaiting} aria-live="polite" onClick={() => void download()} />
      <small className="quiet">{words.help} {hasEncrypted && hasKeys && words.encrypted}</small>
      {hasEncrypted && !hasKeys && <p className="notice">{words.withoutKeys}</p>}
      {isIncomplete && <Problem text={words.incomplete} />}
    </div>
  );
}
