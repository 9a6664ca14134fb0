// The chat beside a live stream, in the page of another application. Its address names a token and the group.
import { Folkmoot } from "@folkmoot/client";
import { FolkmootProvider } from "@folkmoot/react";
import { Conversation } from "@folkmoot/react/web";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";

const { url = "", token = "", group = "" } = Object.fromEntries(new URLSearchParams(location.search));
const client = Folkmoot.connect({ urls: [url], token });
const errors: string[] = [];
client.on("error", ({ name }) => errors.push(name));
Object.assign(window, { client, errors });

createRoot(document.getElementById("page") as HTMLElement).render(
  <StrictMode>
    <FolkmootProvider client={client}>
      <Conversation className="live" group={group} watch stayAtEnd language="en" style={{ width: 800, height: 500 }} />
    </FolkmootProvider>
  </StrictMode>,
);
