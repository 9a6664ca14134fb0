/** What the timeline says about keys: changes of the readers, and messages that are unreadable or doubtful. */
import { isolated, useMe, useNamesIn } from "../names.ts";
import { Icon } from "../parts/icon.tsx";
import type { Group, KeyChange, Signer, Unreadable } from "../sdk.ts";
import { helpsToAskAgain } from "./advice.ts";
import { words } from "./texts.ts";

export function KeyLine({ group, change: { kind, user } }: { group: Group; change: KeyChange }) {
  const name = isolated(useNamesIn(group)(user));
  const isOwn = useMe() === user;
  if (kind === "left") return null;
  return (
    <div className={kind === "intruder" ? "event key-line is-bad" : "event key-line"} tabIndex={-1}>
      <Icon name={kind === "intruder" ? "alert" : "lock"} size={14} />{" "}
      {isOwn ? words().ownChange[kind] : words().change[kind](name)}
    </div>
  );
}

export function UnreadableLine({ unreadable, isOwn }: { unreadable: Unreadable; isOwn: boolean }) {
  const advice = helpsToAskAgain(unreadable, isOwn) ? words().askAgain : "";
  return <p className="is-recalled is-unreadable">{words().unreadable[unreadable.reason] + advice}</p>;
}

/** The warning above a message whose signer is doubtful. */
export function Doubt({ signer }: { signer: Exclude<Signer, "current"> }) {
  const classes = { former: "doubt", non_reader: "doubt is-warning", unconfirmed: "doubt is-strong" };
  return (
    <p className={classes[signer]}>
      <Icon name="alert" size={14} /> {words().signer[signer]}
    </p>
  );
}
