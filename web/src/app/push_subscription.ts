/** The subscription of this browser for notifications while the app is closed. */
import { forgetRenewal } from "./push_renewal.ts";
import type { Folkmoot } from "./sdk.ts";

/** Longest time that a user waits for the server when signing out, in milliseconds. */
const END_MS = 2_000;

export const registration = (): Promise<ServiceWorkerRegistration | undefined> => navigator.serviceWorker?.getRegistration() ?? Promise.resolve(undefined);

/** Ends the notifications of this browser, so that its next user neither gets them nor finds them in the tray. */
export async function endNotifications(client: Folkmoot): Promise<void> {
  await forgetRenewal();
  const worker = await registration();
  if (await worker?.pushManager?.getSubscription()) {
    const late = new Promise((resolve) => setTimeout(resolve, END_MS));
    await Promise.race([client.push.remove(worker).catch(() => {}), late]);
  }
  for (const shown of (await worker?.getNotifications?.().catch(() => [])) ?? []) shown.close();
}

export const canNotify = "Notification" in globalThis && "serviceWorker" in navigator;
