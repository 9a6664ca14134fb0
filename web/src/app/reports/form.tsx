/** The form with which the user writes to the moderators. */
import { type FormEvent, type ReactNode, useState } from "react";
import { reason } from "../preferences.ts";
import { REPORT_TEXT_MAX } from "../sdk.ts";

interface FormProps {
  action: string;
  isComplete: boolean;
  /** Submits the form. If it rejects, the form keeps its content and shows the error. */
  send: () => Promise<void>;
  children: ReactNode;
}

export function ModeratorForm({ action, isComplete, send, children }: FormProps) {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState("");
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    if (isBusy) return;
    setBusy(true);
    setProblem("");
    send()
      .catch((error: unknown) => setProblem(reason(error)))
      .finally(() => setBusy(false));
  };
  return (
    <form className="form to-moderators" onSubmit={submit}>
      {children}
      {problem !== "" && (
        <p className="problem" role="alert">
          {problem}
        </p>
      )}
      <button type="submit" className="button" disabled={!isComplete} aria-disabled={isBusy}>
        {action}
      </button>
    </form>
  );
}

export function TextField({ label, text, onText }: { label: string; text: string; onText: (text: string) => void }) {
  return (
    <label>
      {label}
      <textarea
        className="field"
        rows={2}
        dir="auto"
        maxLength={REPORT_TEXT_MAX}
        value={text}
        onChange={({ target }) => onText(target.value)}
      />
    </label>
  );
}
