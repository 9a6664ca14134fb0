/** Where the user writes: with Markdown, emoji, mentions, and a draft that survives a reload. */
import { Suspense, useEffect, useImperativeHandle, useRef, useState, type KeyboardEvent, type Ref } from "react";
import { useChat } from "../chat.ts";
import { useMayMentionAll, useSettings } from "../group/live.ts";
import { useMayWrite } from "../group/may_write.ts";
import { isDirect, useMute } from "../group/muted.ts";
import { isLarge } from "../group/size.ts";
import { lengthInWords, useSlowMode } from "../group/slow.ts";
import { hasScreenKeyboard, TOUCH, useEvents, useMedia } from "../hooks.ts";
import { useHost } from "../host.ts";
import { consume, isComposing } from "../keys.ts";
import { plain } from "../markup.ts";
import { useAddFiles, useDrop } from "../media/chosen.tsx";
import { inWords } from "../media/files.ts";
import { useMe, useSenderNames } from "../names.ts";
import { IconButton } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { lazyPart, optionalPart } from "../parts/lazy.ts";
import { anchorOf, tell, tellFailure, type Anchor } from "../parts/toasts.tsx";
import { dayAndTime, reason, t } from "../preferences.ts";
import { isEncrypted, type Group, type LinkPreview, type Message, type Post, type UploadOptions } from "../sdk.ts";
import type { ScheduledMessage } from "../sdk_extras.ts";
import type { About } from "./about.ts";
import { addLabel, useAllowed } from "./allowed.ts";
import { isInCodeBlock } from "./code_block.ts";
import { useCompletion } from "./completion.ts";
import { compose, composeNow, queueEdit, type Composed, type Typed } from "./compose.ts";
import { draftKey, NO_EDIT, quoteOf } from "./drafts.ts";
import { useField } from "./field.ts";
import { focusComposer } from "./focus.ts";
import type { Mark } from "./marks.ts";
import { acceptReturned, returnToComposer } from "./returned.ts";
import { markOf } from "./shortcuts.ts";
import { Suggestions } from "./suggestions.tsx";
import { mentionsIn } from "./typed_names.ts";
import { restorePicked } from "./unfinished.ts";

// Loaded when somebody opens them, so that the app starts sooner.
const AddMenu = lazyPart(() => import("./add_menu.tsx"), "AddMenu");
const loadMentionAll = () => import("./mention_all.tsx");
const AskBeforeAll = lazyPart(loadMentionAll, "AskBeforeAll");
const ChosenFiles = lazyPart(() => import("../media/progress.tsx"), "ChosenFiles");
const EmojiPopover = lazyPart(() => import("./emoji.tsx"), "EmojiPopover");
const FormatBar = lazyPart(() => import("./format_bar.tsx"), "FormatBar");
const LinkDraft = optionalPart(() => import("../links/card.tsx"), "LinkDraft");
const loadRecorder = () => import("../media/recorder.tsx");
const Recorder = lazyPart(loadRecorder, "Recorder");
const SendLater = lazyPart(() => import("../later/send_later.tsx"), "SendLater");
const WaitingMessages = optionalPart(() => import("../later/waiting.tsx"), "WaitingMessages");

/** Others see "typing" for six seconds. */
const TYPING_MS = 4_000;

const canRecord = (): boolean => "MediaRecorder" in globalThis && navigator.mediaDevices !== undefined;
const loadMarks = () => import("./marks.ts");
const firstLink = (text: string): string | undefined => /https?:\/\/\S+/i.exec(text)?.[0];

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
  const { root } = useHost();
  const { client, drafts, hasFiles, uploads } = chat;
  const allowed = useAllowed(group);
  const mute = useMute(group);
  const slow = useSlowMode(group);
  const period = useSettings(group)?.keepFor ?? 0;
  const mayMentionAll = useMayMentionAll(group);
  const hasTouch = useMedia(TOUCH);
  useEvents(uploads, "change");
  const key = draftKey(group, thread);

  /** The scheduled message that the user edits. It stays scheduled as it is until the user saves. */
  const [scheduled, setScheduled] = useState<ScheduledMessage>();
  if (scheduled !== undefined && about !== undefined) setScheduled(undefined);
  const edited = about?.kind === "edit" ? about.message : undefined;
  const original = edited === undefined ? scheduled && { ...scheduled, id: `scheduled ${scheduled.id}` } : { ...edited, id: `sent ${edited.seq}` };
  const isEdit = original !== undefined;
  const field = useField(group, thread, original);
  const { area, text, caret } = field;
  const files = isEdit ? [] : uploads.chosen(group, thread);
  const addFiles = useAddFiles(group, thread, allowed.files);
  const isOver = useDrop(area, addFiles);
  const isEmpty = text.trim() === "" && files.length === 0 && !original?.attachments.length;

  /** Of the next message, in milliseconds; 0: it has none. */
  const [timer, setTimer] = useState(0);
  const mayTellGroup = useMayWrite(group) && thread !== undefined && !isEdit;
  const [alsoInGroup, setAlsoInGroup] = useState(false);
  const [emoji, setEmoji] = useState<Anchor>();
  /** Where the next emoji goes: the field has no focus while their picker is open. */
  const emojiPlace = useRef<readonly [number, number]>([0, 0]);
  const [adding, setAdding] = useState<{ anchor?: Anchor }>();
  const [hasFormats, setFormats] = useState(false);
  const [isRecording, setRecording] = useState(false);
  const [isScheduling, setScheduling] = useState(false);
  /** What follows if the user does want to notify all members. */
  const [afterAll, setAfterAll] = useState<"submit" | "schedule">();
  const isBusy = useRef(false);
  const typedAt = useRef(0);
  const chooser = useRef<HTMLInputElement>(null);

  const [preview, setPreview] = useState<LinkPreview>();
  const [isPreviewRemoved, setPreviewRemoved] = useState(false);
  const link = firstLink(text);
  const isSameLink = isEdit && link === firstLink(original.text);
  // A link whose preview the user has removed gets none by an edit.
  // Asking for a preview tells the server the address.
  const wantsPreview = link !== undefined && !isEncrypted(group.id) && !isPreviewRemoved && files.length === 0 && !original?.attachments.length
    && !text.startsWith("/me ") && !(isSameLink && original.preview === undefined);
  const knownPreview = isSameLink ? original.preview : preview;
  useEffect(() => {
    setPreview(undefined);
    setPreviewRemoved(false);
  }, [link === undefined, original?.id]);

  useImperativeHandle(ref, () => ({ focus: () => area.current?.focus() }), []);
  useEffect(() => {
    // A thread can load after its panel has opened. The reply must not go into the group's composer.
    if (thread !== undefined) focusComposer(root);
  }, [root, thread]);
  useEffect(() => {
    // An answer that the user began at an earlier visit must not open the keyboard of a phone.
    if (about !== undefined && !(about.isRestored && hasScreenKeyboard())) area.current?.focus();
  }, [about]);
  useEffect(() => (isEdit ? undefined : acceptReturned(group, thread, (post) => {
    const both = [text, `${post.action ? "/me " : ""}${post.text ?? ""}`].filter((part) => part !== "").join("\n");
    field.write(both, both.length);
    field.addPicked(restorePicked(chat, group, post.mentions ?? []));
    if (post.keepFor) setTimer(post.keepFor);
    setAlsoInGroup(post.alsoInGroup === true);
    const message = post.replyTo === undefined ? undefined : group.view.get(post.replyTo);
    if (message !== undefined) onAbout({ kind: "reply", message });
    if (both !== "") area.current?.focus();
  })));

  const reportTyping = (): void => {
    if (Date.now() - typedAt.current < TYPING_MS || client.state !== "online" || isLarge(group)) return;
    typedAt.current = Date.now();
    group.presence.typing().catch(() => {});
  };
  const reportStopped = (): void => {
    // Also after a message, which can reach others before the "typing" from before it.
    if (typedAt.current > 0) group.presence.stopped().catch(() => {});
    typedAt.current = 0;
  };

  const selection = (): [number, number] => [area.current?.selectionStart ?? text.length, area.current?.selectionEnd ?? text.length];
  const setMark = (mark: Mark): void => {
    loadMarks().then(({ toggleMark }) => field.change(toggleMark(area.current?.value ?? text, ...selection(), mark)), tellFailure);
  };
  const insertEmoji = (one: string): void => {
    const [from, to] = emojiPlace.current;
    const addition = one.startsWith(":") && /\w/.test(text.charAt(from - 1)) ? ` ${one}` : one;
    emojiPlace.current = [from + addition.length, from + addition.length];
    // The focus would open the keyboard over the picker.
    if (hasScreenKeyboard()) return field.write(text.slice(0, from) + addition + text.slice(to), from + addition.length);
    const inPicker = root.activeElement?.shadowRoot?.activeElement ?? root.activeElement;
    field.change({ from, to, insert: addition, selected: emojiPlace.current });
    if (inPicker instanceof HTMLElement) inPicker.focus({ preventScroll: true });
  };
  const closeEmoji = (): void => {
    setEmoji(undefined);
    if (!hasScreenKeyboard()) field.change({ from: 0, to: 0, insert: "", selected: emojiPlace.current });
  };
  const chooseFiles = (accept: string, fromCamera = false): void => {
    const input = chooser.current;
    if (input === null) return;
    input.accept = accept;
    if (fromCamera) input.setAttribute("capture", "environment");
    else input.removeAttribute("capture");
    input.click();
  };

  const endAbout = (): void => {
    setScheduled(undefined);
    onAbout(undefined);
  };
  const editScheduled = (message: ScheduledMessage, isRestored: boolean): void => {
    if (!isRestored) {
      const quote = quoteOf(drafts.get(key));
      onAbout(undefined);
      drafts.update(key, { ...NO_EDIT, about: undefined, quote, scheduled: String(message.id) });
      requestAnimationFrame(() => area.current?.focus()); // after their list has closed
    }
    setScheduled(message);
  };

  const placed: Post = { keepFor: timer, ...(about === undefined ? {} : { replyTo: about.message.seq }), ...(thread === undefined ? {} : { thread, alsoInGroup: alsoInGroup && mayTellGroup }) };
  /** A message that leaves now does not wait for its preview: an edit adds it. */
  const typed = (waitsForPreview: boolean): Typed => ({
    text, picked: field.picked(), mayMentionAll, before: original?.text, preview: wantsPreview && (knownPreview ?? waitsForPreview),
  });
  const composed = (): Promise<Composed> => compose(chat, group, typed(true));
  const cleared = (): void => {
    reportStopped();
    setAlsoInGroup(false);
    field.clear();
  };
  const sent = (): void => {
    setTimer(0);
    setAlsoInGroup(false);
    onAbout(undefined);
    onSent();
    chat.onSent();
  };
  const send = async (): Promise<void> => {
    if (slow?.mustWait === true) return tell(slow.words);
    const { post, unfinished } = composeNow(chat, group, typed(false));
    const outgoing = uploads.send(group, { ...post, ...placed, unfinished });
    if (wantsPreview && post.preview === undefined) import("../links/previews.ts").then(({ addPreviewLater }) => addPreviewLater(client, group, outgoing)).catch(() => {});
    cleared();
    if (post.text !== "" || !hasScreenKeyboard()) area.current?.focus();
    sent();
  };
  const saveEdit = async (message: Message): Promise<void> => {
    queueEdit(chat, group, message, typed(true))?.catch((error: unknown) => {
      if (client.state === "closed" || client.state === "refused") return; // the outbox keeps it
      tellFailure(error);
      // The refused text returns, but never in place of what the user has begun since.
      if (area.current?.value || drafts.get(key)?.about !== undefined) return void returnToComposer(group, { ...(thread && { thread }), text });
      onAbout({ kind: "edit", message, isRestored: true });
      drafts.update(key, { edited: text });
    });
    onAbout(undefined);
  };
  const saveScheduled = async (message: ScheduledMessage): Promise<void> => {
    const { replaceScheduled, hasTimeLeft } = await import("../later/send_later.tsx");
    if (!hasTimeLeft(message)) return setScheduling(true);
    await replaceScheduled(client, group, message, await composed(), message.time);
    if (field.keepTypedSince()) endAbout();
  };
  const maySubmit = (): boolean => {
    const hasRefused = files.some((one) => one.upload?.state === "failed");
    if (hasRefused) tell(t.removeFailed);
    return !isEmpty && !hasRefused && !isBusy.current;
  };
  /** Returns whether the user has to confirm a mention of all members first. */
  const asksAboutAll = (then: typeof afterAll): boolean => {
    if (afterAll || edited || isDirect(group) || !mentionsIn(chat.names, group, { ...typed(false), mayMentionAll: true }).mentionsAll) return false;
    if (!mayMentionAll) loadMentionAll().then(({ tellOnlyAdmins }) => tellOnlyAdmins(), () => {});
    const asks = mayMentionAll && isLarge(group);
    if (asks) setAfterAll(then);
    return asks;
  };
  const submit = (): void => {
    if (!maySubmit() || asksAboutAll("submit")) return;
    isBusy.current = true;
    (edited !== undefined ? saveEdit(edited) : scheduled !== undefined ? saveScheduled(scheduled) : send())
      .catch((error: unknown) => tell(error instanceof RangeError ? error.message : t.somethingFailed(reason(error))))
      .finally(() => (isBusy.current = false));
  };
  // The server schedules neither actions nor messages with a timer.
  const maySchedule = allowed.scheduling && !isEmpty && edited === undefined && (isEdit || (timer === 0 && !text.startsWith("/me ")));
  const schedule = (): void => setScheduling(maySubmit() && !asksAboutAll("schedule"));

  const sendAlone = (post: Post): void => {
    group.post({ ...post, ...placed });
    sent();
  };
  // A recorder that cannot load would take the whole conversation with it.
  const record = (): void => void loadRecorder().then(() => setRecording(true), tellFailure);
  const endRecording = (): void => {
    setRecording(false);
    if (!hasTouch) requestAnimationFrame(() => area.current?.focus());
  };
  const keepVoice = (file: File, options: UploadOptions): void => uploads.add(group, thread, [file], options);
  const sendVoice = (file: File, options: UploadOptions): void => {
    endRecording();
    keepVoice(file, options);
    uploads.send(group, placed);
    sent();
  };

  const { suggested, chosen, setChosen, pick, takesKey } = useCompletion(group, field, me, mayMentionAll && edited === undefined, submit);
  const keys = (event: KeyboardEvent): void => {
    if (isComposing(event)) return;
    const isNewLine = !event.ctrlKey && !event.metaKey && (event.shiftKey || hasTouch || isInCodeBlock(text, selection()[0]));
    const sends = event.key === "Enter" && !isNewLine;
    if (takesKey(event, sends)) return;
    const mark = markOf(event);
    if (mark !== undefined) {
      event.preventDefault();
      setMark(mark);
    } else if (sends) {
      event.preventDefault();
      submit();
    } else if (event.key === "Escape" && (about ?? scheduled) !== undefined) {
      consume(event);
      endAbout();
    } else if (/^Page(Up|Down)$/.test(event.key) && !event.shiftKey && !event.ctrlKey) {
      const { currentTarget: input, key } = event;
      const list = input.closest(".conversation, .panel")?.querySelector(".timeline, .thread");
      if (!list || input.scrollHeight > input.clientHeight + 2) return; // a long draft scrolls itself
      event.preventDefault();
      list.scrollTop += list.clientHeight * (key === "PageUp" ? -0.9 : 0.9);
    } else if (event.key === "ArrowUp" && text === "" && (about ?? scheduled) === undefined) {
      const message = lastOwn();
      if (message === undefined || (message.unreadable ?? message.poll ?? message.packet ?? message.call) !== undefined) return;
      event.preventDefault();
      onAbout({ kind: "edit", message });
    }
  };

  const isRecordable = text === "" && isEmpty && !isEdit && allowed.voice && canRecord();
  const mayAdd = allowed.files || allowed.polls || allowed.timers || (allowed.packets && thread === undefined);
  const subject = about?.message ?? (scheduled && { ...scheduled, poll: undefined, packet: undefined });
  return (
    <form className={isOver ? "composer is-over" : "composer"} onSubmit={(event) => { event.preventDefault(); submit(); }}>
      {!isEncrypted(group.id) && <Suspense><WaitingMessages group={group} thread={thread} onEdit={editScheduled} /></Suspense>}
      {mute !== undefined && <p className="composer-muted" role="status"><Icon name="silence" size={16} />{mute}</p>}
      {mute === undefined && slow !== undefined && <p className="composer-muted"><Icon name="slow" size={16} />{slow.words}</p>}
      {timer + period > 0 && (
        <p className="composer-muted is-expiry" role="status"><Icon name="disappearing" size={16} />{timer > 0 ? t.nextDisappears(lengthInWords(timer)) : t.allDisappear(lengthInWords(period))}</p>
      )}
      {subject !== undefined && (
        <div className="about">
          <Icon name={isEdit ? "edit" : "reply"} size={18} />
          <div className="about-text">
            <strong>{scheduled !== undefined ? t.editingScheduled(dayAndTime(scheduled.time)) : about?.kind === "reply" ? t.replyTo(senderName(about.message)) : t.editing}</strong>
            <span dir="auto">{plain(inWords(subject))}</span>
          </div>
          <IconButton icon="close" label={t.cancel} onClick={endAbout} />
        </div>
      )}
      {wantsPreview && <Suspense><LinkDraft text={text} preview={knownPreview} onFound={setPreview} onRemove={() => { setPreviewRemoved(true); area.current?.focus(); }} /></Suspense>}
      {suggested.length > 0 && <Suggestions list={suggested} chosen={chosen} onPick={pick} />}
      {isOver && <p className="drop-here">{t.dropHere}</p>}
      {files.length > 0 && <Suspense><ChosenFiles files={files} onRemove={(one) => uploads.remove(group, thread, one)} /></Suspense>}
      {hasFormats && !isRecording && <Suspense><FormatBar onMark={setMark} onClose={() => setFormats(false)} /></Suspense>}
      {isRecording && <Suspense><Recorder onDone={sendVoice} onInterrupted={keepVoice} onCancel={endRecording} /></Suspense>}
      <div className="composer-row" hidden={isRecording}>
        {!isEdit && <IconButton icon="clip" className={mayAdd ? "" : "only-phone"} label={addLabel(allowed)} onClick={(event) => setAdding({ anchor: anchorOf(event.currentTarget) })} />}
        <input
          ref={chooser} type="file" multiple hidden
          onChange={({ target }) => {
            addFiles([...(target.files ?? [])]);
            target.value = ""; // the same file can be chosen again
            if (!hasScreenKeyboard()) area.current?.focus();
          }}
        />
        <textarea
          ref={area} rows={1} value={text} placeholder={placeholder} aria-label={placeholder} dir="auto" enterKeyHint={hasTouch ? "enter" : "send"}
          aria-autocomplete="list" aria-controls={suggested.length > 0 ? "suggestions" : undefined}
          aria-activedescendant={suggested.length > 0 ? `suggestion-${chosen}` : undefined}
          onChange={(event) => {
            field.write(event.target.value, event.target.selectionEnd);
            setChosen(0);
            if (event.target.value === "") reportStopped();
            else if (!isEdit) reportTyping();
          }}
          onPaste={(event) => {
            const { files: pasted, types } = event.clipboardData;
            // Texts from office programs come with a picture of them.
            if (isEdit || pasted.length === 0 || types.includes("text/plain")) return;
            event.preventDefault();
            addFiles([...pasted]);
          }}
          onSelect={(event) => field.setCaret(event.currentTarget.selectionStart)} onKeyDown={keys}
          onFocus={() => void loadMarks().catch(() => {})} // so that they are there before the first Ctrl+B
        />
        <IconButton icon="format" className="no-phone" label={t.formatting} aria-pressed={hasFormats} onClick={() => setFormats(!hasFormats)} />
        {hasFiles && (
          <IconButton
            icon="smile" label={t.emoji}
            onClick={({ currentTarget }) => {
              const { left, right, bottom } = anchorOf(currentTarget);
              emojiPlace.current = selection();
              currentTarget.focus(); // iOS leaves the focus in the text: it would return there, with the keyboard
              setEmoji({ left, right, bottom, top: anchorOf(currentTarget.form ?? currentTarget).top });
            }}
          />
        )}
        {isRecordable && <IconButton icon="mic" label={t.record} onClick={record} />}
        <div className={isRecordable ? "send-buttons no-phone" : "send-buttons"}>
          <button
            className="send" disabled={isEmpty} aria-label={isEdit ? t.save : t.send} title={isEdit ? t.save : t.send}
            onContextMenu={(event) => {
              if (!maySchedule) return;
              event.preventDefault();
              schedule();
            }}
          >
            <Icon name={isEdit ? "check" : "send"} />
          </button>
          {maySchedule && <button type="button" className="send-later" aria-label={t.sendLater} title={t.sendLater} onClick={schedule}><Icon name="down" size={16} /></button>}
        </div>
      </div>
      {mayTellGroup && (
        <label className="check also-in-group">
          <input type="checkbox" checked={alsoInGroup} onChange={({ target }) => setAlsoInGroup(target.checked)} />{isDirect(group) ? t.alsoInChat : t.alsoInGroup}
        </label>
      )}
      {!hasTouch && isInCodeBlock(text, caret) && <p className="composer-hint" role="status">{t.inCodeBlock}</p>}
      {adding !== undefined && (
        <Suspense>
          <AddMenu
            group={group} thread={thread} allowed={allowed} anchor={adding.anchor} timer={timer} onTimer={setTimer} onFiles={chooseFiles}
            onFormat={() => setFormats(true)} onPost={sendAlone} onSent={onSent} onClose={() => setAdding({})}
          />
        </Suspense>
      )}
      {afterAll && <Suspense><AskBeforeAll group={group} onYes={{ submit, schedule }[afterAll]} onClose={() => setAfterAll(undefined)} /></Suspense>}
      {isScheduling && (
        <Suspense>
          <SendLater
            group={group} files={files} placed={placed} replaces={scheduled} compose={() => composed()}
            onDone={() => { if (!isEdit) cleared(); endAbout(); }} onClose={() => setScheduling(false)}
          />
        </Suspense>
      )}
      {emoji !== undefined && (
        <Suspense>
          <EmojiPopover
            group={group} anchor={emoji} onPick={insertEmoji} onClose={closeEmoji} isForText
            onSticker={isEdit ? undefined : (post) => { closeEmoji(); sendAlone(post); }}
          />
        </Suspense>
      )}
    </form>
  );
}
