/** People and groups by their names, as links for those who may open their pages. */
import type { GroupName, PersonName } from "../answers.ts";
import { addressOf } from "../route.ts";
import { useMay } from "../session.ts";
import { t } from "../texts/common.ts";

export const nameOf = ({ id, name }: PersonName | GroupName): string => name || id;

export function Avatar({ of, size = 28, isGroup = false }: { of: PersonName | GroupName; size?: number; isGroup?: boolean }) {
  const color = [...of.id].reduce((sum, sign) => sum + sign.charCodeAt(0), 0) % 8;
  const letter = [...(of.name || "?")][0]?.toUpperCase();
  return <span className={`avatar color-${color}${isGroup ? " is-group" : ""}`} aria-hidden="true" data-letters={letter} style={{ width: size, height: size, fontSize: size * 0.44 }} />;
}

export function PersonLink({ person, hasAvatar = true }: { person: PersonName; hasAvatar?: boolean }) {
  const content = <>{hasAvatar && <Avatar of={person} />}<bdi>{nameOf(person)}</bdi></>;
  return useMay()("manage_people") ? <a className="named" href={addressOf("people", person.id)}>{content}</a> : <span className="named">{content}</span>;
}

export function GroupLink({ group }: { group: GroupName }) {
  if (group.direct === true) return <span className="named quiet"><Avatar of={group} />{t.directChat}</span>;
  return <a className="named" href={addressOf("groups", group.id)}><Avatar of={group} isGroup /><bdi>{nameOf(group)}</bdi></a>;
}
