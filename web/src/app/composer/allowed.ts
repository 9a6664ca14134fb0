/** What the composer offers in a group. The server decides again when the user sends something. */
import { useChat } from "../chat.ts";
import { useFeatures } from "../rights.ts";
import type { Group } from "../sdk.ts";

export type Allowed = Readonly<Record<"files" | "polls" | "packets" | "stickers" | "timers" | "scheduling", boolean>>;

export function useAllowed(group: Group): Allowed {
  const { hasFiles } = useChat();
  const isOn = useFeatures(group);
  return {
    files: hasFiles && isOn("files"),
    stickers: hasFiles && isOn("stickers"),
    polls: isOn("polls"),
    packets: isOn("packets"),
    timers: isOn("timers"),
    scheduling: isOn("scheduling"),
  };
}
