/** The picture of a user or group. Without one, the first letters of the name, in a colour that always belongs to the same id. */
import { memo, useSyncExternalStore } from "react";
import { useChat } from "../chat.ts";
import { useLoaded } from "../hooks.ts";
import { Icon, type IconName } from "./icon.tsx";

const COLORS = 12;
const ICON_COLOR = 3;
/** Faces of this size overlap in a row, and have room for one letter. */
const ONE_LETTER_PX = 22;

export function colorOf(id: string): number {
  let sum = 7;
  for (let at = 0; at < id.length; at++) sum = Math.imul(sum ^ id.charCodeAt(at), 0x01000193);
  return ((sum ^ (sum >>> 15)) >>> 0) % COLORS;
}

const SIGN = /[\p{L}\p{N}\p{Extended_Pictographic}]/u;

/** At most two letters, never punctuation: those that begin the first and the last word. Chinese names show their last sign. */
function initials(name: string): string {
  const words = name.trim().split(/[\s_.-]+/u).map((word) => [...word].filter((sign) => SIGN.test(sign))).filter((signs) => signs.length > 0);
  const first = words[0] ?? [];
  if (first.length === 0) return "?";
  if (/\p{Script=Han}|\p{Script=Hiragana}|\p{Script=Katakana}|\p{Script=Hangul}/u.test(first[0] ?? "")) return first.at(-1) ?? "";
  const last = words.length > 1 ? words.at(-1)?.[0] ?? "" : "";
  return ((first[0] ?? "") + last).toUpperCase();
}

/** Until the picture is here, the letters show. */
function Picture({ id, isGroup, object }: { id: string; isGroup: boolean; object: string }) {
  const { client, previews } = useChat();
  const media = isGroup ? client.media(id) : { read: () => client.people.readPicture(id, object) };
  const { value } = useLoaded(() => previews.load({ media }, object), object);
  const address = previews.known(object) ?? value;
  return address !== undefined && <img src={address} alt="" />;
}

function UserPicture({ user }: { user: string }) {
  const { names, hasFiles } = useChat();
  const object = useSyncExternalStore((changed) => names.on(changed), () => names.picture(user));
  // The name changes with it, so this needs no listener.
  if (names.isErased(user)) return <span className="erased-face"><Icon name="person" /></span>;
  return hasFiles && object !== undefined && <Picture id={user} isGroup={false} object={object} />;
}

export const Avatar = memo(function Avatar({ id, name, size = 40, group = false, online = false, picture, icon }: {
  id: string; name: string; size?: number; group?: boolean; online?: boolean;
  /** Of a group: the id of its picture. */
  picture?: string | undefined;
  /** Stands in the place of the letters. */
  icon?: IconName | undefined;
}) {
  return (
    <span
      className={`avatar color-${icon === undefined ? colorOf(id) : ICON_COLOR}${group ? " is-group" : ""}`} aria-hidden="true" data-letters={icon === undefined ? [...initials(name)].slice(0, size <= ONE_LETTER_PX ? 1 : 2).join("") : undefined}
      style={{ width: size, height: size, fontSize: Math.round(size * 0.4) }}
    >
      {icon !== undefined && <Icon name={icon} size={Math.round(size / 2)} />}
      {group ? picture !== undefined && <Picture id={id} isGroup object={picture} /> : <UserPicture user={id} />}
      {online && <span className="online-dot" />}
    </span>
  );
});
