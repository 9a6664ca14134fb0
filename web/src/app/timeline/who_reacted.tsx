/** The names of those who have reacted with one emoji. */
import { useEffect } from "react";
import { createPortal } from "react-dom";
import { useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { consume } from "../keys.ts";
import { isolated, useMe, useNamesIn } from "../names.ts";
import type { Anchor } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";
import type { Group, Reaction } from "../sdk.ts";

const NAMES_MOST = 10;
/** A page can have no member with this emoji. */
const PAGES_MOST = 3;
/** Half of the largest width, and the distance to the edge of the window. */
const HALF_PX = 128;

async function reactors(group: Group, seq: number, { emoji, count }: Reaction): Promise<string[]> {
  const users: string[] = [];
  let page: Uint8Array | undefined = new Uint8Array();
  for (let pages = 0; page !== undefined && pages < PAGES_MOST && users.length < Math.min(count, NAMES_MOST); pages++) {
    const answer: Awaited<ReturnType<Group["reactors"]>> = await group.reactors(seq, { emoji, page });
    users.push(...answer.reactors.map(({ user }) => user));
    page = answer.next;
  }
  return users;
}

export function WhoReacted({ id, group, seq, reaction, anchor, onClose }: {
  id: string; group: Group; seq: number; reaction: Reaction; anchor: Anchor; onClose: () => void;
}) {
  const { overlays } = useHost();
  const [me, nameOf] = [useMe(), useNamesIn(group)];
  const { count, own } = reaction;
  const { value: users, error } = useLoaded(() => reactors(group, seq, reaction), `${count} ${own}`);
  useEffect(() => {
    const close = (event: Event): void => {
      if (event instanceof KeyboardEvent) {
        if (event.key !== "Escape") return;
        consume(event);
      }
      onClose();
    };
    const ends = new AbortController();
    for (const name of ["pointerdown", "scroll", "keydown"]) addEventListener(name, close, { capture: true, signal: ends.signal });
    return () => ends.abort();
  }, []);
  const names = [...(own ? [t.you] : []), ...(users ?? []).filter((user) => user !== me).map((user) => isolated(nameOf(user)))].slice(0, NAMES_MOST);
  const more = count - names.length;
  if (more > 0) names.push(t.morePeople(more));
  const middle = (anchor.left + anchor.right) / 2;
  const side = middle < HALF_PX ? { left: anchor.left } : middle > innerWidth - HALF_PX ? { right: innerWidth - anchor.right } : { left: middle, translate: "-50%" };
  return createPortal(
    <div id={id} className="who-reacted" role="tooltip" style={{ ...side, bottom: innerHeight - anchor.top + 6 }}>
      {error !== undefined ? reason(error) : users === undefined ? "…" : new Intl.ListFormat(t.language).format(names)}
    </div>,
    overlays,
  );
}
