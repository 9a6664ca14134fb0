/** Searches a moment after the user has stopped typing: the hits of this device come first, then those of the server. */
import { useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import type { SearchHit, SearchPage } from "../sdk.ts";

const WAIT_MS = 200;
const PAGE = 30;

export interface Found extends SearchPage {
  /** The server has not answered yet. */
  readonly isBusy: boolean;
  readonly error?: unknown;
}

const NOTHING: Found = { hits: [], next: undefined, incompleteRegions: [], isLocal: false, isBusy: false };
const BUSY: Found = { ...NOTHING, isBusy: true };

export const keyOf = ({ group, seq }: SearchHit): string => `${group} ${seq}`;

export function useFound(text: string, group?: string, onDevice = false): { found: Found; loadMore: () => void } {
  const { client } = useChat();
  useEvents(client, "state");
  const isOnline = client.state === "online";
  const [state, setState] = useState<{ text: string; found: Found }>();
  const isEmpty = text.trim() === "";
  useEffect(() => {
    if (isEmpty) return;
    const outdated = new AbortController();
    const show = (found: Found): void => {
      if (!outdated.signal.aborted) setState({ text, found });
    };
    const timer = setTimeout(() => {
      client.search(text, { group, onDevice, limit: PAGE, signal: outdated.signal, onLocal: (hits) => show({ ...BUSY, hits }) })
        .then((page) => show({ ...page, isBusy: false }), (error: unknown) => show({ ...NOTHING, error }));
    }, WAIT_MS);
    return () => {
      outdated.abort();
      clearTimeout(timer);
    };
  }, [client, text, group, onDevice, isEmpty, isOnline]);

  const found = isEmpty ? NOTHING : state?.text === text ? state.found : BUSY;
  const loadMore = (): void => {
    if (found.isBusy) return;
    const waiting = { text, found: { ...found, isBusy: true } };
    const show = (next: Found): void => setState((now) => (now === waiting ? { text, found: next } : now));
    setState(waiting);
    client.search(text, { group, limit: PAGE, page: found.next }).then((page) => {
      const known = new Set(found.hits.map(keyOf));
      const hits = [...found.hits, ...page.hits.filter((hit) => !known.has(keyOf(hit)))];
      show({ ...page, hits, incompleteRegions: [...new Set([...found.incompleteRegions, ...page.incompleteRegions])], isBusy: false });
    }, (error: unknown) => show({ ...found, error }));
  };
  return { found, loadMore };
}
