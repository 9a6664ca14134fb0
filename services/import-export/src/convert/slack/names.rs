//! Replaces the ids of people and channels in Slack's texts with their names.

use folkmoot_wire::limits::NAME_MAX;
use folkmoot_wire::limits::packs::PACK_RECORDS;
use folkmoot_wire::text::cut;
use serde_json::Value;

use crate::convert::draft::Draft;
use crate::format::Person;
use crate::json::{first_text, text};

/// Stands for the name of a private channel.
pub(super) const PRIVATE_CHANNEL: &str = "private-channel";

/// Remembers the name of an integration, if this record has it. Old exports have it only in the
/// note "added an integration to this channel: <URL|NAME>".
pub(super) fn note_bot(draft: &mut Draft, item: &Value) {
    let name = match text(&item["subtype"]) {
        "bot_add" | "bot_remove" | "bot_enable" | "bot_disable" => {
            let link = text(&item["text"]).rsplit_once('|').unwrap_or_default().1;
            link.split_once('>').unwrap_or_default().0
        }
        _ => text(&item["bot_profile"]["name"]),
    };
    let id = text(&item["bot_id"]);
    let fits = (1..=NAME_MAX).contains(&id.len()) && draft.bot_names.len() < PACK_RECORDS;
    if fits && !name.is_empty() {
        let name = cut(name, NAME_MAX).replace("&amp;", "&");
        draft.bot_names.insert(id.to_owned(), name);
    }
}

/// Names an author whom the list of people lacks or does not name, if this record has a profile.
pub(super) fn note_author(draft: &mut Draft, item: &Value) -> anyhow::Result<()> {
    let (id, profile) = (text(&item["user"]), &item["user_profile"]);
    let name = first_text(&[
        &profile["real_name"],
        &profile["display_name"],
        &profile["name"],
    ]);
    match draft.person(id) {
        _ if name.is_empty() => Ok(()),
        Some(person) if person.name.is_empty() => {
            let name = name.to_owned();
            draft.add_person(Person {
                name,
                ..person.clone()
            })
        }
        _ => draft.add_stranger(id, name),
    }
}

/// Gives each `<@ID>` and `<#ID>` its current name. Also returns the ids of the people.
pub(super) fn with_names(draft: &Draft, text: &str) -> (String, Vec<String>) {
    let mut parts = text.split('<');
    let (mut named, mut mentions) = (parts.next().unwrap_or_default().to_owned(), Vec::new());
    for part in parts {
        let reference = part.split_once('>').and_then(|(inside, rest)| {
            let (target, label) = inside.split_once('|').unwrap_or((inside, ""));
            let name = match target.split_at_checked(1)? {
                ("@", id) => {
                    let person = draft.person(id)?;
                    mentions.push(person.id.clone());
                    &person.name
                }
                // Keep a private channel's name if the message itself has it, because its readers
                // have already seen it.
                ("#", id) => (draft.channel_names.get(id))
                    .filter(|name| label.is_empty() || *name != PRIVATE_CHANNEL)?,
                _ => return None,
            };
            Some(format!("{target}|{}>{rest}", name.replace(['<', '>'], "")))
        });
        named.push('<');
        named += reference.as_deref().unwrap_or(part);
    }
    (named, mentions)
}

/// Returns a block or an attachment with names for the ids in all its texts. The recursion is safe,
/// because the parser has limited the depth.
pub(super) fn with_all_names(draft: &Draft, part: &Value) -> Value {
    match part {
        Value::String(text) => with_names(draft, text).0.into(),
        Value::Array(items) => items.iter().map(|it| with_all_names(draft, it)).collect(),
        Value::Object(fields) => {
            let named = fields.iter().map(|(field, value)| {
                // Put names into these id fields, because rich text displays them.
                let name = match (text(&part["type"]), field.as_str()) {
                    ("user", "user_id") => draft.person(text(value)).map(|person| &person.name),
                    ("channel", "channel_id") => draft.channel_names.get(text(value)),
                    _ => None,
                };
                let value = match name {
                    Some(name) => name.as_str().into(),
                    None => with_all_names(draft, value),
                };
                (field.clone(), value)
            });
            Value::Object(named.collect())
        }
        other => other.clone(),
    }
}
