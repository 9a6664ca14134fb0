/** Records a voice message. */
import { useEffect, useRef, useState } from "react";
import { onEscape } from "../keys.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { tell } from "../parts/popover.tsx";
import { length, t } from "../preferences.ts";
import type { UploadOptions } from "../sdk.ts";
import { announce } from "./audio_focus.ts";
import { words } from "./texts.ts";

const TYPES = ["audio/webm;codecs=opus", "audio/mp4", "audio/ogg;codecs=opus"];
/** The loudness is measured this often. */
const STEP_MS = 100;
/** Values of the loudness that a message has. */
const WAVES = 64;
const MOST_MS = 15 * 60_000;
/** A shorter recording was a mistake. */
const LEAST_MS = 500;

/** The loudest value of each part, so that the loudest of all is 255. */
function waveform(levels: readonly number[]): Uint8Array {
  const most = Math.max(0.01, ...levels);
  const count = Math.min(WAVES, levels.length);
  return Uint8Array.from({ length: count }, (_, at) => {
    const part = levels.slice(Math.floor((at * levels.length) / count), Math.ceil(((at + 1) * levels.length) / count));
    return Math.round((255 * Math.max(...part)) / most);
  });
}

type Recorded = (file: File, about: UploadOptions) => void;

/** Records from the moment when it shows. If it disappears while it records, `onInterrupted` gets what it has. */
export function Recorder({ onDone, onInterrupted, onCancel }: { onDone: Recorded; onInterrupted: Recorded; onCancel: () => void }) {
  const [passed, setPassed] = useState(0);
  const finish = useRef<() => void>(() => {});
  const latest = useRef({ onDone, onInterrupted, onCancel });
  latest.current = { onDone, onInterrupted, onCancel };
  const isDiscarded = useRef(false);
  const discard = (): void => {
    isDiscarded.current = true;
    onCancel();
  };
  useEffect(() => {
    let isEnded = false;
    let stop = (): void => {};
    const record = async (): Promise<void> => {
      const sound = await navigator.mediaDevices.getUserMedia({ audio: true });
      const release = (): void => {
        for (const track of sound.getTracks()) track.stop();
      };
      stop = release; // the next lines can throw
      const context = new AudioContext();
      const meter = context.createAnalyser();
      context.createMediaStreamSource(sound).connect(meter);
      const type = TYPES.find((one) => MediaRecorder.isTypeSupported(one));
      const recorder = new MediaRecorder(sound, type === undefined ? {} : { mimeType: type });
      const parts: Blob[] = [];
      const levels: number[] = [];
      const samples = new Float32Array(meter.fftSize);
      const start = Date.now();
      const timer = setInterval(() => {
        meter.getFloatTimeDomainData(samples);
        levels.push(Math.sqrt(samples.reduce((sum, one) => sum + one * one, 0) / samples.length));
        setPassed(Date.now() - start);
        if (Date.now() - start > MOST_MS) finish.current();
      }, STEP_MS);
      stop = () => {
        clearInterval(timer);
        release();
        void context.close();
      };
      if (isEnded) return stop();
      recorder.ondataavailable = ({ data }) => parts.push(data);
      recorder.onstop = () => {
        const duration = Date.now() - start;
        if (isDiscarded.current) return;
        if (duration < LEAST_MS || levels.length === 0) return isEnded ? undefined : latest.current.onCancel();
        const [kind = ""] = recorder.mimeType.split(";");
        const file = new File(parts, `voice.${kind === "audio/mp4" ? "m4a" : kind.split("/")[1]}`, { type: kind });
        latest.current[isEnded ? "onInterrupted" : "onDone"](file, { duration, waveform: waveform(levels) });
        if (isEnded) tell(words().recordingKept);
      };
      finish.current = () => recorder.state === "recording" && recorder.stop();
      recorder.start();
    };
    announce({ kind: "recording" });
    record().catch(() => {
      if (isEnded) return stop();
      tell(t.noMicrophone);
      latest.current.onCancel();
    });
    return () => {
      isEnded = true;
      finish.current();
      stop();
      announce({ kind: "recorded" });
    };
  }, []);
  return (
    <div className="recorder" onKeyDown={onEscape(discard)}>
      <IconButton icon="trash" label={t.discard} onClick={discard} />
      <span className="recording" role="status">{t.recording}</span>
      <span className="grow" role="timer">{length(passed)}</span>
      <button type="button" className="send" autoFocus aria-label={t.sendVoice} title={t.sendVoice} onClick={() => finish.current()}><Icon name="send" /></button>
    </div>
  );
}
