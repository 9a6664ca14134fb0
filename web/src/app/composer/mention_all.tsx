/** The confirmation and the notice for a mention of all members. */
import { Confirm, tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { words } from "./texts.ts";

/** Asks an admin before a message notifies a large group. */
export function AskBeforeAll({ group, onYes, onClose }: { group: Group; onYes: () => void; onClose: () => void }) {
  const w = words();
  const title = w.notifyAll(group.memberCount ?? 0);
  return <Confirm title={title} help={w.notifyAllHelp} action={w.notify} onConfirm={onYes} onClose={onClose} />;
}

export const tellOnlyAdmins = (): void => tell(words().onlyAdmins(t.all));
