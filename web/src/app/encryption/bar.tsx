/** Above the composer of an encrypted conversation: why the user cannot read or write, and who waits to be let in. */
import { type ReactNode, useState } from "react";
import { useChat, useConversation } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import { useHost } from "../host.ts";
import { isolated, useNamesIn } from "../names.ts";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import type { Encryption, Group } from "../sdk.ts";
import { LetIn, Restart, useMayRestart } from "./actions.tsx";
import { useConversationKeys, useEncryption } from "./hooks.ts";
import { AskForKeys } from "./newcomers.tsx";
import { SafetyDialog } from "./safety.tsx";
import { words } from "./texts.ts";

function Bar({ text, children }: { text: string; children?: ReactNode }) {
  return (
    <div className="key-bar">
      <Icon name="lock" size={18} />
      <p role="status">{text}</p>
      {children}
    </div>
  );
}

export function KeyBar({ group }: { group: Group }) {
  const { keys, client } = useChat();
  const { openKeys } = useHost();
  const encryption = useEncryption();
  const w = words();
  const state = encryption?.state ?? "loading";
  // While the group is open, the SDK reports each later change by itself.
  useLoaded(async () => encryption?.status(group.id).then((now) => keys.show(now)), `${state} ${client.state}`);
  if (encryption === undefined) return keys.isMissing && <Bar text={w.device.missing} />;
  if (state === "ready") return <Access encryption={encryption} group={group} />;
  if (state === "loading") return encryption.problem !== undefined && <Bar text={w.device.loading} />;
  return (
    <Bar text={w.device[state]}>
      {openKeys && <Button label={state === "none" ? w.setUp : w.unlock} onClick={openKeys} />}
    </Bar>
  );
}

function Access({ encryption, group }: { encryption: Encryption; group: Group }) {
  const { client } = useChat();
  const { go } = useHost();
  const w = words();
  const status = useConversationKeys(group);
  const conversation = useConversation(group.id);
  const nameOf = useNamesIn(group);
  const mayRestart = useMayRestart(group);
  const [checked, setChecked] = useState<string>();
  if (status === undefined) return null;
  const { access, waiting, chosen, unconfirmed } = status;
  const [firstWaiting, firstUnconfirmed] = [waiting[0], unconfirmed[0]];
  const restart = mayRestart && <Restart encryption={encryption} group={group} className="button is-quiet" />;
  const absent = access === "ready" ? chosen.filter((user) => !waiting.includes(user)).length : 0;
  const show = <Button label={w.show} onClick={() => go({ group: group.id, panel: "encryption" })} />;
  const bar = (): ReactNode => {
    if (firstUnconfirmed !== undefined) {
      const text = w.unconfirmed(isolated(nameOf(firstUnconfirmed)));
      return (
        <Bar text={text}>
          <Button label={w.check} onClick={() => setChecked(firstUnconfirmed)} />
        </Bar>
      );
    }
    // While offline, a conversation that was never checked also has the access "waiting".
    if (access === "waiting")
      return (client.state === "online" || conversation?.waits) && <Bar text={w.waiting}>{restart}</Bar>;
    if (access === "alone") return <Bar text={w.alone(isolated(nameOf(conversation?.peer ?? "")))} />;
    if (access === "stuck") return <Bar text={w.stuck}>{restart}</Bar>;
    if (access !== "ready" || firstWaiting === undefined) return null;
    if (waiting.length === 1 && chosen.includes(firstWaiting)) {
      return (
        <Bar text={w.readsLater(isolated(nameOf(firstWaiting)))}>
          <AskForKeys user={firstWaiting} />
        </Bar>
      );
    }
    return waiting.length > 1 ? (
      <Bar text={w.manyWaiting(waiting.length)}>{show}</Bar>
    ) : (
      <Bar text={w.isWaiting(isolated(nameOf(firstWaiting)))}>
        <LetIn key={firstWaiting} encryption={encryption} group={group} user={firstWaiting} />
      </Bar>
    );
  };
  return (
    <>
      {bar()}
      {absent > 0 && <Bar text={w.notJoined(absent)}>{show}</Bar>}
      {checked !== undefined && <SafetyDialog group={group} user={checked} onClose={() => setChecked(undefined)} />}
    </>
  );
}
