/** Stands in the place of the composer while the user selects messages, and does something with all of them. */
import { useLayoutEffect, useState } from "react";
import { isInTime, useRole, useSettings } from "../group/live.ts";
import { inWords } from "../media/files.ts";
import { Forward } from "../media/forward.tsx";
import { useMe, useSenderNames } from "../names.ts";
import { attempt } from "../parts/attempt.ts";
import { useHost } from "../host.ts";
import { consume } from "../keys.ts";
import { IconButton } from "../parts/button.tsx";
import { copy, Dialog, useBackCloses } from "../parts/popover.tsx";
import { dayAndTime, t, translated } from "../preferences.ts";
import { useFeatures } from "../rights.ts";
import { Role, type Group, type Message } from "../sdk.ts";

const en = {
  selected: (count: number) => `${count} selected`,
  remove: "Delete",
  removeSure: (count: number) => (count === 1 ? "Delete this message?" : `Delete these ${count} messages?`),
};
const zh: typeof en = {
  selected: (count) => `已选择 ${count} 条`,
  remove: "删除",
  removeSure: (count) => `删除这 ${count} 条消息？`,
};

export function SelectionBar({ group, selected, onEnd }: { group: Group; selected: ReadonlyMap<number, Message>; onEnd: () => void }) {
  const words = translated("selection", en, zh);
  const [asks, setAsks] = useState<"forward" | "delete">();
  const isOn = useFeatures(group);
  const me = useMe();
  const role = useRole(group);
  const within = useSettings(group)?.rules.recallWithin;
  const senderName = useSenderNames(group);
  const { root } = useHost();
  useBackCloses(onEnd);
  // Before the bar is drawn, so that it gets the first key.
  useLayoutEffect(() => {
    if (asks !== undefined) return;
    const keys = (event: KeyboardEvent): void => {
      const [target] = event.composedPath();
      if (event.key !== "Escape" || event.isComposing || !(target instanceof Element)) return;
      const layer = target.closest("dialog, [role=dialog], .popover");
      const isCovered = layer !== null && !(root instanceof ShadowRoot && layer.contains(root.host));
      if (isCovered) return;
      consume(event);
      onEnd();
    };
    addEventListener("keydown", keys, true);
    return () => removeEventListener("keydown", keys, true);
  }, [asks, onEnd, root]);
  // Others may have edited or deleted them since.
  const all = [...selected.values()].map((message) => group.view.get(message.seq) ?? message).sort((a, b) => a.seq - b.seq);
  const present = all.filter(({ recalled }) => !recalled);
  const isOrdinary = present.length > 0 && present.every(({ packet }) => packet === undefined);
  const mayRecall = isOrdinary && present.every((message) => role >= Role.ADMIN || (message.sender === me && isInTime(message, role, within)));
  const finish = (work: () => Promise<unknown>) => (): void => {
    attempt(work);
    onEnd();
  };
  const copied = present.filter(({ call }) => call === undefined);
  const asText = (): string => copied.map((message) => `${senderName(message)}, ${dayAndTime(message.time)}\n${inWords(message)}`).join("\n\n");
  const recall = async (): Promise<void> => {
    await Promise.all(present.map(({ seq }) => group.moderation.recall(seq)));
  };
  return (
    <div className="selection-bar" role="toolbar" aria-label={t.actions}>
      <IconButton icon="close" label={t.cancel} onClick={onEnd} />
      <strong className="grow" role="status">{words.selected(all.length)}</strong>
      <IconButton icon="copy" label={t.copy} disabled={copied.length === 0} onClick={finish(() => copy(asText()))} />
      {isOn("forwarding") && <IconButton icon="forward" label={t.forward} disabled={!isOrdinary || present.some(({ disappears, unreadable, call }) => (disappears ?? unreadable ?? call) !== undefined)} onClick={() => setAsks("forward")} />}
      <IconButton icon="trash" label={words.remove} onClick={() => setAsks("delete")} />
      {asks === "forward" && <Forward group={group} messages={present} onClose={() => setAsks(undefined)} onSent={onEnd} />}
      {asks === "delete" && (
        <Dialog title={words.removeSure(all.length)} onClose={() => setAsks(undefined)}>
          <div className="dialog-buttons">
            <button className="button is-quiet" onClick={finish(() => group.hide(all.map(({ seq }) => seq)))}>{t.deleteForMe}</button>
            {mayRecall && <button className="button is-danger" onClick={finish(recall)}>{t.recall}</button>}
          </div>
        </Dialog>
      )}
    </div>
  );
}
