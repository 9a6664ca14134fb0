//! Turns Slack's blocks and attachments into lines of Markdown. The JSON parser limits how deep
//! they can be nested.

use serde_json::Value;

use super::addresses::{enclosed, is_plain, stands_apart};
use super::emoji::emoji;
use super::marks::{self, Converter, is_address, link};
use crate::surrogates::replace_lone_surrogates;

/// The items of a list. Some tools send the list as a string with JSON.
pub(super) fn items(list: &Value) -> Vec<Value> {
    match list {
        Value::Array(items) => items.clone(),
        Value::String(json) => {
            serde_json::from_slice(&replace_lone_surrogates(json.as_bytes())).unwrap_or_default()
        }
        _ => Vec::new(),
    }
}

/// Joins the parts that are not blank.
pub(super) fn join(parts: impl IntoIterator<Item = String>, separator: &str) -> String {
    let parts = parts.into_iter().filter(|part| !part.trim().is_empty());
    parts.collect::<Vec<_>>().join(separator)
}

fn children<'a>(parent: &'a Value, name: &str) -> impl Iterator<Item = &'a Value> + use<'a> {
    parent[name].as_array().into_iter().flatten()
}

fn string<'a>(parent: &'a Value, name: &str) -> &'a str {
    parent[name].as_str().unwrap_or_default()
}

/// Wraps a text in a Markdown mark. Whitespace at its ends stays outside, because Markdown allows
/// none on the inner side of a mark.
fn between(mark: &str, text: &str) -> String {
    match text.trim() {
        "" => text.to_owned(),
        inner => text.replacen(inner, &format!("{mark}{inner}{mark}"), 1),
    }
}

impl Converter {
    /// The lines of an attachment, or of the payload itself, which can have the same fields.
    pub(super) fn attachment(&mut self, attachment: &Value) -> String {
        let blocks = items(&attachment["blocks"]);
        let blocks = join(blocks.iter().map(|block| self.block(block)), "\n");
        let text = match (&attachment["text"], &attachment["mrkdwn"]) {
            (Value::String(text), Value::Bool(false)) => self.plain(text),
            (text, _) => self.text(text),
        };
        let fields = children(attachment, "fields").map(|field| {
            join(
                [self.text(&field["title"]), self.text(&field["value"])],
                ": ",
            )
        });
        let fields = join(fields, "\n");
        let actions = children(attachment, "actions").map(|action| self.block(action));
        let actions = join(actions, " · ");
        let mut linked = |label: &str, address: &str| {
            let label = self.text(&attachment[label]);
            self.link(&label, string(attachment, address))
        };
        let author = linked("author_name", "author_link");
        let title = linked("title", "title_link");
        // If there are blocks, `text` often repeats one of them for notifications. Drop it then.
        let is_copy = blocks.lines().any(|line| line.trim_matches('*') == text);
        let text = if is_copy || blocks == text {
            String::new()
        } else {
            text
        };
        let pretext = self.text(&attachment["pretext"]);
        let content = [&pretext, &title, &text, &blocks, &fields];
        let fallback = match content.iter().all(|part| part.trim().is_empty()) {
            true => self.text(&attachment["fallback"]),
            false => String::new(),
        };
        let image = link("", string(attachment, "image_url"));
        let footer = self.text(&attachment["footer"]);
        let lines = [
            pretext, author, title, text, fallback, blocks, fields, image, actions, footer,
        ];
        join(lines, "\n")
    }

    /// Converts a text field to Markdown. It can be a string with Slack's marks, a number, or a
    /// text object.
    fn text(&mut self, text: &Value) -> String {
        match text {
            Value::String(text) => self.markdown(text),
            Value::Number(number) => number.to_string(),
            Value::Bool(truth) => truth.to_string(),
            Value::Object(_) if text["type"] == "plain_text" => self.plain(string(text, "text")),
            Value::Object(_) => self.text(&text["text"]),
            Value::Null | Value::Array(_) => String::new(),
        }
    }

    /// Converts a block or one of its elements to Markdown. For an unknown type, uses the texts in
    /// the usual fields.
    fn block(&mut self, block: &Value) -> String {
        match string(block, "type") {
            "mrkdwn" | "plain_text" => self.text(block),
            "header" => between("**", &self.text(&block["text"])),
            "markdown" => string(block, "text").to_owned(),
            "raw_text" => self.literal(string(block, "text")),
            // A button without a URL calls a Slack application, so it is left out.
            "button" if !block["url"].is_string() => String::new(),
            "button" => {
                let label = self.text(&block["text"]);
                self.link(&label, string(block, "url"))
            }
            "image" | "video" => {
                let names = [
                    self.text(&block["title"]),
                    self.plain(string(block, "alt_text")),
                ];
                let name = names.into_iter().find(|name| !name.is_empty());
                let addresses = ["image_url", "title_url", "video_url"];
                let address = addresses.iter().find_map(|field| block[field].as_str());
                link(&name.unwrap_or_default(), address.unwrap_or_default())
            }
            "context" => self.blocks(children(block, "elements"), " "),
            "actions" => self.blocks(children(block, "elements"), " · "),
            "table" => {
                let rows = children(block, "rows").filter_map(Value::as_array);
                join(rows.map(|cells| self.blocks(cells.iter(), " | ")), "\n")
            }
            "rich_text_section" => self.rich_text(block),
            "rich_text_preformatted" => {
                let parts = children(block, "elements");
                let parts = parts.filter_map(|part| part["text"].as_str().or(part["url"].as_str()));
                marks::code_block(&parts.collect::<String>())
            }
            // Without an empty line, the next block would continue the quote or the list.
            "rich_text_quote" => format!("> {}\n", self.rich_text(block).replace('\n', "\n> ")),
            "rich_text_list" => self.list(block),
            _ => {
                let mut lines = vec![self.text(&block["title"]), self.text(&block["text"])];
                lines.extend(children(block, "fields").map(|field| self.text(field)));
                let parts = children(block, "elements").chain(block.get("accessory"));
                lines.push(self.blocks(parts, "\n"));
                join(lines, "\n")
            }
        }
    }

    fn blocks<'a>(&mut self, blocks: impl Iterator<Item = &'a Value>, separator: &str) -> String {
        join(blocks.map(|block| self.block(block)), separator)
    }

    fn list(&mut self, list: &Value) -> String {
        let mut lines = String::new();
        for (number, item) in (1_usize..).zip(children(list, "elements")) {
            let bullet = match list["style"] == "ordered" {
                true => format!("{number}."),
                false => "-".to_owned(),
            };
            lines.push_str(&format!("{bullet} {}\n", self.block(item)));
        }
        lines
    }

    fn rich_text(&mut self, section: &Value) -> String {
        let (mut shown, mut parts) = (String::new(), children(section, "elements").peekable());
        while let Some(part) = parts.next() {
            let after = match parts.peek() {
                None => "",
                Some(next) if next["type"] == "text" => string(next, "text"),
                // A mention, an emoji or another link.
                Some(_) => "@",
            };
            let is_apart =
                part["style"].is_null() && stands_apart(shown.chars().next_back(), after);
            shown += &self.rich_part(part, is_apart);
        }
        shown
    }

    /// Converts one element of a rich text to Markdown. `is_apart` says that no other text touches
    /// it, so a URL needs no angle brackets.
    fn rich_part(&mut self, part: &Value, is_apart: bool) -> String {
        let has_style = |style: &str| part["style"][style] == true;
        let text = match has_style("code") {
            true => between("`", string(part, "text")),
            false => self.literal(string(part, "text")),
        };
        let url = string(part, "url");
        let is_bare = self.is_export && text.is_empty() && is_address(url);
        let mut shown = match string(part, "type") {
            "link" if is_bare && !(is_apart && is_plain(url)) => enclosed(url),
            "link" => self.link(&text, url),
            "emoji" => {
                let name = string(part, "name");
                let tone = part["skin_tone"].as_u64();
                let toned = tone.and_then(|tone| emoji(&format!("{name}::skin-tone-{tone}")));
                let found = toned.or_else(|| emoji(name));
                found.unwrap_or_else(|| format!(":{name}:"))
            }
            "broadcast" => self.mention_all(string(part, "range")),
            "user" => format!("@{}", string(part, "user_id")),
            "usergroup" => format!("@{}", string(part, "usergroup_id")),
            "channel" => format!("#{}", string(part, "channel_id")),
            "date" => match string(part, "fallback") {
                "" => part["timestamp"]
                    .as_i64()
                    .and_then(marks::date)
                    .unwrap_or_default(),
                fallback => self.literal(fallback),
            },
            _ => text,
        };
        for (style, mark) in [("strike", "~~"), ("italic", "*"), ("bold", "**")] {
            if has_style(style) {
                shown = between(mark, &shown);
            }
        }
        shown
    }
}
