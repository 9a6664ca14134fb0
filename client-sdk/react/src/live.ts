import { useCallback, useSyncExternalStore } from "react";

/** Calls `changed` at the events of `source`. Returns the functions that stop this. */
export type Watch<Source> = (source: Source, changed: () => void) => (() => void)[];

/** Renders again when `read` returns another value after an event. `watch` must be the same function in each render. */
export function useLive<Source, T>(source: Source, watch: Watch<Source>, read: () => T): T {
  const subscribe = useCallback((changed: () => void) => {
    const stops = watch(source, changed);
    return () => stops.forEach((stop) => stop());
  }, [source, watch]);
  return useSyncExternalStore(subscribe, read);
}
