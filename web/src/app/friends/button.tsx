/** Leads to the directory or the friends, and shows how many requests and invitations wait for an answer. */
import { IconButton } from "../parts/button.tsx";
import { t } from "../preferences.ts";
import { useRights } from "../rights.ts";
import { go, useRoute } from "../route.ts";
import { isRequest, useContacts } from "./contacts.ts";

export function FriendsButton() {
  const count = useContacts().list.reduce((sum, one) => sum + Number(isRequest(one)) + one.invitations.length, 0);
  const { page } = useRoute();
  const { hasDirectory, reachesPeople } = useRights();
  const name = hasDirectory ? t.directory : t.friends.title;
  return (reachesPeople || hasDirectory || count > 0) && (
    <span className="friends-button">
      <IconButton
        icon={hasDirectory ? "directory" : "friends"} aria-pressed={page !== undefined} label={count === 0 ? name : `${name}, ${t.friends.requestCount(count)}`}
        onClick={() => go({ page: hasDirectory && count === 0 ? "people" : "friends" })}
      />
      {count > 0 && <span className="badge" aria-hidden="true">{count}</span>}
    </span>
  );
}
