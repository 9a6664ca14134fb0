/**
 * Notices above the list of conversations about what the user must know or do about their keys. Also handles the links
 * of new devices.
 */
import { type ReactNode, Suspense, useEffect, useRef, useState } from "react";
import { read, write } from "../account.ts";
import { words as accountWords } from "../accounts/texts.ts";
import { isQuiet } from "../alerts/quiet_time.ts";
import { useChat, useConversations } from "../chat.ts";
import { useEvents, useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { isolated } from "../names.ts";
import { showNotification } from "../notifications.ts";
import { attempt } from "../parts/attempt.ts";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { lazyPart } from "../parts/lazy.ts";
import { preferencesNow, t } from "../preferences.ts";
import { type Conversation, type Encryption, isDirect, isEncrypted } from "../sdk.ts";
import { LIST } from "../trail.ts";
import { linkInAddress } from "./device_link.ts";
import { useEncryption } from "./hooks.ts";
import { withCounts } from "./name_counts.ts";
import { ownWords, whyMissing } from "./own_texts.ts";
import { words } from "./texts.ts";

const ApproveLink = lazyPart(() => import("./add_device.tsx"), "ApproveLink");
const Devices = lazyPart(() => import("../accounts/devices.tsx"), "Devices");

/**
 * Delay before the notice about conversations that still need new keys, because every new conversation briefly does.
 */
const UNFINISHED_MS = 3_000;
/**
 * Delay before the notice about waiting members, because whoever adds a member normally lets them in within this time.
 */
const WAITING_MS = 3_000;

function Notice({ text, actions = [] }: { text: string; actions?: [string, (() => void) | undefined][] }) {
  return (
    <div className="key-notice">
      <Icon name="lock" size={18} />
      <div>
        <p role="status">{text}</p>
        {actions.map(([label, run]) => (
          <Button key={label} label={label} look="link" onClick={run} />
        ))}
      </div>
    </div>
  );
}

/**
 * Returns the link of a new device with which the page was opened, and a function that clears it. Removes the link from
 * the URL at once.
 */
function useLinkInAddress(): [string | undefined, () => void] {
  const [link, setLink] = useState<string>();
  useEffect(() => {
    const take = (): void => {
      const found = linkInAddress(location.hash);
      if (found === undefined) return;
      history.replaceState(history.state, "", LIST);
      setLink(found);
    };
    take();
    addEventListener("hashchange", take);
    return () => removeEventListener("hashchange", take);
  }, []);
  return [link, () => setLink(undefined)];
}

/** Whether `isTrue` has held for `ms` without a break. */
function useTrueFor(isTrue: boolean, ms: number): boolean {
  const [lasts, setLasts] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setLasts(isTrue), isTrue ? ms : 0);
    return () => clearTimeout(timer);
  }, [isTrue, ms]);
  return isTrue && lasts;
}

function useMissingKeysNotice(encryption: Encryption | undefined): ReactNode {
  const { me } = useChat();
  const { openKeys } = useHost();
  const isNeeded = useConversations().some(({ group }) => isEncrypted(group));
  const key = `closed keys of ${me}`;
  const [isClosed, setClosed] = useState(false);
  if (encryption === undefined || encryption.state === "loading" || encryption.state === "ready") return null;
  const { state, mode } = encryption;
  const text = ownWords().notice[state];
  const open: [string, typeof openKeys] = [state === "none" ? words().setUp : words().unlock, openKeys];
  if (isNeeded) return <Notice text={text} actions={[open]} />;
  // Where chats are encrypted by default, nobody can begin one with a user without keys.
  if (mode !== "direct" || isClosed || read(key) === true) return null;
  const close = (): void => {
    write(key, true);
    setClosed(true);
  };
  return <Notice text={text} actions={[open, [t.notNow, close]]} />;
}

function NewDevices({ encryption, seeDevices }: { encryption: Encryption; seeDevices: [string, () => void] }) {
  const w = ownWords();
  const added = encryption.devices.filter(({ isNew, isThis }) => isNew && !isThis);
  if (added.length === 0) return null;
  const names = withCounts(added.map(({ name }) => isolated(accountWords().deviceName(name))));
  const confirm = () => attempt(() => encryption.markDevicesSeen(added.map(({ id }) => id)));
  return <Notice text={w.newDevices(added.length, names)} actions={[[w.itWasMe, confirm], seeDevices]} />;
}

/**
 * The notice that members of a group wait for this user to let them in. A user who is away also gets a notification.
 */
function Waiting({ encryption, conversation }: { encryption: Encryption; conversation: Conversation }) {
  const { group, name, muted } = conversation;
  const chat = useChat();
  const { go } = useHost();
  useEvents(chat.keys, "status");
  const { value: stored } = useLoaded(() => encryption.lastStatus(group), group);
  const status = chat.keys.statuses.get(group) ?? stored;
  const key = `closed waiting of ${chat.me} in ${group}`;
  const [closed, setClosed] = useState(() => read<readonly string[]>(key) ?? []);
  const waiting = status?.access === "ready" ? status.waiting.filter((user) => !status.chosen.includes(user)) : [];
  const hasNew = waiting.some((user) => !closed.includes(user));
  const isShown = useTrueFor(hasNew, WAITING_MS);
  const text = ownWords().waitToRead(waiting.length, isolated(name || t.noName));
  const notified = useRef("");
  useEffect(() => {
    const isNews = isShown && notified.current !== text;
    notified.current = isShown ? text : "";
    if (isNews && chat.client.away && preferencesNow().notifications && !muted && !isQuiet(chat.names.quietTime))
      showNotification(chat, name, text, { group }).catch(() => {}); // the notice stays
  }, [chat, group, name, muted, isShown, text]);
  useEffect(() => {
    chat.keys.countWaiting(group, isShown && !muted);
    return () => chat.keys.countWaiting(group, false);
  }, [chat, group, muted, isShown]);
  if (!isShown) return null;
  const show: [string, () => void] = [words().show, () => go({ group, panel: "encryption" })];
  const close = (): void => {
    write(key, waiting);
    setClosed(waiting);
  };
  return <Notice text={text} actions={[show, [t.notNow, close]]} />;
}

export function KeyNotices() {
  const w = ownWords();
  const { client, keys } = useChat();
  const { openKeys } = useHost();
  const groups = useConversations().filter(({ group }) => isEncrypted(group) && !isDirect(group));
  const encryption = useEncryption();
  const lack = useMissingKeysNotice(encryption);
  const [link, endLink] = useLinkInAddress();
  const [showsDevices, setShowsDevices] = useState(false);
  const isReady = encryption?.state === "ready";
  // If the user is still waiting to be let in, only another member can renew the keys.
  const canFinish = (group: string): boolean => keys.statuses.get(group)?.access !== "waiting";
  const unfinished = isReady ? encryption.unfinished.filter(canFinish).length : 0;
  const isSlow = useTrueFor(unfinished > 0, UNFINISHED_MS);
  const { withheld } = client.conversations;
  const seeDevices: [string, () => void] = [w.seeDevices, () => setShowsDevices(true)];
  return (
    <>
      <div className="key-notices">
        {lack}
        {withheld > 0 && <Notice text={`${w.withheld(withheld)} ${whyMissing()}`} />}
        {encryption?.isRecoveryKeyUnsaved && <Notice text={w.unsaved} actions={[[w.saveOne, openKeys]]} />}
        {isReady && <NewDevices encryption={encryption} seeDevices={seeDevices} />}
        {isReady && groups.map((one) => <Waiting key={one.group} encryption={encryption} conversation={one} />)}
        {isSlow && <Notice text={w.unfinished(unfinished)} actions={[seeDevices]} />}
      </div>
      <Suspense>
        {link !== undefined && <ApproveLink key={link} link={link} onClose={endLink} />}
        {showsDevices && <Devices onClose={() => setShowsDevices(false)} />}
      </Suspense>
    </>
  );
}
