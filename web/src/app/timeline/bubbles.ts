import { isDirect } from "../group/muted.ts";
import { PHONE, useMedia } from "../hooks.ts";
import type { Group } from "../sdk.ts";

/** The class of a list of messages. Two people, and people on phones, get bubbles; groups on wide screens read better in lines. */
export function useBubbles(group: Group): string {
  const isPhone = useMedia(PHONE);
  return isDirect(group) ? " has-bubbles is-direct" : isPhone ? " has-bubbles" : "";
}
