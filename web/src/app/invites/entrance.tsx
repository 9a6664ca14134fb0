/** What somebody sees of a group before joining it: after opening a link, or the address of a group. */
import { useEffect, useState } from "react";
import { useChat, useConversations } from "../chat.ts";
import { words as keyWords } from "../encryption/texts.ts";
import { useEvents, useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { isolated, useMe, useName } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Problem, useWork } from "../parts/work.tsx";
import { reason as inWords, t } from "../preferences.ts";
import { Code, FolkmootError, isEncrypted } from "../sdk.ts";
import { useTyped } from "../typed.ts";
import { banInWords, useBan } from "./departure.tsx";
import { words } from "./texts.ts";

/** In characters. */
const REASON_MOST = 200;

const codeOf = (error: unknown): number | undefined => (error instanceof FolkmootError ? error.code : undefined);

function problemOf(error: unknown): string {
  const w = words();
  const known: Readonly<Record<number, string>> = {
    [Code.Banned]: w.banned, [Code.GroupFull]: w.full, [Code.TooLarge]: w.tooMany, [Code.NotFound]: w.endedHelp,
  };
  return known[codeOf(error) ?? 0] ?? inWords(error);
}

/** The page of a link that somebody has opened. */
export function LinkPage({ link }: { link: string }) {
  const { back } = useHost();
  return (
    <main className="visit">
      <header className="conversation-head only-phone"><IconButton icon="back" label={t.back} onClick={() => back({})} /></header>
      <Entrance link={link} />
    </main>
  );
}

/** `link`: a group's id, with a secret if it comes from a link. `mayWatch`: a watchable group opens at once. */
export function Entrance({ link, mayWatch = false, onName }: { link: string; mayWatch?: boolean; onName?: (name: string) => void }) {
  const { client, subject } = useChat();
  const { go } = useHost();
  const w = words();
  useEvents(client, "state", "joinRefusals");
  const isOnline = client.state === "online";
  const [turn, setTurn] = useState(0);
  const [group = "", secret] = link.split(".");
  const refusal = client.joinRefusals.find((one) => one.group === group);
  const turnedDown = refusal && <p role="status">{w.turnedDown(isolated(refusal.name || t.noName))}</p>;
  const { value: found, error } = useLoaded(async () => (isOnline ? client.preview(link) : undefined), `${link} ${isOnline} ${turn} ${refusal?.time}`);
  const nick = useName(useMe()) ?? subject;
  const [reason, setReason] = useTyped(`reason ${link}`, "");
  const { isBusy, problem, submit } = useWork(problemOf);
  const isListed = useConversations().some((one) => one.group === group);
  const isMember = isListed || found?.member === true;
  useEffect(() => {
    // Without a secret, the address already names the group, and maybe a thread in it.
    if (isMember && secret !== undefined) go({ group });
  }, [isMember, group, secret]);
  useEffect(() => {
    if (found === undefined || found.member) return;
    onName?.(found.name);
    if (mayWatch && found.watchable) client.group(group, { watch: true });
  }, [found]);
  const join = async (): Promise<void> => {
    await client.joinBy(link, nick, reason.trim());
    setTurn(turn + 1); // the answer says what this user is now
  };
  const ban = useBan(group, codeOf(error) === Code.Banned);
  if (ban !== undefined) return <div className="empty" role="alert"><Icon name="block" size={48} /><strong dir="auto">{ban.name}</strong><p>{banInWords(ban)}</p></div>;
  if (error !== undefined) {
    const isGone = codeOf(error) === Code.NotFound;
    const [title, help] = !isGone ? [problemOf(error), ""] : secret === undefined ? [w.closed, w.closedHelp] : [w.ended, w.endedHelp];
    const isOver = !(error instanceof FolkmootError) || !error.temporary;
    return (
      <div className="empty" role="alert">
        <Icon name="link" size={48} />{turnedDown}<strong>{title}</strong><p>{help}</p>
        {!isOver && <button className="button" onClick={() => setTurn(turn + 1)}>{t.tryAgain}</button>}
      </div>
    );
  }
  if (found === undefined || isMember) return <div className="empty"><p>{isOnline ? t.loading : t.notHere}</p></div>;
  return (
    <form className="empty entrance" onSubmit={submit(join)}>
      {secret !== undefined && refusal === undefined && <p>{w.invitedTo}</p>}
      {found.picture === undefined ? <Avatar id={group} name={found.name} size={96} group />
        : <img className="avatar is-group" src={found.picture} alt="" width={96} height={96} style={{ objectFit: "cover" }} />}
      <h1 dir="auto">{found.name || t.noName}</h1>
      <p>{t.memberCount(found.members)}</p>
      {isEncrypted(found.group) && <p className="notice">{keyWords().entranceHelp}</p>}
      {found.asked ? <p role="status">{w.asked}</p> : (
        <>
          {turnedDown}
          {found.approval && (
            <label className="question">
              {w.reasonLabel}
              <input className="field" value={reason} maxLength={REASON_MOST} dir="auto" onChange={(event) => setReason(event.target.value)} />
              <small className="quiet">{w.approvalHelp}</small>
            </label>
          )}
          <Problem text={problem} />
          <button className="button" disabled={isBusy}>{found.approval ? w.ask : w.join}</button>
        </>
      )}
    </form>
  );
}
