//! Converts the HTML of Matrix messages to Markdown. A message has a plain text, and often HTML
//! too. Clients show the HTML, and only the HTML is sure to have the links, spoilers and struck-out
//! words.

use folkmoot_api::{enclosed_address, escape_markdown, finish_lines, with_address};
use html5gum::{Token, Tokenizer};

/// Maximum nesting depth. Deeper elements contribute only their text.
const DEPTH: usize = 32;

/// The Markdown that shows what a client of Matrix has shown.
pub(super) fn markdown(plain: &str, html: &str) -> String {
    // Drop the quote of the message that this one replies to.
    let own = html.rsplit("</mx-reply>").next().unwrap_or(html);
    match convert(own).trim() {
        "" => finish_lines(&escape_markdown(plain)),
        shown => finish_lines(shown),
    }
}

#[derive(Default)]
struct Element {
    name: String,
    address: String,
    /// If the element is a spoiler, its reason, which can be empty.
    spoiler: Option<String>,
    /// The number of the next item, if the element is a numbered list.
    number: Option<u32>,
    /// Whether the element is code, or is inside code.
    is_code: bool,
    content: String,
}

fn string(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

fn convert(html: &str) -> String {
    let (mut current, mut parents) = (Element::default(), Vec::new());
    for token in Tokenizer::new(html).flatten() {
        match token {
            Token::StartTag(tag) => {
                let attribute = |name: &str| {
                    let mut all = tag.attributes.iter();
                    let found = all.find(|(key, _)| key.as_slice() == name.as_bytes());
                    found.map(|(_, it)| string(it.value.as_slice()))
                };
                let name = string(tag.name.as_slice());
                match name.as_str() {
                    "br" => current.content.push('\n'),
                    "hr" => current.add_block("---", "\n\n"),
                    "img" => {
                        let words = attribute("alt").or_else(|| attribute("title"));
                        current.add_text(&words.unwrap_or_else(|| "[picture]".to_owned()));
                    }
                    _ if parents.len() >= DEPTH => {}
                    _ => {
                        let start = attribute("start").and_then(|start| start.parse().ok());
                        let child = Element {
                            address: attribute("href").unwrap_or_default(),
                            spoiler: attribute("data-mx-spoiler"),
                            number: (name == "ol").then_some(start.unwrap_or(1)),
                            is_code: current.is_code || name == "code" || name == "pre",
                            content: String::new(),
                            name,
                        };
                        parents.push(std::mem::replace(&mut current, child));
                    }
                }
            }
            Token::String(text) => current.add_text(&string(text.value.as_slice())),
            Token::EndTag(tag) => {
                let name = string(tag.name.as_slice());
                let mut open = std::iter::once(&current).chain(parents.iter().rev());
                let inner = open.position(|element| element.name == name);
                current = close(current, &mut parents, inner.map_or(0, |inner| inner + 1));
            }
            _ => {}
        }
    }
    close(current, &mut parents, DEPTH).content
}

/// Closes `count` elements, and returns the one that is open afterwards.
fn close(mut current: Element, parents: &mut Vec<Element>, count: usize) -> Element {
    for mut parent in parents.drain(parents.len().saturating_sub(count)..).rev() {
        parent.add(&current);
        current = parent;
    }
    current
}

impl Element {
    fn add_text(&mut self, text: &str) {
        if self.is_code {
            self.content.push_str(text);
            return;
        }
        let is_space = |c: char| c.is_ascii_whitespace();
        if text.starts_with(is_space) && !self.content.ends_with(is_space) {
            self.content.push(' ');
        }
        let mut words = text.split_ascii_whitespace().collect::<Vec<_>>().join(" ");
        if !words.is_empty() && text.ends_with(is_space) {
            words.push(' ');
        }
        self.content.push_str(&escape_markdown(&words));
    }

    /// Adds lines with `gap` before and after them.
    fn add_block(&mut self, lines: &str, gap: &str) {
        self.content.truncate(self.content.trim_end().len());
        self.content.extend([gap, lines, gap]);
    }

    fn add(&mut self, child: &Self) {
        if self.is_code {
            self.content.push_str(&child.content);
            return;
        }
        let content = match child.spoiler.as_deref() {
            None => child.content.clone(),
            Some("") => wrap_lines("[spoiler: ", &child.content, "]"),
            Some(reason) => {
                let label = format!("[spoiler ({}): ", escape_markdown(reason));
                wrap_lines(&label, &child.content, "]")
            }
        };
        let inner = content.trim();
        match child.name.as_str() {
            "p" | "ul" | "ol" if self.name == "li" => self.add_block(inner, "\n"),
            "p" | "div" | "ul" | "ol" | "table" | "details" => self.add_block(inner, "\n\n"),
            "summary" | "caption" => self.add_block(inner, "\n"),
            "tr" => self.add_block(inner.trim_suffix(" |"), "\n"),
            "thead" | "tbody" => self.add_block(inner, "\n"),
            "td" | "th" => self.content.extend([inner, " | "]),
            "h1" | "h2" | "h3" | "h4" | "h5" | "h6" => {
                let marks = "#".repeat(child.name[1..].parse().unwrap_or(1));
                self.add_block(&format!("{marks} {inner}"), "\n\n");
            }
            "blockquote" => self.add_block(&format!("> {}", inner.replace('\n', "\n> ")), "\n\n"),
            "li" => {
                let bullet = self
                    .number
                    .map_or_else(|| "- ".to_owned(), |number| format!("{number}. "));
                self.number = self.number.map(|number| number.saturating_add(1));
                let lines = inner.replace('\n', &format!("\n{}", " ".repeat(bullet.len())));
                self.add_block(&format!("{bullet}{lines}"), "\n");
            }
            "pre" => {
                let (fence, code) = (fence(&content, 3), content.trim_matches('\n'));
                self.add_block(&format!("{fence}\n{code}\n{fence}"), "\n\n");
            }
            _ => self.content.push_str(&inline(child, &content)),
        }
    }
}

fn inline(element: &Element, content: &str) -> String {
    match element.name.as_str() {
        "b" | "strong" => wrap_lines("**", content, "**"),
        "i" | "em" | "u" | "ins" => wrap_lines("*", content, "*"),
        "del" | "s" | "strike" => wrap_lines("~~", content, "~~"),
        "sup" => wrap_lines("^(", content, ")"),
        "sub" => wrap_lines("_(", content, ")"),
        "code" if content.contains('`') => format!("{0} {content} {0}", fence(content, 1)),
        "code" => wrap_lines("`", content, "`"),
        "a" => link(content, element.address.trim()),
        _ => content.to_owned(),
    }
}

/// Wraps each line in `opening` and `closing`. Surrounding spaces stay outside, because Markdown
/// allows none on the inner side of the marks.
fn wrap_lines(opening: &str, text: &str, closing: &str) -> String {
    let lines = text.split('\n').map(|line| match line.trim() {
        "" => line.to_owned(),
        inner => line.replacen(inner, &format!("{opening}{inner}{closing}"), 1),
    });
    lines.collect::<Vec<_>>().join("\n")
}

/// Returns a fence of at least `least` backticks that is longer than any run of backticks in
/// `code`.
fn fence(code: &str, least: usize) -> String {
    let longest = code.split(|c: char| c != '`').map(str::len).max();
    "`".repeat(least.max(longest.unwrap_or(0) + 1))
}

/// Converts a link to Markdown. A mention keeps only its label. An address that leads to no web
/// page or mailbox becomes plain text.
fn link(label: &str, address: &str) -> String {
    let schemes = ["https://", "http://", "mailto:"];
    if address.starts_with("https://matrix.to/") || address.starts_with("matrix:") {
        return label.to_owned();
    }
    if !schemes.iter().any(|scheme| address.starts_with(scheme)) {
        return with_address(label, address);
    }
    if label == address || label.trim().is_empty() {
        return enclosed_address(address);
    }
    let address = address.replace(' ', "%20");
    let label = label.replace('[', "&#91;").replace(']', "&#93;");
    match address.contains(['(', ')']) {
        true => format!("[{label}](<{address}>)"),
        false => format!("[{label}]({address})"),
    }
}

#[cfg(test)]
mod tests;
