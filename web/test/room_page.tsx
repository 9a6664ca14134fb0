// A page of another application with one conversation. Its address names a token and the group.
import { Folkmoot } from "@folkmoot/client";
import { FolkmootProvider } from "@folkmoot/react";
import { Conversation } from "@folkmoot/react/web";
import { createRoot } from "react-dom/client";

const { url = "", token = "", group = "" } = Object.fromEntries(new URLSearchParams(location.search));
const client = Folkmoot.connect({ urls: [url], token, carriers: ["websocket"] });

createRoot(document.body.appendChild(document.createElement("div"))).render(
  <FolkmootProvider client={client}>
    <Conversation className="chat" group={group} language="en" style={{ height: 760 }} />
  </FolkmootProvider>,
);
