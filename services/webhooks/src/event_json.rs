//! An event as JSON: a CloudEvent.

use bytes::Bytes;
use folkmoot_outgoing::cloud_event as wrap;
use folkmoot_ports::events::{Event, shown_seq};
use folkmoot_wire::entry::chosen_nick;
use folkmoot_wire::hooks::OPTIONAL_KINDS;
use folkmoot_wire::proto::{
    Attachment, Cipher, Content, CreateBody, DissolveBody, EntryHeader, JoinBody, Kind, MuteBody,
    ProfileBody, RenameBody, Role, RoleBody, SlowBody,
};
use folkmoot_wire::{GroupId, ObjectId, UserId, app_data};
use prost::Message;
use serde_json::{Map, Value, json};

/// The id of an event, and the event as JSON.
pub(crate) type Outgoing = (String, Value);

/// The kinds of entries that make events, and the types of these events. Programs read the names, so
/// they never change.
const NAMES: &[(Kind, &str)] = &[
    (Kind::Message, "message"),
    (Kind::Action, "action"),
    (Kind::Notice, "notice"),
    (Kind::Edit, "edited"),
    (Kind::Recall, "recalled"),
    (Kind::Create, "created"),
    (Kind::Profile, "changed"),
    (Kind::Join, "joined"),
    (Kind::Leave, "left"),
    (Kind::Rename, "renamed"),
    (Kind::Role, "role"),
    (Kind::Mute, "muted"),
    (Kind::Ban, "banned"),
    (Kind::Unban, "unbanned"),
    (Kind::Slow, "slowed"),
    (Kind::Dissolve, "dissolved"),
];

/// The type of the events of this kind, without `folkmoot.`.
#[must_use]
pub fn event_name(kind: Kind) -> &'static str {
    let found = NAMES.iter().find(|(known, _)| *known == kind);
    found.map_or("other", |(_, name)| name)
}

/// All types of events, without `folkmoot.`.
pub fn event_names() -> impl Iterator<Item = &'static str> {
    NAMES.iter().map(|(_, name)| *name).chain(OPTIONAL_KINDS)
}

/// Collects the fields of a JSON object, without those that are null, false, 0 or empty.
#[derive(Default)]
struct Fields(Map<String, Value>);

impl Fields {
    fn add(&mut self, name: &str, value: impl Into<Value>) {
        let value = value.into();
        let is_missing = match &value {
            Value::Null | Value::Bool(false) => true,
            Value::Number(number) => number.as_u64() == Some(0),
            Value::String(text) => text.is_empty(),
            Value::Array(items) => items.is_empty(),
            _ => false,
        };
        if !is_missing {
            self.0.insert(name.to_owned(), value);
        }
    }
}

/// The event as a CloudEvent.
pub(crate) fn cloud_event(event: &Event) -> Value {
    let header = &event.header;
    let mut data = Fields::default();
    data.add("group", event.group.to_string());
    let seq = shown_seq(header);
    data.add("seq", seq);
    data.add("kind", event_name(header.kind()));
    data.add("time_ms", event.time_ms());
    data.add("sender", user(&header.sender));
    // `name` as in the HTTP API, and `nick` as in the SDKs.
    data.add("name", chosen_nick(header));
    data.add("nick", chosen_nick(header));
    data.add("key", header.key_name.as_str());
    data.add("webhook", header.webhook_name.as_str());
    data.add("subject", user(&header.subject));
    data.add("target", (header.target != seq).then_some(header.target));
    data.add("streaming", header.streaming().name());
    data.add("reply_to", header.reply_to);
    data.add("thread", header.thread);
    let mentions = header.mentions.iter().map(|id| user(id));
    data.add("mentions", mentions.collect::<Vec<_>>());
    data.add("mentions_all", header.mentions_all);
    data.add("expires_at_ms", header.expires_at_ms);
    data.add("encrypted", header.cipher() != Cipher::None);
    if header.cipher() == Cipher::None {
        add_body(&mut data, header, event.body.clone());
    }
    wrap(
        &event.id(),
        event_name(header.kind()),
        Value::Object(data.0),
    )
}

/// Returns the id and the JSON of the event `lost`. It tells a hook that the group's events up to
/// the seq `up_to` were deleted before the hook received them.
pub(crate) fn lost_event(group: &GroupId, up_to: u64) -> Outgoing {
    let id = format!("{group}-lost-{up_to}");
    let data = json!({ "group": group.to_string(), "up_to": up_to });
    let event = wrap(&id, "lost", data);
    (id, event)
}

/// The event with which an operator tests a hook.
pub(crate) fn test_event(id: &str) -> Value {
    wrap(id, "test", json!({}))
}

/// A user's id as text; empty if the bytes are not a valid id.
fn user(bytes: &[u8]) -> String {
    let id = UserId::from_slice(bytes);
    id.map(|id| id.to_string()).unwrap_or_default()
}

/// Decodes the body of an entry. An invalid body gives the default.
fn decode<M: Message + Default>(body: Bytes) -> M {
    M::decode(body).unwrap_or_default()
}

/// Adds the content of an entry. A recalled message has none.
fn add_body(data: &mut Fields, header: &EntryHeader, body: Bytes) {
    match header.kind() {
        Kind::Message | Kind::Action | Kind::Notice | Kind::Edit => {
            let content = decode::<Content>(body);
            data.add("text", content.text);
            data.add("content_kind", content.kind);
            data.add("data", json_object(&content.data));
            let files = content.attachments.iter().map(file);
            data.add("files", files.collect::<Vec<_>>());
        }
        Kind::Join => data.add("user_name", decode::<JoinBody>(body).nick),
        Kind::Rename => data.add("user_name", decode::<RenameBody>(body).to),
        Kind::Create => data.add("group_name", decode::<CreateBody>(body).name),
        Kind::Profile => {
            if let Some(new) = app_data::of_profile_entry(&body) {
                // `null` says that the group has no data any longer.
                data.0.insert("data".into(), json_object(&new).into());
            }
            let settings = decode::<ProfileBody>(body).settings.unwrap_or_default();
            data.add("group_name", settings.name.unwrap_or_default());
            data.add("topic", settings.topic);
            data.add("announcement", settings.announcement);
        }
        Kind::Role => {
            let role = decode::<RoleBody>(body).role;
            let name = match Role::try_from(role as i32).unwrap_or_default() {
                Role::None => "",
                Role::ReadOnly => "read_only",
                Role::Member => "member",
                Role::Admin => "admin",
                Role::Owner => "owner",
            };
            data.add("role", name);
        }
        Kind::Mute => data.add("until_ms", decode::<MuteBody>(body).until_ms),
        // A user can send any body when they dissolve a group.
        Kind::Dissolve if header.sender.is_empty() => {
            data.add("deleted", decode::<DissolveBody>(body).deletes);
        }
        Kind::Slow => data.add("interval_ms", decode::<SlowBody>(body).interval_ms),
        _ => {}
    }
}

/// Parses the application's data as a JSON object. That can fail, because an edge of an older
/// version may have accepted any text.
pub(crate) fn json_object(data: &str) -> Option<Map<String, Value>> {
    serde_json::from_str(data).ok()
}

fn file(file: &Attachment) -> Value {
    json!({
        "id": ObjectId::from_slice(&file.object).ok().map(|id| id.to_string()),
        "object": hex::encode(&file.object),
        "type": file.r#type,
        "name": file.name,
        "size": file.size,
    })
}

#[cfg(test)]
mod tests;
