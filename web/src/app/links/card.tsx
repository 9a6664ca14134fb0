/** The preview of a link. All of it comes from the message: the browser contacts the page only after a click. */
import { useEffect, useMemo, type CSSProperties } from "react";
import { useChat } from "../chat.ts";
import { IconButton } from "../parts/button.tsx";
import { t } from "../preferences.ts";
import type { LinkPreview } from "../sdk.ts";
import { hostOf } from "./find.ts";
import { jpegSize } from "./picture_size.ts";
import { linkToPreview, previewOf } from "./previews.ts";

/** Time after the last key until the server reads the page. */
const WAIT_MS = 500;
/** In bytes. Nodes of older versions pass on larger pictures. */
const PICTURE_MOST = 8 * 1024;
/** In pixels. A smaller picture is the symbol of its site, and stands beside the text. */
const LARGE_LEAST = 160;

export function PreviewPicture({ preview: { picture }, style }: { preview: LinkPreview; style?: CSSProperties | undefined }) {
  const address = useMemo(
    () => picture.length > 0 && picture.length <= PICTURE_MOST && `data:image/jpeg;base64,${btoa(String.fromCharCode(...picture))}`,
    [picture],
  );
  return address && <img src={address} alt="" style={style} draggable={false} />;
}

export function LinkCard({ preview }: { preview: LinkPreview }) {
  const { url, title, description } = preview;
  const { width = 0, height = 0 } = jpegSize(preview.picture) ?? {};
  // A square beside a description is most often a logo.
  const isLarge = Math.max(width, height) >= LARGE_LEAST && (description === "" || width > 1.2 * height);
  return (
    <a className={isLarge ? "link-card has-large-picture" : "link-card"} href={url} target="_blank" rel="noopener noreferrer">
      <span className="two-lines">
        <small>{hostOf(url)}</small>
        {title !== "" && <strong dir="auto">{title}</strong>}
        {description !== "" && <span dir="auto">{description}</span>}
      </span>
      <PreviewPicture preview={preview} style={isLarge ? { aspectRatio: `${width} / ${height}` } : undefined} />
    </a>
  );
}

/** Above the composer: the preview that the message will have. */
export function LinkDraft({ text, preview, onFound, onRemove }: {
  text: string; preview: LinkPreview | undefined; onFound: (preview: LinkPreview | undefined) => void; onRemove: () => void;
}) {
  const { client } = useChat();
  const address = linkToPreview(text);
  useEffect(() => {
    onFound(undefined);
    if (address === undefined) return;
    let isCurrent = true;
    const timer = setTimeout(() => void previewOf(client, address).then((found) => isCurrent && onFound(found)), WAIT_MS);
    return () => {
      isCurrent = false;
      clearTimeout(timer);
    };
  }, [client, address]);
  return preview !== undefined && (
    <div className="link-draft">
      <PreviewPicture preview={preview} />
      <div className="about-text" role="status"><strong dir="auto">{preview.title || hostOf(preview.url)}</strong><span dir="auto">{preview.description || preview.url}</span></div>
      <IconButton icon="close" label={t.removePreview} onClick={onRemove} />
    </div>
  );
}
