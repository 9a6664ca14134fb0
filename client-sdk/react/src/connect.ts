/** A client that lives as long as a component. */
import { type ConnectOptions, Folkmoot } from "@folkmoot/client";
import { useEffect, useRef, useState } from "react";

/** A client that closes has this time to send what waits. Its store keeps the rest. */
const FLUSH_MS = 3_000;

export interface UseConnectOptions extends Omit<ConnectOptions, "store"> {
  /** Any text that tells your users apart. Another one makes another client. */
  readonly user: string;
  /** Makes the store of this user, never on a server. The hook closes it. */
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
 * Makes the client for `FolkmootProvider`, and closes it with the component. It is undefined in the first render, on a
 * server, and without `options`, as after a sign-out. Another `user`, address or fixed `token` makes another client.
 * A function as `token` is always that of the latest render; other changes of the options have no effect.
 */
export function useConnect(options: UseConnectOptions | undefined): Folkmoot | undefined {
  // JSON has null for a function.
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
      // After the end, the application may answer with the token of its next user.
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
