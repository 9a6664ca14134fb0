import type { BackupStatus } from "../answers.ts";

/** The age from which a backup counts as behind. The node's findings use the same time. */
const BEHIND_MS = 15 * 60_000;

export type State = "none" | "off" | "restored" | "failing" | "unsaved" | "behind" | "partial" | "working";

/** A backup is "working" only if a restore would bring back everything up to a recent time. */
export function stateOf(backup: BackupStatus): State {
  if (backup.paused) return "restored";
  if (backup.url === null) return "none";
  if (!backup.on) return "off";
  if (backup.errors.length > 0) return "failing";
  if (backup.saved_ms === null) return "unsaved";
  if (backup.now_ms - backup.saved_ms > BEHIND_MS) return "behind";
  if (backup.saved_ms < backup.from_ms) return "unsaved";
  return backup.silent_nodes.length > 0 ? "partial" : "working";
}
