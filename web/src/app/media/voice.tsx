/** A voice message. Its waveform stays while it plays, shows how far it is, and moves the position. */
import { useRef, useState } from "react";
import { Icon } from "../parts/icon.tsx";
import { tell } from "../parts/popover.tsx";
import { length, reason, t } from "../preferences.ts";
import type { Attachment, Group } from "../sdk.ts";

const SPEEDS = [1, 1.5, 2];
/** Only one voice speaks at a time. */
let speaking: HTMLAudioElement | undefined;

export function Voice({ group, file: { object, duration = 0, waveform = new Uint8Array() } }: { group: Group; file: Attachment }) {
  const sound = useRef<HTMLAudioElement>(null);
  const [isPlaying, setPlaying] = useState(false);
  const [position, setPosition] = useState(0);
  const [speed, setSpeed] = useState(1);
  const toggle = async (audio: HTMLAudioElement): Promise<void> => {
    if (!audio.paused) return audio.pause();
    speaking?.pause();
    speaking = audio;
    // An address ends after some time, so each start gets a current one.
    const address = await group.media.url(object);
    if (audio.src !== address || audio.error !== null) audio.src = address;
    audio.currentTime = position / 1_000;
    await audio.play().catch(() => {}); // the user has paused it again, or `failed` follows
  };
  const failed = (): void => {
    sound.current?.pause();
    setPlaying(false);
    tell(t.cannotPlay);
  };
  const seek = (time: number): void => {
    setPosition(time);
    if (isPlaying && sound.current !== null) sound.current.currentTime = time / 1_000;
  };
  const changeSpeed = (): void => {
    const next = SPEEDS[SPEEDS.indexOf(speed) + 1] ?? 1;
    setSpeed(next);
    if (sound.current !== null) sound.current.playbackRate = sound.current.defaultPlaybackRate = next;
  };
  const bars = [...waveform.slice(0, 64)];
  const hasBegun = isPlaying || position > 0;
  return (
    <div className="file voice">
      <audio
        ref={sound} preload="none" onPlay={() => setPlaying(true)} onPause={() => setPlaying(false)} onEnded={() => setPosition(0)} onError={failed}
        onTimeUpdate={({ currentTarget: audio }) => !audio.paused && setPosition(audio.currentTime * 1_000)}
      />
      <button
        type="button" className="file-icon" aria-label={`${isPlaying ? t.pause : t.play}: ${t.voice}`}
        onClick={() => sound.current !== null && toggle(sound.current).catch((error: unknown) => tell(t.somethingFailed(reason(error))))}
      >
        <Icon name={isPlaying ? "pause" : "play"} />
      </button>
      <span className="two-lines">
        <span className="waves">
          {bars.map((loudness, at) => (
            <i key={at} className={hasBegun && at / bars.length >= position / duration ? "is-ahead" : undefined} style={{ height: `${(100 * loudness) / 255}%` }} />
          ))}
          <input
            type="range" max={duration} step={Math.ceil(duration / 50) || 1} value={position} aria-label={t.voice} aria-valuetext={length(position)}
            onChange={({ target }) => seek(target.valueAsNumber)} onPointerDown={(event) => event.stopPropagation()}
          />
        </span>
        <small>{hasBegun && `${length(position)} / `}{length(duration)}</small>
      </span>
      <button type="button" className="voice-speed" aria-label={`${t.speed}: ${speed}×`} onClick={changeSpeed}>{speed}×</button>
    </div>
  );
}
