/** Keeps a key or a tap that was meant for one case from deciding the next. */
import { useEffect, useState } from "react";

/** Minimum time on the screen before a decision is accepted. Longer than the pause within a double click. */
const MIN_VIEW_MS = 600;
/** Timeout for loading pictures, so that one that never arrives does not block its case. */
const PICTURES_TIMEOUT_MS = 10_000;

/**
 * `isSeen` says whether `shown` has been on the screen for a moment, with its pictures. Call `startAgain` to restart
 * the wait after a press that came too early: some keyboards and remote desktops send a held key as many presses.
 */
export function useSeen(shown: string): { isSeen: boolean; startAgain: () => void } {
  const [start, setStart] = useState(0);
  const [seen, setSeen] = useState<string>();
  const look = `${shown} ${start}`;
  useEffect(() => {
    let isCurrent = true;
    const wait = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
    const pictures = [...document.querySelectorAll<HTMLImageElement>(".evidence img")];
    void Promise.race([Promise.allSettled(pictures.map((picture) => picture.decode())), wait(PICTURES_TIMEOUT_MS)])
      // This waits until the page is visible, because a hidden page gets no animation frames.
      .then(() => new Promise(requestAnimationFrame))
      .then(() => wait(MIN_VIEW_MS))
      .then(() => isCurrent && setSeen(look));
    return () => {
      isCurrent = false;
      setSeen(undefined);
    };
  }, [look]);
  return { isSeen: seen === look, startAgain: () => setStart((before) => before + 1) };
}
