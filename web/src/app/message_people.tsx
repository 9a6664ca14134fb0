/** Who has read a message, voted in its poll, or reacted to it. */
import { useEffect, useState, type ReactNode } from "react";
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

/** Those who have reacted to a message or voted in it, page by page. `more` stands below them. */
function useReactors(group: Group, seq: number): { reactors: readonly Reactor[]; more: ReactNode } {
  const [shown, setShown] = useState<{ reactors: readonly Reactor[]; next: Uint8Array | undefined }>({ reactors: [], next: new Uint8Array() });
  const [status, setStatus] = useState<string | undefined>(t.loading);
  const load = async (page: Uint8Array): Promise<void> => {
    try {
      const { reactors, next } = await group.reactors(seq, { page });
      setShown({ reactors: [...shown.reactors, ...reactors], next });
      setStatus(undefined);
    } catch (error) {
      setStatus(reason(error));
    }
  };
  useEffect(() => void load(new Uint8Array()), []);
  const { reactors, next } = shown;
  const more = (
    <>
      {status !== undefined && <p className="quiet">{status}</p>}
      {next !== undefined && status !== t.loading && <button className="link-button" onClick={() => void load(next)}>{t.more}</button>}
    </>
  );
  return { reactors, more };
}

/** Who chose which option. */
export function Voters({ group, message: { seq, poll } }: { group: Group; message: Message }) {
  const nameOf = useNamesIn(group);
  const { reactors, more } = useReactors(group, seq);
  return (
    <>
      {poll?.options.map(({ text }, at) => {
        const voters = reactors.filter(({ choices }) => choices.includes(at));
        return voters.length > 0 && (
          <section key={at}>
            <h3 dir="auto">{text}</h3>
            <ul className="people">{voters.map(({ user }) => <Person key={user} id={user} name={nameOf(user)} />)}</ul>
          </section>
        );
      })}
      {more}
    </>
  );
}

export function Reactors({ group, seq }: { group: Group; seq: number }) {
  const nameOf = useNamesIn(group);
  const { reactors, more } = useReactors(group, seq);
  return (
    <>
      <ul className="people">
        {reactors.filter(({ emoji }) => emoji.length > 0).map(({ user, emoji }) => <Person key={user} id={user} name={nameOf(user)} right={withOwnEmoji(group, emoji.join(" "))} />)}
      </ul>
      {more}
    </>
  );
}
