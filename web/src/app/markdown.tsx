/**
 * Shows the Markdown of messages. Its tokens become elements and never HTML, so nothing in a message can run. Links lead
 * only to web pages and mail addresses. Pictures are links: loading them would tell others who reads a message.
 */
import { createElement, Fragment, memo, Suspense, type ReactNode } from "react";
import { directionOf } from "./direction.ts";
import { useHost } from "./host.ts";
import { mayHaveMarkup, useParser } from "./markup.ts";
import type { Token } from "./markup_parser.ts";
import { lazyPart } from "./parts/lazy.ts";
import { isEncrypted, type Group } from "./sdk.ts";
import { withOwnEmoji } from "./stickers/emoji.tsx";

/** A part that cannot load shows its children, as it does while it loads. */
const Plain = ({ children }: { children: ReactNode }): ReactNode => children;
const CodeBlock = lazyPart(() => import("./markup_code.tsx").catch(() => ({ CodeBlock: Plain }) as never), "CodeBlock");
const MessageLink = lazyPart(() => import("./links/message_link.tsx").catch(() => ({ MessageLink: Plain }) as never), "MessageLink");

/** Links to messages that one text shows as quotes: each may open a group. */
const QUOTES_MOST = 3;
const TAGS = new Set([
  "p", "strong", "em", "s", "ul", "ol", "blockquote", "table", "thead", "tbody", "tr", "th", "td", "pre", "code",
]);
/** Only emoji, at most three of them. */
const ONLY_EMOJI = /^(?:\p{Regional_Indicator}{2}|\p{Extended_Pictographic}(?:\ufe0f|\p{Emoji_Modifier}|\u200d\p{Extended_Pictographic})*){1,3}$/u;

function safeAddress(address: string): string | undefined {
  try {
    const url = new URL(address);
    return ["http:", "https:", "mailto:"].includes(url.protocol) ? url.href : undefined;
  } catch {
    return undefined; // a relative address would lead into this app
  }
}

/** Links to messages and invitations need no further tab. */
const isInApp = (href: string): boolean => href.startsWith(`${location.origin}${location.pathname}#/`);

const escaped = (text: string): string => text.replace(/[.*+?^${}()|[\]\\]/g, "\\$&");

/** Finds these names behind an `@`. */
function mentionsOf(names: readonly string[]): RegExp | undefined {
  const longestFirst = [...names].sort((a, b) => b.length - a.length).map(escaped);
  return names.length === 0 ? undefined : new RegExp(`([@＠](?:${longestFirst.join("|")}))`, "giu");
}

/** Emphasises the names of mentioned people in a text. */
function withMentions(text: string, mentions: RegExp | undefined, own: readonly string[]): ReactNode {
  if (mentions === undefined) return text;
  return text.split(mentions).map((part, at) => (at % 2 === 0 ? part : (
    <span key={at} dir="auto" className={own.includes(part.slice(1).toLowerCase()) ? "mention is-me" : "mention"}>{part}</span>
  )));
}

function elements(tokens: readonly Token[], dir: string, text: (content: string) => ReactNode, bareLink: (href: string, link: ReactNode) => ReactNode): ReactNode[] {
  /** The open elements: the children of each, and how to finish it. */
  const stack: { children: ReactNode[]; finish: (children: ReactNode[]) => ReactNode }[] = [];
  const root: ReactNode[] = [];
  let key = 0;
  const add = (node: ReactNode): void => void (stack.at(-1)?.children ?? root).push(<Fragment key={key++}>{node}</Fragment>);
  const open = (finish: (children: ReactNode[]) => ReactNode): void => void stack.push({ children: [], finish });
  for (const token of tokens) {
    if (token.nesting === -1) {
      const last = stack.pop();
      if (last !== undefined) add(last.finish(last.children));
      continue;
    }
    if (token.nesting === 1) {
      if (token.type === "link_open") {
        const href = safeAddress(String(token.attrGet("href") ?? ""));
        open((children) => {
          if (href === undefined) return children;
          const link = <a href={href} target={isInApp(href) ? undefined : "_blank"} rel="noopener noreferrer nofollow">{children}</a>;
          return token.markup === "" ? link : bareLink(href, link);
        });
      } else if (token.type === "heading_open") open((children) => <p dir={dir} className="heading"><strong>{children}</strong></p>);
      else if (token.type === "list_item_open") open((children) => <li value={token.info || undefined}>{children}</li>);
      else if (token.hidden || !TAGS.has(token.tag)) open((children) => children);
      else if (token.tag === "table") open((children) => <div dir={dir} className="table"><table>{children}</table></div>);
      else {
        const { tag } = token;
        const props = token.block ? { dir } : null;
        open((children) => createElement(tag, props, children));
      }
      continue;
    }
    switch (token.type) {
      case "inline": add(elements(token.children ?? [], dir, text, bareLink)); break;
      case "text": add(text(token.content)); break;
      case "code_inline": add(<code>{token.content}</code>); break;
      case "fence":
      case "code_block": {
        const code = token.content.replace(/\n$/, "");
        const block = <pre dir="ltr"><code>{code}</code></pre>;
        add(<div className="code-block"><Suspense fallback={block}><CodeBlock code={code} language={token.info.trim().toLowerCase()}>{block}</CodeBlock></Suspense></div>);
        break;
      }
      case "softbreak":
      case "hardbreak": add(<br />); break;
      case "image": {
        const source = safeAddress(String(token.attrGet("src") ?? ""));
        const name = token.content || source;
        add(source === undefined ? name : <a href={source} target="_blank" rel="noopener noreferrer nofollow">{name}</a>);
        break;
      }
      default: add(token.content);
    }
  }
  // Unfinished elements cannot happen, but their content must not get lost.
  while (stack.length > 0) {
    const last = stack.pop();
    if (last !== undefined) add(last.finish(last.children));
  }
  return root;
}

const lines = (text: string): string[] => text.split("\n").filter((line) => line !== "");

export const Markdown = memo(function Markdown({ group, text, names, own, isUnfinished = false }: {
  /** It may have its own emoji. */
  group: Group;
  text: string;
  /** The names of the mentioned people, one in each line. */
  names: string;
  /** Those of this user, if the text mentions them. */
  own: string;
  /** The text is still growing, or has broken off. */
  isUnfinished?: boolean | undefined;
}) {
  const parser = useParser();
  const { messageAddress } = useHost();
  let quotes = 0;
  const bareLink = (href: string, link: ReactNode): ReactNode => {
    const [, id = "", seq] = /#\/([^/]+)\/message\/([1-9]\d{0,14})$/.exec(href) ?? [];
    // Loading the quote would tell the server which link an encrypted message has.
    if (seq === undefined || isEncrypted(group.id) || messageAddress?.(id, Number(seq)) !== href || quotes++ >= QUOTES_MOST) return link;
    return <Suspense fallback={link}><MessageLink href={href} group={id} seq={Number(seq)} inside={group.id}>{link}</MessageLink></Suspense>;
  };
  const mentions = mentionsOf(lines(names));
  const dir = directionOf(text, mentions);
  const shown = (content: string): ReactNode => withOwnEmoji(group, content, (part) => withMentions(part, mentions, lines(own.toLowerCase())));
  if (!isUnfinished && ONLY_EMOJI.test(text.trim())) return <p className="only-emoji">{text.trim()}</p>;
  if (!mayHaveMarkup(text)) return <p dir={dir}>{shown(text)}</p>;
  if (parser === undefined) return <p dir={dir} className="as-written">{shown(text)}</p>;
  return <>{elements(parser.parse(text, isUnfinished), dir, shown, bareLink)}</>;
});
