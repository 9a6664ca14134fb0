/** Files that are on their way to the server, with their progress. */
import { type ReactNode, useState } from "react";
import { useChat } from "../chat.ts";
import { returnToComposer } from "../composer/returned.ts";
import { useEvents } from "../hooks.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { tell } from "../parts/popover.tsx";
import { bytes, reason, t } from "../preferences.ts";
import { FolkmootError, type Group, STICKER_KIND } from "../sdk.ts";
import { Attachments } from "./attachments.tsx";
import { words } from "./texts.ts";
import type { Chosen, Waiting } from "./uploads.ts";

function stateOf({ upload, file, error: refused }: Chosen): string {
  const error = refused ?? (upload?.error?.name === "disconnected" ? undefined : upload?.error);
  if (error !== undefined) return (error instanceof FolkmootError && t.fileErrors[error.name]) || reason(error);
  if (upload?.state === "done") return bytes(upload.size);
  if (upload?.state === "waiting") return t.uploadWaits;
  return `${Math.floor((100 * (upload?.sent ?? 0)) / (upload ?? file).size)}%`;
}

/** A photo shows as itself. Other files, refused ones, and pictures that the browser cannot draw show as a card. */
function ChosenFile({ chosen, onRemove }: { chosen: Chosen; onRemove: ((one: Chosen) => void) | undefined }) {
  const { file, picture, upload, error } = chosen;
  const [isBroken, setBroken] = useState(false);
  const hasPicture = picture !== undefined && !isBroken;
  const isRunning = error === undefined && upload?.state !== "done";
  return (
    <li
      className={error !== undefined ? "chosen is-refused" : hasPicture ? "chosen is-photo" : "chosen"}
      title={file.name}
    >
      {hasPicture ? (
        <img src={picture} alt="" onError={() => setBroken(true)} />
      ) : (
        <span className="file-icon">
          <Icon name="file" />
        </span>
      )}
      <span className="two-lines">
        <strong dir="auto">{file.name}</strong>
        <small role={error === undefined ? undefined : "alert"}>{stateOf(chosen)}</small>
      </span>
      {isRunning && <progress max={(upload ?? file).size} value={upload?.sent ?? 0} aria-label={file.name} />}
      {onRemove !== undefined && (
        <IconButton icon="close" size={16} label={t.removeFile(file.name)} onClick={() => onRemove(chosen)} />
      )}
    </li>
  );
}

export function ChosenFiles({
  files,
  onRemove,
  children,
}: {
  files: readonly Chosen[];
  onRemove?: (one: Chosen) => void;
  children?: ReactNode;
}) {
  useEvents(useChat().uploads, "progress");
  return (
    <ul className="chosen-files" aria-label={t.files}>
      {files.map((one) => (
        <ChosenFile key={one.key} chosen={one} onRemove={onRemove} />
      ))}
      {children}
    </ul>
  );
}

/** Shows the attachments of a message that waits for uploads, and the buttons that cancel it or send it now. */
export function WaitingContent({ group, waiting }: { group: Group; waiting: Waiting }) {
  const { client, uploads } = useChat();
  useEvents(client, "state");
  useEvents(uploads, "change");
  const { files, post, isFailed, uploaded } = waiting;
  const hasUploads = uploads.waiting(group).some((one) => one.files.length > 0);
  const cancel = (): void => {
    // Cancelling is meant for the files, so the message's text goes back to the composer.
    if (post.text && !returnToComposer(group, post)) tell(words().noPlaceForText);
    else uploads.discard(waiting);
  };
  return (
    <>
      {!isFailed && uploaded !== undefined && hasUploads && client.state === "online" && (
        <p className="behind-upload">
          {words().behindUpload}{" "}
          <button type="button" className="link-button" onClick={() => uploads.sendNow(waiting)}>
            {t.sendNow}
          </button>
        </p>
      )}
      {post.attach !== undefined && (
        <Attachments group={group} files={post.attach} asSticker={post.kind === STICKER_KIND} />
      )}
      {post.poll !== undefined && <p dir="auto">📊 {post.poll.question}</p>}
      {files.length > 0 && (
        <ChosenFiles files={files}>
          {!isFailed && (
            <li className="cancel-upload">
              <IconButton icon="close" size={18} label={words().cancelUpload} onClick={cancel} />
            </li>
          )}
        </ChosenFiles>
      )}
    </>
  );
}
