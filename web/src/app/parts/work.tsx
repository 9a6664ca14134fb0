/** The state of the work that a button or a form starts: whether it runs, and why it has failed. */
import { type FormEvent, useRef, useState } from "react";
import { reason } from "../preferences.ts";
import { tellFailure } from "./toasts.tsx";

type Task = () => Promise<unknown>;

/** Makes `submit(task)`, the handler of a form that runs the task instead of leaving the page. */
const submitter = (run: (task: Task) => void) => (task: Task) => (event: FormEvent) => {
  event.preventDefault();
  run(task);
};

/** An error message, which screen readers announce. Renders nothing without a text. */
export const Problem = ({ text }: { text: string | undefined }) =>
  text ? (
    <p className="problem" role="alert">
      {text}
    </p>
  ) : null;

/**
 * Runs a task, and passes its error to `onError`. A task that is started while another one runs is dropped, so the
 * controls must show `isBusy`. `startsBusy` suits a task that starts on mount.
 */
export function useAction(onError: (error: unknown) => void = tellFailure, startsBusy = false) {
  const [isBusy, setBusy] = useState(startsBusy);
  const isRunning = useRef(false);
  const perform = async (task: Task): Promise<void> => {
    if (isRunning.current) return;
    isRunning.current = true;
    setBusy(true);
    try {
      await task();
    } catch (error) {
      onError(error);
    }
    isRunning.current = false;
    setBusy(false);
  };
  const run = (task: Task): void => void perform(task);
  return { isBusy, run, submit: submitter(run) };
}

/** Like `useAction`, but instead of a toast, `problem` has the last task's error in the words of `explain`. */
export function useWork(explain: (error: unknown) => string = reason, startsBusy = false) {
  const [problem, setProblem] = useState<string>();
  const { isBusy, run } = useAction((error) => setProblem(explain(error)), startsBusy);
  const runAfresh = (task: Task): void =>
    run(() => {
      setProblem(undefined);
      return task();
    });
  return { isBusy, problem, setProblem, run: runAfresh, submit: submitter(runAfresh) };
}
