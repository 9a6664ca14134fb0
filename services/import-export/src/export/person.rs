//! Writes the data of a person: `data.json` for programs, `index.html` for people, and the files.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{BufWriter, Write};

use bytes::Bytes;
use folkmoot_actions::erasure::names_all_groups;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_crdt::note::Note;
use folkmoot_ports::member_of;
use folkmoot_wire::content_types::ContentType;
use folkmoot_wire::id::Class;
use folkmoot_wire::proto::{Content, Kind, PersonValue, Row, ScheduledValue, StickersValue, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{GroupId, UserId};
use prost::Message as _;
use serde_json::{Value, json};

use super::messages::{Exporter, response};
use super::page;
use crate::format::Message;
use crate::json::list;
use crate::services::{Lost, Services, patiently, wait};
use crate::zip_output::ZipOutput;

/// The JSON that ends a group's list of messages, and begins its list of responses.
const BEGIN_RESPONSES: &str = r#"],"responses":["#;

/// What an operator can add to the export of a person.
#[derive(Debug, Clone, Copy, Default)]
pub struct PersonOptions {
    /// Whether to include the messages of others that the person can read.
    pub conversations: bool,
}

/// What the person's own rows say about a group.
#[derive(Default)]
struct Known {
    /// The group's name when the person left it or was turned down. They must not learn a later
    /// name.
    name: String,
    left_ms: Option<u64>,
    /// When the admins turned down the person's request to join.
    refused_ms: Option<u64>,
    draft: String,
}

struct Writer<'a, 'z> {
    exporter: Exporter<'a, 'z>,
    user: UserId,
    options: PersonOptions,
    data: BufWriter<File>,
    page: BufWriter<File>,
    has_groups: bool,
}

pub(crate) fn write(
    services: &Services,
    zip: &mut ZipOutput,
    user: UserId,
    options: PersonOptions,
) -> anyhow::Result<()> {
    let mut writer = Writer {
        exporter: Exporter::new(services, zip),
        user,
        options,
        data: services.spool()?,
        page: services.spool()?,
        has_groups: false,
    };
    let (profile, contacts) = (writer.profile()?, contacts(services, user)?);
    let now_ms = services.cluster_port.wall_ms();
    page::begin(&mut writer.page, &profile, &contacts, now_ms)?;
    let contacts = Value::from(contacts);
    write!(
        writer.data,
        r#"{{"exported_ms":{now_ms},"profile":{profile},"contacts":{contacts},"groups":["#
    )?;
    let known = known_groups(services, user)?;
    for (group, known) in &known {
        writer.group(*group, Some(known))?;
    }
    writer.group(user.self_group(), None)?;
    if !wait(patiently(|| {
        names_all_groups(&*services.cluster_port, user)
    }))? {
        services.each_group(false, |group| match known.contains_key(&group) {
            true => Ok(()),
            false => writer.group(group, None),
        })?;
    }
    let skipped = &writer.exporter.skipped;
    writeln!(writer.data, r#"],"skipped":{}}}"#, json!(skipped))?;
    page::end(&mut writer.page, &skipped.lines())?;
    let Writer { data, page, .. } = writer;
    zip.add_spool("data.json", data)?;
    zip.add_spool("index.html", page)
}

fn known_groups(services: &Services, user: UserId) -> anyhow::Result<BTreeMap<GroupId, Known>> {
    let mut groups: BTreeMap<GroupId, Known> = BTreeMap::new();
    let rows = |kind| services.rows(user.self_group(), kind);
    for row in rows(RowKind::Listed)
        .chain(rows(RowKind::Departure))
        .chain(rows(RowKind::Own))
        .chain(rows(RowKind::Trace))
    {
        match row? {
            (RowKey::Listed(group), row::Value::Listed(listed)) => {
                groups.entry(group).or_default().name = listed.name;
            }
            (RowKey::Departure(group), row::Value::Departure(departure)) => {
                let known = groups.entry(group).or_default();
                (known.name, known.left_ms) = (departure.name, Some(departure.left_ms));
            }
            (RowKey::Trace(group, holder), _) if holder == user => {
                groups.entry(group).or_default();
            }
            (RowKey::Own(group), row::Value::Own(own)) => {
                let known = groups.entry(group).or_default();
                if !group.is_encrypted() {
                    known.draft = own.draft;
                }
                if let Some(refusal) = own.join_refusal {
                    (known.name, known.refused_ms) = (refusal.name, Some(refusal.at_ms));
                }
            }
            _ => {}
        }
    }
    groups.remove(&user.self_group());
    Ok(groups)
}

fn name_of(services: &Services, user: UserId) -> anyhow::Result<String> {
    let person: PersonValue = services.content(user.self_group(), RowKey::Person)?;
    Ok(person.name)
}

/// Returns the person's contacts: the users whom they have asked for friendship, blocked, or given
/// a remark.
fn contacts(services: &Services, user: UserId) -> anyhow::Result<Vec<Value>> {
    let mut contacts = Vec::new();
    for row in services.rows(user.self_group(), RowKind::Contact) {
        let (RowKey::Contact(other), row::Value::Contact(contact)) = row? else {
            continue;
        };
        let (mine, theirs) = (
            contact.mine.unwrap_or_default(),
            contact.theirs.unwrap_or_default(),
        );
        if mine.wants || contact.blocked || !contact.remark.is_empty() {
            contacts.push(json!({
                "id": other.to_string(),
                "name": name_of(services, other)?,
                "remark": contact.remark,
                "friend": mine.wants && theirs.wants,
                "asked_ms": mine.wants.then(|| Hlc::from_u64(mine.hlc).millis()),
                "greeting": mine.text,
                "blocked": contact.blocked,
            }));
        }
    }
    Ok(contacts)
}

impl Writer<'_, '_> {
    /// Builds the person's profile. Leaves out password hashes, and everything else with which
    /// somebody could sign in.
    fn profile(&mut self) -> anyhow::Result<Value> {
        let (services, own) = (self.exporter.services, self.user.self_group());
        let mut profile = json!({ "id": self.user.to_string() });
        if let Some(row::Value::Person(person)) = services.row(own, RowKey::Person)? {
            profile["picture"] = json!(self.exporter.file(own, &person.picture)?);
            profile["name"] = person.name.into();
            profile["status"] = person.status.into();
            profile["sub"] = person.sub.into();
            profile["data"] = person.data.into();
            if !person.kind.is_empty() || person.until_ms > 0 {
                profile["kind"] = person.kind.into();
                profile["until_ms"] = person.until_ms.into();
            }
            if let Some(time) = person.quiet_time {
                profile["quiet_time"] = json!({ "from_minute": time.from_minute, "to_minute": time.to_minute, "zone": time.zone, "until_ms": time.until_ms });
            }
        }
        if let Some(row::Value::Credentials(account)) = services.row(own, RowKey::Credentials)? {
            let identities = account.identities.into_iter().map(|held| {
                json!({ "provider": held.provider, "sub": held.sub, "name": held.name, "user_name": held.user_name, "email": held.email })
            });
            profile["identities"] = identities.collect();
            let passkeys = account.passkeys.into_iter().map(|passkey| passkey.label);
            profile["passkeys"] = passkeys.collect();
            profile["sign_in_name"] = account.name.into();
            profile["email"] = account.email.into();
            profile["provider"] = account.issuer.into();
            profile["created_ms"] = account.created_ms.into();
        }
        if let Some(row::Value::Sessions(all)) = services.row(own, RowKey::Sessions)? {
            let devices = all.sessions.into_iter().map(|session| {
                json!({ "device": session.device, "created_ms": session.created_ms, "used_ms": session.used_ms })
            });
            profile["devices"] = devices.collect();
        }
        if let Some(row::Value::Devices(all)) = services.row(own, RowKey::Devices)? {
            let devices = all.devices.into_iter().map(
                |held| json!({ "device": held.device.to_string(), "written_ms": held.written_ms }),
            );
            profile["devices_with_keys"] = devices.collect();
        }
        Ok(profile)
    }

    /// Writes a group if the person is or was a member, was turned down, or has content in it.
    fn group(&mut self, id: GroupId, known: Option<&Known>) -> anyhow::Result<()> {
        let services = self.exporter.services;
        let Some(value) = services.group(id)? else {
            return Ok(());
        };
        let row = Row {
            key: Bytes::new(),
            value: services.row(id, RowKey::Member(self.user))?,
        };
        let member = member_of(Some(row)).ok();
        let authority = member.as_ref().and_then(|member| member.authority);
        let name = match (id.class(), known) {
            (Class::Direct | Class::EncryptedDirect, _) => self.peer_name(id)?,
            (Class::SelfGroup, _) => "Only for yourself".to_owned(),
            _ if member.is_none() => {
                let name = known
                    .map(|known| known.name.as_str())
                    .filter(|it| !it.is_empty());
                name.unwrap_or("A former group").to_owned()
            }
            _ => value.name,
        };
        let is_member = member.is_some();
        let mut about = json!({
            "id": id.to_string(),
            "name": name,
            "direct": id.is_direct(),
            "encrypted": id.is_encrypted(),
            "member": is_member,
            "nick": member.and_then(|member| member.self_).map(|own| own.nick),
            "left_ms": known.and_then(|known| known.left_ms).filter(|_| authority.is_none()),
            "draft": known.map(|known| &known.draft),
        });
        let refused_ms = known.and_then(|known| known.refused_ms);
        if let Some(ms) = refused_ms {
            about["join_refused_ms"] = ms.into();
        }
        let has_items = self.add_items(id, is_member, &mut about)?;
        let mut about = Some(about);
        let has_joined = known.is_some_and(|known| authority.is_some() || known.left_ms.is_some());
        if has_items || has_joined || refused_ms.is_some() {
            self.begin_group(&mut about)?;
        }
        let others_from = authority.filter(|_| self.options.conversations);
        let others_from = others_from.map(|own| own.visible_from);
        let is_known = known.is_some() || id == self.user.self_group();
        let joined_ms = self.messages(id, others_from, is_known, &mut about)?;
        let mut has_responses = false;
        for row in services.rows(id, RowKind::Reaction) {
            if let (RowKey::Reaction(seq, user), row::Value::Reaction(value)) = row?
                && user == self.user
                && let Some(mut own) = response(user, value)
            {
                if id.is_encrypted() {
                    own.emoji.fill("(encrypted)".to_owned());
                }
                self.begin_group(&mut about)?;
                let prefix = if has_responses { "," } else { BEGIN_RESPONSES };
                has_responses = true;
                let record = json!({ "message": seq.to_string(), "emoji": own.emoji, "choices": own.choices });
                write!(self.data, "{prefix}{record}")?;
                page::response(&mut self.page, seq, &own)?;
            }
        }
        if about.is_none() {
            let prefix = if has_responses { "" } else { BEGIN_RESPONSES };
            write!(self.data, r#"{prefix}],"joined_ms":{}}}"#, json!(joined_ms))?;
        }
        Ok(())
    }

    /// Adds what the person has made outside the log to `about`. Returns whether there is anything.
    fn add_items(
        &mut self,
        id: GroupId,
        is_member: bool,
        about: &mut Value,
    ) -> anyhow::Result<bool> {
        let mut has_items = false;
        for content_type in ContentType::ALL {
            let (field, items) = match content_type {
                // Messages come from the log, and `about` already has the group's name. Webhook
                // posts are written by other systems.
                ContentType::Message | ContentType::GroupProfile | ContentType::WebhookPost => {
                    continue;
                }
                ContentType::Scheduled => ("scheduled", json!(self.scheduled(id)?)),
                ContentType::Note => ("notes", self.notes(id, is_member)?.into()),
                ContentType::Sticker => ("stickers", self.pictures(id, *content_type)?.into()),
                ContentType::Emoji => ("emoji", self.pictures(id, *content_type)?.into()),
            };
            has_items |= !list(&items).is_empty();
            about[field] = items;
        }
        Ok(has_items)
    }

    /// Returns the notes in which the person has written. A note records only its last writers, so
    /// a member also gets each note that has had more writers than it records. A former member gets
    /// no text of others.
    fn notes(&mut self, id: GroupId, is_member: bool) -> anyhow::Result<Vec<Value>> {
        let (services, own) = (self.exporter.services, self.user.to_bytes());
        let mut notes = Vec::new();
        for row in services.rows(id, RowKind::Note) {
            let (_, row::Value::Note(note)) = row? else {
                continue;
            };
            if note.is_only_by(&own) || (is_member && note.may_be_also_by(&own)) {
                let text = Note::load(&note.changes)?.text();
                notes.push(json!({ "text": text, "changed_ms": note.changed_ms }));
            } else if note.is_also_by(&own) {
                let reason = "shared note of a group that you have left";
                self.exporter.skipped.add(reason, "");
            }
        }
        Ok(notes)
    }

    /// The stickers, or the emoji, that the person has added.
    fn pictures(&mut self, id: GroupId, content_type: ContentType) -> anyhow::Result<Vec<Value>> {
        let value: StickersValue = self.exporter.services.content(id, RowKey::Stickers)?;
        let mut pictures = Vec::new();
        for sticker in value.stickers {
            if sticker.by == self.user.to_bytes()
                && ContentType::of_sticker(&sticker) == content_type
            {
                let file = self.exporter.file(id, &sticker.object)?;
                pictures.push(json!({ "name": sticker.name, "file": file }));
            }
        }
        Ok(pictures)
    }

    /// The messages and reminders that wait for their time.
    fn scheduled(&mut self, id: GroupId) -> anyhow::Result<Vec<Message>> {
        let services = self.exporter.services;
        let value: ScheduledValue = services.content(id, RowKey::Scheduled(self.user))?;
        let mut messages = Vec::new();
        for waiting in value.messages {
            let content = Content::decode(waiting.body).unwrap_or_default();
            messages.push(Message {
                time_ms: waiting.at_ms,
                ..self.exporter.content(id, content)?
            });
        }
        Ok(messages)
    }

    /// Writes the start of a group from `about`, and sets `about` to `None`. Does nothing if it
    /// already is `None`.
    fn begin_group(&mut self, about: &mut Option<Value>) -> anyhow::Result<()> {
        let Some(about) = about.take() else {
            return Ok(());
        };
        let separator = if self.has_groups { "," } else { "" };
        self.has_groups = true;
        write!(self.data, "{separator}\n{{\"group\":{about},\"messages\":[")?;
        Ok(page::group(&mut self.page, &about)?)
    }

    /// Writes the person's messages, and those of others from the seq `others_from` on. Lost
    /// entries are reported only if the group `is_known` to be one of the person's. Returns when
    /// the person last joined, if the log says so.
    fn messages(
        &mut self,
        id: GroupId,
        others_from: Option<u64>,
        is_known: bool,
        about: &mut Option<Value>,
    ) -> anyhow::Result<Option<u64>> {
        let (services, own) = (self.exporter.services, self.user.to_bytes());
        let (mut written, mut joined_ms) = (BTreeSet::new(), None);
        let seq_text = |seq: u64| match seq {
            0 => String::new(),
            seq => seq.to_string(),
        };
        services.each_entry(id, 0, Lost::Replaced, |header, entry| {
            // Report losses only in the person's own groups: the search through all groups must not
            // reveal those of strangers.
            if is_known {
                self.exporter.note_loss(id, header);
            }
            let subject = if header.subject.is_empty() {
                &header.sender
            } else {
                &header.subject
            };
            if matches!(header.kind(), Kind::Create | Kind::Join) && *subject == own {
                joined_ms = Some(header.time_ms());
            }
            let is_wanted = match header.kind() {
                Kind::Edit => written.contains(&header.target),
                _ => header.sender == own || others_from.is_some_and(|first| header.seq >= first),
            };
            if is_wanted && let Some(message) = self.exporter.shown_message(id, header, entry)? {
                let message = Message {
                    id: seq_text(header.seq),
                    edits: seq_text(header.target),
                    thread: seq_text(header.thread),
                    reply_to: seq_text(header.reply_to),
                    ..message
                };
                self.begin_group(about)?;
                let separator = if written.is_empty() { "" } else { "," };
                write!(self.data, "{separator}\n{}", json!(message))?;
                page::message(&mut self.page, &message)?;
                written.insert(header.seq);
            }
            Ok(())
        })?;
        Ok(joined_ms)
    }

    fn peer_name(&self, direct: GroupId) -> anyhow::Result<String> {
        let services = self.exporter.services;
        for row in services.rows(direct, RowKind::Member) {
            if let (RowKey::Member(other), _) = row?
                && other != self.user
            {
                return name_of(services, other);
            }
        }
        name_of(services, self.user)
    }
}
