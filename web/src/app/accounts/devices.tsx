/** The user's devices: those that are signed in to an account, and those that have the keys. */
import { useState } from "react";
import { useChat, useConversation } from "../chat.ts";
import { useEncryption } from "../encryption/hooks.ts";
import { keyProblem, ownWords } from "../encryption/own_texts.ts";
import { Button } from "../parts/button.tsx";
import { Confirm, Dialog } from "../parts/popover.tsx";
import { dayAndTime, t } from "../preferences.ts";
import { go } from "../route.ts";
import type { KeyDevice } from "../sdk.ts";
import { useSession } from "../session.ts";
import { useTitle } from "../title.ts";
import { call, Refusal } from "./api.ts";
import { type DeviceRow, deviceRows } from "./device_rows.ts";
import { ago, Item, readDevices, useList } from "./list.tsx";
import { words } from "./texts.ts";

/** Maximum number of listed conversations that still need new keys. */
const UNFINISHED_SHOWN = 5;

export function Devices({ onClose }: { onClose: () => void }) {
  const [w, k] = [words(), ownWords()];
  const hasSessions = useSession().account.profile !== undefined;
  const { client, keys: ownKeys } = useChat();
  const encryption = useEncryption();
  const isReady = encryption?.state === "ready";
  const { items, state, isBusy, change } = useList(async () => (hasSessions ? readDevices() : []), keyProblem);
  const rows = deviceRows(items, isReady ? encryption.devices : []);
  const [asked, setAsked] = useState<{ title: string; onConfirm: () => void }>();
  const endKeys = async (which: (device: KeyDevice) => boolean): Promise<void> => {
    if (ownKeys.isMissing) return;
    const notEnded = ({ message }: Error): never => {
      throw new Refusal("keys_not_ended", message);
    };
    const loaded = await client.encryption().catch(notEnded);
    if ((await loaded.refresh().catch(notEnded)) !== "ready") return;
    for (const { id } of loaded.devices.filter((device) => !device.isThis && which(device))) {
      // "unfinished" is no failure: the SDK keeps working on the remaining conversations, and the dialog lists them.
      await loaded.endDevice(id).catch((error: Error) => error.name === "unfinished" || Promise.reject(error));
    }
  };
  // Ends the session before the keys. If removing the keys then fails, the device stays in the list.
  const end = ({ session, keys }: DeviceRow): void =>
    change(async () => {
      if (session !== undefined) await call("sign-in/sessions/end", { id: session.id });
      await endKeys(
        (one) => one.id === keys?.id || (session !== undefined && one.session === BigInt(`0x${session.id}`)),
      );
    });
  const endOthers = (): void =>
    change(async () => {
      if (hasSessions) await call("sign-in/sessions/end", { others: true });
      await endKeys(() => true);
    });
  const titleOf = ({ name, number }: DeviceRow): string => w.deviceName(name) + (number ? ` (${number})` : "");
  const below = ({ isThis, session, keys }: DeviceRow): string => {
    const use = isThis ? w.hereNow : session && w.used(ago(session.usedAt));
    const held = keys && (use === undefined && items.length > 0 ? k.withoutSession : k.hasKeys);
    return [keys?.isNew && k.isNew, use, session && w.signedInAt(dayAndTime(session.createdAt)), held]
      .filter(Boolean)
      .join(" · ");
  };
  const keyState = encryption?.state ?? "loading";
  const lacksKeys = ownKeys.isMissing
    ? client.conversations.withheld > 0
    : !["ready", "none", "loading"].includes(keyState);
  const unfinished = isReady ? encryption.unfinished : [];
  return (
    <Dialog title={w.devices} onClose={onClose}>
      <p className="quiet">{hasSessions ? `${w.devicesHelp} ${isReady ? k.keysHelp : ""}` : k.keysOnlyHelp}</p>
      {lacksKeys && <p className="notice">{k.cannotEndKeys}</p>}
      {!ownKeys.isMissing && keyState === "loading" && <p className="notice">{k.keysNotLoaded}</p>}
      <ul className="account-list">
        {rows.map((row) => (
          <Item key={row.key} icon="device" title={titleOf(row)} below={below(row)}>
            {!row.isThis && (
              <Button
                label={w.end}
                look="quiet"
                aria-label={`${w.end}: ${titleOf(row)}`}
                aria-disabled={isBusy}
                onClick={() => setAsked({ title: `${w.end}: ${titleOf(row)}`, onConfirm: () => end(row) })}
              />
            )}
          </Item>
        ))}
      </ul>
      {state}
      {unfinished.length > 0 && (
        <div className="notice key-unfinished" role="status">
          <p>{k.unfinished(unfinished.length)}</p>
          {unfinished.slice(0, UNFINISHED_SHOWN).map((group) => (
            <Unfinished key={group} group={group} onOpen={onClose} />
          ))}
        </div>
      )}
      {rows.length > 2 && (
        <Button
          label={w.endOthers}
          look="risky"
          aria-disabled={isBusy}
          onClick={() => setAsked({ title: w.endOthers, onConfirm: endOthers })}
        />
      )}
      {asked && <Confirm {...asked} help={w.endWarning} action={w.end} onClose={() => setAsked(undefined)} />}
    </Dialog>
  );
}

/** A link to a conversation that still needs new keys. The conversation itself explains what it waits for. */
function Unfinished({ group, onOpen }: { group: string; onOpen: () => void }) {
  const title = useTitle(useConversation(group));
  const open = (): void => {
    onOpen();
    go({ group });
  };
  return <Button label={title || t.noName} look="link" dir="auto" onClick={open} />;
}
