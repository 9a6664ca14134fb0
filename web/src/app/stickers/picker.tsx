/** The stickers and emoji of a group: to choose one, to add one, and to remove one. */
import { useRef, useState } from "react";
import { useChat } from "../chat.ts";
import { useRole } from "../group/live.ts";
import { useMayWrite } from "../group/may_write.ts";
import { useEvents, useLoaded } from "../hooks.ts";
import { useMe } from "../names.ts";
import { Icon } from "../parts/icon.tsx";
import { Confirm, tell } from "../parts/popover.tsx";
import { reason, t } from "../preferences.ts";
import { Role, type Group, type Post } from "../sdk.ts";
import { stickerPost, type Sticker } from "../sdk_extras.ts";
import { AddSticker } from "./add.tsx";
import { stickersOf } from "./known.ts";
import { StickerPicture } from "./picture.tsx";
import { words } from "./texts.ts";

/** Without `onSticker`, it shows only emoji. */
export function StickerPicker({ group, onEmoji, onSticker }: { group: Group; onEmoji: (text: string) => void; onSticker: ((post: Post) => void) | undefined }) {
  const stickers = stickersOf(useChat().client, group);
  useEvents(stickers, "change");
  const { error } = useLoaded(() => stickers.refresh(), stickers);
  const [me, role, mayWrite] = [useMe(), useRole(group), useMayWrite(group)];
  const chooser = useRef<HTMLInputElement>(null);
  const [file, setFile] = useState<File>();
  const [isRemoving, setRemoving] = useState(false);
  const [asked, setAsked] = useState<string>();
  const all = stickers.all?.filter(({ isEmoji }) => isEmoji || onSticker !== undefined);
  const mayRemove = ({ by }: Sticker): boolean => mayWrite && (by === me || role >= Role.ADMIN);
  const remove = (name: string): void => {
    stickers.requests.remove(name).then(() => stickers.refresh()).catch((failure: unknown) => tell(t.somethingFailed(reason(failure))));
  };
  const choose = (sticker: Sticker): void => {
    if (isRemoving) setAsked(sticker.name);
    else if (sticker.isEmoji) onEmoji(`:${sticker.name}:`);
    else onSticker?.(stickerPost(sticker));
  };
  const section = (isEmoji: boolean, title: string) => all?.some((sticker) => sticker.isEmoji === isEmoji) && (
    <section>
      <h2>{title}</h2>
      <div className={isEmoji ? "sticker-grid is-emoji" : "sticker-grid"}>
        {all.filter((sticker) => sticker.isEmoji === isEmoji).map((sticker) => (
          <button
            key={sticker.name} type="button" disabled={isRemoving && !mayRemove(sticker)} onClick={() => choose(sticker)}
            aria-label={isRemoving ? words().removeNamed(sticker.name) : sticker.name}
          >
            <StickerPicture group={group} file={sticker.file} label={`:${sticker.name}:`} className="sticker-choice" />
            {isRemoving && mayRemove(sticker) && <Icon name="close" size={16} />}
          </button>
        ))}
      </div>
    </section>
  );
  return (
    <div className="emoji-place sticker-picker">
      <div className="sticker-list">
        {all === undefined ? <p>{error === undefined ? t.loading : reason(error)}</p> : all.length === 0 && <p>{words().none}</p>}
        {section(false, words().stickers)}
        {section(true, words().ownEmoji)}
      </div>
      {mayWrite && (
        <div className="dialog-buttons">
          {(isRemoving || all?.some(mayRemove)) && <button type="button" className="button is-quiet" onClick={() => setRemoving(!isRemoving)}>{isRemoving ? words().done : words().remove}</button>}
          <button type="button" className="button" onClick={() => chooser.current?.click()}><Icon name="plus" />{words().add}</button>
        </div>
      )}
      <input
        ref={chooser} type="file" accept="image/*" hidden
        onChange={({ target }) => {
          setFile(target.files?.[0]);
          target.value = ""; // the same file can be chosen again
        }}
      />
      {file !== undefined && <AddSticker group={group} file={file} wantsEmoji={onSticker === undefined} onClose={() => setFile(undefined)} />}
      {asked !== undefined && <Confirm title={words().removeSure(asked)} action={words().remove} onClose={() => setAsked(undefined)} onConfirm={() => remove(asked)} />}
    </div>
  );
}
