//! Removes secrets and oversized values from audit entries, and collects the details that a handler
//! adds to an entry.

use std::sync::Arc;

use parking_lot::Mutex;
use reqwest::Url;
use serde_json::Value;

use super::Entry;

/// What stands in place of a value that the log must not keep.
pub const HIDDEN: &str = "...";
/// Maximum number of characters in a target, a reason or an error.
const TEXT_MAX: usize = 500;
/// Maximum size of `old` and of `new`, each as JSON, in bytes.
const VALUES_MAX: usize = 8 * 1024;
/// Maximum size of one field of `old` or `new`, in bytes. It applies only if the whole exceeds
/// `VALUES_MAX`.
const FIELD_MAX: usize = 2_500;

/// Hides the path in the URL of a hook or a bot. Entries that earlier releases wrote still contain
/// the path.
pub fn redact_webhook_path(entry: &mut Entry) {
    if matches!(entry.action.as_str(), "hook.add" | "bot.set" | "check.set")
        && let Some(Value::String(url)) = entry.new.get_mut("url")
    {
        *url = without_path(url);
    }
}

fn hide_configured_secrets(entry: &mut Entry, is_public: fn(&str) -> bool) {
    if entry.action != "config.set" {
        return;
    }
    let sides = [&mut entry.old, &mut entry.new].into_iter();
    for values in sides.filter_map(|side| side.get_mut("values")) {
        let Some(values) = values.as_object_mut() else {
            *values = HIDDEN.into();
            continue;
        };
        for (name, value) in values.iter_mut().filter(|(_, value)| !value.is_null()) {
            if !is_public(name) {
                *value = HIDDEN.into();
            } else if let Some(url) = value.as_str().filter(|text| text.contains("://")) {
                *value = without_path(url).into();
            }
        }
    }
}

/// Removes the secrets, and limits the size.
pub(super) fn cleaned(mut entry: Entry, is_public: fn(&str) -> bool) -> Entry {
    redact_webhook_path(&mut entry);
    hide_configured_secrets(&mut entry, is_public);
    for text in [&mut entry.target, &mut entry.reason, &mut entry.error] {
        *text = text.chars().take(TEXT_MAX).collect();
    }
    for values in [&mut entry.old, &mut entry.new] {
        hide_secrets(values);
        // A long list must not push the other fields, such as a hook's URL, out of the log.
        if values.to_string().len() > VALUES_MAX
            && let Some(fields) = values.as_object_mut()
        {
            for field in fields.values_mut() {
                limit_size(field, FIELD_MAX);
            }
        }
        limit_size(values, VALUES_MAX);
    }
    entry
}

fn limit_size(value: &mut Value, most: usize) {
    let size = value.to_string().len();
    if size > most {
        *value = format!("{size} bytes, too many for the log").into();
    }
}

fn hide_secrets(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            for (name, value) in fields {
                match is_secret(name) && !value.is_null() && !value.is_boolean() {
                    true => *value = HIDDEN.into(),
                    false => hide_secrets(value),
                }
            }
        }
        Value::Array(items) => items.iter_mut().for_each(hide_secrets),
        Value::String(text) if text.contains("://") => *text = without_secrets(text),
        _ => {}
    }
}

fn is_secret(name: &str) -> bool {
    let name = name.to_lowercase();
    let parts = ["password", "secret", "token"];
    parts.iter().any(|part| name.contains(part))
        || matches!(&*name, "key" | "code" | "credential" | "link")
}

/// The URL without its secrets: the password or token, and the parameters.
pub fn without_secrets(url: &str) -> String {
    let Ok(mut url) = url.parse::<Url>() else {
        return HIDDEN.to_owned();
    };
    if url.password().is_some() {
        // Fails only for URLs that cannot have a password.
        let _ = url.set_password(Some(HIDDEN));
    } else if !url.username().is_empty() {
        let _ = url.set_username(HIDDEN);
    }
    if url.query().is_some() {
        url.set_query(Some(HIDDEN));
    }
    url.to_string()
}

/// Like [`without_secrets`], but also hides the path of an HTTP URL, where services such as Slack
/// keep the secret. A message broker's URL keeps its path, which is the topic.
#[must_use]
pub fn without_path(url: &str) -> String {
    let Ok(mut url) = url.parse::<Url>() else {
        return HIDDEN.to_owned();
    };
    if url.scheme().starts_with("http") && url.path() != "/" {
        url.set_path(HIDDEN);
    }
    url.set_fragment(None);
    without_secrets(url.as_str())
}

/// Details that a handler adds to the entry that is written after its action: the old values and
/// the target.
#[derive(Debug, Clone, Default)]
pub struct Notes(Arc<Mutex<(Value, Option<String>)>>);

impl Notes {
    /// Stores the values that the action replaces, for the entry's field `old`.
    pub fn old(&self, values: Value) {
        self.0.lock().0 = values;
    }

    /// Sets the entry's target, for a request whose path does not contain it.
    pub fn target(&self, target: impl Into<String>) {
        self.0.lock().1 = Some(target.into());
    }

    /// Moves the collected old values and target into `entry`.
    pub fn add_to(&self, entry: Entry) -> Entry {
        let (old, target) = std::mem::take(&mut *self.0.lock());
        Entry {
            old,
            target: target.unwrap_or(entry.target),
            ..entry
        }
    }
}

#[cfg(test)]
mod tests;
