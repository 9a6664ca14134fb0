/** The setting with which users download their own data. */
import { useState } from "react";
import { useChat } from "../chat.ts";
import { tell } from "../parts/popover.tsx";
import { reason, t, translated } from "../preferences.ts";

const en = {
  download: "Download my data",
  preparing: "Preparing your data…",
  help: "Your profile, contacts, messages and files, also from groups that you have left.",
};
const zh: typeof en = {
  download: "下载我的数据",
  preparing: "正在准备你的数据…",
  help: "你的个人资料、联系人、消息和文件，也包括你已退出的群组中的内容。",
};
/** A browser may read the file only after its user has chosen a folder. */
const KEPT_MS = 600_000;

export function DownloadData() {
  const { client } = useChat();
  const [isWaiting, setWaiting] = useState(false);
  const words = translated("download", en, zh);
  const download = async (): Promise<void> => {
    if (isWaiting) return;
    setWaiting(true);
    try {
      const href = URL.createObjectURL((await client.exportData()) as Blob);
      Object.assign(document.createElement("a"), { href, download: "my-data.zip" }).click();
      setTimeout(() => URL.revokeObjectURL(href), KEPT_MS);
    } catch (error) {
      tell(t.somethingFailed(reason(error)));
    }
    setWaiting(false);
  };
  return (
    <div className="setting">
      <button type="button" className="button is-quiet" aria-disabled={isWaiting} aria-live="polite" onClick={() => void download()}>{isWaiting ? words.preparing : words.download}</button>
      <small className="quiet">{words.help}</small>
    </div>
  );
}
