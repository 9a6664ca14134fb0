/** Derives the state of the switch "Encrypted" from the operator's setting `encryption`. */
import type { Encryption } from "../sdk.ts";

/**
 * Whether the switch is on and visible. `chosen` is undefined until the user has used it. A switch that is on stays
 * visible.
 */
export function switchState(
  mode: Encryption["mode"],
  kind: "direct" | "group",
  chosen: boolean | undefined,
): { isOn: boolean; isShown: boolean } {
  const isOn = chosen ?? (mode === "direct" && kind === "direct");
  return { isOn, isShown: isOn || mode === "offer" || mode === "direct" };
}
