/** The files of a message in the timeline. All have their place before they are loaded, so nothing jumps. */
import { Suspense, useMemo, useState, type ReactElement } from "react";
import { useChat } from "../chat.ts";
import { useEvents, useLoaded } from "../hooks.ts";
import { Icon } from "../parts/icon.tsx";
import { optionalPart } from "../parts/lazy.ts";
import { tell, tellFailure } from "../parts/toasts.tsx";
import { bytes, length, t } from "../preferences.ts";
import { STICKER_KIND, type Attachment, type Extras, type Group, type Message } from "../sdk.ts";
import { StickerPicture } from "../stickers/emoji.tsx";
import { useActions } from "../timeline/actions.ts";
import { download } from "./files.ts";
import { beginningKey, isPicture, placeholder, showsBeginning, sizeInTimeline } from "./pictures.ts";

const Voice = optionalPart(() => import("./voice.tsx"), "Voice");

/** Larger animations play only when the user opens them. */
const ANIMATION_PLAYS_BYTES = 4_000_000;

export const isSticker = ({ contentKind, attachments }: Pick<Extras, "contentKind" | "attachments">): boolean =>
  contentKind === STICKER_KIND && attachments.length === 1 && attachments.every(isPicture);

/** The preview of an animation is its first picture, so the timeline shows the file itself. */
function Picture({ group, file }: { group: Group; file: Attachment }) {
  const { client } = useChat();
  useEvents(client, "state");
  const { value: isAnimatedWebp } = useLoaded(
    async () => file.type === "image/webp" && (await import("./animation.ts")).readIsAnimated(group, file.object), `${file.object} ${client.state === "online"}`,
  );
  const isAnimated = file.type === "image/gif" || isAnimatedWebp === true;
  const plays = isAnimated && file.size <= ANIMATION_PLAYS_BYTES && !matchMedia("(prefers-reduced-motion: reduce)").matches;
  return (
    <>
      <Preview group={group} file={plays ? { ...file, thumbnail: undefined } : file} mayCut />
      {isAnimated && <span className="duration">GIF</span>}
    </>
  );
}

/** `message` is undefined for messages that are not in the log yet. */
export function Attachments({ group, files, message, asSticker = false }: { group: Group; files: readonly Attachment[]; message?: Message; asSticker?: boolean }) {
  const actions = useActions();
  const pictures = files.filter(isPicture);
  const [first] = pictures;
  if (asSticker && first !== undefined) {
    return <div className="bare"><Suspense fallback={<span className="sticker" />}><StickerPicture group={group} file={first} label={first.name} className="sticker" /></Suspense></div>;
  }
  return (
    <>
      {pictures.length > 0 && (
        <div className={pictures.length === 1 ? "pictures" : `pictures is-grid has-${pictures.length === 2 || pictures.length === 4 ? 2 : 3}`}>
          {pictures.map((file) => {
            const { width, height } = sizeInTimeline(file);
            return (
              <button
                key={file.object} type="button" className="picture" data-object={file.object} disabled={message === undefined} aria-label={t.openPhoto(file.name)}
                style={pictures.length === 1 ? { width, aspectRatio: `${width} / ${height}` } : undefined}
                onClick={() => message !== undefined && actions.openPicture(message, file.object)}
              >
                <Picture group={group} file={file} />
              </button>
            );
          })}
        </div>
      )}
      {files.map((file) => {
        if (isPicture(file)) return null;
        if (file.waveform !== undefined) return <Suspense key={file.object} fallback={<div className="file voice" />}><Voice group={group} file={file} seq={message?.seq} /></Suspense>;
        const isVideo = file.type.startsWith("video/") && file.width !== undefined;
        return isVideo || file.type.startsWith("audio/")
          ? <Player key={file.object} group={group} file={file} isVideo={isVideo} />
          : <FileRow key={file.object} group={group} file={file} />;
      })}
    </>
  );
}

/** A picture, or the first moment of a video: first blurred, then sharp. With `mayCut`, a long picture shows its beginning. */
export function Preview({ group, file, mayCut = false }: { group: Group; file: Attachment; mayCut?: boolean }) {
  const { client, previews } = useChat();
  useEvents(client, "state");
  const object = file.thumbnail ?? (isPicture(file) ? file.object : undefined);
  const beginning = mayCut && showsBeginning(file) ? beginningKey(file) : undefined;
  const load = async (): Promise<string | undefined> => {
    const read = async (): Promise<Blob> => (await import("./long_picture.ts")).previewOfLongPicture(group, file);
    const cut = beginning && (await previews.load({ media: { read } }, beginning).catch(() => undefined));
    return cut ?? (object && previews.load(group, object));
  };
  const { value } = useLoaded(load, `${object} ${client.state === "online"}`);
  const behind = useMemo(() => placeholder(file), [file]);
  const address = (object && previews.known(beginning ?? object)) ?? value;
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
  const [cdnVideo, setCdnVideo] = useState<ReactElement>();
  /** With a position, the node continues a video that the CDN has begun. */
  const play = async (position?: number): Promise<void> => {
    setCdnVideo(undefined);
    setLoading(true);
    try {
      const cached = isVideo && position === undefined ? await group.media.cdnUrl(file.object) : undefined;
      if (cached !== undefined) {
        const { CdnVideo } = await import("./cdn_video.tsx");
        setCdnVideo(<CdnVideo address={cached} name={file.name} onFailure={play} />);
      } else setAddress(await group.media.url(file.object) + (position ? `#t=${position}` : ""));
    } catch (error) {
      tellFailure(error);
    }
    setLoading(false);
  };
  const failed = (): void => {
    setAddress(undefined);
    tell(t.cannotPlay);
  };
  const label = `${t.play}: ${file.name}`;
  const time = file.duration === undefined ? "" : length(file.duration);
  if (isVideo) {
    const { width, height } = sizeInTimeline(file);
    return (
      <div className="video" style={{ width, aspectRatio: `${width} / ${height}` }}>
        {cdnVideo !== undefined ? cdnVideo : address !== undefined ? <video src={address} controls autoPlay playsInline aria-label={file.name} onError={failed} /> : (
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
          <span className="two-lines"><strong dir="auto">{file.name}</strong><small>{time || bytes(file.size)}</small></span>
        </>
      )}
    </div>
  );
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
