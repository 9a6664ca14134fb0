/**
 * The people, groups and messages that the search above the list finds. A user with encrypted conversations may type
 * words from them, so the search text goes to no server until the user asks for that.
 */
import { useState } from "react";
import { useChat, useConversations } from "../chat.ts";
import { Button } from "../parts/button.tsx";
import { FoundPeople } from "../people/found.tsx";
import { isEncrypted } from "../sdk.ts";
import { Hits } from "./hits.tsx";
import { words } from "./texts.ts";

interface Props {
  text: string;
  onText: (text: string) => void;
  onOpen: (group: string) => void;
  onFound: (group: string, seq: number) => void;
}

export function Everywhere({ text, onText, onOpen, onFound }: Props) {
  const { client, keys } = useChat();
  const hasEncrypted = useConversations().some(({ group }) => isEncrypted(group));
  /** The search text that the user has allowed to be sent to the server. */
  const [allowed, setAllowed] = useState<string>();
  const onDevice = (hasEncrypted || (keys.isHeld && !client.conversations.loaded)) && allowed !== text;
  const filter = (filtered: string): void => {
    setAllowed(filtered);
    onText(filtered);
  };
  return (
    <>
      <FoundPeople text={text} onDevice={onDevice} onOpen={onOpen} />
      <Hits text={text} onDevice={onDevice} onText={filter} onOpen={onFound} />
      {onDevice && (
        <div className="search-server">
          <Button label={words().onServer} look="quiet" onClick={() => setAllowed(text)} />
          <small className="quiet">{words().onServerHelp}</small>
        </div>
      )}
      {hasEncrypted && <p className="list-help">{words().olderEncrypted}</p>}
    </>
  );
}
