"use client";
import { FolkmootProvider, useConnect, useCounts, useGroup, useViewers } from "@folkmoot/react";
import { Conversation } from "@folkmoot/react/web";

const LIVE = { watch: true, stayAtEnd: true };

function Audience({ id }: { id: string }) {
  const group = useGroup(id, LIVE);
  const viewers = useViewers(id, LIVE);
  const hearts = useCounts(id, LIVE).get("heart") ?? 0;
  return (
    <>
      <span className="viewers">{viewers === undefined ? "Connecting…" : `${viewers} watching`}</span>
      <button type="button" className="hearts" title="Send a heart" onClick={() => group.sendCount("heart")}>
        ♥ {hearts}
      </button>
    </>
  );
}

/** Without a `user`, the token is that of a visitor, who reads and sends hearts. */
export function Room({ urls, user, group }: { urls: string[]; user: string; group: string }) {
  async function token() {
    const answer = await fetch(`/token?${new URLSearchParams({ user })}`, { method: "POST" });
    if (!answer.ok) throw new Error(`the server answered ${answer.status}`);
    return answer.text();
  }
  const client = useConnect({ urls, user, token }); // undefined on the server
  return (
    <FolkmootProvider client={client}>
      <form>
        {client && <Audience id={group} />}
        {!user && <input name="user" aria-label="Your name" placeholder="Your name, to chat" required />}
        {!user && <button type="submit">Sign in</button>}
      </form>
      <Conversation {...LIVE} group={group} className="chat" theme="dark" features={{ header: false, events: false }} />
    </FolkmootProvider>
  );
}
