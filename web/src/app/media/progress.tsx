/** Files that are on their way to the server, with their progress. */
import { useEffect, useState } from "react";
import { useChat } from "../chat.ts";
import { returnToComposer } from "../composer/returned.ts";
import { useEvents } from "../hooks.ts";
import { Button, IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { tell } from "../parts/popover.tsx";
import { bytes, reason, t } from "../preferences.ts";
import type { Group, Outgoing, Upload, WaitingFile } from "../sdk.ts";
import { postOf } from "../timeline/unsent.ts";
import { words } from "./texts.ts";
import type { Chosen } from "./uploads.ts";

function stateOf({ size }: WaitingFile, upload: Upload | undefined): string {
  const error = upload?.error?.name === "disconnected" ? undefined : upload?.error;
  if (error !== undefined) return t.fileErrors[error.name] ?? reason(error);
  // Another tab may be uploading it.
  if (upload === undefined || upload.state === "done") return bytes(size);
  if (upload.state === "waiting") return t.uploadWaits;
  return `${Math.floor((100 * upload.sent) / upload.size)}%`;
}

/** The address of a picture, for as long as the component shows it. */
function usePicture(file: Blob | undefined): string | undefined {
  const [address, setAddress] = useState<string>();
  useEffect(() => {
    if (!file?.type.startsWith("image/")) return;
    const made = URL.createObjectURL(file);
    setAddress(made);
    return () => URL.revokeObjectURL(made);
  }, [file]);
  return address;
}

/** A photo shows as itself. Other files, refused ones, and pictures that the browser cannot draw show as a card. */
function FileCard({
  file,
  upload,
  onRemove,
}: {
  file: WaitingFile;
  upload: Upload | undefined;
  onRemove?: () => void;
}) {
  useEvents(upload, "change");
  const picture = usePicture(upload?.file);
  const [broken, setBroken] = useState<string>();
  const hasPicture = picture !== undefined && picture !== broken;
  const isRefused = upload?.state === "failed";
  const isRunning = upload !== undefined && !isRefused && upload.state !== "done";
  return (
    <li className={isRefused ? "chosen is-refused" : hasPicture ? "chosen is-photo" : "chosen"} title={file.name}>
      {hasPicture ? (
        <img src={picture} alt="" onError={() => setBroken(picture)} />
      ) : (
        <span className="file-icon">
          <Icon name="file" />
        </span>
      )}
      <span className="two-lines">
        <strong dir="auto">{file.name}</strong>
        <small role={isRefused ? "alert" : undefined}>{stateOf(file, upload)}</small>
      </span>
      {isRunning && <progress max={upload.size} value={upload.sent} aria-label={file.name} />}
      {onRemove !== undefined && (
        <IconButton icon="close" size={16} label={t.removeFile(file.name)} onClick={onRemove} />
      )}
    </li>
  );
}

export function ChosenFiles({ files, onRemove }: { files: readonly Chosen[]; onRemove: (one: Chosen) => void }) {
  return (
    <ul className="chosen-files" aria-label={t.files}>
      {files.map((one) => (
        <FileCard key={one.key} file={one.file} upload={one.upload} onRemove={() => onRemove(one)} />
      ))}
    </ul>
  );
}

/** Shows the files for which a message waits, and the buttons that cancel it or send it now. */
export function WaitingContent({ group, outgoing }: { group: Group; outgoing: Outgoing }) {
  const { client } = useChat();
  useEvents(client, "state");
  useEvents(group, "outbox");
  const { files, uploads, state, isHeldUp, isKept, text } = outgoing;
  const earlier = group.outgoing.slice(0, group.outgoing.indexOf(outgoing)).filter((one) => one.files !== undefined);
  const isBehindRefused = earlier.some((one) => one.state === "failed");
  const cancel = (): void => {
    // Cancelling is meant for the files, so the message's text goes back to the composer.
    if (text !== "" && !returnToComposer(group, postOf(outgoing))) tell(words().noPlaceForText);
    else group.cancel(outgoing);
  };
  return (
    <>
      {isHeldUp && earlier.length > 0 && (client.state === "online" || isBehindRefused) && (
        <p className="behind-upload">
          {isBehindRefused ? words().behindRefused : words().behindUpload}{" "}
          {files === undefined && <Button label={t.sendNow} look="link" onClick={() => group.sendNow(outgoing)} />}
        </p>
      )}
      {files !== undefined && (
        <ul className="chosen-files" aria-label={t.files}>
          {[...files.entries()].map(([at, file]) => (
            <FileCard key={at} file={file} upload={uploads?.[at]} />
          ))}
          {state !== "failed" && (
            <li className="cancel-upload">
              <IconButton icon="close" size={18} label={words().cancelUpload} onClick={cancel} />
            </li>
          )}
        </ul>
      )}
      {files !== undefined && isKept === false && state !== "failed" && <small role="status">{t.stayHere}</small>}
    </>
  );
}
