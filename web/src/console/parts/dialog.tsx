/** Dialogs, and the buttons that open them. */
import { useEffect, useRef, useState, type ReactNode } from "react";
import { createPortal } from "react-dom";
import { useWork } from "../api.ts";
import { t } from "../texts/common.ts";
import { Button, Choice, type Look } from "./controls.tsx";
import { Icon } from "./icon.tsx";
import { showNote } from "./notes.tsx";
import { Failure } from "./page.tsx";

/** While `isBusy`, the dialog cannot be closed: its request goes on anyway, and its answer may have a secret that shows only once. */
export function Dialog({ title, onClose, isBusy = false, children }: { title: string; onClose: () => void; isBusy?: boolean; children: ReactNode }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    const opener = document.activeElement as HTMLElement | null;
    dialog.current?.showModal();
    dialog.current?.querySelector<HTMLElement>("input.field:not([readonly])")?.focus();
    // The action may have removed the button that opened the dialog.
    return () => (opener?.isConnected ? opener : document.querySelector("main"))?.focus({ preventScroll: true });
  }, []);
  return createPortal(
    <dialog ref={dialog} className="dialog" aria-label={title} closedby={isBusy ? "none" : undefined} onCancel={(event) => isBusy && event.preventDefault()} onClose={(event) => event.target === event.currentTarget && onClose()}>
      <div className="dialog-body">
        <div className="dialog-head">
          <h2>{title}</h2>
          <button type="button" className="icon-button" disabled={isBusy} onClick={onClose} aria-label={t.close} title={t.close}><Icon name="close" /></button>
        </div>
        {children}
      </div>
    </dialog>,
    document.body,
  );
}

export function DialogButton({ label, look = "quiet", children }: { label: string; look?: Look; children: (close: () => void) => ReactNode }) {
  const [isOpen, setOpen] = useState(false);
  return <><Button look={look} aria-haspopup="dialog" onClick={() => setOpen(true)}>{label}</Button>{isOpen && children(() => setOpen(false))}</>;
}

interface FormProps {
  title: string;
  help?: string;
  /** The label of the button that submits. Default: that of the button that opens the form. */
  action?: string;
  /** Returns a text for a note, or an element that replaces the form, such as a secret that shows only once. */
  submit: (form: FormData) => Promise<ReactNode>;
  children?: ReactNode;
}

export function FormDialog({ title, help, action, submit, children, isRisky, onClose }: FormProps & { isRisky: boolean; onClose: () => void }) {
  const { isBusy, error, run } = useWork();
  const [result, setResult] = useState<ReactNode>();
  const send = async (form: FormData): Promise<void> => {
    const outcome = await submit(form);
    if (typeof outcome !== "string") return setResult(outcome);
    onClose();
    showNote(outcome);
  };
  return (
    <Dialog title={title} onClose={onClose} isBusy={isBusy}>
      {result === undefined ? (
        <form className="stack" onSubmit={(event) => { event.preventDefault(); const form = new FormData(event.currentTarget); run(() => send(form)); }}>
          {help !== undefined && <p className="quiet">{help}</p>}
          {children}
          <Failure error={error} />
          {error?.endsWith(t.tickToGoOn) && <Choice type="checkbox" name="consent" label={t.consent} />}
          <div className="dialog-buttons">
            <Button disabled={isBusy} onClick={onClose}>{t.cancel}</Button>
            <Button type="submit" look={isRisky ? "danger" : "main"} isBusy={isBusy}>{action}</Button>
          </div>
        </form>
      ) : (
        <><div className="stack" role="status">{result}</div><div className="dialog-buttons"><Button look="main" autoFocus onClick={onClose}>{t.done}</Button></div></>
      )}
    </Dialog>
  );
}

/** A button that opens a form, whose title is by default the button's label. */
export function FormButton({ label, look = "quiet", title = label, action = label, ...form }: Omit<FormProps, "title"> & { label: string; title?: string; look?: Look }) {
  return <DialogButton label={label} look={look}>{(close) => <FormDialog {...form} title={title} action={action} isRisky={look === "risky"} onClose={close} />}</DialogButton>;
}
