/** The header of the pages for people, groups and friends. */
import { isRequest, useContacts } from "../friends/contacts.ts";
import { IconButton } from "../parts/button.tsx";
import { t } from "../preferences.ts";
import { useRights } from "../rights.ts";
import { back, go } from "../route.ts";
import { words } from "./texts.ts";

const PAGES = ["people", "groups", "friends"] as const;

export function PageHead({ page }: { page: (typeof PAGES)[number] }) {
  const { team, hasDirectory } = useRights();
  const requests = useContacts().list.reduce((sum, one) => sum + Number(isRequest(one)) + one.invitations.length, 0);
  const names = { ...words(), friends: t.friends.title };
  return (
    <>
      <header className="conversation-head">
        <IconButton icon="back" label={t.back} className="only-phone" onClick={back} />
        <h1 dir="auto">{hasDirectory ? team : names[page]}</h1>
      </header>
      {hasDirectory && (
        <div className="page-tabs">
          {PAGES.map((one) => (
            <button key={one} type="button" aria-current={one === page && "page"} onClick={() => go({ page: one })}>
              {names[one]}
              {one === "friends" && requests > 0 && <span className="badge">{requests}</span>}
            </button>
          ))}
        </div>
      )}
    </>
  );
}
