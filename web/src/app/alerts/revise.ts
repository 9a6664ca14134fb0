/** Makes the notifications of the page follow the edits and the end of their messages. */

/** The `data` of a notification. The service worker opens the group and the thread. */
export interface Subject {
  readonly group: string;
  readonly thread?: number | undefined;
  /** The message whose text the notification shows. */
  readonly seq?: number | undefined;
}

type Notifier = Pick<ServiceWorkerRegistration, "getNotifications" | "showNotification">;
type ReadText = (group: string, seq: number) => Promise<{ text: string; isEdited: boolean } | undefined>;

/** Revises the notification of a group, or all. One whose message cannot be read now stays for the next attempt. */
export async function reviseNotifications(notifier: Notifier, read: ReadText, onlyGroup?: string): Promise<void> {
  const revise = async ({ data, tag }: Notification): Promise<void> => {
    const { group, seq } = (data ?? {}) as Partial<Subject>;
    if (group === undefined || seq === undefined) return;
    const now = await read(group, seq);
    // Meanwhile the user may have closed it, or a newer one may have replaced it.
    const shown = (await notifier.getNotifications({ tag })).find((one) => (one.data as Subject).seq === seq);
    if (now === undefined) shown?.close();
    else if (shown !== undefined && now.isEdited && now.text !== shown.body)
      await notifier.showNotification(shown.title, { body: now.text, tag, icon: shown.icon, data, silent: true });
  };
  const all = await notifier.getNotifications(onlyGroup === undefined ? {} : { tag: onlyGroup });
  await Promise.allSettled(all.map(revise));
}
