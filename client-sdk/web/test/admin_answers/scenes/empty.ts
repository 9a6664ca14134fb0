/** A new development cluster: empty lists, missing values and refusals. */
import type { Json } from "../json.ts";
import { withoutMachine } from "../parts.ts";
import type { Stage } from "../stage.ts";

const PLAIN_READS =
  `/status /nodes /ca /regions /shards /hooks /retention /holds /backup /groups /groups/search /imports
  /map /storage /connections /people /cases /roles /providers /config /keys /team /team/preview /kinds /moderation
  /session`.split(/\s+/);

/** The schemas and descriptions may improve. Who may call a route must not change by accident. */
function rights({ paths }: Json): Json {
  const operations = Object.entries<Json>(paths).flatMap(([path, methods]) =>
    Object.entries<Json>(methods).map(([method, operation]) => [
      `${method} ${path}`,
      [operation["x-right"], operation["x-audit-action"]],
    ]),
  );
  return Object.fromEntries(operations);
}

export async function empty(stage: Stage): Promise<void> {
  const [node, api] = await stage.start();
  await api.get("/openapi.json", { part: rights });
  await api.wait("/status", ({ healthy }) => healthy);
  for (const path of PLAIN_READS) await api.get(path);
  await api.get("/now");
  await api.get("/doctor", { part: withoutMachine });

  await api.get("/backup/periods", { status: 404 });
  await api.get("/groups/nonsense", { status: 400 });
  await api.get("/people/nobody", { status: 404 });
  await api.post("/tokens", {}, { status: 400 });
  await api.post("/restore/go-live", {}, { status: 409 });
  await api.post("/preview", { action: "drain", node: "1" });
  await api.post("/groups", {}, { status: 422 });
  await api.post("/holds", { name: "audit", unknown: true }, { status: 422 });
  await api.post("/keys", [], { status: 400 });

  const browser = stage.caller(node, "/admin/v1");
  await browser.get("/sign-in");
  await browser.get("/session", { label: "signed out", status: 401 });
  const { link } = await api.post("/console-link");
  await browser.post("/sign-in", { key: link.split("#key=")[1] });
  await browser.post("/logins", { hash: "ab".repeat(32) });
}
