/** Who may write into notes and add stickers. */
import { useFeatures } from "../rights.ts";
import { Role, type Group } from "../sdk.ts";
import { useRole, useSettings } from "./live.ts";

/** The same members who may post. Without a connection the role is unknown, and the server decides later. */
export function useMayWrite(group: Group, feature?: "notes"): boolean {
  const [role, settings, isOn] = [useRole(group), useSettings(group), useFeatures(group)];
  if (feature !== undefined && !isOn(feature)) return false;
  const least = settings?.rules.adminsPost === true ? Role.ADMIN : Role.MEMBER;
  return settings?.dissolved !== true && settings?.frozen !== true && group.lost === undefined && (role === Role.NONE || role >= least);
}
