/** The files of a message in the timeline. All have their place before they are loaded, so nothing jumps. */
import { useMemo, useState } from "react";
import { useChat } from "../chat.ts";
import { useEvents, useLoaded } from "../hooks.ts";
import { Icon } from "../parts/icon.tsx";
import { tell } from "../parts/popover.tsx";
import { bytes, length, reason, t } from "../preferences.ts";
import type { Attachment, Group, Message } from "../sdk.ts";
import { useActions } from "../timeline/actions.ts";
import { download } from "./files.ts";
import { isPicture, placeholder, sizeInTimeline } from "./pictures.ts";

/** `message` is undefined for messages that are not in the log yet. */
export function Attachments({ group, files, message }: { group: Group; files: readonly Attachment[]; message?: Message }) {
  const actions = useActions();
  const pictures = files.filter(isPicture);
  return (
    <>
      {pictures.length > 0 && (
        <div className={pictures.length === 1 ? "pictures" : `pictures is-grid has-${pictures.length === 2 || pictures.length === 4 ? 2 : 3}`}>
          {pictures.map((file) => {
            const { width, height } = sizeInTimeline(file);
            return (
              <button
                key={file.object} type="button" className="picture" disabled={message === undefined} aria-label={t.openPhoto(file.name)}
                style={pictures.length === 1 ? { width, aspectRatio: `${width} / ${height}` } : undefined}
                onClick={() => message !== undefined && actions.openPicture(message, file.object)}
              >
                <Preview group={group} file={file} />
              </button>
            );
          })}
        </div>
      )}
      {files.map((file) => {
        if (isPicture(file)) return null;
        const isVideo = file.type.startsWith("video/") && file.width !== undefined;
        return isVideo || file.waveform !== undefined || file.type.startsWith("audio/")
          ? <Player key={file.object} group={group} file={file} isVideo={isVideo} />
          : <FileRow key={file.object} group={group} file={file} />;
      })}
    </>
  );
}

/** A picture, or the first moment of a video: first blurred, then sharp. */
export function Preview({ group, file }: { group: Group; file: Attachment }) {
  const { client, previews } = useChat();
  useEvents(client, "state");
  const object = file.thumbnail ?? (isPicture(file) ? file.object : undefined);
  const { value } = useLoaded(async () => object && previews.load(group, object), `${object} ${client.state === "online"}`);
  const behind = useMemo(() => placeholder(file), [file]);
  const address = (object && previews.known(object)) ?? value;
  // The blurred picture would shine through transparent parts.
  const [isSharp, setSharp] = useState(false);
  return (
    <span className={isSharp ? "preview is-sharp" : "preview"} style={{ backgroundImage: isSharp ? undefined : behind }}>
      {address !== undefined && <img src={address} alt="" draggable={false} onLoad={() => setSharp(true)} />}
    </span>
  );
}

/** Loads a video or sound when the user wants it. */
function Player({ group, file, isVideo }: { group: Group; file: Attachment; isVideo: boolean }) {
  const [address, setAddress] = useState<string>();
  const [isLoading, setLoading] = useState(false);
  const play = async (): Promise<void> => {
    setLoading(true);
    try {
      setAddress(await group.media.url(file.object));
    } catch (error) {
      tell(t.somethingFailed(reason(error)));
    }
    setLoading(false);
  };
  const failed = (): void => {
    setAddress(undefined);
    tell(t.cannotPlay);
  };
  const label = `${t.play}: ${file.waveform === undefined ? file.name : t.voice}`;
  const time = file.duration === undefined ? "" : length(file.duration);
  if (isVideo) {
    const { width, height } = sizeInTimeline(file);
    return (
      <div className="video" style={{ width, aspectRatio: `${width} / ${height}` }}>
        {address !== undefined ? <video src={address} controls autoPlay playsInline aria-label={file.name} onError={failed} /> : (
          <button type="button" className="picture" disabled={isLoading} aria-label={label} onClick={() => void play()}>
            <Preview group={group} file={file} />
            <span className="play"><Icon name="play" size={28} /></span>
            {time !== "" && <span className="duration">{time}</span>}
          </button>
        )}
      </div>
    );
  }
  return (
    <div className="file">
      {address !== undefined ? <audio src={address} controls autoPlay aria-label={file.name} onError={failed} /> : (
        <>
          <button type="button" className="file-icon" disabled={isLoading} aria-label={label} title={t.play} onClick={() => void play()}><Icon name="play" /></button>
          <span className="two-lines">{file.waveform === undefined ? <strong dir="auto">{file.name}</strong> : <Waves loudness={file.waveform} />}<small>{time || bytes(file.size)}</small></span>
        </>
      )}
    </div>
  );
}

function Waves({ loudness }: { loudness: Uint8Array }) {
  return <span className="waves" aria-hidden="true">{[...loudness.slice(0, 64)].map((one, at) => <i key={at} style={{ height: `${(100 * one) / 255}%` }} />)}</span>;
}

function FileRow({ group, file }: { group: Group; file: Attachment }) {
  return (
    <button type="button" className="file" aria-label={`${t.download}: ${file.name}, ${bytes(file.size)}`} title={t.download} onClick={() => void download(group, file)}>
      <span className="file-icon"><Icon name="file" /></span>
      <span className="two-lines"><strong dir="auto">{file.name}</strong><small>{bytes(file.size)}</small></span>
      <Icon name="download" />
    </button>
  );
}
