/** Retention, holds, the archive, backups and a restore. */
import { eventually } from "../../support/harness.ts";
import { idOf } from "../../support/real_node.ts";
import type { Json } from "../json.ts";
import { recordAudit } from "../parts.ts";
import { bucket } from "../servers.ts";
import type { Stage } from "../stage.ts";

const DAY = 86_400;
/** An age recipient. Nothing is restored from the backup that it encrypts. */
const PUBLIC_KEY = "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p";

export async function storage(stage: Stage): Promise<void> {
  const s3 = ["--s3-bucket=chat", `--s3-endpoint=${await stage.serve(bucket())}`, "--s3-key-id=id", "--s3-secret=hush"];
  const [node, api] = await stage.start({ flags: s3 });
  const ann = await stage.connect(node, "ann");
  const lounge = await ann.createGroup({ name: "Lounge", nick: "Ann" });
  stage.placeholders.name(lounge.id, "lounge");
  await lounge.send("Hello").done;

  const limits = { keep_seconds: 400 * DAY, at_least_seconds: DAY, dissolved_seconds: 30 * DAY };
  await api.post("/retention", limits);
  await api.post("/retention/enforce", limits);
  await api.post("/holds", { name: "all" }, { label: "all groups" });
  await api.post("/holds", { name: "court", groups: [lounge.id], users: [idOf(ann)] });
  await api.get("/holds");
  await api.get("/holds/court/export?reason=test");
  await api.post("/holds/all/end");
  await api.post("/retention/archive", { archive_seconds: 90 * DAY });
  await api.get("/retention");
  await api.post("/archive/check");
  await api.post("/archive/accept-loss");
  await api.post("/archive/purge", { accept_loss: true });

  const url = `${stage.folder()}/backup`;
  await api.post("/backup", { url, public_key: PUBLIC_KEY });
  const isSaved = ({ saved_ms, busy }: Json) => saved_ms !== null && !busy;
  await api.get("/backup", { until: isSaved });
  await api.post("/backup/now", { state: false }, { volatile: ["busy"] });
  // A period needs a round after the first one.
  await eventually(async () => {
    await api.prepare("/backup/now");
    return (await api.wait("/backup/periods")).periods.length > 0;
  }, "a period");
  await api.get("/backup/periods");
  await api.post("/backup/check", {}, { volatile: ["objects"] });
  await api.post("/backup/checked", { deep: true });
  await api.post("/backup/accept-loss", {}, { volatile: ["busy"] });
  await api.post("/backup", { url, if_known: "keep_key" }, { label: "known" });
  await api.post("/backup/off");
  await api.post(
    "/config",
    { values: { s3_bucket: "other", s3_key_id: "id", s3_secret: "hush" }, no_trial: true },
    { label: "with a warning" },
  );
  await recordAudit(
    api,
    `retention.propose retention.enforce retention.archive hold.add hold.end hold.export archive.purge backup.set
    backup.checked`,
  );
}

export async function restore(stage: Stage): Promise<void> {
  const [node] = await stage.start();
  const startCopy = await node.backUp(stage.folder());
  const api = stage.adopt(await startCopy());
  await api.get("/backup");
  await api.post("/restore/go-live", { accept_loss: true });
  await recordAudit(api, "restore.go_live");
}
