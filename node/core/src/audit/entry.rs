//! An entry of the audit log, and how it is stored in a record.

use std::net::IpAddr;
use std::sync::Arc;

use axum::http::StatusCode;
use folkmoot_wire::UserId;
use parking_lot::Mutex;
use reqwest::Url;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// What stands in place of a value that the log must not keep.
pub const HIDDEN: &str = "...";
/// Most characters of a target, a reason or an error.
const TEXT_MAX: usize = 500;
/// Most bytes of the old and of the new values, as JSON.
const VALUES_MAX: usize = 8 * 1024;
/// Most bytes of one field, if the values are too long together.
const FIELD_MAX: usize = 2_500;

/// How an action reached the node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Way {
    /// A command on the node's machine.
    Machine,
    /// The console.
    Console,
    /// A command with the key of `folkmoot login`.
    Laptop,
    /// A script with a key that has a role.
    Key,
    /// An application server with its key.
    Application,
    /// A page of the chat app.
    App,
}

/// What became of an action.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Outcome {
    /// The node wrote the entry before the action. A later entry with the same id has the result,
    /// unless the node crashed.
    Unknown,
    /// It happened.
    Ok,
    /// It did not happen.
    Refused,
    /// The node or the cluster had a fault, and the action may have happened.
    Failed,
}

/// An entry of the audit log. The log fills in `id`, `time_ms`, `region` and `node`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    /// Identifies the action: the entries before and after it have the same id.
    pub id: String,
    /// When the action began, in milliseconds since 1970.
    pub time_ms: u64,
    /// The region of the node that acted.
    pub region: String,
    /// The node that acted.
    pub node: u32,
    /// The id of the person.
    pub person: Option<String>,
    /// The name of the key.
    pub key: Option<String>,
    /// How the action reached the node.
    pub way: Way,
    /// Where it came from; `None`: from the node's machine.
    pub address: Option<IpAddr>,
    /// Such as `node.drain`.
    pub action: String,
    /// What it concerns: a node, a group, a person.
    pub target: String,
    /// The values that it replaced.
    pub old: Value,
    /// The values that it asked for.
    pub new: Value,
    /// Why, in the words of the caller.
    pub reason: String,
    /// What became of it.
    pub result: Outcome,
    /// Why it was refused or failed.
    pub error: String,
}

impl Entry {
    /// An action of nobody in particular.
    #[must_use]
    pub fn new(way: Way, action: &str) -> Self {
        Self {
            id: String::new(),
            time_ms: 0,
            region: String::new(),
            node: 0,
            person: None,
            key: None,
            way,
            address: None,
            action: action.to_owned(),
            target: String::new(),
            old: Value::Null,
            new: Value::Null,
            reason: String::new(),
            result: Outcome::Ok,
            error: String::new(),
        }
    }

    /// An action of a person in the chat app.
    #[must_use]
    pub fn by_person(user: UserId, action: &str) -> Self {
        Self {
            person: Some(user.to_string()),
            ..Self::new(Way::App, action)
        }
    }

    /// Names what the action concerns.
    #[must_use]
    pub fn target(self, target: impl Into<String>) -> Self {
        let target = target.into();
        Self { target, ..self }
    }

    /// Names the address of the caller.
    #[must_use]
    pub fn from(self, address: impl Into<Option<IpAddr>>) -> Self {
        let address = address.into();
        Self { address, ..self }
    }

    /// Adds the result of an HTTP request.
    #[must_use]
    pub fn answered(self, status: StatusCode, error: String) -> Self {
        let result = match status {
            status if status.is_client_error() => Outcome::Refused,
            status if status.is_server_error() => Outcome::Failed,
            _ => Outcome::Ok,
        };
        Self {
            result,
            error,
            ..self
        }
    }

    /// Hides the path in the URL of a hook or a bot. Entries of earlier releases still have it.
    pub fn hide_called_path(&mut self) {
        if matches!(self.action.as_str(), "hook.add" | "bot.set" | "check.set")
            && let Some(Value::String(url)) = self.new.get_mut("url")
        {
            *url = without_path(url);
        }
    }

    fn hide_configured_secrets(&mut self) {
        if self.action != "config.set" {
            return;
        }
        let sides = [&mut self.old, &mut self.new].into_iter();
        for values in sides.filter_map(|side| side.get_mut("values")) {
            let Some(values) = values.as_object_mut() else {
                *values = HIDDEN.into();
                continue;
            };
            for (name, value) in values.iter_mut().filter(|(_, value)| !value.is_null()) {
                if !crate::config::shared::is_public(name) {
                    *value = HIDDEN.into();
                } else if let Some(url) = value.as_str().filter(|text| text.contains("://")) {
                    *value = without_path(url).into();
                }
            }
        }
    }

    /// Removes the secrets, and limits the size.
    pub(super) fn cleaned(mut self) -> Self {
        self.hide_called_path();
        self.hide_configured_secrets();
        for text in [&mut self.target, &mut self.reason, &mut self.error] {
            *text = text.chars().take(TEXT_MAX).collect();
        }
        for values in [&mut self.old, &mut self.new] {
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
        self
    }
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

/// As [`without_secrets`], and without the path of a web address, where services such as Slack keep
/// the secret. The path of a broker is its topic.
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

/// What a handler adds to the entry after its action.
#[derive(Debug, Clone, Default)]
pub struct Notes(Arc<Mutex<(Value, Option<String>)>>);

impl Notes {
    /// Names the values that the action replaces.
    pub fn old(&self, values: Value) {
        self.0.lock().0 = values;
    }

    /// Names the target, if the path of the request does not.
    pub fn target(&self, target: impl Into<String>) {
        self.0.lock().1 = Some(target.into());
    }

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
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn an_entry_names_only_the_host_that_a_hook_or_a_bot_calls() {
        for (action, url, kept) in [
            (
                "hook.add",
                "https://a.example/T1/hush?a=b#c",
                "https://a.example/...?...",
            ),
            (
                "bot.set",
                "http://a.example:81/hush",
                "http://a.example:81/...",
            ),
            ("hook.add", "a.example/hush", "..."),
            (
                "hook.add",
                "kafka://a.example/topic",
                "kafka://a.example/topic",
            ),
            ("backup.set", "s3://bucket/folder", "s3://bucket/folder"),
        ] {
            let entry = Entry {
                new: json!({ "url": url }),
                ..Entry::new(Way::Machine, action)
            };
            assert_eq!(entry.cleaned().new["url"], kept);
        }
    }

    #[test]
    fn an_entry_keeps_no_secret_and_has_a_limited_size() {
        let entry = Entry {
            old: json!({ "text": "a".repeat(VALUES_MAX), "role": "owner" }),
            new: json!({
                "client_secret": "hunter2",
                "keep_survival": true,
                "urls": [
                    "https://a.example/b",
                    "nats://hunter2@a.example/b",
                    "https://ann:hunter2@a.example/b?token=hunter2",
                ],
            }),
            reason: "é".repeat(TEXT_MAX + 1),
            ..Entry::new(Way::Machine, "hook.add")
        };
        let entry = entry.cleaned();
        let expected = json!({
            "client_secret": "...",
            "keep_survival": true,
            "urls": [
                "https://a.example/b",
                "nats://...@a.example/b",
                "https://ann:...@a.example/b?...",
            ],
        });
        assert_eq!(entry.new, expected);
        assert!(entry.old.to_string().len() < 100);
        assert_eq!(entry.old["role"], "owner");
        assert_eq!(entry.reason.chars().count(), TEXT_MAX);
    }
}
