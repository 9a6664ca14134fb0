//! Writes groups as a *pack*, the ZIP format that imports read.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::Peekable;

use anyhow::{Context, bail};
use folkmoot_crdt::profile::Profile;
use folkmoot_wire::limits::packs::GROUP_MESSAGES;
use folkmoot_wire::proto::{
    self, EntryHeader, Evidence, GroupValue, Kind, MemberStatus, ReactionsValue, SealedEntry,
    StickersValue, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, RegionId, UserId, limits};
use futures_util::stream::{self, StreamExt, TryStreamExt};

use super::messages::{Exporter, response};
use crate::format::{self, Group, Manifest, Member, Message, Person, Response, Role, Rules};
use crate::json;
use crate::services::{Lost, Rows, Services, key_of_entry, wait};
use crate::zip_output::ZipOutput;

/// Number of people whose rows the node reads at the same time.
const PEOPLE_AT_ONCE: usize = 16;

pub(crate) fn write(services: &Services, zip: &mut ZipOutput, id: GroupId) -> anyhow::Result<()> {
    let value = services.group(id)?.context("there is no such group")?;
    let mut pack = Pack::new(services, zip);
    pack.add(id, value, &mut Visible(services))?;
    pack.finish()
}

/// A callback for each entry. If the entry comes from a copy that a legal hold has kept, the third
/// argument has the id of the log that stores the copy, and the copy's evidence.
pub(super) type Visit<'a> =
    dyn FnMut(&EntryHeader, &SealedEntry, Option<(GroupId, &Evidence)>) -> anyhow::Result<()> + 'a;

/// The source of the entries that go into a pack.
pub(super) trait Entries {
    /// Whether the pack is for a legal hold. It then includes each stored text of a streamed message,
    /// and the disappearing messages, which outlast the time that their author has chosen.
    const IS_FOR_HOLD: bool;

    /// Passes the entries of a group to `visit`, in order.
    fn each(&mut self, group: GroupId, visit: &mut Visit<'_>) -> anyhow::Result<()>;
}

/// The entries that members can read.
struct Visible<'a>(&'a Services);

impl Entries for Visible<'_> {
    const IS_FOR_HOLD: bool = false;

    fn each(&mut self, group: GroupId, visit: &mut Visit<'_>) -> anyhow::Result<()> {
        self.0
            .each_entry(group, 0, Lost::Replaced, |header, entry| {
                visit(header, entry, None)
            })?;
        Ok(())
    }
}

/// A pack that is being written.
pub(super) struct Pack<'a, 'z> {
    exporter: Exporter<'a, 'z>,
    groups: Vec<Group>,
    people: BTreeSet<String>,
}

impl<'a, 'z> Pack<'a, 'z> {
    pub(super) fn new(services: &'a Services, zip: &'a mut ZipOutput<'z>) -> Self {
        Self {
            exporter: Exporter::new(services, zip),
            groups: Vec::new(),
            people: BTreeSet::new(),
        }
    }

    pub(super) fn skip(&mut self, what: &str, example: &str) {
        self.exporter.skipped.add(what, example);
    }

    pub(super) fn add(
        &mut self,
        id: GroupId,
        value: GroupValue,
        entries: &mut impl Entries,
    ) -> anyhow::Result<()> {
        let (exporter, position) = (&mut self.exporter, self.groups.len());
        let services = exporter.services;
        let profile = match services.row(id, RowKey::Profile)? {
            Some(row::Value::Profile(bytes)) => Profile::load(&bytes, 2 * limits::PROFILE_MAX)?,
            _ => Profile::new(),
        };
        let log = write_messages(exporter, (id, position), &profile.pins(), entries)?;
        // Read the members after the log, so that nobody who was removed meanwhile gets the newest
        // messages.
        let members = members(services, id, &log)?;
        self.groups.push(Group {
            region: match id.is_direct() {
                // The home of a direct chat follows from its people.
                true => String::new(),
                false => region_to_keep(services, services.cluster_port.home_region(&id)),
            },
            created_ms: log.first_ms,
            picture: exporter.file(id, &value.picture)?,
            ..describe(id, value, &profile)
        });
        self.people.extend(log.people);
        self.people
            .extend(members.iter().map(|member| member.person.clone()));
        count_notes_and_stickers(exporter, id)?;
        exporter
            .zip
            .add_lines(&format::members_path(position), members)
    }

    pub(super) fn finish(self) -> anyhow::Result<()> {
        let Exporter {
            services,
            zip,
            skipped,
            ..
        } = self.exporter;
        let users = self.people.iter().filter_map(|id| id.parse().ok());
        let people = stream::iter(users).map(|user| person(services, user));
        let people: Vec<Person> = wait(people.buffered(PEOPLE_AT_ONCE).try_collect())?;
        zip.add_lines(format::PEOPLE, people)?;
        zip.add_lines(format::GROUPS, self.groups)?;
        zip.add_lines(
            format::MANIFEST,
            [Manifest::new(services.source(), skipped)],
        )
    }
}

/// The name of a region that has a jurisdiction, so that an import keeps its data at home. Empty
/// for other regions, so that a cluster without them can import the pack.
fn region_to_keep(services: &Services, region: RegionId) -> String {
    let placement = services.cluster_port.placement();
    let name = placement.region_name(region);
    let kept = name.filter(|_| placement.jurisdiction(region).is_some());
    kept.unwrap_or_default().to_owned()
}

/// Counts the group's notes and stickers as skipped, because the pack format has no place for them.
fn count_notes_and_stickers(exporter: &mut Exporter, id: GroupId) -> Result<(), Fault> {
    let services = exporter.services;
    for row in services.rows(id, RowKind::Note) {
        if let (_, row::Value::Note(note)) = row?
            && !note.deleted
        {
            exporter.skipped.add("shared note", &note.title);
        }
    }
    let value: StickersValue = services.content(id, RowKey::Stickers)?;
    for sticker in value.stickers {
        exporter.skipped.add("sticker or emoji", &sticker.name);
    }
    Ok(())
}

fn describe(id: GroupId, value: GroupValue, profile: &Profile) -> Group {
    let rules = value.rules.unwrap_or_default();
    Group {
        id: id.to_string(),
        key: value.key,
        direct: id.is_direct(),
        encrypted: id.is_encrypted(),
        // Older nodes stored a new name only in the profile.
        name: Some(profile.name())
            .filter(|name| !name.is_empty())
            .unwrap_or(value.name),
        open: value.open,
        member_cap: value.member_cap,
        history_from_join: value.history_from_join,
        topic: profile.topic(),
        announcement: profile.announcement(),
        rules: Rules {
            admins_post: rules.admins_post,
            members_add: rules.members_add,
            edit_within_ms: rules.edit_within_ms,
            recall_within_ms: rules.recall_within_ms,
        },
        slow_ms: value.slow_ms,
        keep_ms: value.keep_ms,
        keep_messages: value.keep_messages,
        data: value.data,
        threads_apart: value.threads_apart,
        members_pin: value.members_pin,
        watchable: value.watchable,
        members_send_values: value.members_send_values,
        callers: value.callers,
        off: value.off,
        ..Group::default()
    }
}

/// What the export has learned from reading a group's log.
#[derive(Default)]
struct Log {
    first_ms: u64,
    /// The exported messages by their seq. Each has the key from which its id in the pack is made,
    /// and the latest time of all messages up to it, in milliseconds since 1970.
    messages: BTreeMap<u64, (u64, u64)>,
    people: BTreeSet<String>,
}

impl Log {
    /// The id in the pack of the message `seq`. Empty if that message was not exported.
    fn id(&self, seq: u64) -> String {
        let message = self.messages.get(&seq);
        message
            .map(|(key, _)| format!("{key:016x}"))
            .unwrap_or_default()
    }

    /// The latest time of the messages before an entry.
    fn time_before(&self, seq: u64) -> u64 {
        let before = self.messages.range(..seq).next_back();
        before.map_or(0, |(_, (_, time_ms))| *time_ms)
    }
}

fn write_messages<E: Entries>(
    exporter: &mut Exporter,
    (id, position): (GroupId, usize),
    pins: &[u64],
    entries: &mut E,
) -> anyhow::Result<Log> {
    let services = exporter.services;
    let (mut spool, mut log) = (services.spool()?, Log::default());
    let mut responses = services.rows(id, RowKind::Reaction).peekable();
    entries.each(id, &mut |header, entry, copy| {
        if log.first_ms == 0 {
            log.first_ms = header.time_ms();
        }
        exporter.note_loss(id, header);
        let is_edit = header.kind() == Kind::Edit;
        if is_edit && !log.messages.contains_key(&header.target) {
            return Ok(());
        }
        if !E::IS_FOR_HOLD && header.erase_at_ms > 0 && !entry.is_erased() {
            exporter.skipped.add("message with a timer", "");
            return Ok(());
        }
        let message = match copy {
            Some(copy) => exporter.recalled_message(copy, header, entry)?,
            None if E::IS_FOR_HOLD => exporter.message(id, header, entry)?,
            None => exporter.shown_message(id, header, entry)?,
        };
        let Some(mut message) = message else {
            return Ok(());
        };
        if log.messages.len() >= GROUP_MESSAGES {
            bail!("the group has more than {GROUP_MESSAGES} messages");
        }
        if let Some(poll) = &mut message.poll {
            let all: ReactionsValue = services.content(id, RowKey::Reactions(header.seq))?;
            poll.closed = all.poll.is_some_and(|poll| poll.closed);
        }
        let latest_ms = message.time_ms.max(log.time_before(header.seq));
        log.messages
            .insert(header.seq, (key_of_entry(header), latest_ms));
        let message = Message {
            id: log.id(header.seq),
            edits: if is_edit {
                log.id(header.target)
            } else {
                String::new()
            },
            thread: match log.id(header.thread) {
                // The thread's first message is gone. A made-up id keeps its replies together.
                root if root.is_empty() && header.thread > 0 => format!("entry {}", header.thread),
                root => root,
            },
            reply_to: log.id(header.reply_to),
            responses: responses_to(&mut responses, header.seq)?,
            recalled: copy.is_some(),
            erase_at_ms: header.erase_at_ms,
            pinned: pins.contains(&header.seq),
            ..message
        };
        let responders = message.responses.iter().map(|response| &response.person);
        let people = responders.chain(&message.mentions).chain([&message.author]);
        log.people.extend(people.cloned());
        json::write_line(&mut spool, &message)
    })?;
    exporter
        .zip
        .add_spool(&format::messages_path(position), spool)?;
    Ok(log)
}

/// Returns the reactions and votes for the message `seq`. Consumes `rows` up to that message: they
/// are in the same order as the log.
fn responses_to(rows: &mut Peekable<Rows>, seq: u64) -> Result<Vec<Response>, Fault> {
    let mut responses = Vec::new();
    while let Some(row) =
        rows.next_if(|row| !matches!(row, Ok((RowKey::Reaction(of, _), _)) if *of > seq))
    {
        if let (RowKey::Reaction(of, user), row::Value::Reaction(value)) = row?
            && of == seq
        {
            responses.extend(response(user, value));
        }
    }
    Ok(responses)
}

fn members(services: &Services, id: GroupId, log: &Log) -> Result<Vec<Member>, Fault> {
    let mut members = Vec::new();
    for row in services.rows(id, RowKind::Member) {
        let (RowKey::Member(user), row::Value::Member(value)) = row? else {
            continue;
        };
        let authority = value.authority.unwrap_or_default();
        // The export of a legal hold lists the members that a deleted group had at its end.
        let status = match authority.left_by_deletion {
            true => MemberStatus::Member,
            false => authority.status(),
        };
        let role = match (status, authority.role()) {
            (MemberStatus::None | MemberStatus::Left, _) => continue,
            (MemberStatus::Banned, _) => Role::Banned,
            (_, proto::Role::Owner) => Role::Owner,
            (_, proto::Role::Admin) => Role::Admin,
            (_, proto::Role::Member) => Role::Member,
            (_, proto::Role::ReadOnly | proto::Role::None) => Role::ReadOnly,
        };
        members.push(Member {
            person: user.to_string(),
            nick: value.self_.unwrap_or_default().nick,
            role,
            muted_until_ms: authority.muted_until_ms,
            banned_until_ms: authority.banned_until_ms,
            hidden_until_ms: log.time_before(authority.visible_from),
        });
    }
    Ok(members)
}

async fn person(services: &Services, user: UserId) -> Result<Person, Fault> {
    let mut person = Person {
        id: user.to_string(),
        region: region_to_keep(services, user.region()),
        ..Person::default()
    };
    if let Some(row::Value::Person(value)) =
        services.read_row(user.self_group(), RowKey::Person).await?
    {
        (person.name, person.sub, person.disabled) = (value.name, value.sub, value.disabled);
        (person.kind, person.until_ms) = (value.kind, value.until_ms);
    }
    let credentials = services
        .read_row(user.self_group(), RowKey::Credentials)
        .await?;
    if let Some(row::Value::Credentials(account)) = credentials {
        (person.login, person.email) = (account.name, account.email);
        (person.issuer, person.sub) = (account.issuer, account.sub);
    }
    Ok(person)
}
