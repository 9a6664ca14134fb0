//! Writes the URLs of an exported message as Markdown, so that each link ends where it did in the
//! original, and no URL is lost.

use super::escape::escape;

/// Puts an address in angle brackets, so that Markdown keeps adjacent text out of the link.
#[must_use]
pub fn enclosed(address: &str) -> String {
    let address = address.replace(' ', "%20").replace('<', "%3C");
    format!("<{}>", address.replace('>', "%3E"))
}

/// Whether the app can tell where a bare URL starts and ends, given the character before it and the
/// text after it.
pub(super) fn stands_apart(previous: Option<char>, after: &str) -> bool {
    let next = after
        .strip_prefix(['.', ','])
        .unwrap_or(after)
        .chars()
        .next();
    [previous, next]
        .into_iter()
        .flatten()
        .all(char::is_whitespace)
}

/// Whether the app treats every character of this bare URL as part of the link.
pub(super) fn is_plain(address: &str) -> bool {
    let is_usual = |c: char| c.is_ascii_alphanumeric() || "-._:/?#@&=%+".contains(c);
    address.chars().all(is_usual)
        && address.ends_with(|c: char| c.is_ascii_alphanumeric() || c == '/')
}

/// The scheme of an address, and the rest.
pub(super) fn scheme(address: &str) -> Option<(&str, &str)> {
    let (scheme, rest) = address.split_once(':')?;
    let is_scheme = scheme.starts_with(|c: char| c.is_ascii_alphabetic())
        && (scheme.chars()).all(|c| c.is_ascii_alphanumeric() || "+-.".contains(c));
    (is_scheme && rest.starts_with(|c: char| c != ':' && c != ' ')).then_some((scheme, rest))
}

/// Renders a link that the app would not open as text: the Markdown `label`, followed by the
/// address if that adds information. A `javascript:` or `data:` address after a label is dropped,
/// because it tells a reader nothing.
#[must_use]
pub fn with_address(label: &str, address: &str) -> String {
    let Some((scheme, rest)) = scheme(address) else {
        return label.to_owned();
    };
    let letters = |text: &str| text.replace(|c: char| !c.is_alphanumeric(), "");
    let is_said = [rest, address].map(letters).contains(&letters(label));
    match label.trim() {
        "" => escape(address),
        _ if is_said || matches!(scheme, "javascript" | "data") => label.to_owned(),
        _ => format!("{label} ({})", escape(address)),
    }
}

#[cfg(test)]
mod tests;
