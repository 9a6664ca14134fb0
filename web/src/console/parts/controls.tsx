/** Buttons and fields. */
import { useId, useState, type ComponentProps, type ReactNode } from "react";
import { useWork } from "../api.ts";
import { messageOf } from "../http.ts";
import { t } from "../texts/common.ts";
import { Icon } from "./icon.tsx";
import { showNote } from "./notes.tsx";

export type Look = "main" | "quiet" | "danger" | "risky";

/** A busy button keeps the focus, which a disabled one would lose. */
export function Button({ look = "quiet", isBusy = false, ...rest }: ComponentProps<"button"> & { look?: Look; isBusy?: boolean }) {
  return <button type="button" className={`button is-${look}`} aria-disabled={isBusy || undefined} {...rest} />;
}

/** A button that acts without a question. `act` returns the note to show. */
export function ActionButton({ act, children }: { act: () => Promise<string>; children: ReactNode }) {
  const { isBusy, run } = useWork();
  return <Button isBusy={isBusy} onClick={() => run(() => act().catch(messageOf).then(showNote))}>{children}</Button>;
}

function Labelled({ label, help, children }: { label: string; help: string | undefined; children: (ids: { id: string; "aria-describedby"?: string }) => ReactNode }) {
  const id = useId();
  return (
    <div className="labelled">
      <label htmlFor={id}>{label}</label>
      {children(help === undefined ? { id } : { id, "aria-describedby": `${id}-help` })}
      {help !== undefined && <small id={`${id}-help`} className="quiet">{help}</small>}
    </div>
  );
}

export function Field({ label, help, ...rest }: ComponentProps<"input"> & { label: string; help?: string | undefined }) {
  return <Labelled label={label} help={help}>{(ids) => <input className="field" autoComplete="off" autoCapitalize="none" spellCheck={false} {...ids} {...rest} />}</Labelled>;
}

/** A field with one item in each line. */
export function Lines({ label, help, ...rest }: ComponentProps<"textarea"> & { label: string; help?: string }) {
  return <Labelled label={label} help={help}>{(ids) => <textarea className="field" rows={2} autoCapitalize="none" spellCheck={false} {...ids} {...rest} />}</Labelled>;
}

/** `options` are values with their labels. */
export function Select({ label, help, options, ...rest }: ComponentProps<"select"> & { label: string; help?: string; options: readonly (readonly [string, string])[] }) {
  return (
    <Labelled label={label} help={help}>
      {(ids) => <select className="field" {...ids} {...rest}>{options.map(([value, shown]) => <option key={value} value={value}>{shown}</option>)}</select>}
    </Labelled>
  );
}

export function Choice({ label, help, ...rest }: ComponentProps<"input"> & { type: "radio" | "checkbox"; label: string; help?: string }) {
  return <label className="check"><input {...rest} /><span>{label}{help !== undefined && <small>{help}</small>}</span></label>;
}

/** A checkbox whose state the caller keeps. */
export function Checkbox({ onToggle, ...rest }: { label: string; help?: string; checked: boolean; onToggle: (checked: boolean) => void }) {
  return <Choice type="checkbox" {...rest} onChange={(event) => onToggle(event.target.checked)} />;
}

/** The optional reason of a change, for the audit log. `reasonOf` reads it. */
export const ReasonField = () => <Field label={t.reason} help={t.reasonHelp} name="reason" maxLength={200} />;
export const reasonOf = (form: FormData): string | undefined => textOf(form, "reason") || undefined;

/** The text of a field in a submitted form. */
export const textOf = (form: FormData, name: string): string => String(form.get(name) ?? "").trim();

/** A command, a link or a secret, with a button that copies it. */
export function Copyable({ value }: { value: string }) {
  const [isCopied, setCopied] = useState(false);
  const copy = async (button: HTMLElement): Promise<void> => {
    try {
      await navigator.clipboard.writeText(value);
      setCopied(true);
    } catch {
      // The browser forbids it. The user can copy the selection.
      getSelection()?.selectAllChildren(button.previousElementSibling ?? button);
    }
  };
  const label = isCopied ? t.copied : t.copy;
  return (
    <div className="copyable">
      <code>{value}</code>
      <button type="button" className="icon-button" aria-label={label} title={label} onClick={(event) => void copy(event.currentTarget)} onBlur={() => setCopied(false)}>
        <Icon name={isCopied ? "check" : "copy"} size={18} />
      </button>
    </div>
  );
}

/** A secret that the node has just made and never shows again. `about` says what it is for. */
export function NewSecret({ about, value }: { about?: string; value: string }) {
  return <><p>{about} {t.shownOnce}</p><Copyable value={value} /></>;
}
