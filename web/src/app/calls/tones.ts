/** The ring of an incoming call, the tone that the caller hears meanwhile, and the signals of a call. */
import { withAudioContext } from "../alerts/sound.ts";

interface Melody {
  /** Interval at which the melody repeats. Without it, the melody plays once. */
  readonly everyMs?: number;
  readonly volume: number;
  /** The pitch in Hz, then start and length in seconds. */
  readonly tones: readonly (readonly [number, number, number])[];
}

const RING: Melody = {
  everyMs: 3_000,
  volume: 0.2,
  tones: [0, 0.8].flatMap((start) => [659, 784, 988].map((pitch, at) => [pitch, start + 0.16 * at, 0.22] as const)),
};
/** The call-waiting tone, for a call that rings during another one. */
const CALL_WAITING: Melody = {
  everyMs: 4_000,
  volume: 0.07,
  tones: [
    [425, 0, 0.2],
    [425, 0.4, 0.2],
  ],
};
const RINGBACK: Melody = { everyMs: 4_000, volume: 0.07, tones: [[425, 0, 1]] };
const SIGNALS = {
  joined: [523, 784],
  ended: [784, 523],
  busy: [425, 0, 425, 0, 425],
};
const SIGNAL_SECONDS = 0.2;
/** Duration of a tone's fade-in and fade-out, without which it would click. */
const FADE_SECONDS = 0.03;

async function repeat(output: AudioContext, { everyMs, volume, tones }: Melody, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  const all = new GainNode(output, { gain: volume });
  all.connect(output.destination);
  const play = (): void => {
    for (const [frequency, delay, seconds] of tones) {
      const [start, end] = [output.currentTime + delay, output.currentTime + delay + seconds];
      const [tone, edges] = [new OscillatorNode(output, { frequency }), new GainNode(output, { gain: 0 })];
      edges.gain.setValueAtTime(0, start).linearRampToValueAtTime(1, start + FADE_SECONDS);
      edges.gain.setValueAtTime(1, end - FADE_SECONDS).linearRampToValueAtTime(0, end);
      tone.connect(edges).connect(all);
      tone.start(start);
      tone.stop(end);
    }
  };
  play();
  const timer = everyMs === undefined ? undefined : setInterval(play, everyMs);
  await new Promise((resolve) => signal.addEventListener("abort", resolve));
  clearInterval(timer);
  all.disconnect();
}

type Play = (output: AudioContext, signal: AbortSignal) => Promise<unknown>;

/**
 * Plays through a new audio context, on a page that the user has not touched yet. Browsers allow sound there if the
 * site is used often, or from the first touch on.
 */
async function withNewAudioContext(play: Play, signal: AbortSignal): Promise<void> {
  const output = new AudioContext();
  signal.addEventListener("abort", () => void output.close());
  for (const touch of ["click", "keydown"]) addEventListener(touch, () => void output.resume(), { signal });
  await output.resume();
  await play(output, signal);
}

/** Starts a tone, and returns the function that stops it. */
function begin(play: Play): () => void {
  const ended = new AbortController();
  let hasOutput = false;
  withAudioContext((output) => {
    hasOutput = true;
    return play(output, ended.signal);
  })
    .then(() => (hasOutput || ended.signal.aborted ? undefined : withNewAudioContext(play, ended.signal)))
    .catch(() => {}); // the page shows the call anyway
  return () => ended.abort();
}

/**
 * Rings in one of the tabs that may play sound; if it closes, the next one takes over. Returns the function that stops
 * the ring.
 */
export function playRing(isInCall: boolean): () => void {
  const melody = isInCall ? CALL_WAITING : RING;
  return begin(
    (output, signal) =>
      navigator.locks?.request("folkmoot ring", { signal }, () => repeat(output, melody, signal)) ??
      repeat(output, melody, signal),
  );
}

export function playSignal(name: keyof typeof SIGNALS): void {
  const pitches = SIGNALS[name]; // 0 is a pause
  const tones = pitches.map((pitch, at) => [pitch, at * SIGNAL_SECONDS, SIGNAL_SECONDS] as const);
  const end = begin((output, signal) => repeat(output, { volume: 0.1, tones }, signal));
  setTimeout(end, 1_000 * (1 + pitches.length * SIGNAL_SECONDS));
}

export const playRinging = (): (() => void) => begin((output, signal) => repeat(output, RINGBACK, signal));
