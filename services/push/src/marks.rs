//! Removes Markdown from the text of a notification, because phones would show it literally. A
//! character that can mean something else stays. So does `~~`: struck-out words would otherwise say
//! the opposite.

const CODE: &str = "`";
/// The delimiters of inline formatting. Each comes before those that are a prefix of it.
const PAIRS: [&str; 5] = [CODE, "***", "**", "*", "_"];

/// Returns the text without its Markdown. The time is quadratic in its length, which is at most
/// `TEXT_MAX`.
pub(crate) fn plain(text: &str) -> String {
    let (mut lines, mut is_code) = (Vec::new(), false);
    for line in text.lines() {
        let language = line.strip_prefix("```");
        if language.is_some_and(|language| !language.contains([' ', '`'])) {
            is_code = !is_code;
        } else if is_code {
            lines.push(line.to_owned());
        } else {
            lines.push(inline(heading(line).unwrap_or(line)));
        }
    }
    lines.join("\n")
}

/// The text of a Markdown heading; `None` for other lines, and if the text begins with a digit.
fn heading(line: &str) -> Option<&str> {
    let words = line.strip_prefix('#')?.trim_start_matches('#');
    let words = words.strip_prefix(' ')?;
    (!words.starts_with(|sign: char| sign.is_ascii_digit())).then_some(words)
}

fn inline(text: &str) -> String {
    let (mut shown, mut rest) = (String::new(), text);
    while let Some(first) = rest.chars().next() {
        let before = shown.chars().next_back().unwrap_or(' ');
        if let Some((words, after)) = link(rest).or_else(|| formatted_span(before, rest)) {
            shown.push_str(&words);
            rest = after;
        } else {
            shown.push(first);
            rest = &rest[first.len_utf8()..];
        }
    }
    shown
}

/// Parses a link at the start of the text, and returns its label and the text after it. The URL may
/// be truncated.
fn link(text: &str) -> Option<(String, &str)> {
    let (label, rest) = text.strip_prefix('[')?.split_once(']')?;
    let address = rest.strip_prefix('(')?.trim_start_matches('<');
    let schemes = ["https://", "http://", "mailto:"];
    if label.is_empty() || !schemes.iter().any(|scheme| address.starts_with(scheme)) {
        return None;
    }
    let mut depth = 1;
    let end = address.find(|sign: char| {
        depth += i32::from(sign == '(') - i32::from(sign == ')');
        depth == 0
    });
    match end {
        Some(end) => Some((inline(label), &address[end + 1..])),
        None => (!address.contains(' ')).then(|| (inline(label), "")),
    }
}

/// Parses a formatted span at the start of the text, and returns its content and the text after it.
/// `before` is the preceding character.
fn formatted_span(before: char, text: &str) -> Option<(String, &str)> {
    let mark = PAIRS.into_iter().find(|mark| text.starts_with(mark))?;
    let (inside, after) = text[mark.len()..].split_once(mark)?;
    // Chinese has no spaces around bold words or code.
    let is_in_word = |sign: char| match mark {
        "*" | "_" => sign.is_alphanumeric(),
        _ => sign.is_ascii_alphanumeric(),
    };
    if is_in_word(before) || "\\/=*_`".contains(before) || inside.is_empty() {
        return None;
    }
    if mark == CODE {
        return Some((inside.to_owned(), after));
    }
    let has_words = inside.trim() == inside && !inside.starts_with(['.', '/', '\\']);
    (has_words && !after.starts_with(is_in_word)).then(|| (inline(inside), after))
}

#[cfg(test)]
mod tests;
