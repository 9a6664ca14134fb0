/** Looks for a new version of the app, and offers it. */
import { useEffect } from "react";
import { type Chat, useChat } from "../chat.ts";
import { tell } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { words } from "./texts.ts";

/** Whether a reload would lose nothing. The device keeps drafts and unsent messages. */
function isIdle({ uploads, typed, client }: Chat): boolean {
  const isPlaying = [...document.querySelectorAll<HTMLMediaElement>("audio, video")].some(({ paused }) => !paused);
  const isInUse = document.querySelector("dialog[open], .recorder, .panel, .call, .incoming") !== null;
  const hasStore = (client.store as { problem?: string } | undefined)?.problem === undefined;
  return (
    hasStore &&
    !isInUse &&
    !isPlaying &&
    !uploads.holdsFiles &&
    ![...typed.keys()].some((key) => !key.startsWith("search "))
  );
}

function watchUpdates(chat: Chat, registration: ServiceWorkerRegistration, signal: AbortSignal): void {
  const { serviceWorker } = navigator;
  let hasWorker = serviceWorker.controller !== null;
  let isChosen = false;
  /** Another tab has activated the new version. The service worker keeps the files that this tab still needs. */
  let isOutdated = false;
  let offered: ServiceWorker | null = null;
  const update = (): void => {
    isChosen = true;
    if (registration.waiting === null) location.reload();
    else registration.waiting.postMessage("update");
  };
  const offer = (): void => tell(t.update, { text: t.reload, run: update }, words().later);
  const offerWaiting = (): void => {
    const { waiting } = registration;
    if (waiting === null || waiting === offered || !hasWorker) return;
    offered = waiting;
    offer();
  };
  const followInstalling = (): void =>
    registration.installing?.addEventListener("statechange", offerWaiting, { signal });
  const reloadUnseen = (): void => {
    if (isOutdated && document.hidden && isIdle(chat)) location.reload();
  };
  const changed = (): void => {
    if (isChosen) location.reload();
    else if (hasWorker) {
      isOutdated = true;
      offer();
      reloadUnseen();
    }
    hasWorker = true;
  };
  // If the check fails while offline, it runs again after the next connect.
  const look = (): void => void registration.update().catch(() => {});
  offerWaiting();
  followInstalling();
  registration.addEventListener("updatefound", followInstalling, { signal });
  serviceWorker.addEventListener("controllerchange", changed, { signal });
  document.addEventListener("visibilitychange", () => (document.hidden ? reloadUnseen() : look()), { signal });
  signal.addEventListener("abort", chat.client.on("welcome", look));
}

export function useUpdates(): void {
  const chat = useChat();
  useEffect(() => {
    const ended = new AbortController();
    const { signal } = ended;
    void navigator.serviceWorker?.ready.then((ready) => signal.aborted || watchUpdates(chat, ready, signal));
    return () => ended.abort();
  }, [chat]);
}
