/** Opens the user's notes to themselves: a group that has room for nobody else. */
import { useState } from "react";
import { useChat, type Chat } from "../chat.ts";
import { isOnlyForOwner } from "../group/live.ts";
import { Icon } from "../parts/icon.tsx";
import { tell } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";

/** In the data of the group, so that it can get another name. */
const MARK = "folkmoot.toSelf";

const title = (): string => (t.language === "zh" ? "写给自己" : "Notes to self");

export async function findOrCreate(chat: Chat): Promise<string> {
  const { client, names, me, subject } = chat;
  if (!client.conversations.loaded) throw new Error(t.needsConnection);
  for (const { group: id } of client.conversations.list.filter(({ data, name }) => data?.[MARK] === true || name === title())) {
    // Anybody can give a group this mark and add the user to it.
    const group = await chat.ready(id);
    const settings = group.knownSettings ?? (await group.settings());
    if (isOnlyForOwner(settings) && !settings.dissolved) return id;
  }
  const group = await client.createGroup({ name: title(), nick: names.known(me ?? "") ?? subject, memberCap: 1 });
  await group.setData({ [MARK]: true });
  return group.id;
}

export function NotesToSelf({ onDone }: { onDone: (group: string) => void }) {
  const chat = useChat();
  const [isBusy, setBusy] = useState(false);
  const open = (): void => {
    setBusy(true);
    findOrCreate(chat).then(onDone, (error: unknown) => tell(t.somethingFailed(reason(error)))).finally(() => setBusy(false));
  };
  return <button className="button is-quiet" disabled={isBusy} onClick={open}><Icon name="bookmark" />{title()}</button>;
}
