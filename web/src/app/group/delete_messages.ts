/** Deletes the recent messages of somebody who was banned, and reports the result to the admin. */
import type { Chat } from "../chat.ts";
import { isolated } from "../names.ts";
import { retract, tell } from "../parts/toasts.tsx";
import { reason, t } from "../preferences.ts";
import { SenderRecall } from "../sdk_extras.ts";
import { moderationWords } from "./moderation_texts.ts";

export function deleteMessages(chat: Chat, group: string, user: string, name: string, lastMs: number): void {
  const words = moderationWords();
  const recall = new SenderRecall(chat.client, group, user, chat.client.now() - lastMs);
  const run = async (): Promise<void> => {
    const stop = new AbortController();
    const running = words.deleting(isolated(name));
    tell(running, { text: words.stop, run: () => stop.abort() });
    let rest: string | undefined;
    try {
      await chat.ready(group);
      if (!(await recall.run(stop.signal))) rest = words.moreMayRemain;
    } catch (error) {
      rest = `${words.moreMayRemain} ${reason(error)}`;
    }
    retract(running);
    if (chat.client.state === "closed") return;
    const parts = [
      words.deleted(isolated(name), recall.recalled),
      recall.refused > 0 && words.refused(recall.refused),
      rest,
    ];
    tell(
      parts.filter(Boolean).join(" "),
      rest === undefined ? undefined : { text: words.resume, run: () => void run() },
      t.close,
    );
  };
  void run();
}
