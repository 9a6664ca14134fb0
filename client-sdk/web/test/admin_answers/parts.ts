/** What the recording keeps of answers that depend on the machine, on chance or on repeated requests. */
import type { Api } from "./api.ts";
import type { Json } from "./json.ts";

/** For a list that is in the order of random ids, or of measured values. */
export const sortedBy = (list: string, field: string) => (body: Json) => ({
  ...body,
  [list]: body[list].toSorted((a: Json, b: Json) => (a[field] < b[field] ? -1 : 1)),
});

/** Of the checks of the machine, only the names of the fields stay. */
export function withoutMachine(body: Json): Json {
  const isOfMachine = ({ name }: Json) => ["disk", "files", "clock"].includes(name);
  return {
    ...body,
    checks: body.checks.map((check: Json) => (isOfMachine(check) ? Object.keys(check).sort() : check)),
  };
}

/** A sweep that has just begun may have come any way. */
export function withoutProgress(body: Json): Json {
  const { erases, since_ms, begun_ms, ...progress } = body.sweep;
  return { ...body, sweep: { erases, since_ms, begun_ms, progress: Object.keys(progress).sort() } };
}

/** Records the newest entry of each of these actions: requests that were repeated leave further ones. */
export async function recordAudit(api: Api, actions: string): Promise<void> {
  for (const action of actions.split(/\s+/)) {
    await api.get(`/audit?action=${action}&limit=1`, {
      label: action,
      until: ({ entries }) => entries[0]?.result === "ok",
      volatile: ["seq"],
      part: ({ entries, names }) => ({ entries, names }),
    });
  }
}
