//! Finds the JSON in the body of a request. The content type does not matter, because many tools
//! send a wrong one.

use std::borrow::Cow;

use encoding_rs::UTF_8;
use serde_json::Value;

use crate::surrogates::replace_lone_surrogates;
use crate::tool_error::ToolError;

/// The JSON object in a body, which is in UTF-8 unless a byte order mark says otherwise.
/// `is_partial`: the node has read only the beginning of the body.
pub(super) fn read(body: &[u8], is_partial: bool) -> Result<Value, ToolError> {
    // Decode lossily: scripts truncate logs in the middle of a character, and that must not lose
    // the whole alert.
    let (text, _, _) = UTF_8.decode(body);
    let json = find_json(text.trim_start()).ok_or(ToolError::NO_JSON)?;
    let payload = parse(json.trim_start_matches('\u{feff}'), is_partial);
    payload.filter(Value::is_object).ok_or(ToolError::NO_JSON)
}

/// The body itself, or the field `payload` of a form.
fn find_json(body: &str) -> Option<Cow<'_, str>> {
    if body.starts_with('{') {
        return Some(body.into());
    }
    if body.starts_with("--") {
        return multipart_field(body).map(Cow::from);
    }
    let mut fields = form_urlencoded::parse(body.as_bytes());
    Some(fields.find(|(name, _)| name == "payload")?.1)
}

/// The field `payload` of a multipart form, whose first line is the boundary.
fn multipart_field(form: &str) -> Option<&str> {
    let boundary = format!("\n{}", form.lines().next()?);
    form.split(&boundary).find_map(|part| {
        let (headers, content) = part.split_once("\r\n\r\n")?;
        let mut parameters = headers.split([';', '\r']).map(str::trim);
        let is_payload = parameters.any(|it| matches!(it, "name=\"payload\"" | "name=payload"));
        is_payload.then_some(content)
    })
}

fn parse(json: &str, is_partial: bool) -> Option<Value> {
    let whole = serde_json::from_str(json);
    let repaired = |_| {
        serde_json::from_slice(&replace_lone_surrogates(
            repair(json, is_partial).as_bytes(),
        ))
    };
    whole.or_else(repaired).ok()
}

/// Repairs invalid JSON. Escapes the raw line breaks that shell scripts leave in strings. If
/// `is_partial`, also truncates the text after its last complete part, and closes the string and
/// brackets that are open there.
fn repair(json: &str, is_partial: bool) -> String {
    let mut repaired = String::with_capacity(json.len());
    let mut open_brackets = Vec::new();
    let (mut in_string, mut expects_key) = (false, false);
    // The last position at which the text can be truncated, and whether a string is open there.
    let mut end = (0, false);
    let mut characters = json.chars();
    while let Some(character) = characters.next() {
        if !in_string {
            if character == ',' {
                end = (repaired.len(), false);
            }
            repaired.push(character);
            match character {
                '"' => in_string = true,
                ':' => expects_key = false,
                '{' => open_brackets.push('}'),
                '[' => open_brackets.push(']'),
                '}' | ']' => drop(open_brackets.pop()),
                _ => {}
            }
            if matches!(character, '{' | '[' | ',') {
                expects_key = open_brackets.last() == Some(&'}');
            }
            if matches!(character, '{' | '[' | '}' | ']') {
                end = (repaired.len(), false);
            }
            continue;
        }
        let start = repaired.len();
        match character {
            '\\' => {
                let length = match characters.as_str().starts_with('u') {
                    true => 5,
                    false => 1,
                };
                repaired.push('\\');
                repaired.extend(characters.by_ref().take(length));
                let escape = &repaired[start..];
                if escape.len() <= length || is_high_surrogate(escape) {
                    continue;
                }
            }
            '\0'..' ' => repaired.push_str(&format!("\\u{:04x}", u32::from(character))),
            _ => {
                repaired.push(character);
                in_string = character != '"';
            }
        }
        if !expects_key {
            end = (repaired.len(), in_string);
        }
    }
    if is_partial {
        repaired.truncate(end.0);
        repaired.extend(end.1.then_some('"'));
        repaired.extend(open_brackets.iter().rev());
    }
    repaired
}

/// Whether this `\u` escape is the first half of a UTF-16 surrogate pair.
fn is_high_surrogate(escape: &str) -> bool {
    let digits = escape.strip_prefix("\\u").unwrap_or_default();
    matches!(u16::from_str_radix(digits, 16), Ok(0xd800..0xdc00))
}
