//! Finds what a page says about itself: its tags of Open Graph, or else its title and description.

use std::collections::BTreeMap;

use encoding_rs::{Encoding, UTF_8, WINDOWS_1252};
use folkmoot_wire::limits::previews::{DESCRIPTION_MAX, TITLE_MAX};
use folkmoot_wire::text;
use html5gum::{DefaultEmitter, StartTag, Token, Tokenizer};

/// Number of bytes at the start of a page that are searched for its charset. The standard says
/// 1,024, but real pages exceed that.
const CHARSET_WITHIN: usize = 8 * 1024;
/// The names of the tags for each part of a preview, the best one first.
const TITLES: [&str; 2] = ["og:title", "twitter:title"];
const DESCRIPTIONS: [&str; 3] = ["og:description", "twitter:description", "description"];
const PICTURES: [&str; 2] = ["og:image", "twitter:image"];

/// The parts of a preview, as plain text on one line.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Page {
    pub(crate) title: String,
    pub(crate) description: String,
    /// The URL of the picture, which may be relative to that of the page.
    pub(crate) picture: Option<String>,
}

/// Reads the beginning of a page. `None` if it has no title.
pub(crate) fn read(bytes: &[u8], content_type: &str) -> Option<Page> {
    // A byte order mark overrides the encoding.
    let (html, _, _) = encoding_of(bytes, content_type).decode(bytes);
    let mut tags: BTreeMap<String, String> = BTreeMap::new();
    let (mut title, mut is_in_title, mut has_body) = (String::new(), false, false);
    for token in tokens(html.as_bytes()) {
        match token {
            Token::StartTag(tag) if tag.name.as_slice() == b"meta" => {
                let name = attribute(&tag, "property").or_else(|| attribute(&tag, "name"));
                let name = name.unwrap_or_default().to_ascii_lowercase();
                let is_wanted = TITLES
                    .iter()
                    .chain(&DESCRIPTIONS)
                    .chain(&PICTURES)
                    .any(|wanted| *wanted == name);
                if is_wanted && let Some(content) = attribute(&tag, "content") {
                    tags.entry(name).or_insert(content);
                }
            }
            Token::StartTag(tag) => {
                // SVG drawings in the body have their own `title` elements.
                has_body |= tag.name.as_slice() == b"body";
                is_in_title = tag.name.as_slice() == b"title" && title.is_empty() && !has_body;
            }
            Token::String(part) if is_in_title => {
                title.push_str(&String::from_utf8_lossy(part.value.as_slice()))
            }
            Token::EndTag(_) => is_in_title = false,
            _ => {}
        }
    }
    let first = |names: &[&str]| names.iter().find_map(|name| tags.get(*name).cloned());
    let page = Page {
        title: line(&first(&TITLES).unwrap_or(title), TITLE_MAX),
        description: line(&first(&DESCRIPTIONS).unwrap_or_default(), DESCRIPTION_MAX),
        picture: first(&PICTURES),
    };
    (!page.title.is_empty()).then_some(page)
}

fn tokens(html: &[u8]) -> impl Iterator<Item = Token> {
    let mut emitter = DefaultEmitter::default();
    // Otherwise tags inside a script would count.
    emitter.naively_switch_states(true);
    Tokenizer::new_with_emitter(html, emitter).flatten()
}

/// The value of an attribute, unless it is empty.
fn attribute(tag: &StartTag<()>, name: &str) -> Option<String> {
    let mut attributes = tag.attributes.iter();
    let (_, found) = attributes.find(|(key, _)| key.as_slice() == name.as_bytes())?;
    let value = String::from_utf8_lossy(found.value.as_slice());
    Some(value.trim().to_owned()).filter(|value| !value.is_empty())
}

/// The encoding that the `Content-Type` header names, or else a `meta` tag of the page. Without
/// either, guesses UTF-8 or Windows-1252.
fn encoding_of(bytes: &[u8], content_type: &str) -> &'static Encoding {
    let in_page = || {
        tokens(&bytes[..bytes.len().min(CHARSET_WITHIN)]).find_map(|token| match token {
            Token::StartTag(tag) if tag.name.as_slice() == b"meta" => {
                match attribute(&tag, "charset") {
                    Some(label) => Encoding::for_label(label.as_bytes()),
                    None => charset_in(&attribute(&tag, "content")?.to_ascii_lowercase()),
                }
            }
            _ => None,
        })
    };
    // A page that was readable as ASCII is not in UTF-16, whatever it says.
    let named = charset_in(content_type).or_else(|| in_page().map(Encoding::output_encoding));
    named.unwrap_or_else(|| match std::str::from_utf8(bytes) {
        // An incomplete last character still counts as UTF-8, because the size limit may have cut
        // it.
        Err(error) if error.error_len().is_some() => WINDOWS_1252,
        _ => UTF_8,
    })
}

/// The encoding in a text such as `text/html; charset=gbk`.
fn charset_in(content_type: &str) -> Option<&'static Encoding> {
    let (_, rest) = content_type.split_once("charset=")?;
    let label = rest.split(';').next()?.trim_matches(['"', '\'', ' ']);
    Encoding::for_label(label.as_bytes())
}

/// A text on one line, with at most `max` characters.
fn line(long: &str, max: usize) -> String {
    let words: Vec<&str> = long.split_whitespace().take(max).collect();
    let line = text::clean_name(&words.join(" "));
    match text::length(&line) > max {
        true => format!("{}…", text::cut(&line, max - 1)),
        false => line,
    }
}

#[cfg(test)]
mod tests;
