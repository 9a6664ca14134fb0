/** The ring of an incoming call, and the tone that the caller hears meanwhile. */
import { withOutput } from "../alerts/sound.ts";

interface Melody {
  readonly everyMs: number;
  readonly volume: number;
  /** The pitch in Hz, then start and length in seconds. */
  readonly tones: readonly (readonly [number, number, number])[];
}

const RING: Melody = {
  everyMs: 3_000,
  volume: 0.2,
  tones: [0, 0.8].flatMap((start) => [659, 784, 988].map((pitch, at) => [pitch, start + 0.16 * at, 0.22] as const)),
};
const RINGING: Melody = { everyMs: 4_000, volume: 0.07, tones: [[425, 0, 1]] };
/** A tone without a soft start and end clicks. */
const EDGE_SECONDS = 0.03;

async function repeat(output: AudioContext, { everyMs, volume, tones }: Melody, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  const all = new GainNode(output, { gain: volume });
  all.connect(output.destination);
  const play = (): void => {
    for (const [frequency, delay, seconds] of tones) {
      const [start, end] = [output.currentTime + delay, output.currentTime + delay + seconds];
      const [tone, edges] = [new OscillatorNode(output, { frequency }), new GainNode(output, { gain: 0 })];
      edges.gain.setValueAtTime(0, start).linearRampToValueAtTime(1, start + EDGE_SECONDS);
      edges.gain.setValueAtTime(1, end - EDGE_SECONDS).linearRampToValueAtTime(0, end);
      tone.connect(edges).connect(all);
      tone.start(start);
      tone.stop(end);
    }
  };
  play();
  const timer = setInterval(play, everyMs);
  await new Promise((resolve) => signal.addEventListener("abort", resolve));
  clearInterval(timer);
  all.disconnect();
}

/** Returns the function that ends the tone. */
function begin(play: (output: AudioContext, signal: AbortSignal) => Promise<unknown>): () => void {
  const ended = new AbortController();
  withOutput((output) => play(output, ended.signal)).catch(() => {}); // the page shows the call anyway
  return () => ended.abort();
}

/** Of the tabs that may play sounds, one rings. If it closes, the next one goes on. */
export const playRing = (): (() => void) =>
  begin(
    (output, signal) =>
      navigator.locks?.request("folkmoot ring", { signal }, () => repeat(output, RING, signal)) ??
      repeat(output, RING, signal),
  );

export const playRinging = (): (() => void) => begin((output, signal) => repeat(output, RINGING, signal));
