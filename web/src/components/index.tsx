/** `@folkmoot/react/web`: parts of the app for the pages of other applications. The README explains how to use them. */
import type { ReactElement } from "react";
import { Embedded } from "./embedded.tsx";
import { Frame } from "./frame.tsx";
import { List } from "./list.tsx";
import type { ConversationListProps, ConversationProps } from "./props.ts";

export type { ConversationListProps, ConversationProps, Features, RendererProps, Renderers } from "./props.ts";
export type { Texts } from "./texts.ts";

/** A conversation with its messages, composer, threads and members. */
export function Conversation(props: ConversationProps): ReactElement {
  return <Frame {...props}>{(place) => <Embedded key={props.group} {...props} {...place} />}</Frame>;
}

/** The user's conversations, with their last lines and unread counts. */
export function ConversationList(props: ConversationListProps): ReactElement {
  return <Frame {...props}>{(place) => <List {...props} {...place} />}</Frame>;
}
