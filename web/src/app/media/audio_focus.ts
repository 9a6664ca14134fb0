/**
 * A browser has one microphone and one speaker. Whatever starts to use them announces this to all tabs, including its
 * own.
 */

export type AudioUse =
  | { readonly kind: "call"; readonly group: string }
  | { readonly kind: "voice"; readonly player: number }
  | { readonly kind: "recording" | "recorded" };

const CHANNEL = "folkmoot audio";

export function announce(use: AudioUse): void {
  const tabs = new BroadcastChannel(CHANNEL);
  tabs.postMessage(use);
  tabs.close();
}

/** Calls `listener` for each announced use of audio. Returns a function that unsubscribes. */
export function onAudioUse(listener: (use: AudioUse) => void): () => void {
  const tabs = new BroadcastChannel(CHANNEL);
  tabs.onmessage = ({ data }: MessageEvent<AudioUse>) => listener(data);
  return () => tabs.close();
}
