/** What others see of the user: picture, name, status and receipts. */
import { useChat } from "../chat.ts";
import { useName, useNames, useStatus } from "../names.ts";
import { Avatar } from "../parts/avatar.tsx";
import { tell } from "../parts/popover.tsx";
import { Switch } from "../parts/switch.tsx";
import { Problem, useAction, useWork } from "../parts/work.tsx";
import { t } from "../preferences.ts";
import { useRights } from "../rights.ts";
import { useTyped } from "../typed.ts";
import { PictureChoice } from "./picture.tsx";
import { words } from "./texts.ts";

const STATUS_MOST = 140;
/** The node of this session can learn of a change this much later than the user's home. */
const LAG_MS = 1_500;

export function OwnCard() {
  const { client: { people }, subject } = useChat();
  const names = useNames();
  const mayRename = useRights().may("rename");
  const me = names.me ?? "";
  const w = words();
  const [savedName, savedStatus] = [useName(me) ?? subject, useStatus(me)];
  const [name, setName] = useTyped("own name", savedName);
  const [status, setStatus] = useTyped("own status", savedStatus);
  const [newName, newStatus] = [name.trim(), status.trim()];
  const { isBusy, problem, submit } = useWork();
  const save = async (): Promise<void> => {
    if (newName !== savedName) await people.setCard({ name: newName });
    names.set(me, newName);
    if (newStatus !== savedStatus) await people.setStatus(newStatus);
    names.setOwn({ status: newStatus });
    setName(undefined);
    setStatus(undefined);
    tell(t.saved);
  };
  const changePicture = async (picture: File | null): Promise<void> => {
    await people.setPicture(picture);
    names.refresh(me);
    setTimeout(() => names.refresh(me), LAG_MS);
  };
  return (
    <>
      <div className="own-picture">
        <Avatar id={me || subject} name={name} size={72} />
        <PictureChoice hasPicture={names.extras(me).picture !== undefined} onChange={changePicture} />
      </div>
      <form className="own-name" onSubmit={submit(save)}>
        <label>{t.name}<input className="field" value={name} readOnly={!mayRename || isBusy} maxLength={64} dir="auto" onChange={(event) => setName(event.target.value)} /></label>
        <label>{w.status}<input className="field" name="status" value={status} readOnly={isBusy} maxLength={STATUS_MOST} dir="auto" placeholder={w.statusHint} onChange={(event) => setStatus(event.target.value)} /></label>
        <button className="button" disabled={newName === "" || (newName === savedName && newStatus === savedStatus)} aria-disabled={isBusy}>{t.save}</button>
      </form>
      <Problem text={problem} />
    </>
  );
}

export function ReceiptsSetting() {
  const { client } = useChat();
  const names = useNames();
  const w = words();
  const { isBusy, run } = useAction();
  const set = async (on: boolean): Promise<void> => {
    await client.people.setReceipts(on);
    names.setOwn({ hidesReceipts: on ? undefined : true });
  };
  return <Switch name="receipts" label={w.receipts} help={w.receiptsHelp} disabled={isBusy} isOn={names.hasReceipts} onChange={(isOn) => run(() => set(isOn))} />;
}
