/** What the messages of a conversation can ask of the page around them. */
import { createContext, useContext } from "react";
import type { Anchor } from "../parts/toasts.tsx";
import type { Message } from "../sdk.ts";

export interface Actions {
  reply(message: Message): void;
  edit(message: Message): void;
  openThread(root: number): void;
  openProfile(user: string, name: string, anchor: Anchor): void;
  openMenu(message: Message, anchor: Anchor): void;
  openReactions(message: Message, anchor: Anchor): void;
  openVoters(message: Message, anchor: Anchor): void;
  openPacket(message: Message, anchor: Anchor): void;
  openPicture(message: Message, object: string): void;
  react(message: Message, emoji: string): void;
  jump(seq: number): void;
  /** Adds a message to the selection, or takes it out. Missing where the page has no place for the selection's buttons. */
  select?(message: Message): void;
}

const Context = createContext<Actions | undefined>(undefined);
export const ActionsProvider = Context.Provider;

export function useActions(): Actions {
  const actions = useContext(Context);
  if (actions === undefined) throw new Error("this component belongs into a conversation");
  return actions;
}

/** The selected messages by their seq; undefined unless the user is selecting. */
export type Selection = ReadonlyMap<number, Message> | undefined;
const SelectionContext = createContext<Selection>(undefined);
export const SelectionProvider = SelectionContext.Provider;
export const useSelection = (): Selection => useContext(SelectionContext);
