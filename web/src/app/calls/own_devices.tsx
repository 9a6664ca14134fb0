/**
 * Components that the preview and the call share: the switches for microphone and camera, the level meter, and the
 * choice of devices.
 */
import { useEffect, useRef } from "react";
import { useEvents } from "../hooks.ts";
import { canChooseSpeaker, type Devices, type Kind } from "./devices.ts";
import { CallButton } from "./icon.tsx";
import { words } from "./texts.ts";

const METER_REFRESH_MS = 100;

export function Video({ track, isMirrored = false }: { track: MediaStreamTrack; isMirrored?: boolean }) {
  const video = useRef<HTMLVideoElement>(null);
  useEffect(() => {
    const element = video.current;
    if (element === null) return;
    element.srcObject = new MediaStream([track]);
    return () => {
      element.srcObject = null;
    };
  }, [track]);
  return <video ref={video} className={isMirrored ? "is-mirrored" : undefined} autoPlay muted playsInline />;
}

/** Whether a camera faces the user, who then expects a mirrored picture. */
export const facesUser = (track: MediaStreamTrack): boolean => track.getSettings().facingMode !== "environment";

export function Switches({ devices, disabled = false }: { devices: Devices; disabled?: boolean }) {
  useEvents(devices, "change");
  const w = words();
  const talks = devices.isOn("microphone") && !devices.isMuted;
  const shows = devices.isOn("camera");
  // Even with `disabled`, a device that is on can be turned off.
  return (
    <>
      <CallButton
        className={talks ? "call-button" : "call-button is-off"}
        icon={talks ? "microphone" : "microphoneOff"}
        label={talks ? w.mute : w.unmute}
        disabled={disabled && !talks}
        onClick={() => devices.setMuted(talks)}
      />
      <CallButton
        className={shows ? "call-button" : "call-button is-off"}
        icon={shows ? "video" : "videoOff"}
        label={shows ? w.cameraOff : w.cameraOn}
        disabled={disabled && !shows}
        onClick={() => (shows ? devices.turnOff("camera") : void devices.turnOn("camera"))}
      />
    </>
  );
}

/** The texts that explain why the microphone or the camera is unavailable. */
export function problemsOf({ problems: { microphone, camera } }: Devices, isListening: boolean): string[] {
  const w = words();
  const all = [
    microphone && `${w.microphoneProblem[microphone]}${isListening ? ` ${w.stillListens}` : ""}`,
    camera && w.cameraProblem[camera],
  ];
  return all.filter((text) => text !== undefined);
}

function LevelMeter({ track }: { track: MediaStreamTrack | undefined }) {
  const meter = useRef<HTMLMeterElement>(null);
  useEffect(() => {
    const element = meter.current;
    if (track === undefined || element === null) return;
    const context = new AudioContext();
    const analyser = new AnalyserNode(context);
    context.createMediaStreamSource(new MediaStream([track])).connect(analyser);
    const samples = new Float32Array(analyser.fftSize);
    const timer = setInterval(() => {
      analyser.getFloatTimeDomainData(samples);
      const peak = samples.reduce((most, sample) => Math.max(most, Math.abs(sample)), 0);
      element.value = Math.max(Math.sqrt(peak), 0.7 * element.value);
    }, METER_REFRESH_MS);
    return () => {
      clearInterval(timer);
      element.value = 0;
      void context.close();
    };
  }, [track]);
  return <meter hidden={track === undefined} ref={meter} className="call-level" aria-label={words().level} />;
}

export function DeviceChoice({ devices }: { devices: Devices }) {
  useEvents(devices, "change");
  const w = words();
  const choice = (kind: Kind) =>
    devices.list(kind).length > 0 && (
      <label>
        <span>{w[kind]}</span>
        <select
          className="field"
          value={devices.chosen(kind)}
          onChange={({ target }) => devices.choose(kind, target.value)}
        >
          <option value="">{w.usual}</option>
          {devices.list(kind).map(({ deviceId, label }, at) => (
            <option key={deviceId} value={deviceId}>
              {label || `${w[kind]} ${at + 1}`}
            </option>
          ))}
        </select>
      </label>
    );
  return (
    <div className="call-devices">
      <LevelMeter track={devices.tracks.microphone} />
      {choice("microphone")}
      {choice("camera")}
      {canChooseSpeaker() && choice("speaker")}
    </div>
  );
}
