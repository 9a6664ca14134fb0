/** What a conversation shows before its first message. */
import { useChat, useConversation } from "../chat.ts";
import { useWhyClosed } from "../group/closed.ts";
import { isOnlyForOwner, useRole, useSettings } from "../group/live.ts";
import { useMayWrite } from "../group/may_write.ts";
import { useHost } from "../host.ts";
import { useMe, useNames } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Icon, type IconName } from "../parts/icon.tsx";
import { t, usePreferences } from "../preferences.ts";
import { useFeatures, useRights } from "../rights.ts";
import { type Group, Role } from "../sdk.ts";
import { useTitle } from "../title.ts";
import { words } from "./texts.ts";

export function Welcome({ group }: { group: Group }) {
  const { hasFiles } = useChat();
  const { go, editProfile, enableNotifications } = useHost();
  const conversation = useConversation(group.id);
  const title = useTitle(conversation);
  const settings = useSettings(group);
  const role = useRole(group);
  const lacksPicture = useNames().picture(useMe() ?? "") === undefined;
  const { notifications } = usePreferences();
  const peer = conversation?.peer;
  const isPrivate = isOnlyForOwner(settings);
  const isOn = useFeatures(group);
  const isClosed = useWhyClosed(group) !== undefined;
  const mayWrite = useMayWrite(group) && !isClosed;
  const caption = isPrivate ? words().onlyForYou : settings?.topic || (mayWrite && t.nothingYet);
  const hasRight = useRights().may("invite") && isOn("members");
  const mayAdd =
    hasRight && settings?.direct === false && !settings.dissolved && (role >= Role.ADMIN || settings.rules.membersAdd);
  const steps: [IconName, string, false | undefined | (() => void)][] = [
    ["addPerson", words().addPeople, mayAdd && (() => go({ group: group.id, panel: "invite" }))],
    ["camera", words().addPicture, hasFiles && lacksPicture && editProfile],
    ["bell", words().turnOnNotifications, !notifications && enableNotifications],
  ];
  return (
    <div className="timeline-welcome">
      <Avatar
        id={peer ?? group.id}
        name={title}
        size={72}
        icon={isPrivate ? "bookmark" : undefined}
        group={peer === undefined}
        picture={settings?.picture ?? conversation?.picture}
      />
      <strong dir="auto">{title}</strong>
      {caption && <p dir="auto">{caption}</p>}
      {!isPrivate &&
        !isClosed &&
        steps.map(
          ([icon, text, run]) =>
            run && (
              <button key={icon} type="button" className="button is-quiet" onClick={() => run()}>
                <Icon name={icon} />
                {text}
              </button>
            ),
        )}
    </div>
  );
}
