/** How the switch "Encrypted" follows the operator's key `encryption`. */
import type { Encryption } from "../sdk.ts";

/** `chosen` is undefined until the user has used the switch. A switch that is on stays visible. */
export function switchState(
  mode: Encryption["mode"],
  kind: "direct" | "group",
  chosen: boolean | undefined,
): { isOn: boolean; isShown: boolean } {
  const isOn = chosen ?? (mode === "direct" && kind === "direct");
  return { isOn, isShown: isOn || mode === "offer" || mode === "direct" };
}
