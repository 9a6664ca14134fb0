/** Shows a card in place of the text of a message that tells of a new note. */
import { type ReactNode, Suspense } from "react";
import { optionalPart } from "../parts/lazy.ts";
import { type Group, isEncrypted, type Message } from "../sdk.ts";
import { noteIdIn } from "./message.ts";

const NoteCard = optionalPart(() => import("./message_card.tsx"), "NoteCard");

export function NoteOrText({ group, message, children }: { group: Group; message: Message; children: ReactNode }) {
  const id = noteIdIn(group, message);
  if (id === undefined || isEncrypted(group.id) || group.watching) return children;
  return (
    <Suspense fallback={children}>
      <NoteCard group={group} id={id} text={message.text} fallback={children} />
    </Suspense>
  );
}
