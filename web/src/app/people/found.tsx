/** In the results of a search: known people with whom the user has no direct chat yet, and open groups. */
import { useChat, useConversations } from "../chat.ts";
import { openDirect } from "../friends/direct.ts";
import { contains } from "../matching.ts";
import { tell } from "../parts/popover.tsx";
import { reason } from "../preferences.ts";
import { useRights } from "../rights.ts";
import { FoundGroups } from "../team/found_groups.tsx";
import { useKnownPeople } from "./known.ts";
import { PeopleList } from "./list.tsx";

const SHOWN_MOST = 4;

/** `onDevice`: no server gets the text. */
export function FoundPeople({ text, onDevice, onOpen }: { text: string; onDevice: boolean; onOpen: (group: string) => void }) {
  const chat = useChat();
  const peers = new Set(useConversations().map(({ peer }) => peer));
  const people = useKnownPeople(onDevice ? "" : text).filter(({ user, name }) => !peers.has(user) && (!onDevice || contains(name, text))).slice(0, SHOWN_MOST);
  const { reachesPeople } = useRights();
  return (
    <>
      {reachesPeople && <PeopleList people={people} onPick={({ user }) => void openDirect(chat, user).then(onOpen, (error: unknown) => tell(reason(error)))} />}
      {!onDevice && <FoundGroups text={text} onOpen={onOpen} />}
    </>
  );
}
