/** A message with those before and after it, if it is too far back for the timeline. */
import { Fragment, useEffect, useRef, useState } from "react";
import { useRevision } from "../group/messages.ts";
import { useLoaded } from "../hooks.ts";
import { day, isSameDay, reason, t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { MessageRow } from "../timeline/message.tsx";
import { words } from "./texts.ts";

/** Entries on each side of the middle. */
const REACH = 25;
const WRITTEN = ["message", "action", "notice"];

export function Around({ group, seq }: { group: Group; seq: number }) {
  const [middle, setMiddle] = useState(seq);
  const { value, error } = useLoaded(() => group.around(middle, REACH), useRevision(group, Array.from({ length: 2 * REACH + 1 }, (_, at) => middle - REACH + at)));
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    (box.current?.querySelector(".is-marked") ?? box.current?.querySelector(".message"))?.scrollIntoView({ block: "center" });
  }, [value?.[0]?.seq]);
  if (value === undefined) return <p className="panel-help" role="status">{error === undefined ? t.loading : t.somethingFailed(reason(error))}</p>;
  const messages = value.filter(({ kind }) => WRITTEN.includes(kind));
  const step = 2 * REACH;
  return (
    <div ref={box} className="thread around">
      {middle > REACH + 1 && value.length > 0 && <button className="link-button" onClick={() => setMiddle(middle - step)}>{words().earlier}</button>}
      {messages.length === 0 && <p className="panel-help">{t.nothingFound}</p>}
      {messages.map((message, at) => (
        <Fragment key={message.seq}>
          {!isSameDay(messages[at - 1]?.time ?? 0, message.time) && <div className="day-divider"><span>{day(message.time)}</span></div>}
          <MessageRow group={group} message={message} isContinued={false} isMarked={message.seq === seq} quoted={undefined} />
        </Fragment>
      ))}
      {middle + REACH < group.head.seq && <button className="link-button" onClick={() => setMiddle(middle + step)}>{words().later}</button>}
    </div>
  );
}
