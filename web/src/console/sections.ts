/** The entries of the navigation. */
import type { Right } from "./answers.ts";
import type { IconName } from "./parts/icon.tsx";
import type { t } from "./texts/common.ts";

export interface Section {
  readonly name: keyof typeof t.pages;
  readonly icon: IconName;
  readonly right: Right;
}

/** A phone has tabs for this many sections. The others are behind "More". */
export const TABS = 4;

export const SECTIONS: readonly Section[] = [
  { name: "now", icon: "pulse", right: "see_cluster" },
  { name: "map", icon: "globe", right: "see_cluster" },
  { name: "reports", icon: "inbox", right: "moderate" },
  { name: "people", icon: "person", right: "manage_people" },
  { name: "groups", icon: "people", right: "see_groups" },
  { name: "filters", icon: "block", right: "moderate" },
  { name: "connections", icon: "plug", right: "see_cluster" },
  { name: "storage", icon: "disk", right: "see_cluster" },
  { name: "retention", icon: "clock", right: "see_cluster" },
  { name: "holds", icon: "lock", right: "operate_cluster" },
  { name: "backup", icon: "history", right: "see_cluster" },
  { name: "log", icon: "list", right: "signed_in" },
  { name: "rules", icon: "shield", right: "manage_access" },
];
