/** Makes a sticker or an emoji of a file. */
import { useEffect, useState, type FormEvent } from "react";
import { useChat } from "../chat.ts";
import { hasScreenKeyboard, useLoaded } from "../hooks.ts";
import { Button } from "../parts/button.tsx";
import { Dialog } from "../parts/popover.tsx";
import { Problem, useWork } from "../parts/work.tsx";
import { reason, t } from "../preferences.ts";
import { useRights } from "../rights.ts";
import { Code, FolkmootError, type Group } from "../sdk.ts";
import { stickersOf } from "./known.ts";
import { makeOwnStickers } from "./share.ts";
import { shrink } from "./shrink.ts";
import { words } from "./texts.ts";

/** A name has at most 32 characters and 62 bytes. */
function nameOf(text: string): string {
  const letters = [...text.toLowerCase().replace(/[^\p{L}\p{N}_-]+/gu, "_")].slice(0, 32);
  while (new TextEncoder().encode(letters.join("")).length > 62) letters.pop();
  return letters.join("");
}

/** Without a `group`, it can only become one of the user's own. */
export function AddSticker({ group, file, wantsEmoji, onAdded, onClose }: {
  group: Group | undefined; file: File; wantsEmoji: boolean; onAdded: () => void; onClose: () => void;
}) {
  const chat = useChat();
  // Own stickers need a group of their own, which guests cannot create.
  const mayOwn = useRights().may("create");
  const [isForGroup, setForGroup] = useState(!mayOwn);
  const [typed, setTyped] = useState(nameOf(file.name.replace(/\.\w+$/, "")));
  const [isEmoji, setEmoji] = useState(wantsEmoji);
  const { isBusy, problem, run } = useWork((failure) => (failure instanceof FolkmootError && failure.code === Code.AlreadyExists ? words().taken : reason(failure)));
  const [address, setAddress] = useState<string>();
  const { value: small, error } = useLoaded(() => shrink(file, isEmoji), isEmoji);
  const name = nameOf(typed.trim());
  useEffect(() => {
    if (small === undefined) return;
    const made = URL.createObjectURL(small);
    setAddress(made);
    return () => URL.revokeObjectURL(made);
  }, [small]);
  const add = (event: FormEvent): void => {
    event.preventDefault();
    event.stopPropagation(); // React would also submit the message that the user is writing
    if (small === undefined) return;
    run(async () => {
      const stickers = isForGroup && group !== undefined ? stickersOf(chat.client, group) : await makeOwnStickers(chat);
      await stickers.requests.add({ name, isEmoji, file: await stickers.group.media.upload(small).done });
      await stickers.refresh();
      onAdded();
      onClose();
    });
  };
  return (
    <Dialog title={words().addTitle} onClose={onClose} focusField={!hasScreenKeyboard()}>
      <form className="form" onSubmit={add}>
        {error === undefined && (
          <>
            <div className="sticker-sample">{address !== undefined && <img className={isEmoji ? "is-emoji" : undefined} src={address} alt="" />}</div>
            <div className="choices" role="radiogroup" aria-label={words().kind}>
              {[false, true].map((choice) => (
                <button key={String(choice)} type="button" role="radio" aria-checked={choice === isEmoji} onClick={() => setEmoji(choice)}>{choice ? words().emoji : words().sticker}</button>
              ))}
            </div>
            <label>{words().name}<input className="field" value={typed} dir="auto" autoCapitalize="none" onChange={({ target }) => setTyped(target.value)} /></label>
            <small className="quiet">{isEmoji ? words().emojiHelp(name) : words().stickerHelp}</small>
            {group !== undefined && mayOwn && (
              <label className="check">
                <input type="checkbox" checked={isForGroup} onChange={({ target }) => setForGroup(target.checked)} />
                <span>{words().forGroup}<small>{words().forGroupHelp}</small></span>
              </label>
            )}
          </>
        )}
        <Problem text={error?.message ?? problem} />
        <div className="dialog-buttons">
          <Button label={t.cancel} look="quiet" onClick={onClose} />
          <button className="button" disabled={small === undefined || name === "" || isBusy}>{words().add}</button>
        </div>
      </form>
    </Dialog>
  );
}
