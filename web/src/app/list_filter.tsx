/** Narrows the list of conversations: to the unread ones, or to a folder. */
import { useState, type ReactNode } from "react";
import { isCounted, isUnread } from "./counts.ts";
import { t } from "./preferences.ts";
import type { Conversation } from "./sdk.ts";

/** A folder exists as long as a conversation is in it. */
export const foldersOf = (conversations: readonly Conversation[]): string[] =>
  [...new Set(conversations.flatMap(({ folder }) => folder ?? []))].sort((a, b) => a.localeCompare(b));

/** Returns the conversations that pass, and the buttons. The `current` one stays among the unread ones while the user reads it. */
export function useListFilter(conversations: readonly Conversation[], current: string | undefined): { passed: readonly Conversation[]; isAll: boolean; buttons: ReactNode } {
  const [chosen, choose] = useState("all");
  const filters: { key: string; name: string; passes: (conversation: Conversation) => boolean }[] = [
    { key: "all", name: t.allConversations, passes: () => true },
    { key: "unread", name: t.unreadConversations, passes: (conversation) => isUnread(conversation) || conversation.group === current },
    ...foldersOf(conversations).map((name) => ({ key: `in ${name}`, name, passes: ({ folder }: Conversation) => folder === name })),
  ];
  const { key: active = "all", passes = () => true } = filters.find(({ key }) => key === chosen) ?? {};
  const unread = conversations.filter(isCounted);
  const buttons = (conversations.length > 1 || filters.length > 2 || active !== "all") && (
    <div className="list-filter" role="group" aria-label={t.filter}>
      {filters.map(({ key, name, passes }) => {
        const count = key === "all" ? 0 : unread.filter(passes).length;
        return <button key={key} aria-pressed={key === active} onClick={() => choose(key)}><bdi>{name}</bdi>{count > 0 && <small>{count}</small>}</button>;
      })}
    </div>
  );
  return { passed: conversations.filter(passes), isAll: active === "all", buttons };
}
