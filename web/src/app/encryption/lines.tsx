/** What the timeline says about keys: changes of the readers, and messages that are unreadable or doubtful. */
import { isolated, useMe, useNamesIn } from "../names.ts";
import { Icon } from "../parts/icon.tsx";
import { type Group, isDirect, type KeyChange, type Message, type Unreadable } from "../sdk.ts";
import { useConversationKeys } from "./hooks.ts";
import { isFromOutsider } from "./readers.ts";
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

export function UnreadableLine({ unreadable }: { unreadable: Unreadable }) {
  return <p className="is-recalled is-unreadable">{words().unreadable[unreadable.reason]}</p>;
}

/** Stands above a message that may not be what it seems. */
export function Doubt({ group, message }: { group: Group; message: Pick<Message, "sender" | "seq" | "signer"> }) {
  const status = useConversationKeys(group);
  const { signer } = message;
  const isOutsider = status !== undefined && !isDirect(group.id) && isFromOutsider(status, message);
  const text = signer !== undefined && signer !== "current" ? words().signer[signer] : isOutsider && words().noReader;
  return (
    text && (
      <p className={signer === "unconfirmed" ? "doubt is-strong" : "doubt"}>
        <Icon name="alert" size={14} /> {text}
      </p>
    )
  );
}
