/** What components need from the page that shows them: the app, the demo, or another application. */
import { createContext, useContext, type ComponentType, type ReactNode } from "react";
import type { Features } from "../components/props.ts";
import type { Group, Message } from "./sdk.ts";

/** What a page needs to draw a message. One that is not in the log yet has no `message`. */
export interface Body extends Pick<Message, "contentKind" | "data" | "text" | "sender"> {
  readonly group: string;
  readonly message?: Message;
}

/** What the page shows. */
export interface Route {
  /** A page without a group. */
  readonly page?: "friends" | "people" | "groups" | undefined;
  /** Id of the group. */
  readonly group?: string | undefined;
  /** A link into a group, which somebody has opened. */
  readonly link?: string | undefined;
  /** What is shown beside the group: `members`, `search`, or `thread` with its first message. */
  readonly panel?: string | undefined;
  readonly thread?: number | undefined;
  /** The message to which a link leads. */
  readonly message?: number | undefined;
}

export interface Host {
  /** Contains the components. A shadow root hides their focus and the targets of their events from the document. */
  readonly root: Document | ShadowRoot;
  /** Takes menus and dialogs. It is inside the element with `data-theme`. */
  readonly overlays: HTMLElement;
  /** Whether a conversation is the main part of the page, and takes the focus when it opens. */
  readonly ownsPage: boolean;
  readonly go: (to: Route) => void;
  /** Goes one level up. A host that keeps no history goes to this place. */
  readonly back: (otherwise: Route) => void;
  /** Lets the browser's back button close an overlay, until the returned function is called. */
  readonly closeOnBack?: (close: () => void) => () => void;
  /** What users pass on to invite somebody with this link. */
  readonly linkAddress: (link: string) => string;
  /** The link to a message, if the page has addresses. */
  readonly messageAddress?: (group: string, seq: number) => string;
  /** Opens the place where the user chooses their picture, if the page has one. */
  readonly editProfile?: () => void;
  /** Opens the place where the user sets up keys or brings them to this device, if the page has one. */
  readonly openKeys?: () => void;
  /** Asks the browser for notifications. Missing if they are on, or impossible. */
  readonly enableNotifications?: (() => void) | undefined;
  /** The ways into a call, if the page has calls: in the head of a conversation, below it, and in the line of a call. */
  readonly calls?: {
    readonly Buttons: ComponentType<{ group: Group }>;
    readonly Banner: ComponentType<{ group: Group }>;
    readonly Action: ComponentType<{ group: Group; camera: boolean; isRunning: boolean }>;
  };
  /** What the page hides. Ask `useFeatures`, which also knows what the server forbids. */
  readonly features?: Features | undefined;
  /** Returns what stands in the place of a message's text: `usual`, unless the page draws this kind itself. */
  readonly drawBody?: (body: Body, usual: ReactNode) => ReactNode;
}

const Context = createContext<Host | undefined>(undefined);
export const HostProvider = Context.Provider;

export function useHost(): Host {
  const host = useContext(Context);
  if (host === undefined) throw new Error("this component needs a HostProvider above it");
  return host;
}
