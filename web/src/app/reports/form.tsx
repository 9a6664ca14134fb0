/** The form with which the user writes to the moderators. */
import type { ReactNode } from "react";
import { Problem, useWork } from "../parts/work.tsx";
import { REPORT_TEXT_MAX } from "../sdk.ts";

interface FormProps {
  action: string;
  isComplete: boolean;
  /** Submits the form. If it rejects, the form keeps its content and shows the error. */
  send: () => Promise<void>;
  children: ReactNode;
}

export function ModeratorForm({ action, isComplete, send, children }: FormProps) {
  const { isBusy, problem, submit } = useWork();
  return (
    <form className="form to-moderators" onSubmit={submit(send)}>
      {children}
      <Problem text={problem} />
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
