/** Below a team's conversations: links to its people and groups, or the time when a guest's access ends. */
import { Icon } from "../parts/icon.tsx";
import { dayAndTime } from "../preferences.ts";
import { useRights } from "../rights.ts";
import { go } from "../route.ts";
import { words } from "./texts.ts";

export function TeamLinks() {
  const { hasDirectory, until } = useRights();
  const w = words();
  return (
    <div className="team-links">
      {hasDirectory && (
        <>
          <button type="button" className="button is-soft" onClick={() => go({ page: "people" })}>
            <Icon name="person" size={18} />
            {w.findPeople}
          </button>
          <button type="button" className="button is-soft" onClick={() => go({ page: "groups" })}>
            <Icon name="hash" size={18} />
            {w.browseGroups}
          </button>
        </>
      )}
      {until !== undefined && <p className="list-help">{w.guestUntil(dayAndTime(until))}</p>}
    </div>
  );
}
