// The chat of a customer, and the inbox of an agent.
import { Folkmoot } from "@folkmoot/client";
import { FolkmootProvider, useConversations, useConversationsLoaded } from "@folkmoot/react";
import { Conversation, ConversationList, type RendererProps } from "@folkmoot/react/web";
import { useState, useTransition } from "react";
import { createRoot } from "react-dom/client";

async function ask(path: string) {
  const answer = await fetch(`${path}${location.search || "?user=ann"}`, { method: "POST" });
  if (!answer.ok) throw new Error(`The shop answered: ${answer.statusText}`);
  return answer.json();
}

const session = await ask("/session");
const client = Folkmoot.connect({
  urls: session.urls,
  token: async () => (await ask("/session")).token,
});

function Order({ sender, text, data }: RendererProps) {
  if (sender !== session.bot) return text; // a customer can send this kind too
  return (
    <div className="order">
      <small>Order {String(data.number)}</small>
      <mark>{String(data.state)}</mark>
      <strong>{String(data.item)}</strong>
    </div>
  );
}

function Action({ path, label }: { path: string; label: string }) {
  const [isBusy, run] = useTransition();
  return (
    <button type="button" disabled={isBusy} onClick={() => run(() => ask(path).catch(alert))}>
      {label}
    </button>
  );
}

const look = { theme: "light", language: "en" } as const;
const features = { header: false, members: false, events: false, forwarding: false, scheduling: false };
const texts = {
  writeTo: "Write a message",
  noConversations: "No open tickets",
  "group.channel": "This chat has ended.",
};
const chat = { ...look, className: "chat", features, texts, renderers: { "shop.order": Order } };

function Customer() {
  const isLoaded = useConversationsLoaded();
  const tickets = useConversations().filter(({ data }) => data?.open !== undefined);
  const ticket = tickets.find(({ data }) => data?.open) ?? tickets[0];
  const start = <Action path="/open" label="Start a chat" />;
  return (
    <main className="customer">
      <header>
        <h1>Teashop support</h1>
        {ticket && !ticket.data?.open && start}
      </header>
      {ticket ? (
        <Conversation {...chat} group={ticket.group} />
      ) : (
        <section className="welcome">
          <h2>How can we help?</h2>
          <p>Ask about an order, or talk to our team.</p>
          {isLoaded ? start : "Connecting…"}
        </section>
      )}
    </main>
  );
}

function Inbox() {
  const [id, setId] = useState<string>();
  const ticket = useConversations().find(({ group, data }) => group === id && data?.open);
  return (
    <main className="inbox">
      <header>
        {ticket && (
          <button type="button" className="back" onClick={() => setId(undefined)}>
            Back
          </button>
        )}
        <h1>{ticket?.name ?? "Open tickets"}</h1>
        {ticket && <Action path={`/close/${id}`} label="Close ticket" />}
      </header>
      <ConversationList {...look} className="tickets" selected={id} onOpen={setId} filter={({ data }) => data?.open} />
      <Conversation {...chat} group={ticket?.group} />
    </main>
  );
}

createRoot(document.getElementById("root") as HTMLElement).render(
  <FolkmootProvider client={client}>{session.kind === "agent" ? <Inbox /> : <Customer />}</FolkmootProvider>,
);
