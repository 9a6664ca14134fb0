/** The messages that a search finds, in all conversations or in one, with its filters. */
import { Fragment } from "react";
import { useConversation, useConversations } from "../chat.ts";
import { Lock } from "../encryption/lock.tsx";
import { useCollapses } from "../friends/blocked.tsx";
import { useName, withBotLabel } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { reason, short, t } from "../preferences.ts";
import type { SearchHit } from "../sdk.ts";
import { useTitle } from "../title.ts";
import { Excerpt } from "./excerpt.tsx";
import { keyOf, useFound, type Found } from "./found.ts";
import { words } from "./texts.ts";

export function Hits({ text, group, onDevice = false, onText, onOpen }: {
  text: string;
  /** Undefined: all conversations. */
  group?: string;
  /** Asks no server. The filters need one. */
  onDevice?: boolean;
  onText: (text: string) => void; onOpen: (group: string, seq: number) => void;
}) {
  const { found, loadMore } = useFound(text, group, onDevice);
  const { hits, incompleteRegions } = found;
  const hasArchive = useConversations().some((one) => one.hasArchive && (group ?? one.group) === one.group);
  return (
    <div className="hits">
      {!onDevice && <Filters text={text} onText={onText} />}
      <div className="list-help" role="status">
        <p>{text.trim() === "" ? words().help : summaryOf(found)}</p>
        {found.isLocal && <p>{onDevice ? words().onDevice : words().onlyLocal}</p>}
        {incompleteRegions.length > 0 && <p>{words().incomplete(incompleteRegions)}</p>}
        {(hasArchive || found.archived === true) && !onDevice && text.trim() !== "" && <p>{words().archived}</p>}
      </div>
      <ul>
        {hits.map((hit, at) => (
          <Fragment key={keyOf(hit)}>
            <Heading hit={hit} previous={hits[at - 1]} />
            <li><Hit hit={hit} namesGroup={group === undefined} onOpen={() => onOpen(hit.group, hit.seq)} /></li>
          </Fragment>
        ))}
      </ul>
      {found.next !== undefined && <button className="button is-quiet" aria-disabled={found.isBusy} onClick={loadMore}>{words().more}</button>}
    </div>
  );
}

/** Says why the times begin anew. Only typos need a word above the first hit, and both ranks of forms share one. */
function Heading({ hit, previous }: { hit: SearchHit; previous: SearchHit | undefined }) {
  if (previous === undefined ? !hit.similar : hit.rank <= previous.rank || (previous.rank === 2 && hit.rank === 3)) return null;
  const { sameWords, otherForms, inLongerWords, similar } = words();
  return <li className="list-help">{hit.similar ? similar : hit.rank === 1 ? sameWords : hit.rank <= 3 ? otherForms : inLongerWords}</li>;
}

function summaryOf({ hits, next, isBusy, error }: Found): string {
  if (error !== undefined) return t.somethingFailed(reason(error));
  if (isBusy) return words().searching;
  return hits.length === 0 ? (next === undefined ? words().none : words().noneYet) : words().found(hits.length, next !== undefined);
}

/** Each button writes its filter into the text, so that people learn to type it. */
function Filters({ text, onText }: { text: string; onText: (text: string) => void }) {
  const typed = text.split(" ");
  // In front, because only the last word may be unfinished.
  const toggle = (filter: string): void => onText(typed.includes(filter) ? typed.filter((word) => word !== filter).join(" ") : `${filter} ${text}`);
  return (
    <div className="search-filters" role="group" aria-label={words().filters}>
      {Object.entries(words().filter).map(([filter, label]) => (
        <button key={filter} aria-pressed={typed.includes(filter)} onClick={() => toggle(filter)}>{label}</button>
      ))}
    </div>
  );
}

function Hit({ hit, namesGroup, onOpen }: { hit: SearchHit; namesGroup: boolean; onOpen: () => void }) {
  const conversation = useConversation(hit.group);
  const title = useTitle(conversation);
  const name = useName(hit.sender === "" ? undefined : hit.sender) ?? hit.nick;
  const sender = withBotLabel(hit.sender, name);
  const isCollapsed = useCollapses(hit.group)(hit.sender);
  return (
    <button className={namesGroup ? "entry hit" : "found-item hit"} onClick={onOpen}>
      <Avatar id={hit.sender} name={name} size={36} />
      <span className="two-lines">
        <span className="line"><strong dir="auto">{namesGroup ? title || t.noName : sender}</strong>{namesGroup && <Lock group={hit.group} />}<time>{short(hit.time)}</time></span>
        <span className="excerpt" dir="auto">
          {isCollapsed ? <em>{t.friends.collapsed}</em> : <>{namesGroup && sender !== "" && <><bdi>{sender}</bdi>: </>}<Excerpt hit={hit} /></>}
        </span>
      </span>
    </button>
  );
}
