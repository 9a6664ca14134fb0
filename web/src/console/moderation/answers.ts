/** The answers of the admin API about cases, filters, sweeps and holds. */
import type { Check, Gathered, Named, Paged } from "../answers.ts";

export type Decision =
  "dismiss" | "remove" | "mute" | "ban" | "disable" | "remove_all" | "freeze" | "dissolve" | "lift";

export interface CaseSummary {
  /** `GROUP/SEQ` */
  id: string;
  kind: "message" | "person" | "group";
  group: (Named & { direct: boolean }) | null;
  seq: number;
  author: { id: string | null; name: string | null };
  open: boolean;
  opened_ms: number;
  reports: number;
  reasons: Record<string, number>;
  answered: boolean;
  decision: Decision | null;
  /** Changes with each decision, answer and edit. */
  version: number;
}
export interface Queue extends Paged {
  open: number;
  cases: CaseSummary[];
}
export interface CaseFile {
  name: string;
  type: string;
  size: number;
  path: string | null;
  /** Otherwise `path` leads to the original, which goes with its message. */
  copied: boolean;
  /** The path of the small picture. Its sender can make it show something else than the file. */
  preview?: string | null;
}
export interface Line {
  seq: number;
  at_ms: number;
  sender: string | null;
  name: string;
  text: string;
  deleted: boolean;
  encrypted: boolean;
  extras: string[];
  files: CaseFile[];
}
export interface Decided {
  decision: Decision;
  reason: string;
  by: string;
  by_name: string | null;
  at_ms: number;
  until_ms: number | null;
}
export interface Case extends CaseSummary, Gathered {
  /** `null`: unknown. */
  author: CaseSummary["author"] & { disabled: boolean | null; erased: boolean | null };
  comments: { reporter: Named | null; reason: string; text: string; at_ms: number }[];
  /** The message, then its edits. */
  versions: Line[];
  context: Line[];
  quote: string | null;
  profile: { name: string; text: string; picture: CaseFile | null } | null;
  /** What the message shows: a note, which has a text, and stickers and emoji. */
  items: { text: string; picture: CaseFile | null }[];
  answer: { text: string; at_ms: number } | null;
  decisions: Decided[];
  earlier: (Decided & Named)[];
  allowed: Decision[];
}

export type WordAction = "refuse" | "report" | "count";
export interface WordList {
  name: string;
  action: WordAction;
  words: string[];
  parts: string[];
  exceptions: string[];
  groups: string[];
  message: string;
}
export interface Filters extends Gathered {
  lists: (WordList & { matches: number })[];
  check: Check | null;
  new_user_hours: number;
  bytes: number;
  bytes_max: number;
}
export interface WordTest {
  action: WordAction | "allow";
  matches: { list: string; action: WordAction; word: string }[];
}

export interface Sweep {
  erases: boolean;
  state: "running" | "waiting" | "done";
  waits_for: "hold" | "red_packets" | "region" | null;
  detail: string;
  since_ms: number;
  begun_ms: number;
  ended_ms: number | null;
  groups: number;
  groups_done: number;
  recalled: number;
}
export interface Hold {
  hold: string;
  groups: string[];
  users: string[];
  all_groups: boolean;
  since_ms: number;
}
export interface Erasure {
  state: "sweeping" | "held" | "waiting" | "purging" | "certified";
  /** By the node's number. */
  nodes: Record<string, { purged_ms: number | null; detail: string | null }>;
  backup_error: string | null;
  certificate: {
    region: string;
    seq: number;
    hash: string;
    time_ms: number;
    purged_ms: Record<string, number>;
    stays: string[];
  } | null;
}
