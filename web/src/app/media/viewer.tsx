/** Shows the pictures of a conversation in full size, one at a time. */
import { useEffect, useState, type KeyboardEvent } from "react";
import { createPortal } from "react-dom";
import { useChat } from "../chat.ts";
import { useEvents } from "../hooks.ts";
import { useHost } from "../host.ts";
import { useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { useModal } from "../parts/popover.tsx";
import { followSwipe } from "../parts/swipe.ts";
import { moment, reason, t } from "../preferences.ts";
import type { Attachment, Group, Message } from "../sdk.ts";
import { Preview } from "./attachments.tsx";
import { download } from "./files.ts";
import { isPicture } from "./pictures.ts";

/** The picture that the user has opened. */
export interface Viewed {
  readonly message: Message;
  readonly object: string;
}

/** The user steps through the pictures of `among`, by default through those of the timeline. */
export function Viewer({ group, viewed, among, onView }: { group: Group; viewed: Viewed; among?: readonly Message[]; onView: (viewed: Viewed | undefined) => void }) {
  useEvents(group.view, "change");
  const senderName = useSenderNames(group);
  const { overlays } = useHost();
  const dialog = useModal(() => onView(undefined));
  const loaded = among ?? group.view.messages;
  const messages = loaded.some((one) => one.seq === viewed.message.seq) ? loaded : [viewed.message];
  const all = messages.flatMap((message) => message.attachments.filter(isPicture).map((file) => ({ message, file, object: file.object })));
  const at = all.findIndex((one) => one.object === viewed.object);
  const shown = all[at];
  const isGone = shown === undefined; // somebody has deleted the message
  useEffect(() => {
    if (isGone) onView(undefined);
  }, [isGone, onView]);
  const step = (by: number): void => {
    const next = all[at + by];
    if (next !== undefined) onView(next);
  };
  const keys = (event: KeyboardEvent): void => {
    const by = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (by === undefined) return;
    event.preventDefault();
    step(by);
  };
  return createPortal(
    <dialog ref={dialog} className="viewer" aria-label={t.photo} onKeyDown={keys} onCancel={(event) => { event.preventDefault(); onView(undefined); }}>
      {shown !== undefined && (
        <>
          <header>
            <span className="two-lines grow"><strong dir="auto">{senderName(shown.message)}</strong><small>{moment(shown.message.time)}</small></span>
            <small aria-live="polite">{t.photoOf(at + 1, all.length)}</small>
            <IconButton icon="download" label={t.download} onClick={() => void download(group, shown.file)} />
            <IconButton icon="close" label={t.close} onClick={() => onView(undefined)} />
          </header>
          <div
            className="viewer-place" onClick={(event) => event.target === event.currentTarget && onView(undefined)}
            onPointerDown={(event) => followSwipe(event, { element: event.currentTarget, left: () => step(1), right: () => step(-1) })}
          >
            <Original key={shown.object} group={group} file={shown.file} />
          </div>
          <IconButton icon="back" className="viewer-step" label={t.previous} disabled={at === 0} onClick={() => step(-1)} />
          <IconButton icon="back" className="viewer-step is-next" label={t.next} disabled={at === all.length - 1} onClick={() => step(1)} />
        </>
      )}
    </dialog>,
    overlays,
  );
}

/** The preview in the size of the original, until that is there. */
function Original({ group, file }: { group: Group; file: Attachment }) {
  const [address, setAddress] = useState<string>();
  const [problem, setProblem] = useState<string>();
  const { client } = useChat();
  useEvents(client, "state");
  const isOnline = client.state === "online";
  const isLoaded = address !== undefined;
  useEffect(() => {
    if (isLoaded) return;
    const ended = new AbortController();
    setProblem(undefined);
    group.media.read(file.object, ended.signal).then(
      (picture) => !ended.signal.aborted && setAddress(URL.createObjectURL(picture)),
      (error: unknown) => !ended.signal.aborted && setProblem(reason(error)),
    );
    return () => ended.abort();
  }, [group, file.object, isOnline, isLoaded]);
  useEffect(() => () => void (address !== undefined && URL.revokeObjectURL(address)), [address]);
  const { width = 1, height = 1 } = file;
  return (
    <figure style={{ width: `min(${width}px, 100%, (100dvh - 88px) * ${width / height})`, aspectRatio: `${width} / ${height}` }}>
      {address === undefined ? <Preview group={group} file={file} /> : <img src={address} alt={file.name} draggable={false} />}
      {problem !== undefined && <figcaption role="status">{t.onlyPreview(problem)}</figcaption>}
    </figure>
  );
}
