/** Everybody in a call, and what admins can do with them. */
import { useState } from "react";
import type { Call } from "../../../../client-sdk/web/src/calls/call.ts";
import type { CallPerson } from "../../../../client-sdk/web/src/calls/types.ts";
import { useRole } from "../group/live.ts";
import { isolated, useMe, useNamesIn } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Button, IconButton } from "../parts/button.tsx";
import { Confirm, Dialog } from "../parts/popover.tsx";
import type { Group } from "../sdk.ts";
import { CallButton, CallIcon } from "./icon.tsx";
import { words } from "./texts.ts";

export function People({ group, call, onClose }: { group: Group; call: Call; onClose: () => void }) {
  const w = words();
  const me = useMe();
  const role = useRole(group);
  const names = useNamesIn(group);
  const nameOf = ({ user, name }: CallPerson): string => isolated(names(user, name));
  const [asks, setAsks] = useState<CallPerson | "end">();
  const back = (): void => setAsks(undefined);
  if (asks === "end")
    return <Confirm title={w.endSure} action={w.endForAll} onClose={back} onConfirm={() => call.endForAll()} />;
  if (asks !== undefined) {
    const title = w.removeSure(nameOf(asks));
    return (
      <Confirm
        title={title}
        help={w.removeHelp}
        action={w.remove}
        onClose={back}
        onConfirm={() => call.remove(asks.seat)}
      />
    );
  }
  const rules = call.isAdmin && call.state === "connected";
  const isBelow = ({ user }: CallPerson): boolean =>
    rules && user !== me && (group.members.get(user)?.role ?? 0) < role;
  const people = [...call.people].sort((a, b) => Number(b.hand) - Number(a.hand));
  return (
    <Dialog title={w.people(call.seats)} onClose={onClose}>
      <ul className="call-people">
        {people.map((person) => (
          <li key={person.seat} className="person">
            <Avatar id={person.user} name={nameOf(person)} size={36} />
            <span className="grow">{person.user === me ? w.you(nameOf(person)) : nameOf(person)}</span>
            {person.reconnecting && <small className="quiet">{w.connecting}</small>}
            {person.hand && (
              <span className="call-state" role="img" aria-label={w.hasHand}>
                <CallIcon name="hand" />
              </span>
            )}
            {!person.microphone && (
              <span className="call-state" role="img" aria-label={w.isMuted}>
                <CallIcon name="microphoneOff" />
              </span>
            )}
            {isBelow(person) && person.microphone && (
              <CallButton
                icon="microphone"
                label={w.muteOther(nameOf(person))}
                onClick={() => call.mute(person.seat)}
              />
            )}
            {isBelow(person) && (
              <IconButton icon="leave" label={w.removeOther(nameOf(person))} onClick={() => setAsks(person)} />
            )}
          </li>
        ))}
      </ul>
      {call.seats > people.length && <p className="quiet">{w.more(call.seats - people.length)}</p>}
      {rules && (
        <div className="dialog-buttons">
          <Button label={w.endForAll} look="danger" onClick={() => setAsks("end")} />
        </div>
      )}
    </Dialog>
  );
}
