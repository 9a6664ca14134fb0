/** Opens a red packet, and shows who got what. */
import { useState } from "react";
import { useChat } from "../chat.ts";
import { useEvents, useLoaded } from "../hooks.ts";
import { useMe, useNamesIn } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Dialog } from "../parts/popover.tsx";
import { Problem } from "../parts/work.tsx";
import { reason, short, t } from "../preferences.ts";
import { FolkmootError, LocalCode, type Group, type Message, type Packet, type Reactor } from "../sdk.ts";
import { money } from "./money.ts";
import { useIsDirect, useStateOf } from "./packet.tsx";

/** The seal turns for at least this time, so that the eye can follow. */
const TURN_MS = 700;

export function OpenPacket({ group, message: { seq, sender, nick, packet: known }, onClose }: {
  group: Group; message: Message; onClose: () => void;
}) {
  useEvents(group.view, "change");
  const from = useNamesIn(group)(sender, nick);
  const isOwn = useIsDirect(group) && sender === group.me;
  const packet = group.view.get(seq)?.packet ?? known;
  return packet === undefined ? null : (
    <Dialog title={t.packet} onClose={onClose}>
      <Opened group={group} seq={seq} packet={packet} from={from} isOwn={isOwn} />
    </Dialog>
  );
}

function Opened({ group, seq, packet, from, isOwn }: {
  group: Group; seq: number; packet: Packet; from: string;
  /** The user has sent it to somebody else alone. */
  isOwn: boolean;
}) {
  const { isClosed, words } = useStateOf(packet);
  const [isTurning, setTurning] = useState(false);
  const [wasOpened, setOpen] = useState(isClosed || isOwn);
  /** The answer arrives before the news for all members. */
  const [got, setGot] = useState<number>();
  const [problem, setProblem] = useState("");

  const open = async (): Promise<void> => {
    setTurning(true);
    setProblem("");
    try {
      const isCalm = matchMedia("(prefers-reduced-motion: reduce)").matches;
      const [share] = await Promise.all([group.take(seq), new Promise((resolve) => setTimeout(resolve, isCalm ? 0 : TURN_MS))]);
      setGot(share);
      setOpen(true);
    } catch (error) {
      // The server may have given the user a share before the connection ended.
      const isUnknown = error instanceof FolkmootError && error.code === LocalCode.Disconnected;
      setProblem(isUnknown ? t.packetUnanswered : t.somethingFailed(reason(error)));
    }
    setTurning(false);
  };
  const own = got ?? packet.own;
  const isOpen = wasOpened || (problem !== "" && own !== undefined);
  return (
    <div className={isOpen ? "packet-opened is-open" : "packet-opened"}>
      <div className="packet-front">
        <p className="packet-from" dir="auto">{t.packetFrom(from)}</p>
        <p className="packet-greeting" dir="auto">{packet.greeting}</p>
        {isOpen
          ? <p className="packet-got" role="status">{own === undefined ? (isClosed ? words : t.packetWaits) : <><strong>{money(own)}</strong><span>{t.inYourAccount}</span></>}</p>
          : (
            // React does not write `autoFocus` into the page, where the dialog looks for it.
            <button
              ref={(seal) => seal?.setAttribute("autofocus", "")} className={isTurning ? "packet-seal is-turning" : "packet-seal"}
              disabled={isTurning} onClick={() => void open()}
            >
              {t.open}
            </button>
          )}
      </div>
      {problem !== "" && !isOpen && <Problem text={problem} />}
      {isOpen && <Shares group={group} seq={seq} packet={packet} />}
    </div>
  );
}

/** Who got what, and who was the luckiest. */
function Shares({ group, seq, packet }: { group: Group; seq: number; packet: Packet }) {
  const { client } = useChat();
  const me = useMe();
  const nameOf = useNamesIn(group);
  const { value, error } = useLoaded(async () => {
    const found: Reactor[] = [];
    let page: Uint8Array | undefined = new Uint8Array();
    while (page !== undefined && found.length < packet.taken) {
      const { reactors, next }: Awaited<ReturnType<Group["reactors"]>> = await group.reactors(seq, { page });
      found.push(...reactors.filter(({ share }) => share !== undefined));
      page = next;
    }
    return found.sort((one, other) => (one.share?.time ?? 0) - (other.share?.time ?? 0));
  }, packet.taken);
  const { value: balance } = useLoaded(() => client.balance(), packet.own);
  const all = value ?? [];
  const isDone = packet.taken === packet.shares && packet.shares > 1 && !packet.equal;
  const most = Math.max(...all.map(({ share }) => share?.cents ?? 0));
  const luckiest = isDone ? all.find(({ share }) => share?.cents === most)?.user : undefined;
  return (
    <>
      <p className="packet-sum">{t.packetTaken(packet.taken, packet.shares, money(packet.takenCents), money(packet.cents))}</p>
      {error !== undefined && <p className="quiet">{reason(error)}</p>}
      <ul className="people packet-shares">
        {all.map(({ user, share }) => (
          <li key={user} className="person">
            <Avatar id={user} name={nameOf(user)} size={36} />
            <span className="grow two-lines"><span dir="auto">{user === me ? t.you : nameOf(user)}</span><small>{short(share?.time ?? 0)}</small></span>
            <span className="packet-share">{money(share?.cents ?? 0)}{user === luckiest && <small>🏆 {t.luckiest}</small>}</span>
          </li>
        ))}
      </ul>
      {balance !== undefined && <p className="packet-note">{t.balance(money(balance))}</p>}
    </>
  );
}
