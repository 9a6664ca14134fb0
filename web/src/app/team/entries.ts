/** Reads the directory of the team page by page, a moment after the user has stopped typing. */
import { useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import { useRights } from "../rights.ts";
import { Directory, type DirectoryPage, type DirectoryQuery } from "../sdk_extras.ts";

const WAIT_MS = 200;
const PAGE = 100;

type Read<Entry> = (directory: Directory, query: DirectoryQuery) => Promise<DirectoryPage<Entry>>;

interface Entries<Entry> {
  /**
   * The results, which stay those of the previous search until the response arrives. Undefined before the first
   * response, and without a directory.
   */
  readonly found: DirectoryPage<Entry> | undefined;
  readonly error: Error | undefined;
  readonly loadMore: () => void;
}

function useEntries<Entry>(read: Read<Entry>, text: string): Entries<Entry> {
  const { client } = useChat();
  const { hasDirectory } = useRights();
  /** `before`: the pages that this search has so far. */
  const [asked, ask] = useState<{ search: string; before?: DirectoryPage<Entry> }>({ search: text.trim() });
  const [shown, show] = useState<{ search: string; found: DirectoryPage<Entry> }>();
  const wanted = text.trim();
  useEffect(() => {
    const timer = setTimeout(() => ask((now) => (now.search === wanted ? now : { search: wanted })), WAIT_MS);
    return () => clearTimeout(timer);
  }, [wanted]);
  const { value, error } = useLoaded(async () => {
    if (!hasDirectory) return undefined;
    const { search, before } = asked;
    const page = await read(new Directory(client), { search, page: before?.next, limit: PAGE });
    return { search, found: { ...page, entries: [...(before?.entries ?? []), ...page.entries] } };
  }, hasDirectory && asked);
  useEffect(() => void (value && show(value)), [value]);
  const loadMore = (): void => {
    if (shown?.search !== asked.search || shown.found.next === undefined || asked.before === shown.found) return;
    ask({ search: shown.search, before: shown.found });
  };
  return { found: hasDirectory ? shown?.found : undefined, error, loadMore };
}

export const useColleagues = (text: string) => useEntries((directory, query) => directory.people(query), text);
export const useOpenGroups = (text: string) => useEntries((directory, query) => directory.groups(query), text);
