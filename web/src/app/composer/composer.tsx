/** Where the user writes: with Markdown, emoji, mentions, and a draft that survives a reload. */
import { Suspense, useEffect, useImperativeHandle, useLayoutEffect, useRef, useState, type KeyboardEvent, type Ref } from "react";
import { useChat } from "../chat.ts";
import { useMayMentionAll, useSettings } from "../group/live.ts";
import { useMute } from "../group/muted.ts";
import { lengthInWords, useSlowMode } from "../group/slow.ts";
import { hasScreenKeyboard, TOUCH, useEvents, useMedia } from "../hooks.ts";
import { hasFocus, isComposing } from "../keys.ts";
import { plain } from "../markup.ts";
import { ChosenFiles, useAddFiles, useDrop } from "../media/chosen.tsx";
import { inWords } from "../media/files.ts";
import { canRecord, Recorder } from "../media/recorder.tsx";
import { useMe, useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { lazyPart, optionalPart } from "../parts/lazy.ts";
import { anchorOf, Menu, tell, type Anchor } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";
import type { Group, LinkPreview, Message, Post, UploadOptions } from "../sdk.ts";
import type { About } from "./about.ts";
import { draftKey } from "./drafts.ts";
import { EmojiPopover } from "./emoji.tsx";
import { afterEdit, mentionedIn, mentionsEverybody } from "./mentions.ts";
import { Suggestions, useSuggestions, type Suggestion } from "./suggestions.tsx";

// Loaded when somebody opens them, so that the app starts sooner.
const ExpiryDialog = lazyPart(() => import("../group/expiry.tsx"), "ExpiryDialog");
const LinkDraft = optionalPart(() => import("../links/card.tsx"), "LinkDraft");
const NewPacketDialog = lazyPart(() => import("../packets/new_packet.tsx"), "NewPacketDialog");
const SendLater = lazyPart(() => import("../later/send_later.tsx"), "SendLater");
const WaitingMessages = optionalPart(() => import("../later/waiting.tsx"), "WaitingMessages");
const NewPollDialog = lazyPart(() => import("../polls/new_poll.tsx"), "NewPollDialog");

/** Others see "typing" for six seconds. */
const TYPING_MS = 4_000;
/** Largest text in bytes: the limit of the servers, with room for the rest of the message. */
const TEXT_MOST = 60_000;
const MENTIONS_MOST = 64;

export interface ComposerHandle {
  focus(): void;
}

export function Composer({ group, about, onAbout, thread, placeholder, onSent, lastOwn, ref }: {
  group: Group;
  about: About | undefined;
  onAbout: (about: About | undefined) => void;
  /** The first message of the thread in which the user writes. */
  thread?: number;
  placeholder: string;
  onSent: () => void;
  /** The latest message of this user: the up key edits it. */
  lastOwn: () => Message | undefined;
  ref: Ref<ComposerHandle>;
}) {
  const me = useMe();
  const senderName = useSenderNames(group);
  const chat = useChat();
  const { client, drafts, hasFiles, names, uploads } = chat;
  const mute = useMute(group);
  const slow = useSlowMode(group);
  const period = useSettings(group)?.keepFor ?? 0;
  /** Of the next message, in milliseconds; 0: it has none. */
  const [timer, setTimer] = useState(0);
  const [isTiming, setTiming] = useState(false);
  const mayMentionAll = useMayMentionAll(group);
  useEvents(uploads, "change", "progress");
  const hasTouch = useMedia(TOUCH);
  const area = useRef<HTMLTextAreaElement>(null);
  const key = draftKey(group, thread);
  // The SDK keeps the text for a group, and gives it to the user's other devices.
  const hasDraft = thread === undefined;
  const [written, setWritten] = useState(hasDraft ? group.draft : drafts.get(key)?.text ?? "");
  const [edited, setEdited] = useState("");
  const [caret, setCaret] = useState(0);
  const [chosen, setChosen] = useState(0);
  const [isDismissed, setDismissed] = useState(false);
  const [emoji, setEmoji] = useState<Anchor>();
  const [isSaving, setSaving] = useState(false);
  const typed = useRef(0);
  /** Where the caret belongs after the next change of the text. */
  const place = useRef<number>(undefined);
  const isEdit = about?.kind === "edit";
  const text = isEdit ? edited : written;
  const files = isEdit ? [] : uploads.chosen(group, thread);
  const addFiles = useAddFiles(group, thread);
  const [preview, setPreview] = useState<LinkPreview>();
  const [isPreviewRemoved, setPreviewRemoved] = useState(false);
  const hasLink = /https?:\/\//i.test(written);
  const wantsPreview = hasLink && !isPreviewRemoved && !isEdit && files.length === 0;
  useEffect(() => {
    setPreview(undefined);
    setPreviewRemoved(false);
  }, [hasLink]);
  const isOver = useDrop(area, addFiles);
  const [isRecording, setRecording] = useState(false);
  const picker = useRef<HTMLInputElement>(null);
  const [adding, setAdding] = useState<Anchor>();
  const [isAsking, setAsking] = useState(false);
  const [isGiving, setGiving] = useState(false);
  const [isScheduling, setScheduling] = useState(false);

  useImperativeHandle(ref, () => ({ focus: () => area.current?.focus() }), []);
  useEffect(() => {
    if (!hasDraft) return;
    let isCurrent = true;
    void group.restored.then(() => isCurrent && setWritten((now) => now || group.draft));
    return () => void (isCurrent = false);
  }, [group, hasDraft]);
  // What the user writes on another device appears here too.
  useEffect(() => (hasDraft ? group.on("draft", setWritten) : undefined), [group, hasDraft]);
  useEffect(() => {
    if (isEdit) setEdited(drafts.get(key)?.edited ?? about.message.text);
    // An answer that the user began at an earlier visit must not open the keyboard of a phone.
    if (about !== undefined && !(about.isRestored && hasScreenKeyboard())) area.current?.focus();
  }, [about, isEdit]);
  // Browsers put the caret before the text with which a field begins.
  useLayoutEffect(() => {
    if (written !== "") area.current?.setSelectionRange(written.length, written.length);
  }, []);
  useLayoutEffect(() => {
    const element = area.current;
    if (element === null) return;
    element.style.height = "0";
    element.style.height = `${element.scrollHeight}px`;
  }, [text]);

  // Before the next key arrives: a fast writer continues behind what was inserted.
  useLayoutEffect(() => {
    const at = place.current;
    if (at === undefined) return;
    place.current = undefined;
    area.current?.focus();
    area.current?.setSelectionRange(at, at);
  }, [text]);

  /** `end`: the position behind what has changed. */
  const write = (changed: string, end: number): void => {
    setCaret(end);
    setDismissed(false);
    if (isEdit) {
      setEdited(changed);
      return drafts.update(key, { edited: changed });
    }
    setWritten(changed);
    if (hasDraft) group.setDraft(changed);
    const picked = drafts.get(key)?.picked;
    drafts.update(key, { text: hasDraft || changed === "" ? undefined : changed, picked: picked && afterEdit(picked, text, changed, end) });
  };
  const replace = (from: number, to: number, addition: string): void => {
    area.current?.focus();
    area.current?.setSelectionRange(from, to);
    // Only this way of changing a text can be undone with Ctrl+Z.
    if (area.current !== null && hasFocus(area.current) && document.execCommand("insertText", false, addition)) return;
    place.current = from + addition.length;
    write(text.slice(0, from) + addition + text.slice(to), place.current);
  };
  const insert = (addition: string): void => {
    const { selectionStart: from = text.length, selectionEnd: to = from } = area.current ?? {};
    replace(from, to, addition);
  };
  const reportTyping = (): void => {
    if (Date.now() - typed.current < TYPING_MS || client.state !== "online") return;
    typed.current = Date.now();
    group.presence.typing().catch(() => {}); // large groups do not show it
  };
  const reportStopped = (): void => {
    // Also after a message, which can reach others before the "typing" from before it.
    if (typed.current > 0) group.presence.stopped().catch(() => {});
    typed.current = 0;
  };

  const suggested = useSuggestions(group, text, caret, me).filter(() => !isDismissed);
  const pick = ({ member, insert: addition, start }: Suggestion): void => {
    replace(start, caret, addition);
    setChosen(0);
    if (member === undefined || isEdit) return;
    const picked = [...(drafts.get(key)?.picked ?? []), { user: member.user, nick: member.nick, at: start }];
    drafts.update(key, { picked: picked.slice(-MENTIONS_MOST) });
  };
  const sent = (): void => {
    setTimer(0);
    onAbout(undefined);
    onSent();
    chat.onSent();
  };

  const placed = { keepFor: timer, ...(about === undefined ? {} : { replyTo: about.message.seq }), ...(thread === undefined ? {} : { thread }) };
  /** Whom the text mentions, and what it answers. */
  const addressed = () => {
    const members = [...group.members.values()].flatMap(({ user, nick }) => [{ user, nick }, { user, nick: names.known(user) ?? "" }]);
    const picked = drafts.get(key)?.picked ?? [];
    return { mentions: mentionedIn(text, members, picked).slice(0, MENTIONS_MOST), mentionsAll: mayMentionAll && mentionsEverybody(text, members, picked), ...placed };
  };
  const clear = (): void => {
    drafts.update(key, { picked: undefined });
    reportStopped();
    write("", 0);
  };

  const send = async (): Promise<void> => {
    const wanted = text.trim();
    if ((wanted === "" && files.length === 0) || isSaving) return;
    if (files.some((one) => one.error !== undefined)) return tell(t.removeFailed);
    if (new TextEncoder().encode(wanted).length > TEXT_MOST) return tell(t.tooLong);
    if (isEdit) {
      setSaving(true);
      try {
        const { seq, preview: kept } = about.message;
        if (wanted !== about.message.text) await group.moderation.edit(seq, wanted, { preview: kept && wanted.includes(kept.url) ? kept : undefined });
        onAbout(undefined);
      } catch (error) {
        tell(t.somethingFailed(reason(error)));
      } finally {
        setSaving(false);
      }
      return;
    }
    if (slow?.mustWait === true) return tell(slow.words);
    const isAction = wanted.startsWith("/me ");
    const more = addressed();
    try {
      if (files.length > 0) uploads.send(group, { text: wanted, ...more });
      else if (wantsPreview && !isAction) {
        const outgoing = group.post({ text: wanted, preview, ...more });
        if (preview === undefined) import("../links/previews.ts").then(({ addPreviewLater }) => addPreviewLater(client, group, outgoing)).catch(() => {});
      } else group.send(isAction ? wanted.slice(4) : wanted, { action: isAction, ...more });
    } catch (error) {
      return tell(t.somethingFailed(reason(error)));
    }
    clear();
    if (wanted !== "" || !hasScreenKeyboard()) area.current?.focus();
    sent();
  };

  const postAlone = (post: Post): void => {
    group.post({ ...post, ...placed });
    sent();
  };
  const endRecording = (): void => {
    setRecording(false);
    if (!hasTouch) requestAnimationFrame(() => area.current?.focus());
  };
  const sendVoice = (file: File, options: UploadOptions): void => {
    endRecording();
    uploads.add(group, thread, [file], options);
    uploads.send(group, placed);
    sent();
  };

  const keys = (event: KeyboardEvent): void => {
    if (isComposing(event)) return;
    // Enter sends a name that is written out, unless several members have it, or the user has moved to another one.
    const writtenOut = suggested.filter((one) => one.insert.trim().toLowerCase() === text.slice(one.start, caret).toLowerCase());
    const isComplete = event.key === "Enter" && writtenOut.length === 1 && (chosen === 0 || suggested[chosen] === writtenOut[0]);
    if (suggested.length > 0 && !isComplete) {
      const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      const suggestion = suggested[Math.min(chosen, suggested.length - 1)];
      if (step !== undefined) setChosen((chosen + step + suggested.length) % suggested.length);
      else if ((event.key === "Enter" || event.key === "Tab") && suggestion !== undefined) pick(suggestion);
      else if (event.key === "Escape") setDismissed(true);
      if (step !== undefined || ["Enter", "Tab", "Escape"].includes(event.key)) {
        event.preventDefault();
        event.stopPropagation();
        return;
      }
    }
    if (event.key === "Enter" && !event.shiftKey && !hasTouch) {
      event.preventDefault();
      void send();
    } else if (event.key === "Escape" && about !== undefined) {
      event.stopPropagation();
      onAbout(undefined);
    } else if (event.key === "ArrowUp" && text === "" && about === undefined) {
      const message = lastOwn();
      if (message === undefined || message.poll !== undefined || message.packet !== undefined) return;
      event.preventDefault();
      onAbout({ kind: "edit", message });
    }
  };

  return (
    <form className={isOver ? "composer is-over" : "composer"} onSubmit={(event) => { event.preventDefault(); void send(); }}>
      {thread === undefined && <Suspense><WaitingMessages group={group} /></Suspense>}
      {mute !== undefined && <p className="composer-muted" role="status"><Icon name="clock" size={16} />{mute}</p>}
      {mute === undefined && slow !== undefined && <p className="composer-muted"><Icon name="clock" size={16} />{slow.words}</p>}
      {timer + period > 0 && (
        <p className="composer-muted is-expiry" role="status"><Icon name="clock" size={16} />{timer > 0 ? t.nextDisappears(lengthInWords(timer)) : t.allDisappear(lengthInWords(period))}</p>
      )}
      {about !== undefined && (
        <div className="about">
          <Icon name={isEdit ? "edit" : "reply"} size={18} />
          <div className="about-text">
            <strong>{isEdit ? t.editing : t.replyTo(senderName(about.message))}</strong>
            <span dir="auto">{plain(inWords(about.message))}</span>
          </div>
          <IconButton icon="close" label={t.cancel} onClick={() => onAbout(undefined)} />
        </div>
      )}
      {wantsPreview && <Suspense><LinkDraft text={text} preview={preview} onFound={setPreview} onRemove={() => { setPreviewRemoved(true); area.current?.focus(); }} /></Suspense>}
      {suggested.length > 0 && <Suggestions list={suggested} chosen={Math.min(chosen, suggested.length - 1)} onPick={pick} />}
      {isOver && <p className="drop-here">{t.dropHere}</p>}
      {files.length > 0 && <ChosenFiles files={files} onRemove={(one) => uploads.remove(group, thread, one)} />}
      {isRecording && <Recorder onDone={sendVoice} onCancel={endRecording} />}
      <div className="composer-row" hidden={isRecording}>
        {!isEdit && <IconButton icon="clip" label={t.addToMessage} onClick={(event) => setAdding(anchorOf(event.currentTarget))} />}
        <input
          ref={picker} type="file" multiple hidden
          onChange={({ target }) => {
            addFiles([...(target.files ?? [])]);
            target.value = ""; // the same file can be chosen again
            if (!hasScreenKeyboard()) area.current?.focus();
          }}
        />
        {hasFiles && <IconButton icon="smile" label={t.emoji} onClick={(event) => setEmoji(anchorOf(event.currentTarget))} />}
        <textarea
          ref={area} rows={1} value={text} placeholder={placeholder} aria-label={placeholder} dir="auto" enterKeyHint={hasTouch ? "enter" : "send"}
          aria-autocomplete="list" aria-controls={suggested.length > 0 ? "suggestions" : undefined}
          aria-activedescendant={suggested.length > 0 ? `suggestion-${Math.min(chosen, suggested.length - 1)}` : undefined}
          onChange={(event) => {
            write(event.target.value, event.target.selectionEnd);
            setChosen(0);
            if (event.target.value === "") reportStopped();
            else if (!isEdit) reportTyping();
          }}
          onPaste={(event) => {
            const { files: pasted, types } = event.clipboardData;
            // Texts from office programs come with a picture of them.
            if (isEdit || !hasFiles || pasted.length === 0 || types.includes("text/plain")) return;
            event.preventDefault();
            addFiles([...pasted]);
          }}
          onSelect={(event) => setCaret(event.currentTarget.selectionStart)} onKeyDown={keys}
        />
        {text === "" && files.length === 0 && !isEdit && hasFiles && canRecord() && (
          <IconButton icon="mic" label={t.record} onClick={() => setRecording(true)} />
        )}
        <button className="send" disabled={(text.trim() === "" && files.length === 0) || isSaving} aria-label={isEdit ? t.save : t.send} title={isEdit ? t.save : t.send}>
          <Icon name={isEdit ? "check" : "send"} />
        </button>
      </div>
      {adding !== undefined && (
        <Menu
          anchor={adding} label={t.addToMessage} onClose={() => setAdding(undefined)}
          items={[
            hasFiles && { icon: "clip", text: t.attach, run: () => picker.current?.click() },
            { icon: "poll", text: t.newPoll, run: () => setAsking(true) },
            { icon: "clock", text: t.disappearing, run: () => setTiming(true) },
            thread === undefined && { icon: "packet", text: t.newPacket, run: () => setGiving(true) },
            timer === 0 && { icon: "clock", text: t.sendLater, run: () => setScheduling(true) },
          ]}
        />
      )}
      {isGiving && <Suspense><NewPacketDialog group={group} onSent={onSent} onClose={() => setGiving(false)} /></Suspense>}
      {isTiming && <Suspense><ExpiryDialog group={group} timer={timer} onTimer={setTimer} onClose={() => setTiming(false)} /></Suspense>}
      {isAsking && <Suspense><NewPollDialog place={key} onPost={(poll) => postAlone({ poll })} onClose={() => setAsking(false)} /></Suspense>}
      {isScheduling && (
        <Suspense>
          <SendLater group={group} post={{ text: text.trim(), ...addressed() }} onDone={() => { clear(); onAbout(undefined); }} onClose={() => setScheduling(false)} />
        </Suspense>
      )}
      {emoji !== undefined && (
        <EmojiPopover
          group={group} anchor={emoji} onPick={(one) => { setEmoji(undefined); insert(one); }} onClose={() => setEmoji(undefined)}
          onSticker={isEdit ? undefined : (post) => { setEmoji(undefined); postAlone(post); }}
        />
      )}
    </form>
  );
}
