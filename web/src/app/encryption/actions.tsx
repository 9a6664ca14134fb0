/** The buttons that change who can read a conversation. */
import { useState } from "react";
import { isWithoutKeys } from "../friends/direct.ts";
import { useRole } from "../group/live.ts";
import { isolated, useNamesIn } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { Button } from "../parts/button.tsx";
import { Confirm, tell } from "../parts/popover.tsx";
import { useAction } from "../parts/work.tsx";
import { reason } from "../preferences.ts";
import { type Encryption, type Group, isDirect, Role } from "../sdk.ts";
import { words } from "./texts.ts";

interface Props {
  encryption: Encryption;
  group: Group;
}

/**
 * The button that lets a waiting user read the conversation. `isShort` omits the name, for rows that already show it.
 */
export function LetIn({ encryption, group, user, isShort = false }: Props & { user: string; isShort?: boolean }) {
  const w = words();
  const name = isolated(useNamesIn(group)(user));
  const { isBusy, run } = useAction((error) =>
    tell(isWithoutKeys(error) ? w.readsLater(name) : w.notLetIn(name, reason(error))),
  );
  return (
    <Button
      label={isShort ? w.letRead : w.letIn(name)}
      aria-label={isShort ? `${w.letRead}: ${name}` : undefined}
      aria-disabled={isBusy}
      onClick={() => run(() => encryption.letIn(group.id, [user]))}
    />
  );
}

/**
 * Whether the user may restart the conversation's encryption. Other members may too if nobody else has keys, but only
 * the server knows that.
 */
export const useMayRestart = (group: Group): boolean => useRole(group) >= Role.ADMIN || isDirect(group.id);

export function Restart({ encryption, group, className }: Props & { className: string }) {
  const w = words();
  const [asks, setAsks] = useState(false);
  const restart = (): void => attempt(() => encryption.restart(group.id).then(() => tell(w.restarted)));
  return (
    <>
      <button type="button" className={className} onClick={() => setAsks(true)}>
        {w.restart}
      </button>
      {asks && (
        <Confirm
          title={w.restartSure}
          help={w.restartSureHelp}
          action={w.restart}
          onClose={() => setAsks(false)}
          onConfirm={restart}
        />
      )}
    </>
  );
}
