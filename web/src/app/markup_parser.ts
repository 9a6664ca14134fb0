/**
 * Reads the Markdown of messages. Most people do not think of Markdown when they write, so a sign is a mark only where it
 * can hardly mean anything else. All other signs stay as they were written.
 */
import MarkdownIt from "markdown-it";
import { UNSPACED } from "./matching.ts";

const parser = new MarkdownIt({ html: false, linkify: true, breaks: true });
export type Token = ReturnType<typeof parser.parse>[number];

// These rules swallow lines of dashes, lines such as `[1]: example.org`, and backslashes.
parser.disable(["lheading", "hr", "reference", "escape"]);
// Any other address would lead into this app, or run something.
parser.validateLink = (address) => /^(?:https?:\/\/|mailto:)/i.test(address);
parser.normalizeLinkText = (text) => text;
parser.linkify.set({ fuzzyLink: true });
// Only names under these domains are links without `https://` or `www.`: `notes.md` and `main.rs` are files.
parser.linkify.tlds(["com", "org", "net", "edu", "gov", "info", "io", "dev", "app", "eu", "de", "uk", "fr", "nl", "es", "it", "ch", "cn", "jp", "kr", "in", "br", "ca", "au"]);
parser.linkify.add("www.", {
  validate: (text, at, linkify) => {
    const rest = text.slice(at, at + 2_000);
    return /^[\p{L}\p{N}-]+\.\p{L}{2}/u.test(rest) ? Math.max(0, linkify.testSchemaAt(`//${rest}`, "http:", 0) - 2) : 0;
  },
  normalize: (match) => void (match.url = `http://${match.url}`),
});

const WORD = /[\p{L}\p{N}\p{Extended_Pictographic}]/u;
/** So many characters beside a mark decide what it means. */
const CONTEXT = 64;
const WIDE_PUNCTUATION = "，。、；：！？（）「」『』【】《》";
const BEFORE_WORD = new RegExp(`(?:^|[\\s(\\[{"'«“‘„¿¡—${WIDE_PUNCTUATION}])[*_~]*$`, "u");
const AFTER_WORD = new RegExp(`^[*_~]*(?:\\]\\(|[.,;:!?)\\]}"'»”’“…]*(?:$|[\\s—${WIDE_PUNCTUATION}]))`, "u");
/** Marked words with only a slash or a comma between them: `_yes_/_no_`. */
const PAIRS_BEFORE = /(?:^|[\s(])(?:(_|\*|~~)[^*_~]+\1[/,])+$/;
const PAIR_AFTER = /^[/,](_|\*|~~)[\p{L}\p{N}][^*_~]*\1/u;
const ENDS_IN_WORD = new RegExp(`(?![${UNSPACED}])[\\p{L}\\p{N})\\]]$`, "u");
const STARTS_IN_WORD = new RegExp(`^(?![${UNSPACED}])[\\p{L}\\p{N}]`, "u");
/** Marks around words, switched off with backslashes: `\*not bold\*`. */
const ESCAPED_PAIR = /((?:\\[*_~`]){1,3})([^\s\\*_~`](?:[^\n]{0,200}?[^\s\\])??)((?:\\?[*_~`]){1,3})/y;
const ESCAPED_LINK_OR_REFERENCE = /\\(?:\[[^\]\n]{1,200}\]\((?:https?|mailto):|&#?\w{2,32};)/y;

const textBefore = (text: string, at: number): string => text.slice(Math.max(0, at - CONTEXT), at);
const textAfter = (text: string, at: number): string => text.slice(at, at + CONTEXT);

class InlineState extends parser.inline.State {
  /** The positions of the backslashes that switch off a mark. */
  readonly escapes = new Set<number>();

  /** Allows marks only around whole words: not in `2*3*4` or `__init__.py`. */
  override scanDelims(start: number, canSplitWord: boolean) {
    const { length, can_open, can_close } = super.scanDelims(start, canSplitWord);
    const mark = this.src.charAt(start);
    const [before, after] = [textBefore(this.src, start), textAfter(this.src, start + length)];
    const hasWords = WORD.test(after.split(mark)[0] ?? "") && !/^[./\\]/.test(after);
    // A name such as `__init__`.
    if (mark === "_" && length === 2 && /^[a-z][a-z\d_]*__/.test(after)) return { length, can_open: false, can_close: false };
    // Two stars are rarely anything else, so they also work beside any punctuation, and in texts without spaces.
    if (mark === "*" && length > 1) {
      return { length, can_open: hasWords && /^\S/.test(after) && !ENDS_IN_WORD.test(before), can_close: /\S$/.test(before) && !STARTS_IN_WORD.test(after) };
    }
    const [isStart, isEnd] = [BEFORE_WORD.test(before) || PAIRS_BEFORE.test(before), AFTER_WORD.test(after) || PAIR_AFTER.test(after)];
    return { length, can_open: can_open && hasWords && isStart, can_close: can_close && isEnd };
  }
}
parser.inline.State = InlineState;

/** The positions of the backslashes from `at` on that switch off marks which would work without them. */
function escapesAt(text: string, at: number): number[] {
  if (!BEFORE_WORD.test(textBefore(text, at))) return [];
  ESCAPED_PAIR.lastIndex = ESCAPED_LINK_OR_REFERENCE.lastIndex = at;
  if (ESCAPED_LINK_OR_REFERENCE.test(text)) return [at];
  const [all = "", opening = "", words = "", closing = ""] = ESCAPED_PAIR.exec(text) ?? [];
  const marks = opening.replaceAll("\\", "");
  const isPair = marks !== "~" && [...marks].reverse().join("") === closing.replaceAll("\\", "");
  if (!isPair || !WORD.test(words) || !AFTER_WORD.test(textAfter(text, at + all.length))) return [];
  const backslashes = (part: string, from: number): number[] => [...part.matchAll(/\\/g)].map(({ index }) => from + index);
  return [...backslashes(opening, at), ...backslashes(closing, at + all.length - closing.length)];
}

parser.inline.ruler.before("backticks", "switched_off", (state, isSilent) => {
  const { src, pos, escapes } = state as InlineState;
  let [literal, length] = ["", 0];
  if (src[pos] === "\\") {
    for (const at of escapesAt(src, pos)) escapes.add(at);
    if (escapes.has(pos)) [literal, length] = [src.charAt(pos + 1), 2];
  } else if (src[pos] === "`" && ENDS_IN_WORD.test(textBefore(src, pos))) {
    [literal, length] = ["`", 1]; // an apostrophe
  }
  if (!isSilent) state.pending += literal;
  state.pos += length;
  return length > 0;
});

/** Stands before a mark at the start of a line while the parser reads it, which makes it text. It is no character of Unicode. */
const LITERAL = "\ufdd0";
const LINE_MARK = /^(?:>|[-+*](?=\s|$)|\d{1,9}[.)](?=\s|$)|#{1,6}(?=\s|$)|`{3,}|~{3,})/;
/** The parser drops what is nested too deeply. */
const NESTING_MOST = 8;

/** Whether the author means the mark with which a line begins. `rest` follows it. */
function isMeant(mark: string, rest: string, isAfterQuote: boolean): boolean {
  if (mark === ">") return rest.trim() === "" ? isAfterQuote : /^>*\s+[^\s\d=]/.test(rest) || (isAfterQuote && /^\s/.test(rest));
  if (mark.startsWith("#")) return WORD.test(rest) && !rest.trimEnd().endsWith("#") && !(mark === "#" && /^\s*\d/.test(rest));
  const hasWords = /[\p{L}\p{Extended_Pictographic}]/u.test(rest);
  if (mark === "-" || mark === "*") return hasWords;
  // Other numbers are amounts, years or dates. A list would also change `007.` and `3)`.
  return /^[1-9]\d?\.$/.test(mark) && hasWords && !/^\s*\d+[.)](?:\s|$)/.test(rest);
}

/** The most cells that a line has, from each line to the end of its paragraph. */
function widestRows(lines: readonly string[]): number[] {
  const widest: number[] = [];
  for (let at = lines.length - 1; at >= 0; at--) {
    const line = lines[at]?.trim() ?? "";
    widest.push(line === "" ? 0 : Math.max(cellsIn(line), widest.at(-1) ?? 0));
  }
  return widest.reverse();
}
const cellsIn = (line: string): number => line.replaceAll("\\|", "").trim().replace(/^\||\|$/g, "").split("|").length;

/** Protects the marks at the start of lines that are not meant as marks. */
function protectLines(text: string, isUnfinished: boolean): string {
  const lines = text.split(/\r\n?|\n/);
  const widest = widestRows(lines);
  const closes = (line: string, fence: string): boolean => /^[\s>]*(`+|~+)\s*$/.exec(line)?.[1]?.startsWith(fence) === true;
  const lastClosing = { "`": lines.findLastIndex((line) => closes(line, "```")), "~": lines.findLastIndex((line) => closes(line, "~~~")) };
  let fence: string | undefined;
  return lines.map((line, number) => {
    if (fence !== undefined) {
      if (closes(line, fence)) fence = undefined;
      else if (isUnfinished && number === lines.length - 1 && fence.startsWith(line.trim())) return ""; // it is about to close
      return line;
    }
    // A table drops the cells for which it has no column.
    if (/^[\s|:-]+$/.test(line) && (widest[number + 1] ?? 0) > cellsIn(line)) return LITERAL + line;
    const isAfterQuote = lines[number - 1]?.trimStart().startsWith(">") === true;
    for (let [rest, depth] = [line.trimStart(), 0]; ; depth++) {
      const start = line.slice(0, line.length - rest.length);
      const unescaped = rest.replace(/^(\d*)\\(?=[-*>#.])/, "$1");
      const mark = LINE_MARK.exec(unescaped)?.[0];
      if (mark === undefined) return line;
      const after = unescaped.slice(mark.length);
      if (unescaped !== rest) return isMeant(mark, after, false) ? start + LITERAL + unescaped : line;
      if (mark[0] === "`" || mark[0] === "~") {
        // The parser hides the rest of this line, as the name of a language.
        if (!/^\s?[\w+#.-]*\s*$/.test(after) || (lastClosing[mark[0]] <= number && !isUnfinished)) return start + LITERAL + rest;
        fence = mark;
        return line;
      }
      if (depth >= NESTING_MOST || !isMeant(mark, after, isAfterQuote)) return start + LITERAL + rest;
      if (mark.startsWith("#")) return line;
      rest = after.trimStart();
    }
  }).join("\n");
}

function unprotect(tokens: readonly Token[]): void {
  for (const token of tokens) {
    token.content = token.content.replaceAll(LITERAL, "");
    unprotect(token.children ?? []);
  }
}

/** The longest address that is looked for at the end of an unfinished text. */
const ADDRESS_MOST = 4_000;
/** `[words`, `[words]` or `[words](address` at the end. A number in brackets is a footnote. */
const HALF_LINK = /(?<=^|[\s(*_~])!?\[(?!\d+\]?$)([^[\]\n]{0,200})(?:\](?:\((?:[^\s()]|\([^\s()]*(?:\)|$))*(?: "[^"\n]*"?)?)?)?$/;
/** A last line that has only the mark of a list, quote or heading so far. A number alone may be the whole answer. */
const BARE_LINE_MARK = /(?:^ {0,12}(?:[-*>|]|#{1,6})|\n {0,12}(?:[-*>|]|#{1,6}|\d\d?\.)) ?$/;

const lastWords = (tokens: readonly Token[]): Token | undefined => tokens.findLast(({ nesting, content }) => nesting === 0 && content !== "");

/** An address in the last word of one of the texts may go on, and so lead elsewhere. It stays text. */
function unlinkLastWord(tokens: readonly Token[], texts: readonly string[]): void {
  const words = texts.map((text) => text.slice(-ADDRESS_MOST).split(/\s/).at(-1)).join(" ");
  const last = tokens.findLast(({ type, content }) => type === "inline" && content !== "")?.children ?? [];
  const at = last.findLastIndex(({ type }) => type === "link_open");
  if (last[at]?.markup === "linkify" && words.includes(last[at + 1]?.content ?? "")) last.splice(at, 3, ...last.slice(at + 1, at + 2));
}

/** The marks that are open at the end of a paragraph, innermost first, and where its open code begins. */
function openMarks(paragraph: string): { marks: string[]; codeAt?: number } {
  const state = new InlineState(paragraph, parser, {}, []);
  const open: string[] = [];
  let code: RegExpMatchArray | undefined;
  for (const match of paragraph.matchAll(/`+|\*+|_+|~~+/g)) {
    const { 0: run, index = 0 } = match;
    if (code !== undefined) {
      if (run === code[0]) code = undefined;
    } else if (paragraph[index - 1] === "\\") continue;
    else if (run[0] === "`") {
      if (!ENDS_IN_WORD.test(textBefore(paragraph, index))) code = match;
    } else if (run.length <= 3) {
      const { can_open, can_close } = state.scanDelims(index, run[0] !== "_");
      if (can_close && open.at(-1) === run[0]) for (const sign of run) open.length -= Number(open.at(-1) === sign);
      else if (can_open) open.push(...run);
    }
  }
  const marks = open.reverse();
  return code === undefined ? { marks } : { marks: [code[0], ...marks], codeAt: code.index ?? 0 };
}

/** Closes the marks that are open in a paragraph, and drops those that have no words yet. Of half a link, the words remain. */
function closeMarks(paragraph: string, isInWord: boolean): string {
  const { marks, codeAt } = openMarks(paragraph);
  if (codeAt !== undefined) {
    const words = paragraph.replace(/`{1,9}$/, "").trimEnd();
    if (words.length > codeAt + (marks[0]?.length ?? 0)) return words.replace(HALF_LINK, (all, label, at) => (at < codeAt ? label : all)) + marks.join("");
  }
  const words = paragraph.slice(0, codeAt).replace(HALF_LINK, "$1");
  const shown = (isInWord ? words.replace(/[*_~]{1,9}$/, "") : words).trimEnd();
  return shown + openMarks(shown).marks.join("");
}

/** The text as it will probably look when its last marks are complete, so that it keeps its shape while it grows. */
function completed(text: string, tokens: readonly Token[]): string {
  const last = lastWords(tokens);
  const written = text.trimEnd();
  if (last?.type !== "inline" || text.slice(written.length).split("\n").length > 2) return text;
  const lineAt = last.content.lastIndexOf("\n") + 1;
  const line = last.content.slice(lineAt);
  if (!written.endsWith(line)) return text;
  const closed = closeMarks(last.content, written === text);
  // Earlier lines stand in the text with the marks of their quote or list, so only the end is replaced.
  const before = written.slice(0, written.length - line.length);
  const kept = last.content.slice(0, lineAt).trimEnd();
  const whole = closed.startsWith(last.content.slice(0, lineAt)) ? before + closed.slice(lineAt) : before.replace(/\n[ >]*$/, "") + closed.slice(kept.length);
  if (whole === written && tokens.at(-1)?.type === "table_close") return text;
  // The first row of a table needs the line of dashes below it.
  const [, start, indent = "", head = ""] = /^((?:[^]*\n)??)( {0,12})(\| *[^\s|:-][^\n]*)(?:\n[ |:-]*)?$/.exec(whole) ?? [];
  if (start !== undefined && tokens.at(-1)?.type !== "table_close") return `${start}${indent}${head}\n${indent}|${"-|".repeat(cellsIn(head))} `;
  return whole.replace(BARE_LINE_MARK, "") + text.slice(written.length);
}

function tokensOf(text: string, isUnfinished: boolean): Token[] {
  const tokens = parser.parse(protectLines(text, isUnfinished), {});
  unprotect(tokens);
  return tokens;
}

/**
 * The tokens of a text. All their links lead to web pages or mail addresses. `isUnfinished`: the text breaks off, so its last
 * marks and its last block of code need no end.
 */
export function parse(text: string, isUnfinished = false): Token[] {
  const asWritten = tokensOf(text, isUnfinished);
  if (!isUnfinished) return asWritten;
  const whole = completed(text, asWritten);
  const tokens = whole === text ? asWritten : tokensOf(whole, true);
  unlinkLastWord(tokens, [text, whole]);
  return tokens;
}

/** Each pair of stars costs one reading of the text, so both have a limit. */
const STARS = { pairs: 30, characters: 10_000 };

/**
 * People who know other chats type `*bold*`, which Markdown slants. This doubles the stars that would slant, unless `before`
 * has them too. Only the composer does so: messages that exist, and those of programs, keep their meaning.
 */
export function starsToBold(typed: string, before: string): string {
  if (typed.length > STARS.characters) return typed;
  const inline = (text: string): Token[] => parse(text).flatMap((token) => token.children ?? [token]).filter(({ type, content }) => type !== "text" || content !== "");
  const bolds = (tokens: readonly Token[]): number => tokens.filter(({ type }) => type === "strong_open").length;
  const words = (tokens: readonly Token[]): string => tokens.map(({ content, attrs }) => content + String(attrs)).join("\n");
  const tokens = inline(typed);
  const pairs = [...typed.matchAll(/(?<![*\\])\*(?=([^\s*](?:[^*\n]*[^\s*])?)\*(?!\*))/g)].slice(0, STARS.pairs);
  return pairs.reduceRight((text, { index, 1: inside = "" }) => {
    const doubled = (from: string): string => `${from.slice(0, index)}**${inside}**${from.slice(index + inside.length + 2)}`;
    const changed = inline(doubled(typed));
    return !before.includes(`*${inside}*`) && bolds(changed) === bolds(tokens) + 1 && words(changed) === words(tokens) ? doubled(text) : text;
  }, typed);
}

/** Characters of a text that `plain` reads. */
const LINE_MOST = 500;

/**
 * The text without its markup, for one line. Strikethrough keeps its marks: without them, the words would say the
 * opposite. With `isComplete`, the line has the whole text, and the addresses of its links.
 */
export function plain(text: string, isComplete = false): string {
  const parts: string[] = [];
  let address = "";
  const walk = (tokens: readonly Token[]): void => {
    for (const token of tokens) {
      if (token.children !== null && token.children.length > 0) walk(token.children);
      else if (token.type === "list_item_open") parts.push(`${token.info}${token.markup} `);
      else if (token.tag === "s") parts.push(token.markup);
      else if (token.type === "link_open") address = isComplete && token.markup === "" ? ` (${token.attrGet("href")})` : "";
      else if (token.type === "link_close") parts.push(address);
      else if (token.type.endsWith("break")) parts.push(" ");
      else if (token.content !== "") parts.push(token.content);
      if (token.block && token.nesting !== 1) parts.push(" ");
    }
  };
  walk(parse(isComplete ? text : text.slice(0, LINE_MOST)));
  return parts.join("").replace(/\s+/g, " ").trim();
}
