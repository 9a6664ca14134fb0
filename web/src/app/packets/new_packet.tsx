/** Writes a new red packet. */
import { useState, type FormEvent } from "react";
import { useChat } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import { Dialog } from "../parts/popover.tsx";
import { Problem } from "../parts/work.tsx";
import { t } from "../preferences.ts";
import { PACKET_SHARE_MAX, PACKET_SHARES_MAX, type Group } from "../sdk.ts";
import { centsOf, money } from "./money.ts";
import { useIsDirect } from "./packet.tsx";

/** In characters. The servers allow more. */
const GREETING_MOST = 50;

export function NewPacketDialog({ group, onSent, onClose }: { group: Group; onSent: () => void; onClose: () => void }) {
  const { client } = useChat();
  const isDirect = useIsDirect(group);
  const { value: balance } = useLoaded(() => client.balance(), group);
  const [amount, setAmount] = useState("");
  const [count, setCount] = useState(isDirect ? "1" : "");
  const [equal, setEqual] = useState(false);
  const [greeting, setGreeting] = useState("");
  const [problem, setProblem] = useState("");
  const [cents, shares] = [centsOf(amount), Number(count)];

  /** What is wrong with the amount and the number of shares. */
  const wrong = (): string | undefined => {
    if (cents === undefined || cents === 0) return t.amountNeeded;
    if (!Number.isInteger(shares) || shares < 1 || shares > PACKET_SHARES_MAX) return t.sharesNeeded(PACKET_SHARES_MAX);
    if (cents < shares) return t.shareTooSmall;
    if (cents > shares * PACKET_SHARE_MAX) return t.amountTooLarge(money(shares * PACKET_SHARE_MAX));
    return balance !== undefined && cents > balance ? t.notEnoughMoney : undefined;
  };
  const send = (event: FormEvent): void => {
    event.preventDefault();
    event.stopPropagation(); // the form of the composer is around this one
    const found = wrong();
    setProblem(found ?? "");
    if (found !== undefined || cents === undefined) return;
    // From here on, its row in the timeline says whether it waits or was refused.
    group.post({ packet: { cents, shares, equal, greeting: greeting.trim() || t.bestWishes } });
    onSent();
    onClose();
  };
  return (
    <Dialog title={t.newPacket} onClose={onClose}>
      <form className="form packet-form" onInput={() => setProblem("")} onSubmit={send}>
        <label>{t.amount}
          <input className="field packet-amount" value={amount} inputMode="decimal" placeholder={money(0)} autoComplete="off" onChange={(event) => setAmount(event.target.value)} />
        </label>
        {!isDirect && (
          <>
            <label>{t.shares}
              <input className="field" value={count} inputMode="numeric" placeholder={t.sharesHint(group.memberCount ?? 2)} autoComplete="off" onChange={(event) => setCount(event.target.value)} />
            </label>
            <div className="choices" role="radiogroup" aria-label={t.shares}>
              {[false, true].map((one) => (
                <button key={String(one)} type="button" role="radio" aria-checked={equal === one} onClick={() => setEqual(one)}>{one ? t.equalShares : t.randomShares}</button>
              ))}
            </div>
          </>
        )}
        <label>{t.greeting}
          <input className="field" value={greeting} maxLength={GREETING_MOST} dir="auto" placeholder={t.bestWishes} onChange={(event) => setGreeting(event.target.value)} />
        </label>
        <Problem text={problem} />
        <button className="button packet-send" disabled={amount.trim() === "" || count.trim() === ""}>
          {cents === undefined || cents === 0 ? t.sendPacket : t.sendAmount(money(cents))}
        </button>
        <p className="packet-note">{balance !== undefined && <>{t.balance(money(balance))}<br /></>}{t.packetHelp}</p>
      </form>
    </Dialog>
  );
}
