/** The replies of a thread: those of the view, and the older ones from the server. */
import { useEffect, useMemo, useState } from "react";
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import type { Group, Message } from "../sdk.ts";

const PAGE = 100;
/** Maximum number of replies that are loaded in one go to reach a given reply. Pages from the archive can be short. */
const REPLIES_MOST = 5_000;
const RETRY_MS = 3_000;

interface Fetched {
  readonly messages: readonly Message[];
  /** The thread has earlier replies. */
  readonly hasMore: boolean;
  /** The `from` for which they were fetched. */
  readonly from: number;
  readonly version: number;
}

export interface Replies {
  /** Oldest first, without recalled ones. */
  readonly replies: readonly Message[];
  /** `replies` begins with the first reply. */
  readonly isComplete: boolean;
  /** More replies are being loaded. */
  readonly isLoading: boolean;
  /** Whether `replies` has all from this seq on. */
  readonly reaches: (seq: number) => boolean;
}

/**
 * A counter that grows whenever the fetched replies become outdated. The group's view cannot apply changes to replies
 * that it does not hold.
 */
function useVersion(group: Group, fetched: readonly Message[] | undefined): number {
  const [version, setVersion] = useState(0);
  useEffect(() => {
    const outdate = (): void => setVersion((now) => now + 1);
    const isFetched = (seq: number): boolean =>
      seq < (group.entries[0]?.seq ?? Infinity) && fetched?.some((one) => one.seq === seq) === true;
    const ends = [
      group.on("entries", (entries) => entries.some(({ header }) => isFetched(Number(header.target))) && outdate()),
      group.view.on(
        "change",
        (changes) => changes.some(({ kind }) => ["hidden", "expired", "restarted"].includes(kind)) && outdate(),
      ),
    ];
    return () => {
      for (const end of ends) end();
    };
  }, [group, fetched]);
  return version;
}

/** Loads the latest replies, and all from the seq `from` on. */
export function useReplies(group: Group, root: number, from: number): Replies {
  const { client } = useChat();
  useEvents(client, "state");
  useEvents(group.view, "change");
  const { messages } = group.view;
  const [fetched, setFetched] = useState<Fetched>();
  const [hasFailed, setFailed] = useState(false);
  const version = useVersion(group, fetched?.messages);
  const isInView = group.complete || (group.entries[0]?.seq ?? Infinity) <= root;
  const isCurrent = fetched?.version === version;
  const isEnough = isInView || (isCurrent && (!fetched.hasMore || fetched.from <= from));
  const isLoading = !isEnough && !hasFailed && client.state === "online";

  useEffect(() => {
    if (!isLoading) return;
    let isWanted = true;
    const known = isCurrent ? fetched.messages : [];
    let [messages, hasMore] = [known, true];
    const load = async (): Promise<Fetched> => {
      // Outdated replies are fetched again as far back as the user has scrolled.
      const start = Math.min(from, fetched?.messages[0]?.seq ?? Infinity);
      while (isWanted && hasMore && messages.length - known.length < REPLIES_MOST) {
        const before = messages[0]?.seq;
        const page = await group.thread(root, { limit: PAGE, ...(before && { before }) });
        [messages, hasMore] = [[...page.messages, ...messages], page.more && page.messages.length > 0];
        if ((messages[0]?.seq ?? 0) <= start) break;
      }
      return { messages, hasMore, from: Math.min(from, messages[0]?.seq ?? 0), version };
    };
    load().then(
      (loaded) => isWanted && setFetched(loaded),
      () => {
        if (!isWanted) return;
        setFailed(true);
        // Shows the newer pages that did load. The next attempt continues with the older ones.
        if (messages !== known) setFetched({ messages, hasMore, from: messages[0]?.seq ?? Infinity, version });
      },
    );
    return () => {
      isWanted = false;
    };
  }, [group, root, from, version, fetched, isCurrent, isLoading]);
  useEffect(() => {
    const timer = hasFailed ? setTimeout(() => setFailed(false), RETRY_MS) : undefined;
    return () => clearTimeout(timer);
  }, [hasFailed]);

  const replies = useMemo(() => {
    const first = isInView ? 0 : (group.entries[0]?.seq ?? Infinity);
    const older = fetched?.messages.filter(({ seq }) => seq < first) ?? [];
    return [...older, ...messages.filter(({ thread, recalled }) => thread === root && !recalled)];
  }, [group, root, messages, fetched, isInView]);
  const isComplete = isInView || fetched?.hasMore === false;
  const start = Math.min((group.entries[0]?.seq ?? Infinity) - 1, fetched?.from ?? Infinity);
  return { replies, isComplete, isLoading, reaches: (seq) => isComplete || start <= seq };
}
