/** An icon above the list of conversations that shows while "Do not disturb" is on. */
import { useEffect, useState } from "react";
import { useNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { isQuiet } from "./quiet_time.ts";
import { words } from "./texts.ts";

const CLOCK_CHECK_MS = 30_000;

export function QuietMark({ onClick }: { onClick: () => void }) {
  const { quietTime } = useNames();
  const [now, setNow] = useState(() => new Date());
  useEffect(() => {
    const timer = setInterval(() => setNow(new Date()), CLOCK_CHECK_MS);
    return () => clearInterval(timer);
  }, []);
  return isQuiet(quietTime, now) && <IconButton icon="moon" label={words().isQuiet} onClick={onClick} />;
}
