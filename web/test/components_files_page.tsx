// A page with one conversation and a store. Its address names a token, a group, and whether the store has a key.
import { BrowserStore, Folkmoot } from "@folkmoot/client";
import { FolkmootProvider } from "@folkmoot/react";
import { Conversation } from "@folkmoot/react/web";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";

const { url = "", token = "", group = "", sealed, offline } = Object.fromEntries(new URLSearchParams(location.search));
const store = new BrowserStore({ name: "shop", ...(sealed && { key: new Uint8Array(32).fill(7) }) });
/** While `isOffline` is set, the page gets no token, so the store opens without proof. */
const page = Object.assign(window, { isOffline: offline !== undefined });
const client = Folkmoot.connect({
  urls: [url],
  token: () => (page.isOffline ? Promise.reject(new Error("no network")) : token),
  store,
});
Object.assign(window, { client });

createRoot(document.getElementById("shop") as HTMLElement).render(
  <StrictMode>
    <FolkmootProvider client={client}>
      <Conversation className="chat" group={group} language="en" style={{ height: 600 }} />
    </FolkmootProvider>
  </StrictMode>,
);
