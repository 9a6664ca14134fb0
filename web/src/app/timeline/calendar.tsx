/** The date picker that jumps to the first message of a day. */
import { useState } from "react";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/popover.tsx";
import { Problem } from "../parts/work.tsx";
import { reason, t } from "../preferences.ts";
import type { Group, Message } from "../sdk.ts";
import { isInTimeline } from "./rows.ts";
import { words } from "./texts.ts";

/** Number of entries after a day's first entry that are searched for a message. */
const SEARCHED_ENTRIES = 49;

const daysAgo = (days: number): number =>
  new Date(new Date().setHours(0, 0, 0, 0)).setDate(new Date().getDate() - days);

/** The value of a date field, in the user's time zone. */
const fieldValue = (time: number): string =>
  new Date(time - new Date(time).getTimezoneOffset() * 60_000).toISOString().slice(0, 10);

/** The seq of the first message at or after a time, or else of the newest one. */
async function firstSince(group: Group, time: number): Promise<number | undefined> {
  const { messages } = group.view;
  const isWanted = (message: Message): boolean => message.time >= time && isInTimeline(message);
  if (group.complete || (messages[0]?.time ?? time) < time) {
    return (messages.find(isWanted) ?? messages.findLast(isInTimeline))?.seq;
  }
  // The entry may be an edit or a reply, which has no row.
  const seq = await group.seqAt(time);
  return seq && ((await group.around(seq + SEARCHED_ENTRIES, SEARCHED_ENTRIES)).find(isWanted)?.seq ?? seq);
}

export function Calendar({
  group,
  time,
  onFound,
  onClose,
}: {
  group: Group;
  time: number;
  onFound: (seq: number) => void;
  onClose: () => void;
}) {
  const [value, setValue] = useState(fieldValue(time));
  const [problem, setProblem] = useState<string>();
  // Not with `useWork`, which would ignore a second choice while the first one waits for the server.
  const find = async (since: number): Promise<void> => {
    try {
      const seq = await firstSince(group, since);
      if (seq === undefined) return setProblem(t.nothingFound);
      onClose();
      onFound(seq);
    } catch (error) {
      setProblem(reason(error));
    }
  };
  const choices = [
    [t.yesterday, daysAgo(1)],
    [words().lastWeek, daysAgo(7)],
    [words().lastMonth, daysAgo(30)],
    [words().beginning, 0],
  ] as const;
  return (
    <Dialog title={t.jumpToDate} onClose={onClose} focusField={false}>
      <div className="date-choices">
        {choices.map(([text, since]) => (
          <Button key={text} label={text} look="quiet" onClick={() => void find(since)} />
        ))}
      </div>
      <form
        className="date-form"
        onSubmit={(event) => {
          event.preventDefault();
          const since = new Date(`${value}T00:00`).getTime();
          if (Number.isFinite(since)) void find(since);
        }}
      >
        <input
          className="field"
          type="date"
          required
          aria-label={words().date}
          value={value}
          max={fieldValue(Date.now())}
          onChange={(event) => setValue(event.target.value)}
        />
        <button type="submit" className="button">
          {words().go}
        </button>
      </form>
      <Problem text={problem} />
    </Dialog>
  );
}
