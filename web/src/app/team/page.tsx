/** The directory of the team: its people, and its open groups. */
import { useVirtualizer } from "@tanstack/react-virtual";
import { type ReactNode, useEffect, useRef, useState } from "react";
import { useWriteTo } from "../friends/actions.tsx";
import { hasScreenKeyboard } from "../hooks.ts";
import { isolated, useMe, useName } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Icon } from "../parts/icon.tsx";
import { useKnownPeople } from "../people/known.ts";
import { reason, t } from "../preferences.ts";
import { useOnline, useWatched } from "../presence.ts";
import { useRights } from "../rights.ts";
import { go } from "../route.ts";
import type { Colleague, DirectoryPage } from "../sdk_extras.ts";
import { useColleagues, useOpenGroups } from "./entries.ts";
import { GroupRow } from "./group_row.tsx";
import { PageHead } from "./tabs.tsx";
import { words } from "./texts.ts";

const ROW_PX = 64;
/** The next page loads when only this many rows are left below the screen. */
const ROWS_AHEAD = 20;
/** Maximum length of the search text, in characters. */
const SEARCH_MOST = 64;

export function TeamPage({ page }: { page: "people" | "groups" }) {
  const [text, setText] = useState("");
  const { hasDirectory } = useRights();
  const label = page === "people" ? words().searchPeople : words().searchGroups;
  return (
    <main className="friends">
      <PageHead page={page} />
      <div className="search-box directory-search">
        <Icon name="search" size={18} />
        <input
          // biome-ignore lint/a11y/noAutofocus: the user has opened the page to search it
          autoFocus={!hasScreenKeyboard()}
          type="search"
          value={text}
          maxLength={SEARCH_MOST}
          placeholder={label}
          aria-label={label}
          onChange={(event) => setText(event.target.value)}
        />
      </div>
      {!hasDirectory ? (
        <p className="empty">{t.nothingFound}</p>
      ) : page === "people" ? (
        <People text={text} />
      ) : (
        <Groups text={text} />
      )}
    </main>
  );
}

function People({ text }: { text: string }) {
  const entries = useColleagues(text);
  if (entries.error?.name === "too_large") return <KnownPeople text={text} error={entries.error} />;
  return <PeopleRows {...entries} text={text} />;
}

/** Lists the people whom the user knows, if the team is too large for the directory. */
function KnownPeople({ text, error }: { text: string; error: Error }) {
  const entries = useKnownPeople(text).map(({ user, name }) => ({ user, name, picture: undefined, status: "" }));
  const found = { entries, next: undefined, total: entries.length };
  return <PeopleRows found={found} error={error} loadMore={() => {}} text={text} />;
}

function PeopleRows({ text, ...entries }: ReturnType<typeof useColleagues> & { text: string }) {
  return (
    <List
      {...entries}
      text={text}
      count={words().peopleCount}
      row={(entry) => <PersonRow entry={entry} />}
      userOf={({ user }) => user}
      empty={<strong>{t.noMembers}</strong>}
    />
  );
}

function Groups({ text }: { text: string }) {
  const w = words();
  const entries = useOpenGroups(text);
  const isAll = text.trim() === "";
  return (
    <List
      {...entries}
      text={text}
      count={w.groupCount}
      row={(entry) => <GroupRow key={entry.group} entry={entry} onOpen={(group) => go({ group })} />}
      empty={
        <>
          <strong>{isAll ? w.noGroups : t.nothingFound}</strong>
          <p>{w.noGroupsHelp}</p>
        </>
      }
    />
  );
}

function List<Entry>({
  found,
  error,
  loadMore,
  text,
  count,
  row,
  userOf,
  empty,
}: {
  found: DirectoryPage<Entry> | undefined;
  error: Error | undefined;
  loadMore: () => void;
  text: string;
  count: (total: number) => string;
  row: (entry: Entry) => ReactNode;
  userOf?: (entry: Entry) => string;
  empty: ReactNode;
}) {
  const box = useRef<HTMLDivElement>(null);
  const entries = found?.entries ?? [];
  const virtualizer = useVirtualizer({
    count: entries.length,
    getScrollElement: () => box.current,
    estimateSize: () => ROW_PX,
    overscan: 4,
  });
  const shown = virtualizer.getVirtualItems().map((item) => ({ ...item, entry: entries[item.index] as Entry }));
  useWatched(undefined, "directory", userOf === undefined ? [] : shown.map(({ entry }) => userOf(entry)));
  useEffect(() => {
    if ((shown.at(-1)?.index ?? 0) >= entries.length - ROWS_AHEAD) loadMore();
  });
  // biome-ignore lint/correctness/useExhaustiveDependencies: another search begins at the top
  useEffect(() => void box.current?.scrollTo({ top: 0 }), [text]);
  const problem = error && (error.name === "too_large" ? words().tooLarge : reason(error));
  return (
    <>
      <p className="directory-count" role="status">
        {problem ?? (found === undefined ? t.loading : found.total > 0 && count(found.total))}
      </p>
      <div ref={box} className="friends-body directory">
        {found?.total === 0 && <div className="empty">{empty}</div>}
        <ul className="friend-rows" style={{ height: virtualizer.getTotalSize() }}>
          {shown.map(({ index, start, entry }) => (
            <li
              key={index}
              aria-posinset={index + 1}
              aria-setsize={found?.total}
              style={{ transform: `translateY(${start}px)` }}
            >
              {row(entry)}
            </li>
          ))}
        </ul>
      </div>
    </>
  );
}

function PersonRow({ entry: { user, name: listedName, status } }: { entry: Colleague }) {
  const name = useName(user) ?? (listedName || t.unknownPerson);
  const isMe = useMe() === user;
  const isOnline = useOnline().has(user) || isMe;
  const write = useWriteTo();
  const below = [isMe ? t.you : isOnline && t.online, isolated(status)].filter(Boolean).join(" · ");
  return (
    <div className="friend is-listed">
      <button type="button" className="friend-name" title={t.writeDirect} disabled={isMe} onClick={() => write(user)}>
        <Avatar key={user} id={user} name={name} size={44} online={isOnline} />
        <span className="two-lines">
          <strong>
            <bdi>{name}</bdi>
          </strong>
          {below !== "" && <small className="friend-text">{below}</small>}
        </span>
      </button>
    </div>
  );
}
