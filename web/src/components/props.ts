/** The public types of the components. */
import type { AppData, Conversation, Message } from "@folkmoot/client";
import type { ComponentType, CSSProperties } from "react";
import type { Texts } from "./texts.ts";

/** What a group's `off` can forbid too. */
type GroupFeature = "files" | "notes" | "packets" | "polls" | "scheduling" | "stickers" | "threads" | "timers";
type PageFeature =
  "events" | "forwarding" | "header" | "members" | "reactions" | "reports" | "search" | "settings" | "voice";

/** `false` hides a feature. Only the server can forbid one. */
export type Features = { readonly [Name in GroupFeature | PageFeature]?: boolean | undefined };

export interface RendererProps {
  /** Id of the group. */
  readonly group: string;
  /** User id; empty if your server has posted the message. Every member can send any kind, with any data. */
  readonly sender: string;
  readonly text: string;
  /** Empty if the message has none. */
  readonly data: AppData;
  /** Undefined while the message is on its way. */
  readonly message: Message | undefined;
}

/** By the `kind` of the messages that they draw. */
export type Renderers = Readonly<Record<string, ComponentType<RendererProps> | undefined>>;

export interface CommonProps {
  /** Default: `system`. */
  readonly theme?: "system" | "light" | "dark" | undefined;
  /** Counts for all components of the page. Default: that of the browser. */
  readonly language?: "en" | "zh" | undefined;
  /** Replaces texts, in all components of the page. */
  readonly texts?: Texts | undefined;
  readonly className?: string | undefined;
  /** The component is as high as its parent, unless you set a height. */
  readonly style?: CSSProperties | undefined;
}

export interface ConversationProps extends CommonProps {
  /** Id of the group. Without one, the component shows the text `noneChosen`. */
  readonly group: string | undefined;
  /** Your components, which stand in the place of the texts of messages. If one throws, the text shows. */
  readonly renderers?: Renderers | undefined;
  readonly features?: Features | undefined;
  /** For a live chat: it opens at the newest message, and never goes back to what the user has missed. Users can still scroll up. */
  readonly stayAtEnd?: boolean | undefined;
  /** A user who is no member reads a watchable group, with a button to join it. A visitor's token always only watches. */
  readonly watch?: boolean | undefined;
  /** The user has opened another conversation, such as a direct chat. Default: the component shows it, with a way back. */
  readonly onOpen?: ((group: string) => void) | undefined;
  /** Turns an invitation link into an address of your application. Default: users see the bare link. */
  readonly linkAddress?: ((link: string) => string) | undefined;
}

export interface ConversationListProps extends CommonProps {
  /** Id of the group to highlight. */
  readonly selected?: string | undefined;
  readonly onOpen: (group: string) => void;
  /** Chooses the conversations. Default: all but those that the user has hidden and read. */
  readonly filter?: ((conversation: Conversation) => unknown) | undefined;
}
