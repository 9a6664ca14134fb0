/** What a block hides. Whatever shows a message outside its row takes the text from `useExcerpts`. */
import { useChat } from "../chat.ts";
import { canBlockStop, muteInWords } from "../group/muted.ts";
import { plain } from "../markup.ts";
import { inWords } from "../media/files.ts";
import { useNamesIn } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { reason, t } from "../preferences.ts";
import { Code, FolkmootError, type Group, isDirect as isDirectId, type Message } from "../sdk.ts";
import { useContacts } from "./contacts.ts";

/** Whether the messages of a sender stay folded in the group with this id. Direct chats are only opened to read them. */
export function useCollapses(group: string): (sender: string) => boolean {
  const contacts = useContacts();
  return (sender) => contacts.get(sender).blocked && !isDirectId(group);
}

/** Gives a message of the group with this id in one line. */
export function useExcerpts(group: string): (message: Message) => string {
  const collapses = useCollapses(group);
  return (message) => (message.recalled ? t.recalled : collapses(message.sender) ? t.friends.collapsed : plain(inWords(message)));
}

/** The reason in the user's words. */
export function whyNotSent(group: Group, error: unknown): string {
  if (!(error instanceof FolkmootError) || error.code !== Code.Muted) return reason(error);
  return muteInWords(group) ?? (canBlockStop(group) ? t.friends.notAccepted : reason(error));
}

export function Collapsed({ onShow }: { onShow: () => void }) {
  return <p className="collapsed">{t.friends.collapsed}<button className="link-button" onClick={onShow}>{t.friends.showAnyway}</button></p>;
}

/** Stands in the place of the field to write when the user has blocked the other person. */
export function BlockedPeer({ group, user }: { group: Group; user: string }) {
  const { client } = useChat();
  const name = useNamesIn(group)(user);
  return (
    <p className="composer-gone">
      {t.friends.youBlocked(name)} <button className="link-button" onClick={() => attempt(() => client.people.block(user, false))}>{t.friends.unblock}</button>
    </p>
  );
}
