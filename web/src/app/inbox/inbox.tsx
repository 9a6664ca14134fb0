/**
 * The inbox above the list of conversations, which collects what concerns the user in all of them. While open, it
 * replaces the list.
 */
import { Suspense, useState } from "react";
import { useConversations } from "../chat.ts";
import { threadsIn } from "../counts.ts";
import { Icon } from "../parts/icon.tsx";
import { lazyPart } from "../parts/lazy.ts";
import { useBackCloses } from "../parts/popover.tsx";
import { t } from "../preferences.ts";
import { useRoute } from "../route.ts";
import { badge } from "../sdk.ts";
import { words } from "./texts.ts";

const Items = lazyPart(() => import("./items.tsx"), "Items");

function BackCloses({ onClose }: { onClose: () => void }) {
  useBackCloses(onClose);
  return null;
}

export function Inbox() {
  const conversations = useConversations();
  const { group, page } = useRoute();
  const [isOpen, setOpen] = useState(false);
  const unread = conversations.reduce((sum, one) => sum + one.mentions + threadsIn(one), 0);
  return (
    <div className={isOpen ? "inbox is-open" : "inbox"}>
      <button type="button" className="inbox-head" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        <span className="inbox-symbol">
          <Icon name={isOpen ? "back" : "inbox"} />
        </span>
        <span className="two-lines">
          <strong>{words().inbox}</strong>
          <small>{words().about}</small>
        </span>
        {unread > 0 && (
          <span className="badge" role="img" aria-label={t.unreadCount(badge(unread))}>
            {badge(unread)}
          </span>
        )}
      </button>
      {isOpen && (
        <Suspense>
          <Items />
        </Suspense>
      )}
      {isOpen && (group ?? page) === undefined && <BackCloses onClose={() => setOpen(false)} />}
    </div>
  );
}
