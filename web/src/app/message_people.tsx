/** Who has read a message, voted in its poll, or reacted to it. */
import { useEffect, useId, useState, type CSSProperties, type ReactNode } from "react";
import { isLarge } from "./group/size.ts";
import { useLoaded } from "./hooks.ts";
import { useMe, useNames, useNamesIn } from "./names.ts";
import { Avatar } from "./parts/avatar.tsx";
import { words } from "./people/texts.ts";
import { reason, t } from "./preferences.ts";
import type { Group, Message, Reactor } from "./sdk.ts";
import { withOwnEmoji } from "./stickers/emoji.tsx";
import { receiversOf } from "./timeline/readers.ts";

function Person({ id, name, right }: { id: string; name: string; right?: ReactNode }) {
  return <li className="person"><Avatar id={id} name={name} size={36} /><span className="grow" dir="auto">{name}</span>{right}</li>;
}

export function Readers({ group, seq }: { group: Group; seq: number }) {
  const nameOf = useNamesIn(group);
  const me = useMe();
  const { value, error } = useLoaded(async () => {
    if (isLarge(group)) {
      const { readers, members } = await group.receipts([seq]);
      return { count: readers.get(seq) ?? 0, members, people: undefined };
    }
    return { count: 0, members: 0, people: (await group.readers(seq)).members.filter((one) => one.user !== me) };
  }, seq);
  if (!useNames().hasReceipts) return <p className="quiet">{words().receiptsOff}</p>;
  if (error !== undefined) return <p className="quiet">{reason(error)}</p>;
  if (value === undefined) return <p className="quiet">{t.loading}</p>;
  if (value.people === undefined) return <p>{t.manyRead(value.count, value.members)}</p>;
  const { people } = value;
  const reached = receiversOf(group, seq, true).filter((user) => !people.some((reader) => reader.user === user));
  return (
    <>
      {people.length === 0 ? <p className="quiet">{t.nobodyRead}</p>
        : <ul className="people">{people.map((one) => <Person key={one.user} id={one.user} name={nameOf(one.user, one.nick)} />)}</ul>}
      {reached.length > 0 && (
        <section className="reached">
          <h3>{words().reached}</h3>
          <ul className="people">{reached.map((user) => <Person key={user} id={user} name={nameOf(user)} />)}</ul>
        </section>
      )}
    </>
  );
}

interface Tab {
  readonly label: ReactNode;
  readonly count: number;
  readonly has: (one: Reactor) => boolean;
}

/** The server's pages mix all tabs. Pages load by themselves until the tab has this many people, or this many have loaded. */
const [PEOPLE_LEAST, PAGES_MOST] = [20, 20];

/** Those who have reacted to a message or voted in it, in tabs. `right` stands beside a name. */
function Responders({ group, seq, tabs, right }: { group: Group; seq: number; tabs: readonly Tab[]; right?: (one: Reactor) => ReactNode }) {
  const nameOf = useNamesIn(group);
  const id = useId();
  const [chosen, setChosen] = useState(Math.max(0, tabs.findIndex(({ count }) => count > 0)));
  const [pages, setPages] = useState<readonly Awaited<ReturnType<Group["reactors"]>>[]>([]);
  const [status, setStatus] = useState<string>();
  const next = pages.length === 0 ? new Uint8Array() : pages.at(-1)?.next;
  const { count = 0, has = () => false } = tabs[chosen] ?? {};
  const people = pages.flatMap(({ reactors }) => reactors.filter(has));
  const hasMore = next !== undefined && people.length < count;
  const load = (): void => {
    setStatus(t.loading);
    group.reactors(seq, { page: next ?? new Uint8Array() }).then((page) => {
      setPages([...pages, page]);
      setStatus(undefined);
    }, (error: unknown) => setStatus(reason(error)));
  };
  const isWanted = hasMore && status === undefined && people.length < PEOPLE_LEAST && pages.length < PAGES_MOST;
  useEffect(() => void (isWanted && load()), [isWanted, pages]);
  return (
    <>
      <div className="choices responder-tabs" role="tablist">
        {tabs.map((tab, at) => (
          <button key={at} id={id + at} role="tab" aria-selected={at === chosen} onClick={() => setChosen(at)}>
            <span dir="auto">{tab.label}</span> {tab.count.toLocaleString()}
          </button>
        ))}
      </div>
      <div
        key={chosen} className="responders" role="tabpanel" tabIndex={0} aria-labelledby={id + chosen}
        style={{ "--rows": Math.max(...tabs.map((tab) => tab.count)) } as CSSProperties}
      >
        <ul className="people">{people.map((one) => <Person key={one.user} id={one.user} name={nameOf(one.user)} right={right?.(one)} />)}</ul>
        {status !== undefined && <p className="quiet">{status}</p>}
        {hasMore && status !== t.loading && <button className="link-button" onClick={load}>{t.more}</button>}
      </div>
    </>
  );
}

export function Voters({ group, message: { seq, poll } }: { group: Group; message: Message }) {
  const tabs = poll?.options.map(({ text, votes }, at): Tab => ({ label: text, count: votes, has: ({ choices }) => choices.includes(at) }));
  return <Responders group={group} seq={seq} tabs={tabs ?? []} />;
}

export function Reactors({ group, message: { seq, reactions } }: { group: Group; message: Message }) {
  const tabs = reactions.map(({ emoji, count }): Tab => ({ label: withOwnEmoji(group, emoji), count, has: (one) => one.emoji.includes(emoji) }));
  return <Responders group={group} seq={seq} tabs={tabs} right={({ emoji }) => withOwnEmoji(group, emoji.join(" "))} />;
}
