/** The mark at the user's last message: sent, delivered or read. */
import { useEffect } from "react";
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { useMe, useNames } from "../names.ts";
import { Icon, type IconName } from "../parts/icon.tsx";
import { t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { receiversOf, useReaders } from "./readers.ts";

/** An icon with its label. The bubble layout shows only the icon. */
export function Status({ icon, label, isGood = false }: { icon: IconName; label: string; isGood?: boolean }) {
  return (
    <span className={isGood ? "status is-good" : "status"} role="img" aria-label={label} title={label}>
      <Icon name={icon} size={16} />
      <span>{label}</span>
    </span>
  );
}

export function Receipt({ group, seq }: { group: Group; seq: number }) {
  useEvents(group, "cursors", "members");
  const { receipts } = useChat();
  const { hasReceipts } = useNames();
  // Keep the last known counts, because a client without a connection does not know what others have received or read.
  const kept = receipts.get(group.id)?.seq === seq ? receipts.get(group.id) : undefined;
  const readers = Math.max(useReaders(group, useMe(), seq), kept?.readers ?? 0);
  const reached = Math.max(group.delivered.size > 0 ? receiversOf(group, seq, true).length : 0, kept?.reached ?? 0);
  useEffect(() => {
    if (readers + reached > 0) receipts.update(group.id, { seq, readers, reached });
  }, [receipts, group, seq, readers, reached]);
  if (hasReceipts && readers > 0) return <Status icon="eye" label={t.readBy(readers)} isGood />;
  if (hasReceipts && reached > 0) return <Status icon="checks" label={t.deliveredTo(reached)} />;
  return <Status icon="check" label={t.sent} />;
}
