// A shop that shapes the components. The test changes their properties with `shape`, and the user with `signIn`.
import { Folkmoot } from "@folkmoot/client";
import { FolkmootProvider } from "@folkmoot/react";
import { Conversation, ConversationList, type RendererProps, type Texts } from "@folkmoot/react/web";
import { createContext, lazy, StrictMode, useContext, useState } from "react";
import { createRoot } from "react-dom/client";

// @ts-expect-error: the package's types know each key
({ tryAgian: "Retry" }) satisfies Texts;

const Currency = createContext("no currency");
const NeverLoaded = lazy<typeof Order>(() => new Promise(() => {}));

function Order({ data, message }: RendererProps) {
  const [count, setCount] = useState(1);
  return (
    <button
      type="button"
      className="order"
      data-order={message?.seq ?? "unsent"}
      onClick={() => setCount((now) => now + 1)}
    >
      {count} for {(data.price as number).toFixed(2)} {useContext(Currency)}
    </button>
  );
}

const counts = { cardRenders: 0, cardTaps: 0 };

function Card() {
  counts.cardRenders++;
  return (
    // biome-ignore lint/a11y: applications have such elements
    <div className="card" style={{ height: 90 }} onClick={() => counts.cardTaps++}>
      A card that listens for taps
    </div>
  );
}

/** It renders without the conversation, and disagrees with it on a text. */
function Tickets(props: { selected: string | undefined; onOpen: (group: string) => void }) {
  const [mark, markList] = useState("");
  Object.assign(window, { markList });
  return (
    <ConversationList
      {...props}
      className={`list ${mark}`}
      filter={({ data }) => data?.open}
      texts={{ noConversations: "No tickets", writeTo: "Overruled", unreadCount: (count) => `${count} new` }}
    />
  );
}

function Shop() {
  const [client, setClient] = useState<Folkmoot>();
  const [group, setGroup] = useState<string>();
  const [changed, shape] = useState({});
  const signIn = (url: string, token: string) => setClient(Folkmoot.connect({ urls: [url], token }));
  Object.assign(window, { client, counts, shape, signIn });
  return (
    <FolkmootProvider client={client}>
      <Currency value="EUR">
        <Tickets selected={group} onOpen={setGroup} />
        <Conversation
          className="chat"
          group={group}
          renderers={{ "shop.order": Order, "shop.card": Card, "shop.slow": NeverLoaded }}
          features={{ packets: false, members: false }}
          texts={{ noneChosen: "Pick a ticket", writeTo: (name) => `Ask ${name}`, "composer.file": "Receipt" }}
          {...changed}
        />
      </Currency>
    </FolkmootProvider>
  );
}

createRoot(document.body.appendChild(document.createElement("main")), { onCaughtError: () => {} }).render(
  <StrictMode>
    <Shop />
  </StrictMode>,
);
