//! Fits a notification into the limits of a maker, which refuses what is empty or too long.

use ring::digest::{SHA256, digest};
use serde_json::{Value, json};

use super::Brand;
use crate::sealed::Payload;

/// "New message" in words that vivo is known to accept, which an operator's template may not be.
const VIVO_PLACEHOLDER: &str = "新消息";

/// A notification for a maker's channel: what the phone's system shows, and the data that the app
/// gets when the user taps it.
pub(super) struct Notice {
    pub title: String,
    pub body: String,
    /// The data for the app: a JSON object whose values are all strings.
    pub data: Value,
    /// A notification replaces the one with the same number: 1 to `i32::MAX`.
    pub number: u32,
    pub keep_seconds: u32,
}

impl Notice {
    /// Converts a payload for this maker. `None` for a silent push, because these channels cannot
    /// run the app's code.
    pub fn of(brand: Brand, payload: &Payload) -> Option<Self> {
        // `data_max` is in bytes. Huawei and Honor allow 4,096 for the whole message.
        let (title_max, body_max, data_max) = match brand {
            Brand::Huawei | Brand::Honor => (40, 256, 3_000),
            Brand::Xiaomi => (49, 127, 3_000),
            Brand::Oppo => (50, 50, 3_000),
            Brand::Vivo => (40, 100, 1_024),
        };
        let (title, body, tag, data) = match payload {
            Payload::Plain(plain) => {
                let mut data = json!({
                    "messages": plain.messages.to_string(),
                    "conversations": plain.conversations.to_string(),
                });
                if let Some(group) = plain.group {
                    data["group"] = group.to_string().into();
                }
                (plain.title.trim(), plain.body.trim(), plain.tag(), data)
            }
            Payload::Sealed {
                sealed,
                tag,
                placeholder,
                ..
            } => {
                let mut data = json!({ "tag": tag, "sealed": sealed });
                if data.to_string().len() > data_max {
                    data = json!({ "tag": tag });
                }
                (
                    placeholder.as_str(),
                    placeholder.as_str(),
                    tag.as_str(),
                    data,
                )
            }
            Payload::Clear { .. } | Payload::Recall { .. } => return None,
        };
        let title = if title.is_empty() { body } else { title };
        let body = if body.is_empty() { title } else { body };
        let hash = digest(&SHA256, tag.as_bytes());
        let number = u32::from_be_bytes(*hash.as_ref().first_chunk::<4>()?);
        Some(Self {
            title: shortened(brand, title, title_max),
            body: shortened(brand, body, body_max),
            data,
            number: (number >> 1).max(1),
            keep_seconds: payload.keep_seconds().max(1),
        })
    }

    /// After vivo has refused a notification, replaces the title or the body with a Chinese
    /// placeholder if it breaks a known rule. If neither does, replaces both.
    pub fn replace_refused_texts(&mut self) {
        let is_cause_unknown = suits_vivo(&self.title) && suits_vivo(&self.body);
        for text in [&mut self.title, &mut self.body] {
            if is_cause_unknown || !suits_vivo(text) {
                VIVO_PLACEHOLDER.clone_into(text);
            }
        }
    }

    /// Returns a value of the operator's `fields`, with `$title` and `$body` replaced by this
    /// notification's texts.
    pub fn fill(&self, value: &Value) -> Value {
        match value {
            Value::String(text) if text == "$title" => self.title.as_str().into(),
            Value::String(text) if text == "$body" => self.body.as_str().into(),
            Value::Object(fields) => {
                let filled = fields
                    .iter()
                    .map(|(name, value)| (name.clone(), self.fill(value)));
                Value::Object(filled.collect())
            }
            other => other.clone(),
        }
    }
}

/// Whether vivo accepts this text. It refuses one with only digits, English or symbols, one with
/// brackets, and one with the Chinese word for "test".
fn suits_vivo(text: &str) -> bool {
    text.contains(|letter: char| matches!(letter, '\u{4e00}'..='\u{9fff}'))
        && !text.contains(['[', ']', '{', '}', '【', '】'])
        && !text.contains("测试")
}

/// Truncates a text to `max` characters, with an ellipsis. Counts UTF-16 units, the stricter
/// reading of "characters". vivo counts Chinese characters twice.
fn shortened(brand: Brand, text: &str, max: usize) -> String {
    let width = |letter: char| match brand {
        Brand::Vivo if !letter.is_ascii() => 2 * letter.len_utf16(),
        _ => letter.len_utf16(),
    };
    if text.chars().map(width).sum::<usize>() <= max {
        return text.to_owned();
    }
    let mut used = width('…');
    let kept = text.chars().take_while(|letter| {
        used += width(*letter);
        used <= max
    });
    kept.chain(['…']).collect()
}
