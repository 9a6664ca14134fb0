import type { Folkmoot } from "@folkmoot/client";
import { createContext, createElement, useContext, type ReactElement, type ReactNode } from "react";
import { OpenGroups } from "./open_groups.ts";

export interface FolkmootProviderProps {
  /** From `useConnect`, or one that the application makes and closes. Without one, as on a server, all is empty. */
  readonly client: Folkmoot | undefined;
  /** Milliseconds for which a group stays open after its last component; `Infinity`: the hooks close none. Default: 30 seconds. */
  readonly keepOpenMs?: number;
  readonly children?: ReactNode;
}

/** Null outside of a provider. */
const Context = createContext<OpenGroups | undefined | null>(null);
/** All providers of a client share them, or one would close a group that another one shows. */
const openGroups = new WeakMap<Folkmoot, OpenGroups>();

/** Gives the hooks below it their client. */
export function FolkmootProvider({ client, keepOpenMs = 30_000, children }: FolkmootProviderProps): ReactElement {
  if (client === undefined) return createElement(Context.Provider, { value: undefined }, children);
  const value = openGroups.get(client) ?? new OpenGroups(client, keepOpenMs);
  openGroups.set(client, value);
  value.keepOpenMs = keepOpenMs;
  return createElement(Context.Provider, { value }, children);
}

/** For `@folkmoot/react/web`, which opens and closes groups together with the hooks. */
export function useOpenGroups(): OpenGroups | undefined {
  const groups = useContext(Context);
  if (groups === null) throw new Error("a hook of @folkmoot/react needs a <FolkmootProvider client={…}> above its component");
  return groups;
}

/** The client, for everything that has no hook. */
export function useClient(): Folkmoot {
  const groups = useOpenGroups();
  if (groups === undefined) throw new Error("the provider has no client yet: render the component that calls useClient() when it has one");
  return groups.client;
}
