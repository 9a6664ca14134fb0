/** URLs with which other programs write into a group, and the bots that answer there. For admins. */
import { useReducer, useState } from "react";
import { attempt } from "../parts/attempt.ts";
import { useLoaded } from "../hooks.ts";
import { useNamesIn } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Confirm, copy } from "../parts/popover.tsx";
import { useAction } from "../parts/work.tsx";
import { day } from "../preferences.ts";
import type { Group, Webhook } from "../sdk.ts";
import { words } from "./bots_texts.ts";

/** In characters. */
const NAME_MOST = 64;

export function WebhooksAndBots({ group }: { group: Group }) {
  const w = words();
  const [turn, again] = useReducer((turn: number) => turn + 1, 0);
  const { value: webhooks = [] } = useLoaded(() => group.bots.webhooks(), turn);
  const { value: commands = [] } = useLoaded(() => group.commands(), group);
  const [name, setName] = useState("");
  const [url, setUrl] = useState<string>();
  const { isBusy, submit } = useAction();
  const [leaving, setLeaving] = useState<Webhook>();
  const nameOf = useNamesIn(group);
  const create = async (): Promise<void> => {
    setUrl(await group.bots.createWebhook(name.trim()));
    setName("");
    again();
  };
  const revoke = (one: Webhook): void => attempt(async () => {
    await group.bots.revokeWebhook(one.id);
    setUrl(undefined);
    again();
  });
  return (
    <section className="webhooks">
      <h3>{w.title}</h3>
      <p className="quiet">{w.help}</p>
      {webhooks.length > 0 && (
        <ul>
          {webhooks.map((one) => (
            <li key={one.id}>
              <span className="two-lines">
                <strong dir="auto">{one.name}</strong>
                <small className="quiet">{[day(one.createdAt), one.by && nameOf(one.by)].filter(Boolean).join(" · ")}</small>
              </span>
              <IconButton icon="trash" label={`${w.revoke}: ${one.name}`} onClick={() => setLeaving(one)} />
            </li>
          ))}
        </ul>
      )}
      {url !== undefined && (
        <div className="new-url" role="status">
          <div className="inline-form">
            <input className="field" readOnly value={url} aria-label={w.copy} onFocus={(event) => event.target.select()} />
            <IconButton icon="copy" label={w.copy} className="is-accent" onClick={() => void copy(url)} />
          </div>
          <small>{w.once}</small>
        </div>
      )}
      <form className="form" onSubmit={submit(create)}>
        <label>{w.name}<input className="field" value={name} maxLength={NAME_MOST} dir="auto" placeholder="Jenkins" onChange={(event) => setName(event.target.value)} /></label>
        <button className="button" disabled={isBusy || name.trim() === ""}>{w.create}</button>
      </form>
      {commands.length > 0 && (
        <>
          <p className="quiet">{w.bots}</p>
          <ul>
            {commands.map((one) => (
              <li key={`${one.bot}/${one.name}`}>
                <span className="two-lines"><strong dir="auto">/{one.name}</strong><small className="quiet" dir="auto">{[one.bot, one.hint].filter(Boolean).join(" · ")}</small></span>
              </li>
            ))}
          </ul>
        </>
      )}
      {leaving !== undefined && (
        <Confirm title={w.revokeSure(leaving.name)} help={w.revokeHelp} action={w.revoke} onClose={() => setLeaving(undefined)} onConfirm={() => revoke(leaving)} />
      )}
    </section>
  );
}
