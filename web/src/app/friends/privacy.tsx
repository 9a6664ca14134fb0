/** Who can find the user, write to them and add them to groups. */
import { useChat } from "../chat.ts";
import { useAction } from "../parts/work.tsx";
import { t } from "../preferences.ts";
import type { Card } from "../sdk.ts";
import { useContacts } from "./contacts.ts";

export function Privacy() {
  const { client } = useChat();
  const { card } = useContacts();
  const { isBusy, run } = useAction();
  if (card === undefined) return null;
  const { friendsOnly = false, unlisted = false } = card;
  const set = (changed: Partial<Card>): void => run(() => client.people.setCard({ ...card, ...changed }));
  return (
    <section className="privacy">
      <h2>{t.friends.privacy}</h2>
      <label className="check switch"><input type="checkbox" disabled={isBusy} checked={friendsOnly} onChange={(event) => set({ friendsOnly: event.target.checked })} /><span>{t.friends.friendsOnly}<small>{t.friends.friendsOnlyHelp}</small></span></label>
      <label className="check switch"><input type="checkbox" disabled={isBusy} checked={!unlisted} onChange={(event) => set({ unlisted: !event.target.checked })} /><span>{t.friends.listed}<small>{t.friends.listedHelp}</small></span></label>
    </section>
  );
}
