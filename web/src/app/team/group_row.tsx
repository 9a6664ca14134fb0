/** An open group of the team, with the button that joins it. */
import { useChat, useConversation } from "../chat.ts";
import { isolated } from "../names.ts";
import { orLater } from "../or_later.ts";
import { Avatar } from "../parts/avatar.tsx";
import { Button } from "../parts/button.tsx";
import { useAction } from "../parts/work.tsx";
import { t } from "../preferences.ts";
import { useRights } from "../rights.ts";
import type { OpenGroup } from "../sdk_extras.ts";
import { words } from "./texts.ts";

export function GroupRow({ entry, onOpen }: { entry: OpenGroup; onOpen: (group: string) => void }) {
  const { group, name, picture, topic, members } = entry;
  const { client } = useChat();
  const { may } = useRights();
  const isMember = useConversation(group) !== undefined;
  const { isBusy, run } = useAction();
  const join = (): void => run(() => orLater(client, client.joinBy(group)).then(() => onOpen(group)));
  return (
    <div className="friend is-listed">
      <button type="button" className="friend-name" onClick={() => onOpen(group)}>
        <Avatar id={group} name={name} size={44} group picture={picture} />
        <span className="two-lines">
          <strong>
            <bdi>{name || t.noName}</bdi>
          </strong>
          <small className="friend-text">
            {[isMember && words().joined, t.memberCount(members), isolated(topic)].filter(Boolean).join(" · ")}
          </small>
        </span>
      </button>
      {!isMember && may("join") && (
        <Button label={t.join} look="soft" aria-label={`${t.join}: ${name}`} disabled={isBusy} onClick={join} />
      )}
    </div>
  );
}
