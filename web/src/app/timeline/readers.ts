/** Who has read the messages of this user, and whom they have reached. */
import { useEffect, useRef, useState } from "react";
import { useNames } from "../names.ts";
import type { Group } from "../sdk.ts";

/** In larger groups, the server does not tell how far each member has read. */
export const LISTED_MOST = 200;
/** Time between two questions for the readers of a message. */
const ASK_MS = 2_000;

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
  const isLarge = (group.memberCount ?? 0) > LISTED_MOST;
  const { hasReceipts } = useNames();
  const hadReceipts = useRef(hasReceipts);
  useEffect(() => {
    // The server has kept the cursors of others back.
    if (hasReceipts && !hadReceipts.current) group.refreshCursors().catch(() => {});
    hadReceipts.current = hasReceipts;
  }, [group, hasReceipts]);
  const isAsking = hasReceipts && isLarge;
  useEffect(() => {
    if (!isAsking) return;
    const ask = async (): Promise<void> => {
      if (document.hidden) return;
      try {
        setCounts((await group.receipts([seq])).readers);
      } catch {
        // The next question repeats it.
      }
    };
    void ask();
    const timer = setInterval(() => void ask(), ASK_MS);
    return () => clearInterval(timer);
  }, [group, seq, isAsking]);
  if (!hasReceipts || me === undefined) return 0;
  if (isLarge) return Math.max(0, (counts.get(seq) ?? 0) - 1); // the sender is one of them
  return receiversOf(group, seq, false).length;
}
