/** What the composer offers in a group. The server decides again when the user sends something. */
import { useChat } from "../chat.ts";
import { t } from "../preferences.ts";
import { useFeatures } from "../rights.ts";
import type { Group } from "../sdk.ts";

export type Allowed = Readonly<
  Record<"files" | "voice" | "polls" | "packets" | "stickers" | "timers" | "scheduling", boolean>
>;

/** The label of the paperclip button and its menu. It names no feature that is turned off. */
export const addLabel = ({ files, polls }: Allowed): string => (files && polls ? t.addToMessage : t.add);

export function useAllowed(group: Group): Allowed {
  const { hasFiles } = useChat();
  const isOn = useFeatures(group);
  return {
    files: hasFiles && isOn("files"),
    voice: hasFiles && isOn("files") && isOn("voice"),
    stickers: hasFiles && isOn("stickers"),
    polls: isOn("polls"),
    packets: isOn("packets"),
    timers: isOn("timers"),
    scheduling: isOn("scheduling"),
  };
}
