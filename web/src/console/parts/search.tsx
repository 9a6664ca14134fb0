/** Search boxes, and lists that the node gives page by page. */
import { useEffect, useState, type ReactNode } from "react";
import type { Unreached } from "../answers.ts";
import { useAnswer } from "../api.ts";
import { withQuery } from "../route.ts";
import { t } from "../texts/common.ts";
import { Button } from "./controls.tsx";
import { Icon } from "./icon.tsx";
import { Loaded, NotReached } from "./page.tsx";

const TYPING_PAUSE_MS = 250;

export function SearchBox({ label, search, onSearch }: { label: string; search: string; onSearch: (search: string) => void }) {
  const [written, setWritten] = useState(search);
  useEffect(() => setWritten((before) => (before.trim() === search ? before : search)), [search]);
  useEffect(() => {
    if (written.trim() === search) return;
    const timer = setTimeout(() => onSearch(written.trim()), TYPING_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [written]);
  return (
    <label className="search">
      <Icon name="search" />
      <input type="search" aria-label={label} placeholder={label} maxLength={100} autoCapitalize="none" spellCheck={false} value={written} onChange={(event) => setWritten(event.target.value)} />
    </label>
  );
}

/** What the pages of all lists have in common. */
interface Paged { next: string | null; unreached?: Unreached }

interface PagesProps<T> {
  route: string;
  query?: Readonly<Record<string, string | number | undefined>>;
  isLive?: boolean;
  children: (page: T) => ReactNode;
}

function Turning<T extends Paged>({ route, query, isLive = false, children }: PagesProps<T>) {
  const [earlier, setEarlier] = useState<readonly string[]>([]);
  const answer = useAnswer<T>(withQuery(route, { ...query, page: earlier.at(-1) }), isLive);
  const next = answer.value?.next;
  return (
    <>
      <Loaded answer={answer}>{(page) => <><NotReached answer={page} />{children(page)}</>}</Loaded>
      {(earlier.length > 0 || Boolean(next)) && (
        <div className="row is-end">
          <Button isBusy={earlier.length === 0} onClick={() => setEarlier(earlier.slice(0, -1))}>{t.previousPage}</Button>
          <Button isBusy={!next} onClick={() => next && setEarlier([...earlier, next])}>{t.nextPage}</Button>
        </div>
      )}
    </>
  );
}

/** Shows one page at a time. Another query begins at the first page again. */
export const Pages = <T extends Paged>(props: PagesProps<T>) => <Turning key={withQuery(props.route, props.query ?? {})} {...props} />;
