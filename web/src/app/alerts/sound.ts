/** The sound of a new message: two short tones. */

/** After a sound, all tabs stay silent for this time. */
const PAUSE_MS = 3_000;
/** The pitch in Hz, and the start in seconds. */
const TONES = [
  [784, 0],
  [1175, 0.09],
] as const;
const TONE_SECONDS = 0.35;

let audio: AudioContext | undefined;

/** Browsers allow sounds only if the page has prepared them during a tap or a key. */
export function prepareSound(): void {
  if (audio !== undefined || !("AudioContext" in globalThis)) return;
  const prepared = new AudioContext();
  audio = prepared;
  prepared
    .resume()
    .then(() => prepared.suspend())
    .catch(() => {});
}

async function play(output: AudioContext): Promise<void> {
  const pause = new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  void output.resume().catch(() => {});
  for (const [frequency, delay] of TONES) {
    const start = output.currentTime + delay;
    const [tone, volume] = [new OscillatorNode(output, { frequency }), new GainNode(output, { gain: 0 })];
    volume.gain.setValueAtTime(0, start).linearRampToValueAtTime(0.18, start + 0.01);
    volume.gain.exponentialRampToValueAtTime(0.001, start + TONE_SECONDS);
    tone.connect(volume).connect(output.destination);
    tone.start(start);
    tone.stop(start + TONE_SECONDS);
  }
  await pause;
  await output.suspend(); // a running output costs battery
}

let isPlaying = false;

export async function playSound(): Promise<void> {
  const output = audio;
  if (output === undefined || isPlaying) return;
  isPlaying = true;
  try {
    if (navigator.locks === undefined) await play(output);
    else await navigator.locks.request("folkmoot sound", { ifAvailable: true }, (lock) => lock && play(output));
  } finally {
    isPlaying = false;
  }
}
