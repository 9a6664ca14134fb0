//! Rewrites the forms in which the HTTP API takes users, groups and messages as the records of a
//! pack. If a record has a value in both forms, the API's form stays, and is reported as unknown.

use anyhow::{Context, bail, ensure};
use folkmoot_wire::proto::{Callers, GroupFeature};
use serde_json::{Map, Value};

use crate::format::{Member, Role};

pub(super) type Object = Map<String, Value>;

/// The API's durations in seconds, and the pack's in milliseconds.
const DURATIONS: [(&str, &str); 4] = [
    ("slow_mode_seconds", "slow_ms"),
    ("keep_seconds", "keep_ms"),
    ("edit_within_seconds", "edit_within_ms"),
    ("recall_within_seconds", "recall_within_ms"),
];
/// The settings that a pack has below `rules`.
const RULES: [&str; 4] = [
    "admins_post",
    "members_add",
    "edit_within_ms",
    "recall_within_ms",
];

/// Removes the fields that are `null`. The recursion is safe, because the parser has limited the
/// depth.
pub(super) fn remove_nulls(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(remove_nulls),
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            fields.values_mut().for_each(remove_nulls);
        }
        _ => {}
    }
}

/// The value of a field, or its items if it is a list.
fn values_of<'a>(object: &'a mut Object, field: &str) -> &'a mut [Value] {
    match object.get_mut(field) {
        Some(Value::Array(items)) => items,
        Some(value) => std::slice::from_mut(value),
        None => &mut [],
    }
}

fn objects_of<'a>(object: &'a mut Object, field: &str) -> Vec<&'a mut Object> {
    let values = values_of(object, field).iter_mut();
    values.filter_map(Value::as_object_mut).collect()
}

/// Turns ids that are whole numbers into strings.
fn ids(object: &mut Object, fields: &[&str]) {
    for field in fields {
        for id in values_of(object, field) {
            if id.is_u64() || id.is_i64() {
                *id = id.to_string().into();
            }
        }
    }
}

fn rename(object: &mut Object, from: &str, to: &str) {
    if !object.contains_key(to)
        && let Some(value) = object.remove(from)
    {
        object.insert(to.to_owned(), value);
    }
}

/// Gives a record without an id the value of `field` as its id.
fn default_id(object: &mut Object, field: &str) {
    if let Some(value) = object.get(field).cloned() {
        object.entry("id").or_insert(value);
    }
}

/// Turns the application's data into the text that nodes store.
fn data_as_text(object: &mut Object, field: &str) {
    if let Some(data) = object.get_mut(field).filter(|data| !data.is_string()) {
        *data = data.to_string().into();
    }
}

/// Turns the names in a field into their numbers in the protocol, whose own names begin with
/// `prefix`.
fn numbers<E: TryFrom<i32> + Into<i32>>(
    object: &mut Object,
    field: &str,
    prefix: &str,
    by_name: fn(&str) -> Option<E>,
) -> anyhow::Result<()> {
    for value in values_of(object, field) {
        let known = match value.as_str() {
            Some(name) => by_name(&format!("{prefix}{}", name.to_uppercase())),
            None => (value.as_i64()).and_then(|number| E::try_from(number.try_into().ok()?).ok()),
        };
        let known = known.with_context(|| format!("{field}: {value} is not one of its values"))?;
        let number: i32 = known.into();
        *value = number.into();
    }
    Ok(())
}

fn files(object: &mut Object, field: &str) {
    for file in objects_of(object, field) {
        rename(file, "type", "media_type");
    }
}

pub(super) fn person(person: &mut Object) {
    ids(person, &["id", "sub"]);
    default_id(person, "sub");
}

pub(super) fn group(group: &mut Object) -> anyhow::Result<()> {
    ids(group, &["id", "key", "left", "owner", "members"]);
    default_id(group, "key");
    data_as_text(group, "data");
    files(group, "picture");
    numbers(group, "callers", "CALLERS_", Callers::from_str_name)?;
    numbers(group, "off", "GROUP_FEATURE_", GroupFeature::from_str_name)?;
    for (seconds, ms) in DURATIONS {
        if !group.contains_key(ms)
            && let Some(value) = group.remove(seconds)
        {
            let number = value.as_u64().and_then(|number| number.checked_mul(1_000));
            let number = number.with_context(|| format!("{seconds}: must be a whole number"))?;
            group.insert(ms.to_owned(), number.into());
        }
    }
    let mut rules = match group.remove("rules") {
        Some(Value::Object(rules)) => rules,
        Some(_) => bail!("rules: must be an object"),
        None => Object::new(),
    };
    for name in RULES {
        if !rules.contains_key(name)
            && let Some(value) = group.remove(name)
        {
            rules.insert(name.to_owned(), value);
        }
    }
    group.insert("rules".to_owned(), rules.into());
    Ok(())
}

/// Takes `owner` and `members` out of a group, the owner first. `None`: it has neither.
pub(super) fn take_members(group: &mut Object) -> anyhow::Result<Option<Vec<Member>>> {
    let (owner, others) = (group.remove("owner"), group.remove("members"));
    if owner.is_none() && others.is_none() {
        return Ok(None);
    }
    let owner: Option<String> =
        serde_json::from_value(owner.unwrap_or_default()).context("owner")?;
    let others: Option<Vec<String>> =
        serde_json::from_value(others.unwrap_or_default()).context("members")?;
    let owner = owner.iter().map(|id| Member::new(id, Role::Owner));
    let others = others.iter().flatten();
    let members = owner.chain(others.map(|id| Member::new(id, Role::Member)));
    Ok(Some(members.collect()))
}

pub(super) fn member(member: &mut Object) {
    ids(member, &["person"]);
}

pub(super) fn message(message: &mut Object) -> anyhow::Result<()> {
    // In the API, messages count from 1, and 0 refers to none.
    let references = ["thread", "reply_to", "edits"];
    message.retain(|name, value| !(*value == 0 && references.contains(&name.as_str())));
    ensure!(
        message.get("id").is_none_or(|id| *id != 0),
        "id: the number 0 means no message: write ids as strings"
    );
    ids(message, &references);
    ids(message, &["id", "author", "mentions"]);
    let kind = message.get("kind").and_then(Value::as_str);
    if kind.is_some_and(|kind| !["message", "action", "notice"].contains(&kind)) {
        rename(message, "kind", "app_kind");
    }
    rename(message, "data", "app_data");
    data_as_text(message, "app_data");
    if message.get("bot").is_some_and(Value::is_string) {
        rename(message, "bot", "name");
    }
    files(message, "files");
    for response in objects_of(message, "responses") {
        ids(response, &["person"]);
        if let Some(emoji) = response.get_mut("emoji").filter(|emoji| emoji.is_string()) {
            *emoji = Value::Array(vec![emoji.take()]);
        }
    }
    Ok(())
}
