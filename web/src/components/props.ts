/** The public types of the components. */
import type { AppData, Conversation, Message } from "@folkmoot/client";
import type { ComponentType, CSSProperties } from "react";
import type { Texts } from "./texts.ts";

/** The features that a group's `off` setting can also forbid. */
type GroupFeature = "files" | "notes" | "packets" | "polls" | "scheduling" | "stickers" | "threads" | "timers";
type PageFeature =
  "events" | "forwarding" | "header" | "members" | "reactions" | "reports" | "search" | "settings" | "voice";

/** Set a feature to `false` to hide it. Only the server can forbid a feature. */
export type Features = { readonly [Name in GroupFeature | PageFeature]?: boolean | undefined };

export interface RendererProps {
  /** Id of the group. */
  readonly group: string;
  /** The sender's user id; empty if your server posted the message. Any member can send any kind, with any data. */
  readonly sender: string;
  readonly text: string;
  /** The message's application data; empty if it has none. */
  readonly data: AppData;
  /** Undefined while the message is still being sent. */
  readonly message: Message | undefined;
}

/** Your message components, keyed by the `kind` of the messages that they render. */
export type Renderers = Readonly<Record<string, ComponentType<RendererProps> | undefined>>;

export interface CommonProps {
  /** Default: `system`. */
  readonly theme?: "system" | "light" | "dark" | undefined;
  /** Applies to all components on the page. Default: the browser's language. */
  readonly language?: "en" | "zh" | undefined;
  /** Replaces texts, in all components of the page. */
  readonly texts?: Texts | undefined;
  readonly className?: string | undefined;
  /** The component is as high as its parent, unless you set a height. */
  readonly style?: CSSProperties | undefined;
}

export interface ConversationProps extends CommonProps {
  /** Id of the group to show. If undefined, the component shows the text `noneChosen`. */
  readonly group: string | undefined;
  /** Your components, which are rendered instead of the texts of messages. If one throws, the text is shown. */
  readonly renderers?: Renderers | undefined;
  readonly features?: Features | undefined;
  /**
   * For a live chat: always opens at the newest message, and never jumps back to messages that the user has missed.
   * Users can still scroll up.
   */
  readonly stayAtEnd?: boolean | undefined;
  /**
   * Lets a non-member read a watchable group, and shows a button to join it. With a visitor's token, the component
   * always only watches.
   */
  readonly watch?: boolean | undefined;
  /**
   * Called when the user opens another conversation, such as a direct chat. Default: the component shows that
   * conversation, with a way back.
   */
  readonly onOpen?: ((group: string) => void) | undefined;
  /** Turns an invitation link into an address of your application. Default: users see the bare link. */
  readonly linkAddress?: ((link: string) => string) | undefined;
}

export interface ConversationListProps extends CommonProps {
  /** Id of the group to highlight. */
  readonly selected?: string | undefined;
  readonly onOpen: (group: string) => void;
  /** Chooses which conversations to list. Default: all except hidden ones that have nothing unread. */
  readonly filter?: ((conversation: Conversation) => unknown) | undefined;
}
