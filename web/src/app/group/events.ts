/** Says what somebody has changed in a group. */
import { t } from "../preferences.ts";
import type { SettingsChange } from "../sdk.ts";
import { lengthInWords } from "./slow.ts";

export function changeInWords(by: string, change: SettingsChange | undefined): string {
  const { name, topic, announcement, pin, unpin, open, memberCap, rules, picture, keepFor, watchable, membersSendValues } = change ?? {};
  const parts = [
    name !== undefined && t.group.named(by, name),
    topic !== undefined && t.group.newTopic(by, topic),
    announcement !== undefined && t.group.announced(by),
    picture !== undefined && t.group.newPicture(by),
    pin !== undefined && t.group.didPin(by),
    unpin !== undefined && t.group.didUnpin(by),
    open !== undefined && t.group.opened(by, open),
    watchable !== undefined && t.group.madeWatchable(by, watchable),
    membersSendValues !== undefined && t.group.ruledValues(by),
    memberCap !== undefined && t.group.capped(by, memberCap),
    keepFor !== undefined && t.events.period(by, keepFor > 0 ? lengthInWords(keepFor) : undefined),
    rules !== undefined && t.group.ruled(by, rules.adminsPost, rules.membersAdd),
  ].filter((part) => part !== false);
  return parts.length === 0 ? t.events.profile(by) : parts.join(" · ");
}
