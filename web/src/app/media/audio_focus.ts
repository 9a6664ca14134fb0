/** A browser has one microphone and one speaker. Whatever begins to use them tells all tabs, also its own. */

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

/** Returns the function that ends this. */
export function onAudioUse(listener: (use: AudioUse) => void): () => void {
  const tabs = new BroadcastChannel(CHANNEL);
  tabs.onmessage = ({ data }: MessageEvent<AudioUse>) => listener(data);
  return () => tabs.close();
}
