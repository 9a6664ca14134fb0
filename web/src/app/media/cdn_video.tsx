/** Plays a video from a CDN, and says when that fails or hangs. */
import { useEffect, useRef } from "react";

/** How long a video may wait for data. */
const WAIT_SECONDS = 10;

interface Props {
  address: string;
  name: string;
  /** Called when the video fails or stalls, with its position in seconds. */
  onFailure(position: number): void;
}

export function CdnVideo({ address, name, onFailure }: Props) {
  const video = useRef<HTMLVideoElement>(null);
  const waited = useRef(0);
  useEffect(() => {
    const timer = setInterval(() => {
      if (video.current === null) return;
      const { readyState, paused, currentTime, HAVE_METADATA, HAVE_FUTURE_DATA } = video.current;
      waited.current = readyState < (paused ? HAVE_METADATA : HAVE_FUTURE_DATA) ? waited.current + 1 : 0;
      if (waited.current === WAIT_SECONDS) onFailure(currentTime);
    }, 1000);
    return () => clearInterval(timer);
  }, [onFailure]);
  // Without `crossOrigin`, the browser would send cookies.
  return (
    // biome-ignore lint/a11y/useMediaCaption: users send videos without captions
    <video
      ref={video}
      crossOrigin="anonymous"
      src={address}
      controls
      autoPlay
      playsInline
      aria-label={name}
      onError={({ currentTarget }) => onFailure(currentTarget.currentTime)}
    />
  );
}
