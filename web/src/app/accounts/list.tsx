/** The lists in the settings of an account. */
import { type ReactNode, useReducer } from "react";
import { useLoaded } from "../hooks.ts";
import { Icon, type IconName } from "../parts/icon.tsx";
import { Problem } from "../parts/work.tsx";
import { t } from "../preferences.ts";
import { call } from "./api.ts";
import type { SignedInDevice } from "./device_rows.ts";
import { problemOf, useAccountWork } from "./form.tsx";
import { words } from "./texts.ts";

const MINUTE_MS = 60_000;
/** A more recent use is shown as "lately", because nodes record the use of a session only with this precision. */
const LATELY_MS = 15 * MINUTE_MS;

export const readDevices = async (): Promise<readonly SignedInDevice[]> =>
  (await call<{ sessions: SignedInDevice[] }>("sign-in/sessions")).sessions;

/** Formats a past time, such as "3 days ago". */
export function ago(time: number): string {
  const age = Date.now() - time;
  if (age < LATELY_MS) return words().lately;
  const minutes = age / MINUTE_MS;
  const [count, unit] =
    minutes < 60
      ? [minutes, "minute" as const]
      : minutes < 24 * 60
        ? [minutes / 60, "hour" as const]
        : [minutes / (24 * 60), "day" as const];
  return new Intl.RelativeTimeFormat(t.language).format(-Math.floor(count), unit);
}

/** Loads a list from the node. The returned `change` runs an update, and then reloads the list. */
export function useList<T>(read: () => Promise<readonly T[]>, explain = problemOf) {
  const [turn, readAgain] = useReducer((turn: number) => turn + 1, 0);
  const { value: items, error } = useLoaded(read, turn);
  const { run, isBusy, problem } = useAccountWork(explain);
  const state =
    error !== undefined ? (
      <Problem text={problemOf(error)} />
    ) : items === undefined ? (
      <p className="quiet">{t.loading}</p>
    ) : (
      problem
    );
  return {
    items: items ?? [],
    state,
    isBusy,
    readAgain,
    change: (work: () => Promise<unknown>) => run(() => work().finally(readAgain)),
  };
}

export function Item({
  icon,
  title,
  below,
  children,
}: {
  icon: IconName;
  title: string;
  below: string;
  children?: ReactNode;
}) {
  return (
    <li>
      <Icon name={icon} />
      <span className="two-lines">
        <strong dir="auto">{title}</strong>
        <small className="quiet">{below}</small>
      </span>
      {children}
    </li>
  );
}
