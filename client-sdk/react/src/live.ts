import { useCallback, useSyncExternalStore } from "react";

export const EMPTY_LIST: readonly never[] = [];
export const EMPTY_MAP: ReadonlyMap<never, never> = new Map<never, never>();

/** Calls `changed` at the events of `source`. Returns the functions that stop this. */
export type Watch<Source> = (source: Source, changed: () => void) => (() => void)[];

/**
 * Renders again when `read` returns another value after an event. Returns `empty` without a source, and on a server.
 * `watch` and `empty` must be the same in each render.
 */
export function useLive<Source, T>(source: Source | undefined, watch: Watch<Source>, read: (source: Source) => T, empty: NoInfer<T>): T {
  const subscribe = useCallback((changed: () => void) => {
    const stops = source === undefined ? [] : watch(source, changed);
    return () => stops.forEach((stop) => stop());
  }, [source, watch]);
  return useSyncExternalStore(subscribe, () => (source === undefined ? empty : read(source)), () => empty);
}
