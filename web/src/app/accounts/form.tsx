/** The parts that the forms for accounts share. */
import { useId, useState, type FormEvent, type ReactNode } from "react";
import { Button, IconButton } from "../parts/button.tsx";
import { Problem, useWork } from "../parts/work.tsx";
import { reason, t } from "../preferences.ts";
import { knownRefusal } from "../texts/refusals.ts";
import { isRefusal, Refusal } from "./api.ts";
import { isCancelled } from "./passkeys.ts";
import { words } from "./texts.ts";

/** In characters. The node has the same limits. */
const NAME_MOST = 64;
const PASSWORD_LEAST = 10;

/** A refusal in the user's words. */
export function problemOf(error: unknown): string {
  if (!(error instanceof Refusal)) return reason(error);
  const w = words();
  if (error.name === "no_answer") return t.noServer;
  if (error.name === "too_many_requests" && error.retryAfterMs > 0) return w.wait(Math.ceil(error.retryAfterMs / 1_000));
  if (error.reason?.name === "invalid_name") return `${t.name}: ${error.reason.value}`;
  return knownRefusal(error.reason, t) ?? w.refusals[error.name] ?? t.errors[error.name] ?? error.message;
}

/** The same for a form without a field for the name. */
export const passwordProblem = (error: unknown): string => (isRefusal(error, "wrong_password") ? words().wrongPassword : problemOf(error));

/** Like `useWork`, but it also explains a cancelled passkey prompt, and `problem` is ready to render. */
export function useAccountWork(explain = problemOf): { run: (work: () => Promise<unknown>) => void; isBusy: boolean; problem: ReactNode } {
  const { run, isBusy, problem } = useWork((error) => (isCancelled(error) ? words().noPasskey : explain(error)));
  return { run, isBusy, problem: problem !== undefined && <Problem text={problem} /> };
}

/** The texts of a form, by the names of its fields. Empty fields are missing. */
export type Fields = Readonly<Partial<Record<string, string>>>;

/** The browser keeps the texts, so that password managers can fill them in. */
export function Form({ action, work, explain, isDanger = false, children }: {
  action: string; isDanger?: boolean; work: (fields: Fields) => Promise<unknown>; explain?: (error: unknown) => string; children: ReactNode;
}) {
  const { run, isBusy, problem } = useAccountWork(explain);
  const submit = (event: FormEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const filled = [...new FormData(event.currentTarget)].filter(([, text]) => text !== "");
    run(() => work(Object.fromEntries(filled) as Fields));
  };
  // A disabled button would lose the focus.
  return <form className="form" method="post" onSubmit={submit}>{children}{problem}<button className={isDanger ? "button is-danger" : "button"} aria-disabled={isBusy}>{action}</button></form>;
}

export function NameField({ label, help, autoFocus }: { label: string; help?: string | undefined; autoFocus: boolean }) {
  return (
    <label>
      {label}
      <input className="field" name="name" required maxLength={NAME_MOST} autoFocus={autoFocus} autoComplete="username" autoCorrect="off" spellCheck={false} dir="auto" />
      {help !== undefined && <small>{help}</small>}
    </label>
  );
}

/** Tells password managers whose password a form has. */
export const KnownName = ({ name }: { name: string }) => <input hidden readOnly autoComplete="username" value={name} />;

export function PasswordField({ name = "password", label, isNew = false, autoFocus = false }: { name?: string; label: string; isNew?: boolean; autoFocus?: boolean }) {
  const w = words();
  const id = useId();
  const [isShown, setShown] = useState(false);
  return (
    <div className="password">
      <label htmlFor={id}>{label}</label>
      <div>
        <input
          id={id} className="field" name={name} type={isShown ? "text" : "password"} required autoFocus={autoFocus} autoCapitalize="none" autoCorrect="off" spellCheck={false}
          {...(isNew ? { autoComplete: "new-password", minLength: PASSWORD_LEAST, "aria-describedby": `${id}-help` } : { autoComplete: "current-password" })}
        />
        <IconButton icon={isShown ? "eyeOff" : "eye"} label={w.showPassword} aria-pressed={isShown} onClick={() => setShown(!isShown)} />
      </div>
      {isNew && <small id={`${id}-help`}>{w.passwordHelp(PASSWORD_LEAST)}</small>}
    </div>
  );
}

/** Most people skip it, so it begins as one line. */
export function EmailField() {
  const w = words();
  const [isOpen, setOpen] = useState(false);
  if (!isOpen) return <Button label={w.addEmail} look="optionalLink" onClick={() => setOpen(true)} />;
  return <label>{w.email}<input className="field" name="email" type="email" autoFocus autoComplete="email" /><small>{w.emailHelp}</small></label>;
}
