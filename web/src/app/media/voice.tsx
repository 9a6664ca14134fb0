/** A voice message. Its waveform stays while it plays, shows how far it is, and moves the position. */
import { useEffect } from "react";
import { useConversation } from "../chat.ts";
import { useHost } from "../host.ts";
import { attempt } from "../parts/attempt.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { length, t } from "../preferences.ts";
import { useTitle } from "../title.ts";
import { useVoicePlayer, type VoiceMessage } from "./voice_player.ts";

export function Voice(voice: VoiceMessage) {
  const { group, file } = voice;
  const { duration = 0, waveform = new Uint8Array() } = file;
  const player = useVoicePlayer();
  // A page without calls has no bar either, so nothing could stop the sound there.
  const hasBar = useHost().calls !== undefined;
  useEffect(() => () => void (!hasBar && player.has(voice) && player.stop()), [hasBar, player, group, file.object]);
  const hasBegun = player.has(voice);
  const [isPlaying, position] = [hasBegun && player.isPlaying, hasBegun ? player.position : 0];
  const bars = [...waveform.slice(0, 64)];
  return (
    <div className="file voice">
      <button type="button" className="file-icon" aria-label={`${isPlaying ? t.pause : t.play}: ${t.voice}`} onClick={() => attempt(() => player.toggle(voice))}>
        <Icon name={isPlaying ? "pause" : "play"} />
      </button>
      <span className="two-lines">
        <span className="waves">
          {bars.map((loudness, at) => (
            <i key={at} className={hasBegun && at / bars.length >= position / duration ? "is-ahead" : undefined} style={{ height: `${(100 * loudness) / 255}%` }} />
          ))}
          <input
            type="range" max={duration} step={Math.ceil(duration / 50) || 1} value={position} aria-label={t.voice} aria-valuetext={length(position)}
            onChange={({ target }) => player.seek(voice, target.valueAsNumber)} onPointerDown={(event) => event.stopPropagation()}
          />
        </span>
        <small>{hasBegun && `${length(position)} / `}{length(duration)}</small>
      </span>
      <button type="button" className="voice-speed" aria-label={`${t.speed}: ${player.speed}×`} onClick={() => player.changeSpeed()}>{player.speed}×</button>
    </div>
  );
}

/** The message that plays, wherever the user goes meanwhile. */
export function VoiceBar() {
  const player = useVoicePlayer();
  const { current } = player;
  const { go } = useHost();
  const title = useTitle(useConversation(current?.group.id ?? ""));
  if (current === undefined) return null;
  return (
    <section className="voice-bar" aria-label={t.voice}>
      <Voice {...current} />
      <button type="button" className="link-button above-line" dir="auto" onClick={() => go({ group: current.group.id, message: current.seq })}>{title || t.voice}</button>
      <IconButton icon="close" label={t.close} onClick={() => player.stop()} />
    </section>
  );
}
