//! Turns Slack's marks ("mrkdwn") into Markdown. The time for this grows linearly with the text.

use std::ops::Range;

use chrono::DateTime;

use super::addresses::{enclosed, is_plain, scheme, stands_apart, with_address};
use super::emoji::emoji;
use super::escape::{escape, escape_around};

const FENCE: &str = "```";

/// Converts the texts of one message.
#[derive(Debug, Default)]
pub(super) struct Converter {
    /// Whether one of the texts mentions the whole channel.
    pub(super) mentions_all: bool,
    /// Whether the text comes from a Slack export. There, Slack has marked up addresses and
    /// mentions even inside code.
    pub(super) is_export: bool,
    /// Whether to escape characters that are plain text in Slack but markup in Markdown. Off for
    /// webhooks, whose senders may write Markdown.
    pub(super) escapes: bool,
}

/// Markdown under construction, in which the marks for bold and strikethrough are not yet doubled.
#[derive(Default)]
struct Draft {
    text: String,
    /// The positions of the opening `*`, `~` and `_` in the current line that have no closing mark
    /// yet.
    open: [Option<usize>; 3],
    /// The positions of the marks that form an opening and closing pair.
    paired: Vec<usize>,
    /// The ranges of code, links and quote marks, which [`Self::finish_escaped`] must not escape.
    markup: Vec<Range<usize>>,
}

impl Draft {
    /// Adds `*`, `~` or `_`. Within a word, and next to the same character, it is no mark.
    fn push_mark(&mut self, mark: char, next: Option<char>) {
        let (at, previous) = (self.text.len(), self.text.chars().next_back());
        let is_inside = |side: Option<char>| side.is_some_and(|c| !c.is_whitespace() && c != mark);
        let is_outside =
            |side: Option<char>| side.is_none_or(|c| !c.is_alphanumeric() && c != mark);
        let open = &mut self.open["*~".find(mark).unwrap_or(2)];
        if let Some(start) = open.take_if(|_| is_inside(previous) && is_outside(next)) {
            self.paired.extend([start, at]);
        } else if is_outside(previous) && is_inside(next) {
            *open = Some(at);
        }
        self.text.push(mark);
    }

    fn push_markup(&mut self, markup: &str) {
        let at = self.text.len();
        self.text.push_str(markup);
        self.markup.push(at..self.text.len());
    }

    /// Like [`Self::finish`], but also escapes all other characters that Markdown would read as
    /// markup.
    fn finish_escaped(mut self) -> String {
        self.markup
            .extend(self.paired.iter().map(|at| *at..*at + 1));
        self.markup.sort_unstable_by_key(|range| range.start);
        self.paired.sort_unstable();
        let (mut text, mut markup, mut from) = (String::new(), Vec::new(), 0);
        for range in self.markup {
            text.push_str(&self.text[from..range.start]);
            let (at, part) = (text.len(), &self.text[range.clone()]);
            text.push_str(part);
            if part != "_" && self.paired.binary_search(&range.start).is_ok() {
                text.push_str(part);
            }
            markup.push(at..text.len());
            from = range.end;
        }
        text.push_str(&self.text[from..]);
        escape_around(&text, &markup)
    }

    fn finish(mut self) -> String {
        self.paired.sort_unstable();
        let (mut markdown, mut from) = (String::new(), 0);
        for at in self.paired {
            // Double the mark: both this slice and the next one include it.
            markdown.push_str(&self.text[from..=at]);
            from = at;
        }
        markdown + &self.text[from..]
    }
}

impl Converter {
    /// Converts a text with Slack's marks to Markdown.
    pub(super) fn markdown(&mut self, text: &str) -> String {
        match self.escapes {
            true => self.convert(text),
            false => unescape(&self.convert(text)),
        }
    }

    /// Converts a plain text to Markdown. Only its emoji codes and HTML entities are interpreted.
    pub(super) fn plain(&self, text: &str) -> String {
        self.literal(&plain(text))
    }

    /// Converts a text to Markdown without interpreting any of its characters.
    pub(super) fn literal(&self, text: &str) -> String {
        match self.escapes {
            true => escape(text),
            false => literal(text),
        }
    }

    fn convert(&mut self, text: &str) -> String {
        let (mut draft, mut rest) = (Draft::default(), text);
        let mut quotes_rest = false;
        while let Some(first) = rest.chars().next() {
            let previous = draft.text.chars().next_back();
            if self.escapes && matches!(previous, None | Some('\n')) {
                let all = rest.strip_prefix("&gt;&gt;&gt;");
                quotes_rest |= all.is_some();
                let quoted = all.or(rest.strip_prefix("&gt;")).or(rest.strip_prefix('>'));
                if let Some(quoted) = quoted.or(quotes_rest.then_some(rest)) {
                    draft.push_markup("> ");
                    rest = quoted.trim_prefix(' ');
                    continue;
                }
            }
            let mut entities = ["&lt;", "&gt;", "&amp;"].into_iter();
            if let Some(entity) = entities.find(|it| self.escapes && rest.starts_with(*it)) {
                draft.text.push_str(&unescape(entity));
                rest = &rest[entity.len()..];
                continue;
            }
            let whole = match first {
                '`' if self.is_export => {
                    code(rest, previous).map(|(code, after)| (as_typed(&code), after))
                }
                '`' => code(rest, previous),
                '<' => self.reference(rest, previous),
                ':' => emoji_at(rest, previous),
                'h' => bare_address(rest),
                _ => None,
            };
            if let Some((shown, after)) = whole {
                if shown.contains('\n') {
                    draft.open = [None; 3];
                }
                match self.escapes {
                    true => draft.push_markup(&unescape(&shown)),
                    false => draft.text.push_str(&shown),
                }
                rest = after;
                continue;
            }
            rest = &rest[first.len_utf8()..];
            match first {
                '*' | '~' => draft.push_mark(first, rest.chars().next()),
                '_' if self.escapes => draft.push_mark(first, rest.chars().next()),
                _ => draft.text.push(first),
            }
            if first == '\n' {
                draft.open = [None; 3];
            }
        }
        match self.escapes {
            true => draft.finish_escaped(),
            false => draft.finish(),
        }
    }

    /// Reads `<target|label>` at the start of the text. Returns what to show, and the rest.
    fn reference<'a>(
        &mut self,
        text: &'a str,
        previous: Option<char>,
    ) -> Option<(String, &'a str)> {
        let text = text.strip_prefix('<')?;
        let (inside, after) = text.split_at(text.find(['<', '>'])?);
        let after = after.strip_prefix('>')?;
        let (target, label) = inside.split_once('|').unwrap_or((inside, ""));
        if self.is_export && is_address(target) && label.is_empty() {
            let address = unescape(target);
            let shown = match stands_apart(previous, after) && is_plain(&address) {
                true => address,
                false => enclosed(&address),
            };
            // Encode `&` again, because the caller decodes the entities of the whole link.
            return Some((shown.replace('&', "&amp;"), after));
        }
        if self.is_export && !is_address(target) && scheme(target).is_some() {
            let shown = with_address(&self.convert(label), &unescape(target));
            return Some(match self.escapes {
                true => (shown.replace('&', "&amp;"), after),
                false => (shown, after),
            });
        }
        if is_address(target) {
            let mut label = self.convert(label);
            if self.escapes {
                // Encode `&` again, because the caller decodes the entities of the whole link.
                label = label.replace('&', "&amp;");
            }
            return Some((link(&label, target), after));
        }
        let (sign, name) = target.split_at_checked(1)?;
        let named = |sign: &str, id: &str| match label {
            "" => format!("{sign}{id}"),
            label => format!("{sign}{}", label.trim_start_matches(sign)),
        };
        let parts: Vec<&str> = name.split('^').collect();
        let shown = match (sign, &parts[..]) {
            _ if name.is_empty() => return None,
            ("@" | "#", _) => named(sign, name),
            ("!", ["channel" | "here" | "everyone" | "group"]) => self.mention_all(name),
            ("!", ["subteam", id]) => named("@", id),
            ("!", ["date", seconds, more @ ..]) => {
                let shown = match label {
                    "" => date(seconds.parse().ok()?)?,
                    label => label.to_owned(),
                };
                link(&shown, more.get(1).copied().unwrap_or_default())
            }
            ("!", _) if !label.is_empty() => label.to_owned(),
            _ => return None,
        };
        Some((shown, after))
    }

    /// Like [`link`], but in an export, an address that cannot become a link is kept as text.
    pub(super) fn link(&self, label: &str, address: &str) -> String {
        match self.is_export && !is_address(address) {
            true => with_address(label, address),
            false => link(label, address),
        }
    }

    /// Notes that the message notifies all members, and returns the mention.
    pub(super) fn mention_all(&mut self, range: &str) -> String {
        self.mentions_all = true;
        format!("@{range}")
    }
}

/// Replaces the emoji codes and HTML entities in a text with their characters.
fn plain(text: &str) -> String {
    let (mut shown, mut rest) = (String::new(), text);
    while let Some(first) = rest.chars().next() {
        match emoji_at(rest, shown.chars().next_back()) {
            Some((emoji, after)) => {
                shown.push_str(&emoji);
                rest = after;
            }
            None => {
                shown.push(first);
                rest = &rest[first.len_utf8()..];
            }
        }
    }
    unescape(&shown)
}

/// Markdown with emoji in place of their codes. Code and addresses stay as they are.
#[must_use]
pub fn with_emoji(markdown: &str) -> String {
    let (mut shown, mut rest) = (String::new(), markdown);
    while let Some(first) = rest.chars().next() {
        let previous = shown.chars().next_back();
        if let Some((emoji, after)) = emoji_at(rest, previous) {
            shown.push_str(&emoji);
            rest = after;
            continue;
        }
        let kept = match first {
            '`' => code(rest, previous),
            'h' => bare_address(rest),
            _ => None,
        };
        let length = kept.map_or(first.len_utf8(), |(_, after)| rest.len() - after.len());
        shown.push_str(&rest[..length]);
        rest = &rest[length..];
    }
    shown
}

/// Escapes the characters that Markdown would take for a pair of marks.
fn literal(text: &str) -> String {
    let mut text = text.to_owned();
    for mark in ['*', '~', '`'] {
        if text.matches(mark).count() > 1 {
            text = text.replace(mark, &format!("\\{mark}"));
        }
    }
    text
}

fn unescape(text: &str) -> String {
    text.replace("&lt;", "<")
        .replace("&gt;", ">")
        .replace("&amp;", "&")
}

/// A link, or only its label if the address leads neither to a web page nor to a mailbox.
pub(super) fn link(label: &str, address: &str) -> String {
    if !is_address(address) {
        return label.to_owned();
    }
    let address = address.replace(' ', "%20");
    if label.is_empty() {
        return address;
    }
    let is_balanced = |text: &str, open, close| {
        text.matches::<char>(open).count() == text.matches::<char>(close).count()
    };
    let label = match is_balanced(label, '[', ']') {
        true => label.to_owned(),
        false => label.replace('[', "\\[").replace(']', "\\]"),
    };
    match is_balanced(&address, '(', ')') {
        true => format!("[{label}]({address})"),
        false => format!("[{label}](<{address}>)"),
    }
}

pub(super) fn is_address(text: &str) -> bool {
    ["https://", "http://", "mailto:"]
        .iter()
        .any(|begin| text.starts_with(begin))
}

/// Reads an address at the start of the text. It may contain `*` and `~`.
fn bare_address(text: &str) -> Option<(String, &str)> {
    if !is_address(text) {
        return None;
    }
    let end = text.find(|c: char| c.is_whitespace() || c == '<' || c == '`');
    let word = &text[..end.unwrap_or(text.len())];
    let address = word.trim_end_matches(['*', '~', '_', '.', ',', '!', '?', ')']);
    Some((address.to_owned(), &text[address.len()..]))
}

/// Reads code at the start of the text. Markdown needs the fences of a block on lines of their own.
fn code(text: &str, previous: Option<char>) -> Option<(String, &str)> {
    let block = text.strip_prefix(FENCE);
    let Some((inside, after)) = block.and_then(|rest| rest.split_once(FENCE)) else {
        let end = text[1..].find(['`', '\n'])? + 2;
        let (span, after) = text.split_at(end);
        return span.ends_with('`').then(|| (span.to_owned(), after));
    };
    if !inside.contains('\n') {
        return Some((format!("{FENCE}{inside}{FENCE}"), after));
    }
    let line_break = |side: Option<char>| match side {
        None | Some('\n') => "",
        Some(_) => "\n",
    };
    let (before, behind) = (line_break(previous), line_break(after.chars().next()));
    Some((format!("{before}{}{behind}", code_block(inside)), after))
}

/// Code without the marks that Slack has put around its addresses and mentions.
fn as_typed(code: &str) -> String {
    let mut parts = code.split('<');
    let mut typed = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let reference = part.split_once('>').and_then(|(inside, rest)| {
            let (target, label) = inside.split_once('|').unwrap_or((inside, ""));
            let has_scheme = target.contains("://") || target.starts_with("tel:");
            let shown = match target.split_at_checked(1)? {
                _ if target.contains(char::is_whitespace) => return None,
                (sign @ ("@" | "#"), id) if label.is_empty() => format!("{sign}{id}"),
                (sign @ ("@" | "#"), _) => format!("{sign}{}", label.trim_start_matches(sign)),
                ("!", range @ ("channel" | "here" | "everyone")) => format!("@{range}"),
                ("!", _) if !label.is_empty() => label.to_owned(),
                _ if !has_scheme && !is_address(target) => return None,
                _ if label.is_empty() => target.to_owned(),
                _ => label.to_owned(),
            };
            Some(shown + rest)
        });
        typed += &reference.unwrap_or_else(|| format!("<{part}"));
    }
    typed
}

pub(super) fn code_block(code: &str) -> String {
    format!("{FENCE}\n{}\n{FENCE}", code.trim_matches(['\r', '\n']))
}

/// Reads an emoji code such as `:fire:` at the start of the text.
fn emoji_at(text: &str, previous: Option<char>) -> Option<(String, &str)> {
    let text = text.strip_prefix(':')?;
    let end = text.find(|c: char| !c.is_ascii_alphanumeric() && !"_+-".contains(c))?;
    let (name, after) = text.split_at(end);
    let after = after.strip_prefix(':')?;
    // A name between colons that is part of a longer word, as in `2001:db8:a::1` or `1:100:2`, is
    // not an emoji code.
    let joins = |side: Option<char>| side.is_some_and(|c| c.is_ascii_alphanumeric() || c == ':');
    if joins(previous) && joins(after.chars().next()) {
        return None;
    }
    if let Some([b'2'..=b'6', b':', ..]) = after.strip_prefix(":skin-tone-").map(str::as_bytes) {
        let (with_tone, after) = text.split_at(end + "::skin-tone-2".len());
        return Some((emoji(with_tone)?, after.strip_prefix(':')?));
    }
    Some((emoji(name)?, after))
}

/// Formats a time, given in seconds since 1970, in UTC, because the node does not know the readers'
/// time zones.
pub(super) fn date(seconds: i64) -> Option<String> {
    DateTime::from_timestamp(seconds, 0).map(|time| time.to_string())
}
