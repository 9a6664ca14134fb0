/** The picture of an emoji or sticker. */
import { useEffect } from "react";
import { useChat } from "../chat.ts";
import { useEvents, useLoaded } from "../hooks.ts";
import type { Attachment, Group } from "../sdk.ts";
import { stickersOf } from "./known.ts";

/** It has its size before it is loaded. */
export function StickerPicture({ group, file, label, className }: { group: Group; file: Attachment; label: string; className: string }) {
  const { client, previews } = useChat();
  useEvents(client, "state");
  const { value } = useLoaded(() => previews.load(group, file.object), `${file.object} ${client.state === "online"}`);
  const address = previews.known(file.object) ?? value;
  return address === undefined ? <span className={className} role="img" aria-label={label} /> : <img className={className} src={address} alt={label} title={label} draggable={false} />;
}

/** Shows `:name:` as the emoji of the group, if it has one of this name. */
export function NamedEmoji({ group, text }: { group: Group; text: string }) {
  const { client } = useChat();
  const stickers = stickersOf(client, group);
  useEvents(stickers, "change");
  useEvents(client, "state");
  const emoji = stickers.all?.find(({ isEmoji, name }) => isEmoji && `:${name}:` === text);
  const isMissing = emoji === undefined && client.state === "online" && !group.watching;
  useEffect(() => void (isMissing && stickers.refreshSoon()), [stickers, text, isMissing]);
  return emoji === undefined ? text : <StickerPicture group={group} file={emoji.file} label={text} className="own-emoji" />;
}
