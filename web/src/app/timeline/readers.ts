/** Who has read the messages of this user, and whom they have reached. */
import { useEffect, useRef, useState } from "react";
import { useChat } from "../chat.ts";
import { isLarge } from "../group/size.ts";
import { useLooking } from "../hooks.ts";
import { useNames } from "../names.ts";
import type { Group } from "../sdk.ts";

/** A large group has no cursors. The pause between two questions for its readers doubles, and they end at the longest. */
const FIRST_PAUSE_MS = 2_000;
const LONGEST_PAUSE_MS = 600_000;

/** The other members who have read a message, or with `orReached` also those whose devices have it. */
export function receiversOf(group: Group, seq: number, orReached: boolean): string[] {
  const users = new Set([...group.cursors.keys(), ...(orReached ? group.delivered.keys() : [])]);
  return [...users].filter((user) => {
    const member = group.members.get(user);
    const furthest = Math.max(group.cursors.get(user)?.seq ?? 0, orReached ? group.delivered.get(user) ?? 0 : 0);
    // The cursor of a new member begins behind the messages from before.
    return user !== group.me && member !== undefined && (member.joined ?? 0) < seq && furthest >= seq;
  });
}

/** Returns the number of readers of a message of this user. */
export function useReaders(group: Group, me: string | undefined, seq: number): number {
  const [counts, setCounts] = useState<ReadonlyMap<number, number>>(new Map());
  const { hasReceipts } = useNames();
  const hadReceipts = useRef(hasReceipts);
  useEffect(() => {
    // The server has kept the cursors of others back.
    if (hasReceipts && !hadReceipts.current && !isLarge(group)) group.refreshCursors().catch(() => {});
    hadReceipts.current = hasReceipts;
  }, [group, hasReceipts]);
  const isAsking = useLooking(useChat().client) && hasReceipts && isLarge(group);
  useEffect(() => {
    if (!isAsking) return;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const ask = (pause: number): void => {
      group.receipts([seq]).then(({ readers }) => setCounts(readers), () => {}); // the next question repeats it
      if (pause <= LONGEST_PAUSE_MS) timer = setTimeout(() => ask(2 * pause), pause);
    };
    ask(FIRST_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [group, seq, isAsking]);
  if (!hasReceipts || me === undefined) return 0;
  if (isLarge(group)) return Math.max(0, (counts.get(seq) ?? 0) - 1); // the sender is one of them
  return receiversOf(group, seq, false).length;
}
