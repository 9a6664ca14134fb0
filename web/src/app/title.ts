import { useName } from "./names.ts";
import { t } from "./preferences.ts";
import type { Conversation } from "./sdk.ts";

/** In the data of the group with the user's saved messages, so that it can get another name. */
export const SAVED_MARK = "folkmoot.toSelf";
/** The names that the app has given to this group. */
export const SAVED_NAMES = ["Saved messages", "收藏", "Notes to self", "写给自己"];

/** Anybody can give a group this mark: only its settings prove that nobody else reads it. */
export const isMarkedAsSaved = (conversation: Conversation | undefined): boolean => conversation?.data?.[SAVED_MARK] === true;

/** The name of a conversation: direct ones have that of the other person. */
export function useTitle(conversation: Conversation | undefined): string {
  const peer = useName(conversation?.peer);
  if (conversation === undefined) return "";
  if (isMarkedAsSaved(conversation) && SAVED_NAMES.includes(conversation.name)) return t.savedMessages;
  return (conversation.peer === undefined ? conversation.name : peer || conversation.name) || (conversation.peer === undefined ? t.noName : t.unknownPerson);
}
