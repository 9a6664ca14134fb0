/** Shows the pictures of a conversation in full size, one at a time. */
import { useEffect, useLayoutEffect, useRef, useState, type CSSProperties } from "react";
import { createPortal } from "react-dom";
import { useChat } from "../chat.ts";
import { Doubt } from "../encryption/lazy_lines.tsx";
import { useEvents } from "../hooks.ts";
import { useHost } from "../host.ts";
import { useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { useModal } from "../parts/popover.tsx";
import { dayAndTime, reason, t } from "../preferences.ts";
import type { Attachment, Group, Message } from "../sdk.ts";
import { Preview } from "./attachments.tsx";
import { download } from "./files.ts";
import { useGestures } from "./gestures.ts";
import { growOrShrink } from "./grow.ts";
import { isPicture } from "./pictures.ts";
import { words } from "./texts.ts";

/** The page shows through while a finger pulls the picture down, and fully after this way. */
const FADED_PX = 400;

/** The picture that the user has opened. */
export interface Viewed {
  readonly message: Message;
  readonly object: string;
}

/** The user steps through the pictures of `among`, by default through those of the timeline. */
export function Viewer({ group, viewed, among, onView }: { group: Group; viewed: Viewed; among?: readonly Message[]; onView: (viewed: Viewed | undefined) => void }) {
  useEvents(group.view, "change");
  const senderName = useSenderNames(group);
  const { root, overlays } = useHost();
  const isClosing = useRef(false);
  const close = (): void => {
    if (isClosing.current || dialog.current === null) return;
    isClosing.current = true;
    void growOrShrink(root, dialog.current, viewed.object, false).finally(() => onView(undefined));
  };
  const dialog = useModal(close);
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
    if (next !== undefined && !isClosing.current) onView(next);
    // The button of the last step hides, and would take the keyboard's focus with it.
    if (all[at + 2 * by] === undefined) dialog.current?.focus();
  };
  const { width = 1, height = 1 } = shown?.file ?? {};
  const { fitted, zoom, pull, glides, zoomIn, zoomOut, onKeyDown, placeProps } = useGestures(viewed.object, { width, height }, step, close);
  const hasSize = fitted !== undefined;
  useLayoutEffect(() => {
    if (hasSize && dialog.current !== null) void growOrShrink(root, dialog.current, viewed.object, true);
  }, [hasSize]);
  const cover = hasSize ? Math.max(0, 1 - (pull?.y ?? 0) / FADED_PX) : 0;
  const transform = `translate(${zoom.x + (pull?.x ?? 0)}px, ${zoom.y + (pull?.y ?? 0)}px) scale(${zoom.scale})`;
  return createPortal(
    <dialog
      ref={dialog} className="viewer" aria-label={t.photo} tabIndex={-1} style={{ "--cover": cover } as CSSProperties} onKeyDown={onKeyDown}
      onCancel={(event) => { event.preventDefault(); close(); }}
    >
      {shown !== undefined && (
        <>
          <header>
            <span className="two-lines grow"><strong dir="auto">{senderName(shown.message)}</strong><small>{dayAndTime(shown.message.time)}</small></span>
            <small aria-live="polite">{t.photoOf(at + 1, all.length)}</small>
            <IconButton icon="minus" className="no-phone" label={words().zoomOut} onClick={zoomOut} />
            <IconButton icon="plus" className="no-phone" label={words().zoomIn} onClick={zoomIn} />
            <IconButton icon="download" label={t.download} onClick={() => void download(group, shown.file)} />
            <IconButton icon="close" label={t.close} onClick={close} />
          </header>
          <Doubt signer={shown.message.signer} />
          <div className={`viewer-place${zoom.scale > 1 ? " is-zoomed" : ""}${glides ? " is-gliding" : ""}`} {...placeProps}>
            {fitted !== undefined && <Original key={shown.object} group={group} file={shown.file} style={{ ...fitted, transform }} />}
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
function Original({ group, file, style }: { group: Group; file: Attachment; style: CSSProperties }) {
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
  return (
    <>
      <figure style={style}>
        <Preview group={group} file={file} />
        {address !== undefined && <img src={address} alt={file.name} draggable={false} />}
      </figure>
      {problem !== undefined && <p className="viewer-problem" role="status">{t.onlyPreview(problem)}</p>}
    </>
  );
}
