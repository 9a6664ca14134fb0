/**
 * Shows a link to a message as a quote. The message that contains the link has only the address: each reader asks the
 * server for the text, with their own rights.
 */
import { type ReactNode, useEffect, useState } from "react";
import { useChat, useConversation } from "../chat.ts";
import { useCollapses, useExcerpts } from "../friends/blocked.tsx";
import { useEvents } from "../hooks.ts";
import { useSenderNames } from "../names.ts";
import { colorOf } from "../parts/avatar.tsx";
import { short, t } from "../preferences.ts";
import type { Group, Message } from "../sdk.ts";
import { useTitle } from "../title.ts";

interface MessageLinkProps {
  href: string;
  /** Id of the group of the linked message. */
  group: string;
  seq: number;
  /** Id of the group whose message contains the link. */
  inside: string;
  /** The plain link, for those who cannot read the message. */
  children: ReactNode;
}

/** Returns the current version of the linked message, following edits, recalls and expiry. */
function useLinked(id: string, seq: number, isMember: boolean): { group: Group; message: Message } | undefined {
  const chat = useChat();
  useEvents(chat.client, "state");
  const isOnline = chat.client.state === "online";
  const [linked, setLinked] = useState<{ group: Group; message: Message }>();
  useEffect(() => {
    if (!isMember) return;
    const group = chat.open(id);
    let turn = 0;
    const load = async (): Promise<void> => {
      const mine = ++turn;
      await (isOnline ? chat.ready(id) : group.restored);
      const message = await group.message(seq).catch(() => undefined);
      if (mine === turn) setLinked(message && { group, message });
    };
    void load();
    const ends = [
      group.on("entries", (entries) => entries.some(({ header }) => Number(header.target) === seq) && void load()),
      group.view.on(
        "change",
        (changes) => changes.some(({ kind }) => ["hidden", "expired", "restarted"].includes(kind)) && void load(),
      ),
    ];
    return () => {
      turn++;
      for (const end of ends) end();
    };
  }, [chat, id, seq, isMember, isOnline]);
  return isMember && linked?.group.id === id && linked.message.seq === seq && linked.group.lost === undefined
    ? linked
    : undefined;
}

export function MessageLink({ href, group, seq, inside, children }: MessageLinkProps) {
  const conversation = useConversation(group);
  const title = useTitle(conversation);
  const linked = useLinked(group, seq, conversation !== undefined);
  if (linked === undefined || !["message", "action", "notice"].includes(linked.message.kind)) return children;
  return (
    <Quoted href={href} {...linked} title={group === inside ? "" : title}>
      {children}
    </Quoted>
  );
}

function Quoted({
  href,
  group,
  message,
  title,
  children,
}: {
  href: string;
  group: Group;
  message: Message;
  title: string;
  children: ReactNode;
}) {
  const senderName = useSenderNames(group);
  const excerptOf = useExcerpts(group.id);
  if (useCollapses(group.id)(message.sender)) return children;
  return (
    <a className={`message-link ink-${colorOf(message.sender)}`} href={href} title={t.original}>
      <span>
        <strong dir="auto">{senderName(message)}</strong>{" "}
        <small dir="auto">{[title, short(message.time)].filter(Boolean).join(" · ")}</small>
      </span>
      <span dir="auto">{excerptOf(message)}</span>
    </a>
  );
}
