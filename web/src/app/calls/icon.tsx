/** The icons of calls. They are separate from the other icons, which load at startup. */
import type { ComponentProps } from "react";

const PHONE =
  "M6.5 3.5h2.7l1.5 4.3-2.1 1.6a12 12 0 006 6l1.6-2.1 4.3 1.5v2.7a2.5 2.5 0 01-2.7 2.5A15.5 15.5 0 014 6.2a2.5 2.5 0 012.5-2.7z";
const VIDEO = "M5 6.5h8.5a2 2 0 012 2v7a2 2 0 01-2 2H5a2 2 0 01-2-2v-7a2 2 0 012-2zM15.5 10.5L21 7.5v9l-5.5-3";
const MICROPHONE = "M12 3.5a3 3 0 00-3 3V12a3 3 0 006 0V6.5a3 3 0 00-3-3zM5.5 11.5a6.5 6.5 0 0013 0M12 18v3";
const SPEAKER = "M4 9.5v5h3.5l5 4v-13l-5 4z";
const STRIKE_THROUGH = "M3.5 3.5l17 17";

const PATHS = {
  phone: PHONE,
  hangUp: "M2.6 12.2c5.2-4.7 13.6-4.7 18.8 0l-.6 3.1-4.3-.8-.3-2.7a12 12 0 00-8.4 0l-.3 2.7-4.3.8z",
  video: VIDEO,
  videoOff: VIDEO + STRIKE_THROUGH,
  microphone: MICROPHONE,
  microphoneOff: MICROPHONE + STRIKE_THROUGH,
  soundOff: `${SPEAKER}M16 9.5l5 5M21 9.5l-5 5`,
  screen: "M3.5 5h17v11.5h-17zM8 20h8M12 13.5V8M9.5 10.5L12 8l2.5 2.5",
  hand: "M8 13V6a1.5 1.5 0 013 0v5M11 11V4.5a1.5 1.5 0 013 0V11M14 11V6a1.5 1.5 0 013 0v6M17 12V9a1.5 1.5 0 013 0v5.5a6.5 6.5 0 01-11.9 3.6L4.3 13a1.5 1.5 0 012.3-1.9L8 13",
  grid: "M4 4h7v7H4zM13 4h7v7h-7zM4 13h7v7H4zM13 13h7v7h-7z",
  speaker: "M4 4h16v10.5H4zM4 17.5h4V20H4zM10 17.5h4V20h-4zM16 17.5h4V20h-4z",
  larger: "M14 4h6v6M20 4l-6.5 6.5M10 20H4v-6M4 20l6.5-6.5",
  smaller: "M20 10h-6V4M14 10l6-6M4 14h6v6M10 14l-6 6",
} as const;

export type CallIconName = keyof typeof PATHS;

export function CallIcon({ name, size = 20 }: { name: CallIconName; size?: number }) {
  return (
    <svg className="icon" width={size} height={size} viewBox="0 0 24 24" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}

type ButtonProps = ComponentProps<"button"> & { icon: CallIconName; label: string };

/** Like `IconButton`, but with an icon of calls. The class `call-button` makes it large and round. */
export function CallButton({ icon, label, className = "icon-button", ...rest }: ButtonProps) {
  return (
    <button type="button" className={className} aria-label={label} title={label} {...rest}>
      <CallIcon name={icon} />
    </button>
  );
}
