/** Keeps a key or a tap that was meant for one case from deciding the next. */
import { useEffect, useState } from "react";

/** Longer than the pause within a double click. */
const LOOK_MS = 600;
/** A picture that does not arrive must not block its case. */
const PICTURES_MS = 10_000;

/**
 * Whether `shown` has been on the screen for a moment, with its pictures. `startAgain` is for presses that came too
 * early: some keyboards and remote desktops send a held key as many single presses.
 */
export function useSeen(shown: string): { isSeen: boolean; startAgain: () => void } {
  const [start, setStart] = useState(0);
  const [seen, setSeen] = useState<string>();
  const look = `${shown} ${start}`;
  useEffect(() => {
    let isCurrent = true;
    const wait = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
    const pictures = [...document.querySelectorAll<HTMLImageElement>(".evidence img")];
    void Promise.race([Promise.allSettled(pictures.map((picture) => picture.decode())), wait(PICTURES_MS)])
      // A hidden page gets no frames.
      .then(() => new Promise(requestAnimationFrame))
      .then(() => wait(LOOK_MS))
      .then(() => isCurrent && setSeen(look));
    return () => {
      isCurrent = false;
      setSeen(undefined);
    };
  }, [look]);
  return { isSeen: seen === look, startAgain: () => setStart((before) => before + 1) };
}
