/** What the composer offers in a group. The server decides again when the user sends something. */
import { useChat } from "../chat.ts";
import type { Group } from "../sdk.ts";

export type Allowed = Readonly<Record<"files" | "polls" | "packets" | "stickers" | "timers" | "scheduling", boolean>>;

export function useAllowed(_group: Group): Allowed {
  const { hasFiles } = useChat();
  return { files: hasFiles, stickers: hasFiles, polls: true, packets: true, timers: true, scheduling: true };
}
