//! Escapes text from another chat, so that it is not read as Markdown.
//!
//! The app treats a backslash as an escape only where it is sure that a mark follows, and displays
//! it elsewhere. A character reference such as `&#42;` works everywhere, so this module writes
//! references, and only for characters that could begin a mark.

use std::ops::Range;

/// The characters, besides whitespace, after which a mark counts as being at the start of a word.
const BEFORE_WORD: &str = "([{\"'«“‘„¿¡—*_~，。、；：！？（）「」『』【】《》";
const PAIRED: [char; 4] = ['*', '_', '~', '`'];
/// How many bytes after a special character are examined to decide what it means.
const CONTEXT: usize = 64;

/// Escapes a text so that Markdown displays it literally.
#[must_use]
pub fn escape(text: &str) -> String {
    escape_around(text, &[])
}

/// Like `escape`, but leaves the ranges in `markup` unchanged, because they are meant as Markdown.
/// The ranges must be sorted.
pub(super) fn escape_around(text: &str, markup: &[Range<usize>]) -> String {
    let last = PAIRED.map(|mark| text.rfind(mark).unwrap_or(0));
    let mut markup = markup.iter().peekable();
    let (mut shown, mut at) = (String::new(), 0);
    let (mut starts_line, mut line_mark) = (true, None);
    while let Some(first) = text[at..].chars().next() {
        if let Some(range) = markup.next_if(|range| range.start <= at) {
            let part = &text[at..range.end.max(at)];
            shown.push_str(part);
            starts_line = part.ends_with('\n') || (starts_line && part == "> ");
            at += part.len();
            continue;
        }
        let rest = &text[at..markup.peek().map_or(text.len(), |range| range.start)];
        if std::mem::take(&mut starts_line) {
            let line = text[at..].split('\n').next().unwrap_or_default();
            let indent = &rest[..rest.len() - rest.trim_start_matches([' ', '\t']).len()];
            line_mark = block_mark(&line[indent.len()..]).map(|mark| at + indent.len() + mark);
            // Markdown would show a line with this indent as code, so use no-break spaces.
            if indent.len() >= 4 || indent.contains('\t') {
                shown.push_str(&indent.replace('\t', "    ").replace(' ', "\u{a0}"));
                at += indent.len();
                continue;
            }
        }
        let previous = text[..at].chars().next_back();
        let paired = PAIRED.iter().position(|mark| *mark == first);
        let length = match paired {
            Some(_) => rest.len() - rest.trim_start_matches(first).len(),
            // Leave a URL unescaped, because character references would become part of the link's
            // address.
            None if rest.starts_with("https://") || rest.starts_with("http://") => {
                let ends = |c: char| c.is_whitespace() || c == '<' || c == '>';
                rest.find(ends).unwrap_or(rest.len())
            }
            None => first.len_utf8(),
        };
        let (sign, after) = (&rest[..length], &text[at + length..]);
        let after = &after[..after.floor_char_boundary(CONTEXT)];
        let is_mark = match paired {
            Some(index) => last[index] >= at + length && opens(sign, previous, after),
            None => begins_markup(first, previous, after),
        };
        if is_mark || line_mark == Some(at) {
            shown.extend(sign.chars().map(reference));
        } else {
            shown.push_str(sign);
        }
        starts_line = first == '\n';
        at += length;
    }
    shown
}

fn reference(sign: char) -> String {
    format!("&#{};", u32::from(sign))
}

/// Returns the position of the character that could make Markdown read the line as a quote,
/// heading, list, code block or table.
fn block_mark(line: &str) -> Option<usize> {
    let unnumbered = line.trim_start_matches(|c: char| c.is_ascii_digit());
    let digits = line.len() - unnumbered.len();
    let is_spaced = |rest: &str| rest.starts_with(char::is_whitespace);
    let mut signs = unnumbered.chars();
    let (first, rest) = (signs.next()?, signs.as_str());
    let is_mark = match (digits, first) {
        (_, '\\') => rest.starts_with(['-', '*', '>', '#', '.']),
        (1 | 2, '.') | (0, '*') => is_spaced(rest),
        (0, '>' | '#') => is_spaced(rest.trim_start_matches(first)),
        (0, '`' | '~') => line.starts_with("```") || line.starts_with("~~~"),
        (0, '-') if is_spaced(rest) => true,
        (0, '-' | '|' | ':') if line.chars().all(|c| "-|: \t\r".contains(c)) => {
            return line.find('-').filter(|_| line.contains('|'));
        }
        _ => false,
    };
    is_mark.then_some(digits)
}

fn starts_word(previous: Option<char>) -> bool {
    previous.is_none_or(|c| c.is_whitespace() || BEFORE_WORD.contains(c))
}

/// Whether a run of one of the [`PAIRED`] characters could be an opening mark.
fn opens(run: &str, previous: Option<char>, after: &str) -> bool {
    let follows_word = previous.is_some_and(|c| c.is_ascii_alphanumeric());
    let is_name = |(name, _): (&str, &str)| {
        !name.is_empty() && name.chars().all(|c| c.is_ascii_lowercase() || c == '_')
    };
    match run {
        _ if run.starts_with('`') => !follows_word,
        _ if after.starts_with(char::is_whitespace) => false,
        "~" => false,
        "__" if after.split_once("__").is_some_and(is_name) => false,
        _ if run.starts_with("**") => !follows_word,
        _ => starts_word(previous),
    }
}

/// Whether a character could begin a character reference, an escape, or the address of a link.
fn begins_markup(sign: char, previous: Option<char>, after: &str) -> bool {
    match sign {
        '&' => after.split_once(';').is_some_and(|(name, _)| {
            name.len() > 1 && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '#')
        }),
        '\\' => starts_word(previous) && after.starts_with(['*', '_', '~', '`', '[', '&', '<']),
        '(' if previous == Some(']') => {
            let address = after.trim_start().trim_start_matches('<').to_lowercase();
            ["http", "mailto:", ")"]
                .iter()
                .any(|begin| address.starts_with(begin))
        }
        '<' => {
            let word = after.split([' ', '\n', '>']).next().unwrap_or_default();
            word.contains(':') || word.find('@').is_some_and(|at| at > 0)
        }
        _ => false,
    }
}

/// Post-processes a whole converted message. Ends each quote with an empty line, because Markdown
/// would continue it on the next line. Escapes the usual marks at the start of a line with a
/// backslash, which reads better than a character reference.
#[must_use]
pub fn finish_lines(markdown: &str) -> String {
    let (mut lines, mut is_code, mut is_quote) = (Vec::new(), false, false);
    for line in markdown.split('\n') {
        let follows_quote = std::mem::replace(&mut is_quote, !is_code && line.starts_with("> "));
        if follows_quote && !line.starts_with('>') && !line.trim().is_empty() {
            lines.push(String::new());
        }
        is_code ^= line.starts_with("```") && line.matches("```").count() == 1;
        let readable = with_backslash(line).filter(|_| !is_code);
        lines.push(readable.unwrap_or_else(|| line.to_owned()));
    }
    lines.join("\n")
}

fn with_backslash(line: &str) -> Option<String> {
    let (start, words) = line.split_once(' ')?;
    if !words.starts_with(char::is_alphabetic) || words.trim_end().ends_with('#') {
        return None;
    }
    let mark = match start {
        "&#35;" => "\\#",
        "&#42;" => "\\*",
        "&#45;" => "\\-",
        "&#62;" => "\\>",
        _ => {
            let number = start.strip_suffix("&#46;")?;
            let is_item = number.starts_with(|c: char| ('1'..='9').contains(&c))
                && number.parse::<u8>().is_ok_and(|number| number < 100);
            return is_item.then(|| format!("{number}\\. {words}"));
        }
    };
    Some(format!("{mark} {words}"))
}

#[cfg(test)]
mod tests;
