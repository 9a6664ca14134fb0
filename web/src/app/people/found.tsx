/** In the results of a search: known people with whom the user has no direct chat yet, and open groups. */
import { useChat, useConversations } from "../chat.ts";
import { openDirect } from "../friends/direct.ts";
import { tell } from "../parts/popover.tsx";
import { reason } from "../preferences.ts";
import { useRights } from "../rights.ts";
import { FoundGroups } from "../team/found_groups.tsx";
import { useKnownPeople } from "./known.ts";
import { PeopleList } from "./list.tsx";

const SHOWN_MOST = 4;

export function FoundPeople({ text, onOpen }: { text: string; onOpen: (group: string) => void }) {
  const chat = useChat();
  const peers = new Set(useConversations().map(({ peer }) => peer));
  const people = useKnownPeople(text).filter(({ user }) => !peers.has(user)).slice(0, SHOWN_MOST);
  const { reachesPeople } = useRights();
  return (
    <>
      {reachesPeople && <PeopleList people={people} onPick={({ user }) => void openDirect(chat, user).then(onOpen, (error: unknown) => tell(reason(error)))} />}
      <FoundGroups text={text} onOpen={onOpen} />
    </>
  );
}
