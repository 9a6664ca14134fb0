/** The scrolling rows of a group or a thread. The list is virtualized: only the rows on screen are rendered. */
import { useVirtualizer } from "@tanstack/react-virtual";
import {
  type KeyboardEvent,
  type ReactNode,
  type RefObject,
  Suspense,
  useCallback,
  useMemo,
  useRef,
  useState,
} from "react";
import { KeyLine } from "../encryption/lazy_lines.tsx";
import { consume, hasFocus } from "../keys.ts";
import { useMe } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { day, isSameDay, t } from "../preferences.ts";
import { badge, type Group, type Message } from "../sdk.ts";
import { END_PX, useEnd } from "./end.ts";
import { EventsRow, NoticeRow } from "./events.tsx";
import { OutgoingRow, TentativeRow } from "./pending.tsx";
import { useResize } from "./resize.ts";
import { continues, type Row, sizeOf } from "./rows.ts";

/**
 * Number of frames until a scroll has settled: one draws the rows, the next has their real heights, and the third
 * confirms the position.
 */
const LANDING_FRAMES = 3;
const MARKED_MS = 2_000;
/**
 * New rows slide in if at most `ARRIVING_MOST` arrive at once, and only for `ARRIVING_MS`, so not again when the user
 * scrolls back to them.
 */
const ARRIVING_MOST = 5;
const ARRIVING_MS = 500;

export interface List {
  readonly rows: readonly Row[];
  readonly box: RefObject<HTMLDivElement | null>;
  readonly virtualizer: ReturnType<typeof useVirtualizer<HTMLDivElement, Element>>;
  readonly isAtEnd: boolean;
  /** The first and the last row on the screen. */
  readonly top: Row | undefined;
  readonly bottom: Row | undefined;
  /** Number of rows above the screen. Infinity while the list is hidden, so that it does not count as near the top. */
  readonly rowsAbove: number;
  /** The seq of the message to which a jump has just led. */
  readonly marked: number | undefined;
  readonly toEnd: () => void;
  /** Stops following the end, and scrolls the row with this index to the top. */
  readonly show: (at: number) => void;
  /** Scrolls row `at` to the middle, and briefly highlights the message `seq`. */
  readonly mark: (at: number, seq: number) => void;
  /** Resolves when a scroll has settled, however long that takes. Until then, `top` and `rowsAbove` can be outdated. */
  readonly landed: () => Promise<void>;
}

/**
 * Manages the scroll position. The list stays at its end while rows arrive, until the user scrolls up; with `isPast` (a
 * history window), it never does.
 */
export function useList(rows: readonly Row[], isPast = false): List {
  const box = useRef<HTMLDivElement>(null);
  const virtualizer = useVirtualizer({
    count: rows.length,
    getScrollElement: () => box.current,
    getItemKey: useCallback((at: number) => rows[at]?.key ?? at, [rows]),
    estimateSize: useCallback((at: number) => sizeOf(rows[at]), [rows]),
    overscan: 6,
    paddingStart: 12,
    paddingEnd: 8,
    anchorTo: "end",
    followOnAppend: !isPast,
    scrollEndThreshold: END_PX,
    directDomUpdates: true,
  });
  const { follows, toEnd: followEnd } = useEnd(box, rows, isPast);
  const keepInView = useResize(box, virtualizer, follows);
  const [marked, setMarked] = useState<number>();
  const moves = useMemo(() => {
    const scroll = (at: number, align: "start" | "center"): void => {
      follows.current = false;
      virtualizer.scrollToIndex(at, { align });
    };
    const mark = (at: number, seq: number): void => {
      scroll(at, "center");
      keepInView(at);
      setMarked(seq);
      // On a slow device, the row can take longer to appear than the mark lasts.
      void landed().then(() => setTimeout(() => setMarked((now) => (now === seq ? undefined : now)), MARKED_MS));
    };
    /**
     * The index of the top row, or "end" while the list follows its end, even as rows arrive. Undefined until the
     * visible rows are rendered.
     */
    const place = (): number | "end" | undefined => {
      const { range, options } = virtualizer;
      if (range === null || box.current === null) return "end";
      const isDrawn = (at: number): boolean => box.current?.querySelector(`[data-index="${at}"]`) !== null;
      if (!isDrawn(range.startIndex) || !isDrawn(range.endIndex)) return undefined;
      return follows.current && range.endIndex === options.count - 1 ? "end" : range.startIndex;
    };
    const landed = async (): Promise<void> => {
      let last: ReturnType<typeof place>;
      for (let frames = 0; frames < LANDING_FRAMES;) {
        await new Promise(requestAnimationFrame);
        const now = place();
        frames = now === undefined ? 0 : now === last ? frames + 1 : 1;
        last = now;
      }
    };
    const toEnd = (): void => {
      // Until a scroll to a row has settled, the virtualizer would return to that row.
      virtualizer.cancelScroll();
      followEnd();
    };
    return { show: (at: number) => scroll(at, "start"), mark, landed, toEnd };
  }, [follows, followEnd, virtualizer, keepInView]);
  virtualizer.getVirtualItems(); // this updates `range`
  const [top, bottom] = [rows[virtualizer.range?.startIndex ?? -1], rows[virtualizer.range?.endIndex ?? -1]];
  const isAtEnd = !isPast && (follows.current || virtualizer.isAtEnd(END_PX));
  const rowsAbove = rows.length === 0 ? 0 : (virtualizer.range?.startIndex ?? Infinity);
  return { rows, box, virtualizer, isAtEnd, top, bottom, rowsAbove, marked, ...moves };
}

/** Returns a function that says whether the row with a given key has just arrived at the end. */
function useArrivals(rows: readonly Row[]): (key: string) => boolean {
  const arrivals = useRef({ last: undefined as string | undefined, keys: [] as string[], until: 0 }).current;
  const last = rows.at(-1)?.key;
  if (last !== arrivals.last) {
    const keys = rows.slice(-ARRIVING_MOST - 1).map(({ key }) => key);
    const known = keys.indexOf(arrivals.last ?? "");
    Object.assign(arrivals, { last, keys: known < 0 ? [] : keys.slice(known + 1), until: Date.now() + ARRIVING_MS });
  }
  return (key) => arrivals.keys.includes(key) && Date.now() < arrivals.until;
}

interface RowListProps {
  group: Group;
  list: List;
  className: string;
  label: string;
  /** The first row is the oldest one. */
  isComplete: boolean;
  /** The key of the row below the line "New". */
  firstUnread: string | undefined;
  /** The number on the button that leads to the end. */
  unread: number;
  /** `onDown` replaces the action of the button that leads to the end, and `downLabel` its label. */
  onDown?: () => void;
  downLabel?: string | undefined;
  /** Rendered above the rows. */
  children?: ReactNode;
  message: (message: Message, isContinued: boolean) => ReactNode;
  quoted: (seq: number | undefined) => Message | undefined;
  /** Gives the composer the focus. */
  onWrite: () => void;
  /** Called when the user presses a date. */
  onDate?: ((time: number) => void) | undefined;
}

export function RowList(props: RowListProps) {
  const { group, list, isComplete, firstUnread, unread, quoted, onWrite, onDate, downLabel = t.jumpDown } = props;
  const { rows, box, virtualizer, isAtEnd, top } = list;
  const me = useMe();
  const hasArrived = useArrivals(rows);
  const keys = (event: KeyboardEvent): void => {
    const row = (event.target as HTMLElement).closest<HTMLElement>("[data-index]");
    if (event.target !== row?.lastElementChild && event.target !== box.current) return;
    if (event.key === "Escape") {
      onWrite();
      if (!hasFocus(event.target as Element)) consume(event); // there may be no composer
    }
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    const next = Number(row?.getAttribute("data-index") ?? rows.length) + step;
    if (next >= rows.length) onWrite();
    if (next < 0 || next >= rows.length) return;
    virtualizer.scrollToIndex(next);
    requestAnimationFrame(() =>
      box.current?.querySelector<HTMLElement>(`[data-index="${next}"] > :last-child`)?.focus({ preventScroll: true }),
    );
  };
  const content = (row: Row, isContinued: boolean): ReactNode => {
    const common = { group, isContinued };
    switch (row.kind) {
      case "message":
        return props.message(row.message, isContinued);
      case "events":
        return <EventsRow group={group} messages={row.messages} />;
      case "deleted":
        return (
          <div className="event" tabIndex={-1}>
            {t.recalledMany(row.count)}
          </div>
        );
      case "notice":
        return <NoticeRow group={group} notice={row.notice} />;
      case "keys":
        return <KeyLine group={group} change={row.change} />;
      case "tentative":
        return <TentativeRow {...common} entry={row.entry} />;
      case "outgoing":
        return (
          <OutgoingRow {...common} outgoing={row.outgoing} time={row.time} quoted={quoted(row.outgoing.replyTo)} />
        );
      case "line":
        return (
          <div className="thread-count" tabIndex={-1}>
            {row.text}
          </div>
        );
    }
  };
  const date = (time: number, tabIndex?: number): ReactNode =>
    onDate === undefined ? (
      <span>{day(time)}</span>
    ) : (
      <button type="button" tabIndex={tabIndex} title={t.jumpToDate} onClick={() => onDate(time)}>
        {day(time)}
      </button>
    );
  // The first row shows its day itself, and the newest messages of today need none.
  const isDateShown = top !== undefined && top !== rows[0] && !(isAtEnd && isSameDay(top.time, Date.now()));
  const dateClass = `floating-date${isDateShown ? " is-shown" : ""}${virtualizer.isScrolling ? "" : " is-resting"}`;
  return (
    <>
      {top !== undefined && <div className={dateClass}>{date(top.time)}</div>}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable with the keyboard */}
      <section ref={box} className={props.className} aria-label={props.label} tabIndex={0} onKeyDown={keys}>
        <Suspense>{props.children}</Suspense>
        <div className="timeline-rows" ref={virtualizer.containerRef}>
          {virtualizer.getVirtualItems().map(({ index, key }) => {
            const [previous, row] = [rows[index - 1], rows[index]];
            if (row === undefined) return null;
            const isNewDay = row.kind !== "line" && (previous ? !isSameDay(previous.time, row.time) : isComplete);
            const isFirstUnread = firstUnread === row.key;
            const className = hasArrived(row.key) ? "timeline-row is-arriving" : "timeline-row";
            return (
              <div key={key} ref={virtualizer.measureElement} data-index={index} className={className}>
                {isNewDay && <div className="day-divider">{date(row.time, -1)}</div>}
                {isFirstUnread && (
                  <div className="unread-divider">
                    <span>{t.newMessages}</span>
                  </div>
                )}
                {content(row, !isNewDay && !isFirstUnread && continues(row, previous, me))}
              </div>
            );
          })}
        </div>
      </section>
      {!isAtEnd && rows.length > 0 && (
        <button type="button" className="jump-down" onClick={props.onDown ?? list.toEnd} title={downLabel}>
          <Icon name="down" />
          <span className="unseen">{downLabel}</span>
          {unread > 0 && <span className="badge">{badge(unread)}</span>}
        </button>
      )}
    </>
  );
}

interface ToUnreadProps {
  count: number;
  isLoading?: boolean;
  onGo: () => void;
  onRead: () => void;
}

/** The bar above a list whose first unread message is above the screen. */
export function ToUnread({ count, isLoading = false, onGo, onRead }: ToUnreadProps) {
  return (
    <div className="above">
      <button type="button" className="above-text" disabled={isLoading} onClick={onGo}>
        <Icon name="up" size={18} />
        <strong>{isLoading ? t.loading : t.toFirstUnread(count)}</strong>
      </button>
      <IconButton icon="check" label={t.markRead} onClick={onRead} />
    </div>
  );
}

/** The outlines of messages that are still loading. */
export function Outlines() {
  return (
    <div className="outlines" role="status" aria-label={t.loading}>
      {[52, 34, 68, 44, 60].map((width) => (
        <div key={width}>
          <i className="skeleton" />
          <i className="skeleton" style={{ width: `${width}%` }} />
        </div>
      ))}
    </div>
  );
}
