/** A poll in a message: its options with their votes. A click on an option votes, and another one takes the vote back. */
import { useEffect, useState } from "react";
import { Icon } from "../parts/icon.tsx";
import { anchorOf, tell } from "../parts/popover.tsx";
import { clock, day, isSameDay, reason, t } from "../preferences.ts";
import { Code, FolkmootError, type Group, type Message, type Poll } from "../sdk.ts";
import { useActions } from "../timeline/actions.ts";

/** The longest time of a browser's timer. */
const TIMER_MOST = 2 ** 31 - 1;

const when = (time: number): string => (isSameDay(time, Date.now()) ? clock(time) : `${day(time)}, ${clock(time)}`);

/** Whether nobody can vote anymore. Changes when the time of the poll has come. */
function useOver({ closed, closesAt }: Poll): boolean {
  const [now, setNow] = useState(Date.now);
  const left = closesAt === undefined ? 0 : closesAt - now;
  useEffect(() => {
    if (left <= 0) return;
    const timer = setTimeout(() => setNow(Date.now()), Math.min(left, TIMER_MOST));
    return () => clearTimeout(timer);
  }, [left]);
  return closed || (closesAt !== undefined && left <= 0);
}

/** Without a message, the poll is not in the log yet. */
export function PollCard({ group, poll, message }: { group: Group; poll: Poll; message?: Message }) {
  const actions = useActions();
  const isOver = useOver(poll);
  const own = poll.options.flatMap(({ own }, at) => (own ? [at] : []));
  const most = Math.max(1, poll.voters);

  const choose = (at: number): void => {
    if (message === undefined) return;
    const others = poll.several ? own.filter((one) => one !== at) : [];
    const choices = own.includes(at) ? others : [...others, at];
    group.vote(message.seq, choices).catch((error: unknown) => {
      const isLate = error instanceof FolkmootError && error.code === Code.Forbidden && group.knownSettings?.frozen !== true;
      tell(isLate ? t.pollClosed : t.somethingFailed(reason(error)));
    });
  };
  const rules = [poll.several ? t.chooseSeveral : t.chooseOne, poll.anonymous && t.anonymousPoll];
  return (
    <section className="poll" aria-label={`${t.poll}: ${poll.question}`}>
      <p className="poll-question" dir="auto">{poll.question}</p>
      <p className="poll-rules">{(isOver ? [t.pollClosed, ...rules.slice(1)] : rules).filter(Boolean).join(" · ")}</p>
      {poll.options.map(({ text, votes }, at) => {
        const isOwn = own.includes(at);
        return (
          <button
            key={at} className={isOwn ? "poll-option is-own" : "poll-option"} disabled={isOver || message === undefined || group.watching}
            aria-pressed={isOwn} onClick={() => choose(at)}
          >
            <span className="poll-bar" style={{ width: `${Math.min(100, (votes / most) * 100)}%` }} />
            <span className="poll-text" dir="auto">{text}</span>
            {isOwn && <Icon name="check" size={16} />}
            <span className="poll-votes" aria-hidden="true">{votes.toLocaleString()}</span>
            <span className="unseen">{t.votes(votes)}</span>
          </button>
        );
      })}
      <p className="poll-foot">
        {message !== undefined && poll.voters > 0 && !poll.anonymous && !group.watching
          ? <button className="link-button" onClick={(event) => actions.openVoters(message, anchorOf(event.currentTarget))}>{t.voted(poll.voters)}</button>
          : t.voted(poll.voters)}
        {!isOver && poll.closesAt !== undefined && <span> · {t.closesAt(when(poll.closesAt))}</span>}
      </p>
    </section>
  );
}
