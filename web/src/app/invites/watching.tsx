/** What users see of a group that they read without being members. */
import { useState } from "react";
import { useChat } from "../chat.ts";
import { Button } from "../parts/button.tsx";
import { useAction } from "../parts/work.tsx";
import { t } from "../preferences.ts";
import type { Group } from "../sdk.ts";
import { words } from "./texts.ts";

/** Replaces the composer for a watcher, with a button to join. */
export function JoinBar({ group }: { group: Group }) {
  const { client } = useChat();
  const { isBusy, run } = useAction();
  const [hasAsked, setAsked] = useState(false);
  const join = (): void => run(async () => setAsked((await client.joinBy(group.id)) === undefined));
  return (
    <div className="composer-gone">
      <p role="status">{hasAsked ? words().asked : words().watching}</p>
      {!hasAsked && <Button label={t.joinGroup} disabled={isBusy} onClick={join} />}
    </div>
  );
}

/** Says that the group cannot be watched. It offers nothing else, because a visitor has no other way into a group. */
export function NotWatchable() {
  return (
    <div className="empty" role="alert">
      <p>{words().notWatchable}</p>
    </div>
  );
}
