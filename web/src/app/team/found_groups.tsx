/** The first open groups whose names contain a text, and of which the user is no member. */
import { useConversations } from "../chat.ts";
import { contains } from "../matching.ts";
import { useOpenGroups } from "./entries.ts";
import { GroupRow } from "./group_row.tsx";
import { words } from "./texts.ts";

const SHOWN_MOST = 4;

export function FoundGroups({ text, onOpen }: { text: string; onOpen: (group: string) => void }) {
  const joined = new Set(useConversations().map(({ group }) => group));
  const { entries = [] } = useOpenGroups(text).found ?? {};
  const shown = entries.filter(({ group, name }) => !joined.has(group) && contains(name, text)).slice(0, SHOWN_MOST);
  if (shown.length === 0) return null;
  return (
    <ul className="found-groups" aria-label={words().groups}>
      {shown.map((entry) => (
        <li key={entry.group}>
          <GroupRow entry={entry} onOpen={onOpen} />
        </li>
      ))}
    </ul>
  );
}
