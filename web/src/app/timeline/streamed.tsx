/**
 * The line below a streamed message. It says that the message is being written and offers a stop button, or says why
 * the message is incomplete.
 */
import type { MouseEvent } from "react";
import { useRole } from "../group/live.ts";
import { useMe } from "../names.ts";
import { Button } from "../parts/button.tsx";
import { useAction } from "../parts/work.tsx";
import { type Group, type Message, Role } from "../sdk.ts";
import { words } from "./texts.ts";

export function StreamLine({ group, message }: { group: Group; message: Message }) {
  const { seq, sender, streaming, entry } = message;
  const me = useMe();
  const isAdmin = useRole(group) >= Role.ADMIN;
  const { isBusy, run } = useAction();
  if (streaming === undefined || streaming === "finished") return null;
  const mayStop = streaming === "writing" && !group.watching && (isAdmin || me === sender || me === entry.answers);
  const stop = ({ currentTarget }: MouseEvent): void => {
    // The button is about to go, and would take the focus with it.
    currentTarget.closest("article")?.focus({ preventScroll: true });
    run(() => group.stopStream(seq));
  };
  return (
    <p className="stream-line">
      {words()[streaming]}
      {mayStop && <Button label={words().stop} look="link" disabled={isBusy} onClick={stop} />}
    </p>
  );
}
