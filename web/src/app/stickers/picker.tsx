/** The stickers and emoji of the user and of a group: to choose one, to add one, and to remove one. */
import { useReducer, useRef, useState } from "react";
import { useChat } from "../chat.ts";
import { useRole } from "../group/live.ts";
import { useMayWrite } from "../group/may_write.ts";
import { useEvents, useLoaded } from "../hooks.ts";
import { useMe } from "../names.ts";
import { Button } from "../parts/button.tsx";
import { Icon } from "../parts/icon.tsx";
import { Confirm, tellFailure } from "../parts/popover.tsx";
import { useAction } from "../parts/work.tsx";
import { reason, t } from "../preferences.ts";
import { isDirect, Role, type Group, type Post } from "../sdk.ts";
import { copySticker, stickerPost, type Sticker } from "../sdk_extras.ts";
import { AddSticker } from "./add.tsx";
import { stickersOf, type KnownStickers } from "./known.ts";
import { StickerPicture } from "./picture.tsx";
import { ownStickers, shareEmoji } from "./share.ts";
import { words } from "./texts.ts";

/** Without `onSticker`, it shows only emoji. Those for a text come into the group when the user sends it. */
export function StickerPicker({ group, isForText, onEmoji, onSticker }: {
  group: Group; isForText: boolean; onEmoji: (text: string) => void; onSticker: ((post: Post) => void) | undefined;
}) {
  const chat = useChat();
  const here = stickersOf(chat.client, group);
  const [added, countAdded] = useReducer((count: number) => count + 1, 0);
  const { error } = useLoaded(() => here.refresh(), here);
  const { value: own, error: ownError } = useLoaded(async () => {
    const found = await ownStickers(chat);
    await found?.refresh();
    return found ?? null;
  }, added);
  useEvents(here, "change");
  useEvents(own ?? undefined, "change");
  const [me, role, mayWrite] = [useMe(), useRole(group), useMayWrite(group)];
  const chooser = useRef<HTMLInputElement>(null);
  const [file, setFile] = useState<File>();
  const [isRemoving, setRemoving] = useState(false);
  const { isBusy, run } = useAction();
  const [asked, setAsked] = useState<{ from: KnownStickers; name: string }>();

  const isOffered = ({ isEmoji }: Sticker): boolean => isEmoji || onSticker !== undefined;
  const ofGroup = own === here ? [] : (here.all ?? []).filter(isOffered);
  // In a text, a name means the group's emoji.
  const ofUser = (own?.all ?? []).filter((one) => isOffered(one) && (isRemoving || !one.isEmoji || !ofGroup.some(({ name }) => name === one.name)));
  const mayRemove = (from: KnownStickers, { by }: Sticker): boolean => from === own || isDirect(group.id) || (mayWrite && (by === me || role >= Role.ADMIN));
  const use = async (from: KnownStickers, sticker: Sticker): Promise<void> => {
    if (!sticker.isEmoji) return onSticker?.(stickerPost(from === here ? sticker : await copySticker(sticker, from.group, group)));
    if (!isForText && from !== here) await shareEmoji(from, here, [sticker.name]);
    onEmoji(`:${sticker.name}:`);
  };
  const choose = (from: KnownStickers, sticker: Sticker): void => {
    if (isRemoving) return setAsked({ from, name: sticker.name });
    run(() => use(from, sticker));
  };
  const section = (title: string, from: KnownStickers, all: readonly Sticker[]) => all.length > 0 && (
    <section>
      <h2>{title}</h2>
      {[false, true].map((isEmoji) => all.some((sticker) => sticker.isEmoji === isEmoji) && (
        <div key={String(isEmoji)} className={isEmoji ? "sticker-grid is-emoji" : "sticker-grid"}>
          {all.filter((sticker) => sticker.isEmoji === isEmoji).map((sticker) => (
            <button
              key={sticker.name} type="button" disabled={isRemoving && !mayRemove(from, sticker)} onClick={() => choose(from, sticker)}
              aria-label={isRemoving ? words().removeNamed(sticker.name) : sticker.name}
            >
              <StickerPicture group={from.group} file={sticker.file} label={`:${sticker.name}:`} className="sticker-choice" />
              {isRemoving && mayRemove(from, sticker) && <Icon name="close" size={16} />}
            </button>
          ))}
        </div>
      ))}
    </section>
  );
  const problem = error ?? ownError;
  return (
    <div className="emoji-place sticker-picker">
      <div className="sticker-list" aria-busy={isBusy}>
        {own && section(words().ofUser, own, ofUser)}
        {section(words().ofGroup, here, ofGroup)}
        {problem !== undefined ? <p>{reason(problem)}</p>
          : ofUser.length + ofGroup.length === 0 && <p>{here.all === undefined || own === undefined ? t.loading : words().none}</p>}
      </div>
      <div className="dialog-buttons">
        {(isRemoving || ofUser.length > 0 || ofGroup.some((one) => mayRemove(here, one))) && (
          <Button label={isRemoving ? words().done : words().remove} look="quiet" onClick={() => setRemoving(!isRemoving)} />
        )}
        <button type="button" className="button" onClick={() => chooser.current?.click()}><Icon name="plus" />{words().add}</button>
      </div>
      <input
        ref={chooser} type="file" accept="image/*" hidden
        onChange={({ target }) => {
          setFile(target.files?.[0]);
          target.value = ""; // the same file can be chosen again
        }}
      />
      {file !== undefined && (
        <AddSticker
          group={mayWrite && own !== here ? group : undefined} file={file} wantsEmoji={onSticker === undefined}
          onAdded={countAdded} onClose={() => setFile(undefined)}
        />
      )}
      {asked !== undefined && (
        <Confirm
          title={asked.from === own ? words().removeOwnSure(asked.name) : words().removeSure(asked.name)} action={words().remove} onClose={() => setAsked(undefined)}
          onConfirm={() => void asked.from.requests.remove(asked.name).then(() => asked.from.refresh()).catch(tellFailure)}
        />
      )}
    </div>
  );
}
