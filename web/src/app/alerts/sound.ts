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

/** Creates the audio context. Browsers allow sound only if a page does this during a tap or a key press. */
export function prepareSound(): void {
  if (audio !== undefined || !("AudioContext" in globalThis)) return;
  const prepared = new AudioContext();
  audio = prepared;
  prepared
    .resume()
    .then(() => prepared.suspend())
    .catch(() => {});
}

let runningSounds = 0;

/** Keeps the audio context running while `work` runs. Does nothing if the user has not interacted with the page yet. */
export async function withAudioContext(work: (output: AudioContext) => Promise<unknown>): Promise<void> {
  const output = audio;
  if (output === undefined) return;
  runningSounds++;
  void output.resume().catch(() => {});
  try {
    await work(output);
  } finally {
    if (--runningSounds === 0) await output.suspend(); // a running output costs battery
  }
}

async function play(output: AudioContext): Promise<void> {
  const pause = new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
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
}

let isPlaying = false;

export async function playSound(): Promise<void> {
  if (audio === undefined || isPlaying) return;
  isPlaying = true;
  try {
    if (navigator.locks === undefined) await withAudioContext(play);
    else
      await navigator.locks.request("folkmoot sound", { ifAvailable: true }, (lock) => lock && withAudioContext(play));
  } finally {
    isPlaying = false;
  }
}
