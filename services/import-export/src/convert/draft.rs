//! Collects people, groups and messages in any order, and writes them as a pack, the ZIP format
//! that nodes import.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufWriter, Write};
use std::os::unix::fs::FileExt;
use std::path::Path;

use anyhow::{Context, bail};
use folkmoot_wire::limits::packs::{ARCHIVE_MESSAGES, PACK_RECORDS};
use serde::Serialize;

use super::map;
use crate::archive::Archive;
use crate::format::{self, File, Group, Manifest, Member, Message, Person, Response, Role};
use crate::report::{Report, Skipped};
use crate::zip_output::ZipOutput;

/// The limits of the node that imports the pack.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    /// Maximum size of an attachment, in bytes.
    pub largest_file: u64,
    /// Retention deletes messages from before this time, in milliseconds since 1970.
    pub kept_since_ms: u64,
}

/// How an import treats guests. Without kinds of users, everybody can join every open group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Guests {
    /// Guests stay in their groups, and all groups are closed.
    Keep,
    /// Guests count as deleted people.
    Disable,
    /// Guests can join the public channels.
    Promote,
}

/// The numbers of people, groups and messages in an archive.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct Totals {
    pub people: usize,
    pub groups: usize,
    pub messages: u64,
    /// Number of messages that retention would delete at once.
    pub expired: u64,
    /// Number of people who are guests and not deleted.
    pub guests: usize,
    /// Public channels that become closed groups, because they were not open to all.
    pub closed: usize,
}

/// The position of a message in the spool, a temporary file. The fields are ordered so that lines
/// sort as in a pack.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Line {
    group: usize,
    time_ms: u64,
    offset: u64,
    length: usize,
}

/// The content of an archive, which becomes a pack.
pub struct Draft {
    /// The system within which the ids of people and groups are unique.
    pub source: String,
    /// The content of the archive that the pack leaves out, by reason.
    pub skipped: Skipped,
    /// The fields that no converter has used. Kept separate from `skipped`, so that they do not
    /// displace its reasons from the report.
    pub(super) unused: Skipped,
    /// Notes for the report, such as about what the pack hides although the source did not.
    pub(super) notes: Vec<String>,
    /// The folders and files that seem to have messages, and were not read.
    pub unread: BTreeSet<String>,
    /// Whether direct chats get back the messages that a retention period has deleted.
    pub bring_back: bool,
    /// Whether to take away the rights that an earlier import gave and the archive no longer gives.
    /// With `None`, the import fails if there are such rights.
    pub revoke: Option<bool>,
    limits: Limits,
    totals: Totals,
    archive: Archive,
    people: BTreeMap<String, Person>,
    pub(super) groups: Vec<(Group, Vec<Member>)>,
    /// The number of messages, by the position of their group.
    counts: Vec<u64>,
    /// The name that message texts show for a channel, by the channel's id.
    pub(super) channel_names: BTreeMap<String, String>,
    /// The names of Slack's integrations, by their ids.
    pub(super) bot_names: BTreeMap<String, String>,
    spool: BufWriter<std::fs::File>,
    spool_length: u64,
    lines: Vec<Line>,
    /// The paths of attachments in the archive. The pack has them below `files/`.
    files: BTreeSet<String>,
}

/// Adds an emoji to the reactions of `person` in `responses`.
pub(super) fn add_reaction(responses: &mut Vec<Response>, person: &str, emoji: &str) {
    match responses
        .iter_mut()
        .rev()
        .find(|response| response.person == person)
    {
        Some(response) => response.emoji.push(emoji.to_owned()),
        None => responses.push(Response {
            person: person.to_owned(),
            emoji: vec![emoji.to_owned()],
            choices: Vec::new(),
        }),
    }
}

/// Returns the emoji for a Slack or Mattermost emoji name. A custom emoji stays `:name:`.
pub(super) fn emoji(name: &str) -> String {
    folkmoot_api::slack_emoji(name).unwrap_or_else(|| format!(":{name}:"))
}

/// Makes an open group closed, and marks it as `partly_open`: in the source it was public, but not
/// for everybody.
pub(super) fn close(group: &mut Group) {
    group.partly_open |= std::mem::take(&mut group.open);
}

impl Draft {
    pub(super) fn new(limits: Limits) -> anyhow::Result<Self> {
        let spool = tempfile::tempfile().context("cannot create a temporary file: set TMPDIR")?;
        Ok(Self {
            source: String::new(),
            skipped: Skipped::default(),
            unused: Skipped::default(),
            notes: Vec::new(),
            unread: BTreeSet::new(),
            bring_back: false,
            revoke: None,
            limits,
            totals: Totals::default(),
            archive: Archive::default(),
            people: BTreeMap::new(),
            groups: Vec::new(),
            counts: Vec::new(),
            channel_names: BTreeMap::new(),
            bot_names: BTreeMap::new(),
            spool: BufWriter::new(spool),
            spool_length: 0,
            lines: Vec::new(),
            files: BTreeSet::new(),
        })
    }

    pub(super) fn person(&self, id: &str) -> Option<&Person> {
        self.people.get(id)
    }

    fn active_people(&self) -> impl Iterator<Item = &Person> {
        self.people.values().filter(|person| !person.disabled)
    }

    /// Whether `team` contains every active person, apart from guests.
    pub(super) fn is_everybody(&self, team: &BTreeSet<String>) -> bool {
        self.active_people()
            .all(|person| person.guest || team.contains(&person.id))
    }

    /// Applies the operator's decision about guests.
    pub fn decide(&mut self, guests: Guests) {
        match guests {
            Guests::Keep if self.totals().guests > 0 => {
                self.confine_guests();
                for person in self.people.values_mut().filter(|person| person.guest) {
                    person.kind = folkmoot_actions::kinds::GUEST.to_owned();
                }
            }
            Guests::Keep | Guests::Promote => {}
            Guests::Disable => {
                for person in self.people.values_mut() {
                    person.disabled |= person.guest;
                }
            }
        }
    }

    /// Closes all groups and makes guests at most plain members. In a group with a guest, members
    /// may no longer add others.
    fn confine_guests(&mut self) {
        for (group, members) in &mut self.groups {
            close(group);
            for member in members {
                let person = self.people.get(&member.person);
                if person.is_some_and(|person| person.guest && !person.disabled) {
                    member.role = member.role.max(Role::Member);
                    group.rules.members_add = false;
                }
            }
        }
    }

    /// Adds a person, or replaces the one with this id.
    pub(super) fn add_person(&mut self, person: Person) -> anyhow::Result<()> {
        if self.people.len() >= PACK_RECORDS {
            bail!("the archive has more than {PACK_RECORDS} people");
        }
        if person.id.is_empty() {
            self.skipped.add("person without an id", &person.name);
        } else {
            self.people.insert(person.id.clone(), person);
        }
        Ok(())
    }

    /// Adds somebody whom the list of people lacks: a deleted user, or a guest from elsewhere.
    pub(super) fn add_stranger(&mut self, id: &str, name: &str) -> anyhow::Result<()> {
        if let Some(known) = self.people.get_mut(id) {
            // Fill in the name if the person was first seen in a list of members or a reaction,
            // which have only the id.
            if known.outsider && known.name == id && !name.is_empty() {
                name.clone_into(&mut known.name);
            }
            return Ok(());
        }
        if id.is_empty() {
            return Ok(());
        }
        self.add_person(Person {
            id: id.to_owned(),
            name: if name.is_empty() { id } else { name }.to_owned(),
            disabled: true,
            outsider: true,
            ..Person::default()
        })
    }

    /// Adds a group with its members, and returns its position.
    pub(super) fn add_group(
        &mut self,
        group: Group,
        members: Vec<Member>,
    ) -> anyhow::Result<usize> {
        if self.groups.len() >= PACK_RECORDS {
            bail!("the archive has more than {PACK_RECORDS} groups");
        }
        self.groups.push((group, members));
        self.counts.push(0);
        Ok(self.groups.len() - 1)
    }

    /// Adds an attachment and its cover to the pack, and rewrites their paths from the archive's to
    /// the pack's. Leaves out files that are too large.
    pub(super) fn attach(&mut self, archive: &Archive, file: &mut File) {
        let largest = self.limits.largest_file;
        if archive.size(&file.path) > Some(largest) {
            file.url.clear();
            "file that is larger than `media_file_mb`".clone_into(&mut file.missing);
        }
        for path in [&mut file.path, &mut file.cover] {
            let in_archive = std::mem::take(path);
            archive.take(&in_archive);
            if archive
                .size(&in_archive)
                .is_some_and(|size| size <= largest)
            {
                *path = format!("files/{in_archive}");
                self.files.insert(in_archive);
            }
        }
    }

    pub(super) fn add_message(
        &mut self,
        archive: &Archive,
        group: usize,
        mut message: Message,
    ) -> anyhow::Result<()> {
        if self.lines.len() >= ARCHIVE_MESSAGES {
            bail!("the archive has more than {ARCHIVE_MESSAGES} messages: import it in parts");
        }
        if message.edits.is_empty() {
            self.totals.messages += 1;
            self.counts[group] += 1;
            self.totals.expired += u64::from(message.time_ms < self.limits.kept_since_ms);
        }
        for file in &mut message.files {
            self.attach(archive, file);
        }
        for response in &message.responses {
            self.add_stranger(&response.person, "")?;
        }
        self.add_stranger(&message.author, &message.name)?;
        let mut line = serde_json::to_vec(&message)?;
        line.push(b'\n');
        self.spool
            .write_all(&line)
            .context("cannot write a temporary file: set TMPDIR")?;
        self.lines.push(Line {
            group,
            time_ms: message.time_ms,
            offset: self.spool_length,
            length: line.len(),
        });
        self.spool_length += line.len() as u64;
        Ok(())
    }

    /// Adds a message of which the archive has only the last version. If `edited_ms` is not 0, also
    /// adds an edit at that time.
    pub(super) fn add_edited(
        &mut self,
        archive: &Archive,
        group: usize,
        message: Message,
        edited_ms: u64,
    ) -> anyhow::Result<()> {
        let edit = (edited_ms > 0).then(|| Message {
            id: format!("{} edited {edited_ms}", message.id),
            time_ms: edited_ms.max(message.time_ms),
            edits: message.id.clone(),
            thread: String::new(),
            reply_to: String::new(),
            responses: Vec::new(),
            pinned: false,
            ..message.clone()
        });
        self.add_message(archive, group, message)?;
        edit.map_or(Ok(()), |edit| self.add_message(archive, group, edit))
    }

    /// Tells groups of one name apart, such as the `general` of two workspaces: `general (2)`.
    pub(super) fn number_equal_names(&mut self) {
        let mut numbers: BTreeMap<String, BTreeMap<String, usize>> = BTreeMap::new();
        for (group, _) in &mut self.groups {
            if group.direct || group.name.is_empty() {
                continue;
            }
            let of_name = numbers.entry(group.name.to_lowercase()).or_default();
            let next = of_name.len() + 1;
            // A room that was exported in parts has its id several times.
            let number = *of_name.entry(group.id.clone()).or_insert(next);
            if number > 1 {
                group.name = format!("{} ({number})", group.name);
            }
        }
    }

    /// Finishes reading: sorts the messages, and ensures that each group's creation time is before
    /// its first message, which would otherwise arrive late.
    pub(super) fn complete(&mut self, archive: Archive) {
        self.archive = archive;
        self.lines.sort_unstable();
        for lines in self.lines.chunk_by(|a, b| a.group == b.group) {
            let (group, first_ms) = (&mut self.groups[lines[0].group].0, lines[0].time_ms);
            if !(1..first_ms).contains(&group.created_ms) {
                group.created_ms = first_ms.saturating_sub(1);
            }
        }
        let earliest_ms = self.lines.iter().map(|line| line.time_ms).min();
        for (group, _) in &mut self.groups {
            if group.created_ms == 0 {
                group.created_ms = earliest_ms.unwrap_or(0);
            }
        }
    }

    #[must_use]
    pub fn totals(&self) -> Totals {
        Totals {
            people: self.people.len(),
            groups: self.groups.len(),
            guests: self.active_people().filter(|person| person.guest).count(),
            closed: self
                .groups
                .iter()
                .filter(|(group, _)| group.partly_open)
                .count(),
            ..self.totals
        }
    }

    /// Adds to a node's import report what only the archive shows. A trial run gets no messages, so
    /// the node cannot count the messages of the groups that it leaves out.
    pub fn add_to(&self, report: &mut Report) {
        report.skipped.merge(&self.skipped);
        report.notes.extend_from_slice(&self.notes);
        for position in &report.left_out {
            if let Some((group, _)) = self.groups.get(*position) {
                let reason = "message of a group or direct chat that is left out";
                report
                    .skipped
                    .add_many(reason, self.counts[*position], &group.id);
            }
        }
        report.skipped.merge(&self.unused);
    }

    /// Reads the `--map` file, which maps people of the archive to users of the cluster. Returns
    /// the names in the file that match nobody.
    ///
    /// # Errors
    /// When the file is unreadable, or has a line that is invalid or fits several people.
    pub fn map(&mut self, path: &Path) -> anyhow::Result<Vec<String>> {
        let read = || map::parse(&std::fs::read(path)?);
        let targets = read().with_context(|| format!("--map {}", path.display()))?;
        let mut unused: BTreeSet<&String> = targets.keys().collect();
        for person in self.people.values_mut() {
            let names = [&person.id, &person.email, &person.login].map(|name| name.to_lowercase());
            if let Some((name, target)) = names.iter().find_map(|name| targets.get_key_value(name))
            {
                person.target.clone_from(target);
                if !unused.remove(name) {
                    bail!(
                        "--map: several people of the archive are {name}, and would read each other's messages: name each by their id, such as {}",
                        person.id
                    );
                }
            }
        }
        Ok(unused.into_iter().cloned().collect())
    }

    /// Writes a pack for a trial: the people and their groups, without messages.
    ///
    /// # Errors
    /// When the output fails.
    pub fn write_people(&self, output: &mut dyn Write) -> anyhow::Result<()> {
        self.finish(ZipOutput::new(output))
    }

    /// Writes the pack.
    ///
    /// # Errors
    /// When an attachment in the archive is damaged, or the output fails.
    pub fn write(&mut self, output: &mut dyn Write) -> anyhow::Result<()> {
        self.spool.flush()?;
        let mut zip = ZipOutput::new(output);
        let (mut rest, mut line) = (&self.lines[..], Vec::new());
        for position in 0..self.groups.len() {
            let lines;
            (lines, rest) = rest.split_at(rest.partition_point(|line| line.group == position));
            let size = lines.iter().map(|line| line.length as u64).sum();
            let file = zip.begin(&format::messages_path(position), size)?;
            for place in lines {
                line.resize(place.length, 0);
                self.spool
                    .get_ref()
                    .read_exact_at(&mut line, place.offset)?;
                file.write_all(&line)?;
            }
        }
        for path in &self.files {
            let file = zip.begin(
                &format!("files/{path}"),
                self.archive.size(path).unwrap_or(0),
            )?;
            self.archive
                .read(path, |content| Ok(io::copy(content, file)?))?;
        }
        self.finish(zip)
    }

    fn finish(&self, mut zip: ZipOutput) -> anyhow::Result<()> {
        for (position, (_, members)) in self.groups.iter().enumerate() {
            zip.add_lines(&format::members_path(position), members)?;
        }
        zip.add_lines(format::PEOPLE, self.people.values())?;
        zip.add_lines(format::GROUPS, self.groups.iter().map(|(group, _)| group))?;
        let manifest = Manifest {
            latest_ms: self
                .lines
                .iter()
                .map(|line| line.time_ms)
                .max()
                .unwrap_or(0),
            bring_back: self.bring_back,
            revoke: self.revoke,
            ..Manifest::new(self.source.clone(), Skipped::default())
        };
        zip.add_lines(format::MANIFEST, [manifest])?;
        zip.finish()
    }
}
