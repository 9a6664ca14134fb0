/** All photos, files and links of a conversation, the newest first. The server finds those that this device lacks. */
import { Suspense, useEffect, useRef, useState, type ReactNode } from "react";
import { useChat, useConversation } from "../chat.ts";
import { PHONE, useEvents } from "../hooks.ts";
import { useHost } from "../host.ts";
import { PreviewPicture } from "../links/card.tsx";
import { hostOf, linksIn } from "../links/find.ts";
import { Preview } from "../media/attachments.tsx";
import { doubtSign, download, isDoubtful } from "../media/files.ts";
import { isPicture } from "../media/pictures.ts";
import type { Viewed } from "../media/viewer.tsx";
import { useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { lazyPart } from "../parts/lazy.ts";
import { useWork } from "../parts/work.tsx";
import { bytes, length, reason, short, t } from "../preferences.ts";
import type { Attachment, Group, Message, SearchPage } from "../sdk.ts";
import { useActions } from "../timeline/actions.ts";
import { words } from "./texts.ts";

const Viewer = lazyPart(() => import("../media/viewer.tsx"), "Viewer");

const TABS = ["photos", "files", "links"] as const;
type Tab = (typeof TABS)[number];
/** For the server, sounds are media. Here they are files. */
const FILTERS = { photos: ["media"], files: ["file", "media"], links: ["link"] } as const;
const PAGE = 60;
const STICKER = "folkmoot.sticker";

const isVisual = (file: Attachment): boolean => isPicture(file) || (file.type.startsWith("video/") && file.width !== undefined);
const filesOf = ({ attachments, contentKind }: Message, tab: Tab): readonly Attachment[] =>
  (contentKind === STICKER ? [] : attachments.filter((file) => (tab === "photos" ? isVisual(file) : !isVisual(file) && file.waveform === undefined)));
const belongsTo = (tab: Tab, message: Message): boolean => (tab === "links" ? linksIn(message.text) : filesOf(message, tab)).length > 0;

export function Shared({ group }: { group: Group }) {
  const [tab, setTab] = useState<Tab>("photos");
  return (
    <>
      <div className="choices shared-tabs" role="tablist">
        {TABS.map((name) => <button key={name} role="tab" aria-selected={name === tab} onClick={() => setTab(name)}>{words().tabs[name]}</button>)}
      </div>
      <Pages key={`${group.id} ${tab}`} group={group} tab={tab} />
    </>
  );
}

function Pages({ group, tab }: { group: Group; tab: Tab }) {
  const { client } = useChat();
  useEvents(group.view, "change");
  const hasArchive = useConversation(group.id)?.hasArchive === true;
  const [pages, setPages] = useState<readonly SearchPage[]>([]);
  const { isBusy, problem, run } = useWork(reason, true);
  const w = words();
  const next = pages.at(-1)?.next;
  const load = (): void => run(async () => setPages([...pages, await client.search("", { group: group.id, has: FILTERS[tab], limit: PAGE, page: next })]));
  useEffect(load, []);
  // The button for older ones presses itself when it comes into view.
  const older = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    const button = older.current;
    if (button === null || problem !== undefined) return;
    const watch = new IntersectionObserver((seen) => seen.some(({ isIntersecting }) => isIntersecting) && button.click());
    watch.observe(button);
    return () => watch.disconnect();
  }, [pages, isBusy, problem]);
  // The view knows of new, edited and recalled messages before the index does, and of those that went later.
  const loaded = group.view.messages;
  const found = pages.flatMap(({ hits }) => hits).filter(({ seq }) => seq < (loaded[0]?.seq ?? Infinity));
  const messages = [...new Map([...found, ...loaded].map((message) => [message.seq, message])).values()]
    .filter((message) => belongsTo(tab, message)).sort((a, b) => b.seq - a.seq);
  const monthOf = new Intl.DateTimeFormat(t.language, { month: "long", year: "numeric" });
  const months = new Map<string, Message[]>();
  for (const message of messages) {
    const month = monthOf.format(message.time);
    months.set(month, months.get(month) ?? []).get(month)?.push(message);
  }
  const [viewed, setViewed] = useState<Viewed>();
  return (
    <div className="shared" role="tabpanel" aria-label={w.tabs[tab]}>
      {[...months].map(([month, some]) => (
        <section key={month}>
          <h3>{month}</h3>
          {tab === "photos" ? <Photos group={group} messages={some} onView={setViewed} /> : <Rows group={group} messages={some} tab={tab} />}
        </section>
      ))}
      <p className="panel-help" role="status">
        {problem ?? (isBusy ? t.loading : pages.some(({ isLocal, incompleteRegions }) => isLocal || incompleteRegions.length > 0) ? w.onlyDevice
          : next === undefined && (hasArchive ? w.archived : messages.length === 0 && w.none[tab]))}
      </p>
      {!isBusy && (next !== undefined || problem !== undefined) && <button ref={older} className="button is-quiet" onClick={load}>{problem === undefined ? w.older : t.retry}</button>}
      {viewed !== undefined && <Suspense><Viewer group={group} viewed={viewed} among={messages} onView={setViewed} /></Suspense>}
    </div>
  );
}

/** Returns a function that shows a message in the timeline, which this panel covers on a phone. */
function useShow(group: Group): (seq: number) => void {
  const { go } = useHost();
  const actions = useActions();
  return (seq) => {
    if (matchMedia(PHONE).matches) go({ group: group.id });
    actions.jump(seq);
  };
}

function Photos({ group, messages, onView }: { group: Group; messages: readonly Message[]; onView: (viewed: Viewed) => void }) {
  const show = useShow(group);
  return (
    <div className="shared-photos">
      {messages.flatMap((message) => filesOf(message, "photos").map((file) => (
        <button
          key={`${message.seq} ${file.object}`} className="picture" data-object={file.object} aria-label={doubtSign(message) + (isPicture(file) ? t.openPhoto(file.name) : `${t.video}: ${file.name}`)}
          onClick={() => (isPicture(file) ? onView({ message, object: file.object }) : show(message.seq))}
        >
          <WhenNear><Preview group={group} file={file} mayCut /></WhenNear>
          {isDoubtful(message) && <span className="duration is-doubt">{doubtSign(message)}</span>}
          {!isPicture(file) && <span className="duration">{file.duration === undefined ? t.video : length(file.duration)}</span>}
        </button>
      )))}
    </div>
  );
}

/** Shows its children only near the screen: the page keeps a limited number of previews. */
function WhenNear({ children }: { children: ReactNode }) {
  const place = useRef<HTMLSpanElement>(null);
  const [isNear, setNear] = useState(false);
  useEffect(() => {
    const element = place.current;
    if (element === null) return;
    const watch = new IntersectionObserver((seen) => setNear(seen.at(-1)?.isIntersecting === true), { root: element.closest(".shared"), rootMargin: "400px" });
    watch.observe(element);
    return () => watch.disconnect();
  }, []);
  return <span ref={place} className="when-near">{isNear && children}</span>;
}

function Rows({ group, messages, tab }: { group: Group; messages: readonly Message[]; tab: Tab }) {
  const show = useShow(group);
  const senderName = useSenderNames(group);
  const row = (message: Message, key: string, content: (about: string) => ReactNode) => (
    <li key={`${message.seq} ${key}`} className="shared-row">
      {content(`${senderName(message)} · ${short(message.time)}`)}
      <IconButton icon="thread" label={words().showMessage} onClick={() => show(message.seq)} />
    </li>
  );
  const fileRows = (message: Message) => filesOf(message, tab).map((file) => row(message, file.object, (about) => (
    <button title={t.download} onClick={() => void download(group, file)}>
      <span className="file-icon"><Icon name="file" /></span>
      <span className="two-lines"><strong>{doubtSign(message)}<bdi>{file.name}</bdi></strong><small>{bytes(file.size)} · {about}</small></span>
    </button>
  )));
  const linkRows = (message: Message) => linksIn(message.text).map((address) => {
    const preview = message.preview?.url === address ? message.preview : undefined;
    return row(message, address, (about) => (
      <a href={address} target="_blank" rel="noopener noreferrer" title={address}>
        <span className="file-icon">{preview?.picture.length ? <PreviewPicture preview={preview} /> : <Icon name="link" />}</span>
        <span className="two-lines"><strong>{doubtSign(message)}<bdi>{preview?.title || address.replace(/^https?:\/\//i, "")}</bdi></strong><small>{hostOf(address)} · {about}</small></span>
      </a>
    ));
  });
  return <ul>{messages.flatMap(tab === "links" ? linkRows : fileRows)}</ul>;
}
