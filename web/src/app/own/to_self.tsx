/** Opens the user's saved messages: a group that has room for nobody else. */
import { useChat, type Chat } from "../chat.ts";
import { isOnlyForOwner } from "../group/live.ts";
import { Icon } from "../parts/icon.tsx";
import { useAction } from "../parts/work.tsx";
import { t } from "../preferences.ts";
import { isMarkedAsSaved, SAVED_MARK, SAVED_NAMES } from "../title.ts";

/** The id of the group, if the user has one. */
export async function findNotesToSelf(chat: Chat): Promise<string | undefined> {
  const { conversations } = chat.client;
  if (!conversations.loaded) throw new Error(t.needsConnection);
  for (const { group: id } of conversations.list.filter((one) => isMarkedAsSaved(one) || SAVED_NAMES.includes(one.name))) {
    // Anybody can give a group this mark and add the user to it.
    const group = await chat.ready(id);
    const settings = group.knownSettings ?? (await group.settings({ cached: true }));
    if (isOnlyForOwner(settings) && !settings.dissolved) return id;
  }
  return undefined;
}

export async function findOrCreate(chat: Chat): Promise<string> {
  const { client, names, me, subject } = chat;
  const found = await findNotesToSelf(chat);
  if (found !== undefined) return found;
  const group = await client.createGroup({ name: t.savedMessages, nick: names.known(me ?? "") ?? subject, memberCap: 1 });
  await group.setData({ [SAVED_MARK]: true });
  return group.id;
}

export function NotesToSelf({ onDone }: { onDone: (group: string) => void }) {
  const chat = useChat();
  const { isBusy, run } = useAction();
  const open = (): void => run(() => findOrCreate(chat).then(onDone));
  return <button className="button is-quiet" disabled={isBusy} onClick={open}><Icon name="bookmark" />{t.savedMessages}</button>;
}
