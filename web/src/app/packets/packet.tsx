/** A red packet in a message. */
import { useEffect, useState } from "react";
import { useConversation } from "../chat.ts";
import { useMe } from "../names.ts";
import { anchorOf } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import type { Group, Message, NewPacket, Packet } from "../sdk.ts";
import { useActions } from "../timeline/actions.ts";
import { money } from "./money.ts";

/** The longest time of a browser's timer. */
const TIMER_MOST = 2 ** 31 - 1;

/** Whether nobody can take a share anymore because the time of the packet is over. */
export function useEnded({ state, endsAt }: Packet): boolean {
  const [now, setNow] = useState(Date.now);
  const left = endsAt === 0 ? TIMER_MOST : endsAt - now;
  useEffect(() => {
    if (left <= 0) return;
    const timer = setTimeout(() => setNow(Date.now()), Math.min(left, TIMER_MOST));
    return () => clearTimeout(timer);
  }, [left]);
  return state === "ended" || left <= 0;
}

/** What the user can expect of a packet, in a few words. */
export function useStateOf(packet: Packet): { isClosed: boolean; words: string } {
  const isEnded = useEnded(packet);
  const { own, taken, shares, state } = packet;
  if (own !== undefined) return { isClosed: true, words: t.youGot(money(own)) };
  if (state === "unpaid") return { isClosed: true, words: t.packetUnpaid };
  if (taken === shares) return { isClosed: true, words: t.packetEmpty };
  return isEnded ? { isClosed: true, words: t.packetEnded } : { isClosed: false, words: t.openPacket };
}

export const useIsDirect = (group: Group): boolean => useConversation(group.id)?.peer !== undefined;

export function PacketCard({ group, packet, message }: { group: Group; packet: Packet; message: Message }) {
  const actions = useActions();
  const me = useMe();
  const isDirect = useIsDirect(group);
  const { isClosed, words } = useStateOf(packet);
  // In a direct chat, the sender cannot take the share.
  const isWaiting = !isClosed && isDirect && message.sender === me;
  return (
    <button
      className={isClosed ? "packet is-closed" : "packet"}
      disabled={group.watching}
      onClick={(event) => actions.openPacket(message, anchorOf(event.currentTarget))}
    >
      <Envelope isOpen={isClosed} />
      <span className="packet-words">
        <strong dir="auto">{packet.greeting}</strong>
        <span>{isWaiting ? t.packetWaits : words}</span>
      </span>
      <span className="packet-kind">{t.packet}</span>
    </button>
  );
}

/** A packet that is still in the outbox. */
export function UnsentPacket({ packet: { greeting, cents } }: { packet: NewPacket }) {
  return (
    <div className="packet">
      <Envelope isOpen={false} />
      <span className="packet-words">
        <strong dir="auto">{greeting}</strong>
        <span>{money(cents)}</span>
      </span>
      <span className="packet-kind">{t.packet}</span>
    </div>
  );
}

function Envelope({ isOpen }: { isOpen: boolean }) {
  return (
    <svg className="packet-envelope" width="36" height="44" viewBox="0 0 36 44" aria-hidden="true">
      <rect x="1" y="1" width="34" height="42" rx="5" className="packet-paper" />
      <path d={isOpen ? "M1 6a5 5 0 015-5h24a5 5 0 015 5v2H1z" : "M1 6a5 5 0 015-5h24a5 5 0 015 5v7Q18 25 1 13z"} className="packet-flap" />
      {!isOpen && <circle cx="18" cy="19" r="6" className="packet-coin" />}
    </svg>
  );
}
