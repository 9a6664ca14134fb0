/** Brings people into encrypted conversations, also those who have no keys yet. */
import { useChat } from "../chat.ts";
import { openChosenDirect } from "../friends/direct.ts";
import { useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { isolated } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { Button } from "../parts/button.tsx";
import type { FoundUser } from "../sdk.ts";
import { useEncryption } from "./hooks.ts";
import { words } from "./texts.ts";

/** Shows a notice if a person who is chosen for a new group has no keys. */
export function LacksKeys({ person: { user, name } }: { person: FoundUser }) {
  const encryption = useEncryption();
  const { value: hasKeys } = useLoaded(async () => encryption?.hasKeys(user), encryption);
  return hasKeys === false && <p className="notice">{words().readsLater(isolated(name))}</p>;
}

/**
 * A button that asks a person to set up keys. It sends the request in the unencrypted chat with them, and opens that
 * chat.
 */
export function AskForKeys({ user, onAsked }: { user: string; onAsked?: (group: string) => void }) {
  const { client } = useChat();
  const { go } = useHost();
  const ask = async (): Promise<void> => {
    const group = await openChosenDirect(client, user, false);
    client.group(group).send(words().keysRequest);
    if (onAsked === undefined) go({ group });
    else onAsked(group);
  };
  return <Button label={words().askForKeys} look="quiet" onClick={() => attempt(ask)} />;
}
