//! Reads a pack, which a node has exported or somebody's own program has written. No import can be
//! undone, so a slip that would store a wrong time, author or member fails the command before
//! anything changes. What a later import can still add is only counted.

mod forms;
mod people;
mod values;

use std::collections::BTreeSet;

use anyhow::{Context, ensure};
use folkmoot_wire::limits::packs::PACK_RECORDS;
use folkmoot_wire::watching::check_group_key;
use serde_json::Value;

use super::draft::Draft;
use super::fields::Fields;
use crate::archive::Archive;
use crate::format::{
    self, File, Group, Manifest, Member, Message, Numbered, Person, Poll, Record, Response, Role,
    Rules, key_of,
};
use crate::json;
use forms::Object;
use people::People;

const MEMBER: &str = "member whom people.jsonl lacks";
const MENTION: &str = "mention of somebody whom people.jsonl lacks";
const AUTHOR: &str =
    "person whom people.jsonl lacks: a disabled user gets their message or reaction";

/// The name of each field that contains nested records, with the field names of those records.
const INNER: [(&str, &str); 6] = [
    ("picture", File::FIELDS),
    ("rules", Rules::FIELDS),
    ("files", File::FIELDS),
    ("numbered", Numbered::FIELDS),
    ("poll", Poll::FIELDS),
    ("responses", Response::FIELDS),
];

struct Reader<'a> {
    archive: &'a Archive,
    draft: &'a mut Draft,
    /// Whether a node has written the pack. Its values are then the stored ones, however odd.
    is_export: bool,
    people: People,
    group_ids: BTreeSet<String>,
    group_keys: BTreeSet<String>,
}

pub(super) fn read(archive: &mut Archive, draft: &mut Draft) -> anyhow::Result<()> {
    let manifest = Manifest::read(archive)?;
    let is_export = manifest.source.starts_with(format::EXPORTED);
    draft.source = manifest.source;
    draft.skipped.merge(&manifest.skipped);
    let archive = &*archive;
    let mut reader = Reader {
        archive,
        draft,
        is_export,
        people: People::default(),
        group_ids: BTreeSet::new(),
        group_keys: BTreeSet::new(),
    };
    each_object(archive, format::PEOPLE, |object| reader.add_person(object))?;
    let mut has_inline_members = Vec::new();
    each_object(archive, format::GROUPS, |object| {
        has_inline_members.push(reader.add_group(object)?);
        Ok(())
    })?;
    for (position, has_inline) in has_inline_members.into_iter().enumerate() {
        let path = format::members_path(position);
        if !has_inline || archive.size(&path).is_some() {
            reader.read_members(position, &path)?;
        }
        let mut keys = BTreeSet::new();
        each_object(archive, &format::messages_path(position), |object| {
            reader.add_message(position, object, &mut keys)
        })?;
    }
    note_groups_without_owner(draft);
    Ok(())
}

fn each_object(
    archive: &Archive,
    path: &str,
    mut each: impl FnMut(Object) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    archive.read(path, |file| {
        json::each_numbered_line(file, |number, mut object: Object| {
            object.retain(|_, value| !value.is_null());
            each(object).with_context(|| format!("line {number}"))
        })
    })
}

/// Adds a note to the report that counts the groups without an owner. They share one note, because
/// an application's pack can have thousands of them.
fn note_groups_without_owner(draft: &mut Draft) {
    let lacks_owner = |(group, members): &&(Group, Vec<Member>)| {
        let has_owner = members.iter().any(|member| member.role == Role::Owner);
        !(group.direct || group.encrypted || group.guess_owner || has_owner)
    };
    let count = draft.groups.iter().filter(lacks_owner).count();
    if count > 0 {
        let note = format!("{count} × group without an owner, because the pack names none");
        draft.notes.push(note);
    }
}

impl Reader<'_> {
    /// Parses a record, and counts its unknown fields. `what` names the record in the report.
    fn parse<T: Record>(&mut self, object: Object, what: &str) -> anyhow::Result<T> {
        let mut value = Value::Object(object);
        forms::remove_nulls(&mut value);
        let unused = &mut self.draft.unused;
        Fields::flat(T::FIELDS).count_others(&value, what, unused);
        for (name, known) in INNER {
            if let Some(inner) = value.get(name) {
                Fields::flat(known).count_others(inner, &format!("`{name}`"), unused);
            }
        }
        T::deserialize(&value).map_err(|error| {
            // The parser does not name the field. All are optional, so each can be tried alone.
            let mut fields = value.as_object().into_iter().flatten();
            let wrong = fields.find_map(|(name, field)| {
                let alone = Object::from_iter([(name.clone(), field.clone())]);
                let error = T::deserialize(Value::Object(alone)).err()?;
                Some(anyhow::anyhow!("{name}: {error}"))
            });
            wrong.unwrap_or_else(|| error.into())
        })
    }

    fn add_person(&mut self, mut object: Object) -> anyhow::Result<()> {
        forms::person(&mut object);
        let mut person: Person = self.parse(object, "a person")?;
        // Only the operator says which user of this cluster a person is.
        person.target.clear();
        if !self.is_export {
            values::check_deadline("until_ms", person.until_ms)?;
        }
        let earlier = self.draft.person(&person.id);
        ensure!(
            earlier.is_none_or(|earlier| *earlier == person),
            "id: another person has the id {:?}",
            person.id
        );
        self.people.add(&person);
        self.draft.add_person(person)
    }

    /// Adds a group. Returns whether its own line names members.
    fn add_group(&mut self, mut object: Object) -> anyhow::Result<bool> {
        forms::group(&mut object)?;
        let inline = forms::take_members(&mut object)?;
        let mut group: Group = self.parse(object, "a group")?;
        if !self.is_export {
            values::check_group(&group)?;
        }
        ensure!(
            self.group_ids.insert(group.id.clone()),
            "id: another group has the id {:?}, and their members would read each other's messages",
            group.id
        );
        if !group.key.is_empty() {
            check_group_key(&group.key)?;
            ensure!(
                !group.direct,
                "key: a direct chat cannot have one: remove `direct`"
            );
            ensure!(
                self.group_keys.insert(group.key.clone()),
                "key: another group has the key {:?}",
                group.key
            );
        }
        if group.direct && !group.data.is_empty() {
            self.draft.skipped.add("data of a direct chat", &group.id);
        }
        for person in &mut group.left {
            self.people.resolve("left", person)?;
        }
        if let Some(picture) = &mut group.picture {
            self.draft.attach(self.archive, picture);
        }
        let has_inline = inline.is_some();
        let (mut members, mut seen) = (inline.unwrap_or_default(), BTreeSet::new());
        for member in &mut members {
            self.resolve("members", &mut member.person, MEMBER)?;
        }
        members.retain(|member| seen.insert(member.person.clone()));
        self.draft.add_group(group, members)?;
        Ok(has_inline)
    }

    /// Reads a group's file of members. Its lines say more than the list in the group's own line,
    /// so they replace its entries, except for the role of the owner.
    fn read_members(&mut self, position: usize, path: &str) -> anyhow::Result<()> {
        let mut members = Vec::new();
        each_object(self.archive, path, |mut object| {
            ensure!(
                members.len() < PACK_RECORDS,
                "the file has more than {PACK_RECORDS} records"
            );
            forms::member(&mut object);
            let mut member: Member = self.parse(object, "a member")?;
            if !self.is_export {
                values::check_member(&member)?;
            }
            self.resolve("person", &mut member.person, MEMBER)?;
            members.push(member);
            Ok(())
        })?;
        let all = &mut self.draft.groups[position].1;
        let owner = all.iter().find(|inline| inline.role == Role::Owner);
        for member in &mut members {
            if owner.is_some_and(|owner| owner.person == member.person) {
                member.role = Role::Owner;
            }
        }
        let in_file: BTreeSet<&String> = members.iter().map(|member| &member.person).collect();
        all.retain(|inline| !in_file.contains(&inline.person));
        all.append(&mut members);
        Ok(())
    }

    /// Adds a message. `keys` has those of the group's earlier lines.
    fn add_message(
        &mut self,
        position: usize,
        mut object: Object,
        keys: &mut BTreeSet<u64>,
    ) -> anyhow::Result<()> {
        forms::message(&mut object)?;
        let mut message: Message = self.parse(object, "a message")?;
        if !self.is_export {
            values::check_message(&message)?;
        }
        if !keys.insert(key_of(&message.id)) {
            let reason = "message with the id of an earlier one";
            self.draft.skipped.add(reason, &message.id);
            return Ok(());
        }
        if !message.author.is_empty() {
            self.resolve("author", &mut message.author, AUTHOR)?;
        }
        for person in &mut message.mentions {
            self.resolve("mentions", person, MENTION)?;
        }
        for response in &mut message.responses {
            self.resolve("responses", &mut response.person, AUTHOR)?;
            if !values::fits_poll(&response.choices, message.poll.as_ref()) {
                let reason = "vote that does not fit its poll, whose options count from 0";
                self.draft.skipped.add(reason, &message.id);
            }
        }
        self.draft.add_message(self.archive, position, message)
    }

    /// Replaces a reference to a person with their id. Counts it as `lacking` if the pack does not
    /// list the person.
    fn resolve(&mut self, field: &str, person: &mut String, lacking: &str) -> anyhow::Result<()> {
        if !self.people.resolve(field, person)? {
            self.draft.skipped.add(lacking, person);
        }
        Ok(())
    }
}
