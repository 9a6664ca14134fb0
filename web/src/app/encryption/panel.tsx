/** What encryption means for a conversation, and who can read it. */
import { type ReactNode, useState } from "react";
import { useHost } from "../host.ts";
import { useMe, useNamesIn } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { copy } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { type Group, isDirect } from "../sdk.ts";
import { LetIn, Restart, useMayRestart } from "./actions.tsx";
import { useConversationKeys, useEncryption } from "./hooks.ts";
import { AskForKeys } from "./newcomers.tsx";
import { SafetyDialog } from "./safety.tsx";
import { words } from "./texts.ts";

/** The summary of encryption in a conversation's info panel. */
export function EncryptionSummary({ group }: { group: Group }) {
  const { go } = useHost();
  const w = words();
  return (
    <button type="button" className="encryption-summary" onClick={() => go({ group: group.id, panel: "encryption" })}>
      <Icon name="lock" />
      <span className="two-lines">
        <strong>{t.encrypted}</strong>
        <small>{w.summary}</small>
        <small className="link-button">{w.details}</small>
      </span>
      <Icon name="next" size={16} />
    </button>
  );
}

export function EncryptionPanel({ group }: { group: Group }) {
  const w = words();
  const encryption = useEncryption();
  const status = useConversationKeys(group);
  const me = useMe();
  const nameOf = useNamesIn(group);
  const mayRestart = useMayRestart(group);
  const [checked, setChecked] = useState<string>();
  const people = (users: readonly string[], action: (user: string) => ReactNode) => (
    <ul className="account-list">
      {users
        .slice()
        .sort((a, b) => nameOf(a).localeCompare(nameOf(b)))
        .map((user) => (
          <li key={user}>
            <Avatar id={user} name={nameOf(user)} size={36} />
            <span className="grow">
              <bdi>{nameOf(user)}</bdi>
              {user === me && <span className="quiet"> · {t.you}</span>}
            </span>
            {user !== me && action(user)}
          </li>
        ))}
    </ul>
  );
  const safetyButton = (user: string) => (
    <button
      type="button"
      className={status?.unconfirmed.includes(user) ? "button" : "button is-quiet"}
      aria-label={`${w.safetyNumber}: ${nameOf(user)}`}
      onClick={() => setChecked(user)}
    >
      {w.safetyNumber}
    </button>
  );
  const events = encryption?.keyEvents.filter((event) => (event.group ?? group.id) === group.id) ?? [];
  const copyEvents = (): Promise<void> =>
    copy(events.map(({ time, what }) => `${new Date(time).toISOString()} ${what}`).join("\n"));
  const reads = status !== undefined && status.access !== "no_keys" && status.access !== "waiting";
  const absent = status?.chosen.filter((user) => !status.waiting.includes(user)) ?? [];
  return (
    <div className="encryption-panel">
      <p>{w.summary}</p>
      {encryption !== undefined && reads && status.waiting.length > 0 && (
        <section>
          <h3>{w.waitingPeople}</h3>
          <small className="quiet">{w.waitingHelp}</small>
          {people(status.waiting, (user) =>
            status.chosen.includes(user) ? (
              <AskForKeys user={user} />
            ) : (
              <LetIn encryption={encryption} group={group} user={user} isShort />
            ),
          )}
        </section>
      )}
      {absent.length > 0 && (
        <section>
          <h3>{w.chosenPeople}</h3>
          <small className="quiet">{w.chosenHelp}</small>
          {people(absent, () => null)}
        </section>
      )}
      <section>
        <h3>{w.readers}</h3>
        {reads ? (
          people([...new Set([...status.readers, ...status.unconfirmed])], safetyButton)
        ) : (
          <small className="quiet">{w.readersUnknown}</small>
        )}
      </section>
      <small className="quiet">{w.lacks}</small>
      <small className="quiet">{w.serverSees}</small>
      {encryption?.state === "ready" && (mayRestart || status?.access !== "ready") && (
        <section>
          <Restart encryption={encryption} group={group} className="link-button optional" />
          <small className="quiet">{isDirect(group.id) ? w.restartChatHelp : w.restartHelp}</small>
        </section>
      )}
      {events.length > 0 && <Button label={w.copyEvents} look="optionalLink" onClick={copyEvents} />}
      {checked !== undefined && <SafetyDialog group={group} user={checked} onClose={() => setChecked(undefined)} />}
    </div>
  );
}
