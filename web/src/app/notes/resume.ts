/** Sends what the user wrote into notes during an earlier visit, also if they open no note. */
import { useEffect } from "react";
import { useChat } from "../chat.ts";

export function useUnsentNotes(): void {
  const { client } = useChat();
  useEffect(() => {
    const resume = async (): Promise<void> => {
      if ((await client.store?.notes("unsent"))?.size) await (await import("./notebook.ts")).notebookOf(client).resume();
    };
    // The next session tries again.
    const attempt = (): void => void resume().catch(() => {});
    if (client.state === "online") attempt();
    return client.on("welcome", attempt);
  }, [client]);
}
