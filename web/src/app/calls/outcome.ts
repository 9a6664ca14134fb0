/** Describes the outcome of a call, for the line that summarizes it. */
import type { CallSummary } from "../sdk.ts";
import { lineWords } from "./line_texts.ts";

export interface Viewer {
  readonly isCaller: boolean;
  readonly isDirect: boolean;
  /** The call has rung this user. */
  readonly wasRung: boolean;
}

export interface Outcome {
  readonly kind: "unknown" | "running" | "held" | "missed" | "declined" | "unanswered";
  readonly text: string;
}

function lengthInWords(ms: number): string {
  const w = lineWords();
  const [seconds, minutes] = [Math.max(1, Math.round(ms / 1_000)), Math.round(ms / 60_000)];
  if (seconds < 60) return w.seconds(seconds);
  return minutes < 60 ? w.minutes(minutes) : w.hours(Math.floor(minutes / 60), minutes % 60);
}

/** Whether the user missed the call. Meaningful only if the call has rung this user. */
export const isMissed = ({ own, busy }: CallSummary): boolean => own === undefined || (own === "declined" && !!busy);

export function outcomeOf(call: CallSummary, { isCaller, isDirect, wasRung }: Viewer): Outcome {
  const w = lineWords();
  const name = call.camera ? w.video : w.call;
  const named = (...parts: (string | false)[]): string => [name, ...parts].filter(Boolean).join(w.comma);
  if (call.people === 0) return { kind: "unknown", text: call.endedAt === 0 ? name : w.invitation };
  if (call.endedAt === 0) return { kind: "running", text: `${name} · ${w.running}` };
  if (call.busy) return isCaller ? { kind: "declined", text: w.busy } : { kind: "missed", text: w.missed };
  if (call.failed) return { kind: "unanswered", text: w.failed };
  if (call.declined || call.own === "declined") return { kind: "declined", text: w.declined };
  if (!isCaller && call.own === undefined && (isDirect || wasRung)) return { kind: "missed", text: w.missed };
  if (call.answeredAt === 0) return { kind: "unanswered", text: w.noAnswer };
  const length = lengthInWords(call.endedAt - call.answeredAt);
  return { kind: "held", text: named(length, !isDirect && w.people(call.people)) };
}
