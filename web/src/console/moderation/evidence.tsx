/**
 * Shows the copies of reported content that a case keeps. Texts are not formatted, so that a link's address is visible.
 */
import { useState } from "react";
import type { CaseAttachment, CaseDetails, CaseFile, CaseMessage } from "../answers.ts";
import { bytes } from "../format.ts";
import { Icon } from "../parts/icon.tsx";
import { PersonLink } from "../parts/names.tsx";
import { Card, Notice, Tag, When } from "../parts/page.tsx";
import { ADMIN } from "../session.ts";
import { reports as words } from "../texts/reports.ts";

export const QuotedText = ({ text }: { text: string }) =>
  text !== "" && (
    <p className="said" dir="auto">
      {text}
    </p>
  );

function Media({ type, url }: { type: string; url: string }) {
  const [hasFailed, setFailed] = useState(false);
  const onError = () => setFailed(true);
  if (hasFailed) return <p className="missing">{words.cannotShow}</p>;
  if (type.startsWith("image/")) return <img src={url} alt={words.picture} onError={onError} />;
  const Player = (["video", "audio"] as const).find((kind) => type.startsWith(`${kind}/`));
  return Player && <Player src={url} controls preload="metadata" onError={onError} />;
}

function Attachment({ file }: { file: CaseFile & Partial<CaseAttachment> }) {
  const url = file.path === null ? undefined : ADMIN + file.path;
  const name = <bdi>{file.name || file.type}</bdi>;
  return (
    <div className="case-file">
      {url !== undefined && <Media key={url} type={file.type} url={url} />}
      <small className="row quiet">
        <Icon name="clip" size={14} />
        {url === undefined ? (
          name
        ) : (
          <a href={url} download={file.name}>
            {name}
          </a>
        )}
        <span>{file.copied ? file.size > 0 && bytes(file.size) : words.notCopied}</span>
      </small>
      {file.preview && (
        <div className="row case-preview">
          <Media key={file.preview} type="image/*" url={ADMIN + file.preview} />
          <small className="quiet">{words.preview}</small>
        </div>
      )}
    </div>
  );
}

function Message({ line, tag, isMarked = false }: { line: CaseMessage; tag?: string | undefined; isMarked?: boolean }) {
  return (
    <li className={isMarked ? "is-marked" : undefined}>
      <div className="row">
        {line.sender === null ? (
          <strong>{line.name || words.application}</strong>
        ) : (
          <PersonLink person={{ id: line.sender, name: line.name }} hasAvatar={false} />
        )}
        <small className="quiet">
          <When time={line.at_ms} />
        </small>
        {tag !== undefined && <Tag>{tag}</Tag>}
        {line.deleted && <Tag>{words.deleted}</Tag>}
        {line.encrypted && <Tag>{words.encrypted}</Tag>}
      </div>
      <QuotedText text={line.text} />
      <div className="quiet">
        <QuotedText text={line.extras.join("\n")} />
      </div>
      {line.files.map((file, at) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: files have no id here, and their order never changes
        <Attachment key={at} file={file} />
      ))}
    </li>
  );
}

export function Evidence({ of: { versions, items, profile, quote } }: { of: CaseDetails }) {
  // The newest comes first: an edit may be why the case is open again.
  const newestFirst = versions
    .map((line, at) => <Message key={line.seq} line={line} tag={versions.length > 1 ? words.version(at) : undefined} />)
    .reverse();
  return (
    <section className="card evidence" aria-label={words.reported}>
      {versions.length > 0 && <ol className="case-lines">{newestFirst}</ol>}
      {items.map(({ text, picture }) => (
        <div key={picture?.path ?? text}>
          <Tag>{picture === null ? words.note : words.sticker}</Tag>
          <QuotedText text={text} />
          {picture && <Attachment file={picture} />}
        </div>
      ))}
      {profile !== null && (
        <div>
          <strong>
            <bdi>{profile.name}</bdi>
          </strong>
          <QuotedText text={profile.text} />
          {profile.picture && <Attachment file={profile.picture} />}
        </div>
      )}
      {quote && (
        <Notice tone="warning" title={words.quote}>
          <QuotedText text={quote} />
        </Notice>
      )}
      {versions.length === 0 && profile === null && !quote && <p className="nothing">{words.noCopy}</p>}
    </section>
  );
}

export function Context({ of: { context, versions, kind } }: { of: CaseDetails }) {
  if (context.length === 0) return null;
  // In this list the reported message only marks its position, so its pictures are not shown a second time.
  const reported = versions.slice(0, 1).map((line) => ({ ...line, files: [] }));
  const lines = [...context, ...reported].sort((a, b) => a.seq - b.seq);
  return (
    <Card title={kind === "message" ? words.context : words.lastMessages}>
      <ol className="case-lines">
        {lines.map((line) => (
          <Message key={line.seq} line={line} {...(line === reported[0] && { isMarked: true, tag: words.reported })} />
        ))}
      </ol>
    </Card>
  );
}
