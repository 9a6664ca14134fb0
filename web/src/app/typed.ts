/** Keeps what the user types into a form while the form is closed. */
import { useReducer } from "react";
import { useChat } from "./chat.ts";

/** Fields that the page keeps. Beyond this number, it forgets the one that has not changed for the longest time. */
const KEPT_MOST = 100;

/** Like `useState`, but the next form with this `key` begins with the last value. Undefined returns to `initial`. */
export function useTyped<T>(key: string, initial: T): [T, (value: T | undefined) => void] {
  const { typed } = useChat();
  const [, render] = useReducer((turn: number) => turn + 1, 0);
  const set = (value: T | undefined): void => {
    typed.delete(key);
    if (value !== undefined) typed.set(key, value);
    for (const oldest of [...typed.keys()].slice(0, -KEPT_MOST)) typed.delete(oldest);
    render();
  };
  return [(typed.get(key) as T | undefined) ?? initial, set];
}
