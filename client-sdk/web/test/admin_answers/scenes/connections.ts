/** Hooks, bots, keys, push notifications and the check, working and failing. */
import { idOf } from "../../support/real_node.ts";
import { recordAudit } from "../parts.ts";
import { receiver } from "../servers.ts";
import type { Stage } from "../stage.ts";

export async function connections(stage: Stage): Promise<void> {
  const origin = await stage.serve(receiver);
  const push = [`--push-url=${origin}/push`, `--push-secret=whsec_${btoa("x".repeat(32))}`];
  const [node, api] = await stage.start({ flags: push });
  const ann = await stage.connect(node, "ann");
  const lounge = await ann.createGroup({ name: "Lounge", nick: "Ann" });
  const group = stage.placeholders.name(lounge.id, "lounge");

  await api.post("/hooks", { url: `${origin}/in?token=hush`, kinds: ["banned"], direct_chats: false });
  await api.post("/hooks", { url: `${origin}/broken`, kinds: ["message"], groups: [group] }, { label: "group" });
  await api.post("/hooks/1/test");
  await api.post("/hooks/2/test", {}, { label: "failing" });
  const seq = await lounge.send("Hello").done;
  await api.get("/hooks", { until: ({ hooks }) => hooks[1].stuck.length > 0 });

  const { key } = await api.post("/keys", { name: "shop", scopes: ["groups"] });
  await api.post("/keys", { name: "news", scopes: ["post"], groups: [group], seconds: 3_600 }, { label: "limited" });
  const commands = [{ name: "dice", hint: "rolls" }];
  await stage.caller(node, "/v1", key).prepare("/bots", { name: "Gambler", url: `${origin}/bot`, commands });
  await api.post("/bots/Gambler/test");
  await api.get(`/groups/${group}/details`);

  await api.post("/check", { url: `${origin}/check`, deadline_ms: 2_000, on_failure: "refuse" });
  await api.post("/check", { on_failure: "deliver" }, { label: "same secret" });
  await api.post("/check/test");
  await api.get("/moderation");

  await ann.push.register({ service: "pager", token: "7" }, { language: "zh", hideText: true, unencrypted: true });
  await api.post(`/people/${idOf(ann)}/push-test`, {}, { volatile: ["device"] });
  await api.get(`/people/${idOf(ann)}`, { volatile: ["device"] });

  const messages = { one: "{count} neue Nachricht", other: "{count} neue Nachrichten" };
  await api.post("/push-templates/de", { templates: { new_message: "Neue Nachricht", messages } });
  await api.get("/push-templates");
  await api.get("/push-templates/de-AT");
  await api.post("/push-templates/de/remove");

  await api.get("/connections");
  await api.get("/now");
  await api.post("/hooks/2/skip", { group, seq });
  await api.post("/hooks/2/remove");
  await api.post("/check/off");
  await api.post("/client-token", { watch: [group] }, { label: "visitors" });
  await api.post("/client-token", { subject: "ann", seconds: 60 });
  await recordAudit(api, "hook.add hook.test hook.skip hook.remove bot.test check.set key.create person.token");
  await recordAudit(api, "push_templates.set push_templates.remove");
}
