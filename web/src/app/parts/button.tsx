import type { ComponentProps } from "react";
import { Icon, type IconName } from "./icon.tsx";

/** A button with a symbol; its label is read aloud and shows when the pointer rests. */
export function IconButton({ icon, label, className = "", size, children, ...rest }: ComponentProps<"button"> & { icon: IconName; label: string; size?: number }) {
  return (
    <button type="button" className={`icon-button ${className}`} aria-label={label} title={label} {...rest}>
      <Icon name={icon} {...(size === undefined ? {} : { size })} />
      {children}
    </button>
  );
}
