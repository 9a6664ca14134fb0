/** A client that lives as long as a component. */
import { type ConnectOptions, Folkmoot } from "@folkmoot/client";
import { useEffect, useRef, useState } from "react";

/** Maximum time for a closing client to send its queued messages. Its store keeps the rest. */
const FLUSH_MS = 3_000;

export interface UseConnectOptions extends Omit<ConnectOptions, "store"> {
  /** Any string that identifies the current user. When it changes, the hook creates a new client. */
  readonly user: string;
  /** Creates this user's store. It is never called during server rendering. The hook closes the store. */
  readonly store?: () => NonNullable<ConnectOptions["store"]>;
}

/** Resolves when the stores of earlier clients are closed: the next one may open the same database. */
let storesClosed: Promise<unknown> = Promise.resolve();

async function close(client: Folkmoot): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  await Promise.race([
    client.flush().catch(() => {}),
    new Promise((resolve) => (timer = setTimeout(resolve, FLUSH_MS))),
  ]);
  clearTimeout(timer);
  client.close();
  await client.store?.close();
}

/**
 * Creates the client for `FolkmootProvider`, and closes it when the component unmounts. Returns undefined in the first
 * render, on a server, and without `options`, as after a sign-out. A change of `user`, of the address or of a fixed
 * `token` creates a new client. If `token` is a function, the one from the latest render is called. Other changes of
 * the options have no effect.
 */
export function useConnect(options: UseConnectOptions | undefined): Folkmoot | undefined {
  // A `token` function becomes null in JSON, so a new function does not change the key.
  const key = options && JSON.stringify([options.user, options.cluster, options.urls, options.token]);
  const latest = useRef(options);
  const [made, setMade] = useState<{ key: string; client: Folkmoot }>();
  useEffect(() => {
    latest.current = options;
  });
  useEffect(() => {
    if (key === undefined || latest.current === undefined) return;
    const { user: _, store, ...rest } = latest.current;
    let client: Folkmoot | undefined;
    let isOver = false;
    const token = () => {
      // Do not ask after the cleanup: the application may answer with the token of its next user.
      const source = isOver ? undefined : latest.current?.token;
      return typeof source === "function" ? source() : null;
    };
    const connect = (): void => {
      if (isOver) return; // StrictMode ends the first run at once
      client = Folkmoot.connect({
        ...rest,
        ...(typeof rest.token === "function" && { token }),
        ...(store && { store: store() }),
      });
      setMade({ key, client });
    };
    (store ? storesClosed : Promise.resolve()).then(connect).catch((error: unknown) =>
      setMade(() => {
        throw error; // wrong options belong to the error boundary
      }),
    );
    return () => {
      isOver = true;
      if (client === undefined) return;
      setMade(undefined);
      const closed = close(client);
      if (store) storesClosed = Promise.allSettled([storesClosed, closed]).then(() => {});
    };
  }, [key]);
  return made?.key === key ? made?.client : undefined; // never that of the previous user
}
