import type { ComponentProps } from "react";
import { Icon, type IconName } from "./icon.tsx";

const CLASSES = {
  main: "button",
  quiet: "button is-quiet",
  soft: "button is-soft",
  danger: "button is-danger",
  risky: "button is-quiet is-bad",
  link: "link-button",
  optionalLink: "link-button optional",
};

/** A button with a text. It does not submit its form. */
export function Button({ label, look = "main", ...rest }: ComponentProps<"button"> & { label: string; look?: keyof typeof CLASSES }) {
  return <button type="button" className={CLASSES[look]} {...rest}>{label}</button>;
}

/** A button with a symbol; its label is read aloud and shows when the pointer rests. */
export function IconButton({ icon, label, className = "", size, children, ...rest }: ComponentProps<"button"> & { icon: IconName; label: string; size?: number }) {
  return (
    <button type="button" className={`icon-button ${className}`} aria-label={label} title={label} {...rest}>
      <Icon name={icon} {...(size === undefined ? {} : { size })} />
      {children}
    </button>
  );
}
