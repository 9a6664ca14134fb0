/** What surrounds each component: a shadow root that keeps its styles apart from the page's, the theme, and the chat. */
import { useOpenGroups } from "@folkmoot/react";
import { type KeyboardEvent, type ReactNode, type SyntheticEvent, useCallback, useState } from "react";
import { createPortal } from "react-dom";
import { type Chat, ChatProvider } from "../app/chat.ts";
import { useMedia } from "../app/hooks.ts";
import { openChat } from "../app/open_chat.ts";
import { usePreferences } from "../app/preferences.ts";
import { usePageTexts } from "./page_texts.ts";
import type { CommonProps } from "./props.ts";

/** The text of embedded.css. The build defines it. */
declare const STYLES: string;
let sheet: CSSStyleSheet | undefined;

export interface Place {
  readonly root: ShadowRoot;
  readonly overlays: HTMLElement;
}

type FrameProps = CommonProps & { children: (place: Place) => ReactNode };
type OpenGroups = NonNullable<ReturnType<typeof useOpenGroups>>;

/**
 * One `Chat` for each client, so that its components share names and uploads. `key` is a React key, which discards one
 * user's state when the next user's client takes over.
 */
const chats = new WeakMap<OpenGroups, { chat: Chat; key: number }>();
let nextKey = 0;

function sharedChat(groups: OpenGroups): { chat: Chat; key: number } {
  const openGroup = (id: string) => groups.open(id);
  const shared = chats.get(groups) ?? { chat: openChat(groups.client, { openGroup }), key: nextKey++ };
  chats.set(groups, shared);
  return shared;
}

export function Frame(props: FrameProps) {
  const groups = useOpenGroups();
  const [root, setRoot] = useState<ShadowRoot>();
  const hasTexts = usePageTexts(props);
  const attach = useCallback((element: HTMLElement | null) => {
    if (element === null) return;
    if (sheet === undefined) {
      sheet = new CSSStyleSheet();
      sheet.replaceSync(STYLES);
    }
    const shadow = element.shadowRoot ?? element.attachShadow({ mode: "open" });
    shadow.adoptedStyleSheets = [sheet];
    setRoot(shadow);
  }, []);
  return (
    <div ref={attach} className={props.className} style={props.style}>
      {root && groups && hasTexts && createPortal(<Inside {...props} root={root} groups={groups} />, root)}
    </div>
  );
}

const WRITING_KEY = /^(.|Enter|Backspace|Delete|Home|End|Arrow\w+|Dead|Process|Unidentified)$/u;

/**
 * Keeps keys typed in our input fields from reaching the host page. Its shortcuts recognize input fields by
 * `event.target`, but for our fields they see only the shadow host.
 */
function keepKeys(event: KeyboardEvent): void {
  const target = event.target as Element;
  const isInField =
    event.currentTarget.contains(target) && target.closest("input, textarea, select, [contenteditable]") !== null;
  // Windows reports AltGr as Control with Alt.
  const isCommand = event.metaKey || (event.ctrlKey && !event.altKey);
  if (isInField && !isCommand && WRITING_KEY.test(event.key)) event.stopPropagation();
  if (event.key === "Escape") keepInDialog(event);
}

/**
 * Stops events from our dialogs, so that they do not close a dialog of the host page too. In React, even `cancel` and
 * `close` bubble.
 */
function keepInDialog(event: SyntheticEvent): void {
  if (event.currentTarget.contains((event.target as Element).closest("dialog"))) event.stopPropagation();
}

const KEEP_EVENTS = {
  onKeyDown: keepKeys,
  onKeyPress: keepKeys,
  onKeyUp: keepKeys,
  onCancel: keepInDialog,
  onClose: keepInDialog,
};

function Inside({ root, groups, theme = "system", children }: FrameProps & { root: ShadowRoot; groups: OpenGroups }) {
  const { chat, key } = sharedChat(groups);
  const { language } = usePreferences();
  const systemTheme = useMedia("(prefers-color-scheme: dark)") ? "dark" : "light";
  const [overlays, setOverlays] = useState<HTMLElement | null>(null);
  return (
    <div
      className="embedded"
      part="chat"
      lang={language}
      data-theme={theme === "system" ? systemTheme : theme}
      {...KEEP_EVENTS}
    >
      <ChatProvider key={key} value={chat}>
        {overlays && children({ root, overlays })}
      </ChatProvider>
      <div ref={setOverlays} />
    </div>
  );
}
