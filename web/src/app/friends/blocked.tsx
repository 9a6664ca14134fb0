/** What stands in the place of messages from people whom the user has blocked. */
import { useChat } from "../chat.ts";
import { isDirect, muteInWords } from "../group/muted.ts";
import { attempt } from "../parts/attempt.ts";
import { reason, t } from "../preferences.ts";
import { Code, FolkmootError, type Group } from "../sdk.ts";
import { useContact } from "./contacts.ts";

/** Direct chats are only opened to read them. */
export const useIsCollapsed = (group: Group, sender: string): boolean => useContact(sender).blocked && !isDirect(group);

/** The reason in the user's words. */
export function whyNotSent(group: Group, error: unknown): string {
  if (!(error instanceof FolkmootError) || error.code !== Code.Muted) return reason(error);
  return isDirect(group) ? t.friends.notAccepted : muteInWords(group) ?? reason(error);
}

export function Collapsed({ onShow }: { onShow: () => void }) {
  return <p className="collapsed">{t.friends.collapsed}<button className="link-button" onClick={onShow}>{t.friends.showAnyway}</button></p>;
}

/** Stands in the place of the field to write when the user has blocked the other person. */
export function BlockedPeer({ user, name }: { user: string; name: string }) {
  const { client } = useChat();
  return (
    <p className="composer-gone">
      {t.friends.youBlocked(name)} <button className="link-button" onClick={() => attempt(() => client.people.block(user, false))}>{t.friends.unblock}</button>
    </p>
  );
}
