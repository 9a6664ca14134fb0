//! What the log of a group already has, and how an import adds to it.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::bail;
use bytes::Bytes;
use folkmoot_actions::all_messages;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::entry::SALT_LEN;
use folkmoot_wire::limits::packs::GROUP_MESSAGES;
use folkmoot_wire::proto::{
    AddHistory, Append, Attachment, Content, EntryHeader, ForApplication, Kind, PastEntry,
    ProfileBody, SealedEntry, SettingsChange, command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId, MessageId, UserId};
use prost::Message as _;

use super::content::ContentFingerprint;
use crate::format::key_of;
use crate::services::{Lost, Services, key_of_entry, patiently, wait};

/// Maximum number of attempts to add to the log. An attempt fails if members have written since the
/// log was read.
const ATTEMPTS: usize = 100;

/// An entry to be imported. It refers to other entries by their keys, because their seqs are not
/// certain before the commit.
#[derive(Default)]
pub(super) struct NewEntry {
    pub(super) key: u64,
    /// When the entry was written in the source, in milliseconds since 1970.
    pub(super) said_ms: u64,
    pub(super) append: Append,
    pub(super) thread: Option<u64>,
    pub(super) reply_to: Option<u64>,
    pub(super) target: Option<u64>,
    pub(super) is_poll_closed: bool,
}

/// What the import remembers about an entry that is in the log.
#[derive(Clone, Copy)]
struct IndexedEntry {
    seq: u64,
    time_ms: u64,
    /// The last 8 bytes of the sender's id.
    sender: u64,
    /// The fingerprint of the content. Set only for entries of earlier imports.
    fingerprint: ContentFingerprint,
}

/// The last 8 bytes as a number, or 0 if there are fewer.
fn last_8_bytes(sender: &[u8]) -> u64 {
    sender
        .last_chunk()
        .map_or(0, |end| u64::from_be_bytes(*end))
}

/// An index of a group's log. It finds each entry by its key, a hash of the entry's id in the
/// source, so that no entry is imported twice.
pub(super) struct Log<'a> {
    services: &'a Services,
    pub(super) group: GroupId,
    /// The seq of the newest entry that has been read.
    pub(super) last: u64,
    pub(super) latest_ms: u64,
    /// The time of the newest message of earlier imports.
    pub(super) imported_ms: u64,
    /// Retention has deleted the entries up to this time.
    pub(super) cut_ms: u64,
    by_key: BTreeMap<u64, IndexedEntry>,
    /// For each thread whose first message is missing, the key of its first reply, which takes that
    /// message's place.
    pub(super) substitute_roots: BTreeMap<u64, u64>,
    recalled: BTreeSet<u64>,
    /// Messages that were edited or recalled: their seq, and the key of the newest such entry.
    changed: BTreeMap<u64, u64>,
    /// Users who left the group or were removed, and whose row may be gone.
    pub(super) departed: BTreeSet<UserId>,
    /// The seqs at which users have joined or were added. An import adds members without an entry.
    pub(super) joined: BTreeMap<UserId, u64>,
    /// Whether the owner has opened the group after its import.
    pub(super) is_opened_here: bool,
}

pub(super) fn by_import(kind: Kind, body: &impl prost::Message) -> Append {
    Append {
        sender_name: "Import".to_owned(),
        ..Append::with_body(kind as i32, body)
    }
}

pub(super) fn settings(change: SettingsChange) -> Append {
    let body = ProfileBody {
        settings: Some(change),
        ..ProfileBody::default()
    };
    by_import(Kind::Profile, &body)
}

fn key_of_change(name: &str) -> u64 {
    key_of(&format!("change {name}"))
}

impl<'a> Log<'a> {
    pub(super) fn read(services: &'a Services, group: GroupId) -> anyhow::Result<Self> {
        let mut log = Self {
            services,
            group,
            last: 0,
            latest_ms: 0,
            imported_ms: 0,
            cut_ms: 0,
            by_key: BTreeMap::new(),
            substitute_roots: BTreeMap::new(),
            recalled: BTreeSet::new(),
            changed: BTreeMap::new(),
            departed: BTreeSet::new(),
            joined: BTreeMap::new(),
            is_opened_here: false,
        };
        log.catch_up()?;
        Ok(log)
    }

    fn catch_up(&mut self) -> anyhow::Result<()> {
        let services = self.services;
        self.last = services.each_entry(self.group, self.last, Lost::Fails, |header, entry| {
            self.note(header, entry)
        })?;
        Ok(())
    }

    fn note(&mut self, header: &EntryHeader, entry: &SealedEntry) -> anyhow::Result<()> {
        let (seq, key) = (header.seq, key_of_entry(header));
        if seq > self.last + 1 {
            self.cut_ms = Hlc::from_u64(header.hlc).millis();
        }
        self.remember(key, seq, header.time_ms(), &header.sender)?;
        let message = match header.kind() {
            Kind::Edit | Kind::Recall => header.target,
            _ => seq,
        };
        if message != seq {
            self.changed.insert(message, key);
        }
        if header.said_ms > 0
            && let Some(known) = self.by_key.get_mut(&key)
        {
            known.fingerprint = ContentFingerprint::of_body(&entry.body);
        }
        if header.said_ms > 0 && header.device != 0 {
            self.substitute_roots.insert(header.device, key);
        }
        match header.kind() {
            Kind::Recall => _ = self.recalled.insert(message),
            Kind::Message => self.imported_ms = self.imported_ms.max(header.said_ms),
            Kind::Join => {
                let user =
                    UserId::from_slice(&header.subject).or(UserId::from_slice(&header.sender));
                self.joined.extend(user.ok().map(|user| (user, seq)));
            }
            Kind::Profile => {
                let body = ProfileBody::decode(entry.body.clone()).unwrap_or_default();
                let open = body.settings.and_then(|change| change.open);
                self.is_opened_here = open.unwrap_or(self.is_opened_here);
            }
            _ => {}
        }
        self.departed
            .extend(folkmoot_ports::removed_user(header).map(|(user, _)| user));
        Ok(())
    }

    fn remember(&mut self, key: u64, seq: u64, time_ms: u64, sender: &[u8]) -> anyhow::Result<()> {
        if self.by_key.len() >= GROUP_MESSAGES {
            bail!("the group has more than {GROUP_MESSAGES} messages");
        }
        let sender = last_8_bytes(sender);
        self.by_key.insert(
            key,
            IndexedEntry {
                seq,
                time_ms,
                sender,
                fingerprint: ContentFingerprint::default(),
            },
        );
        (self.last, self.latest_ms) = (seq, self.latest_ms.max(time_ms));
        Ok(())
    }

    pub(super) fn seq(&self, key: u64) -> Option<u64> {
        self.by_key.get(&key).map(|known| known.seq)
    }

    /// Whether a user has left the group, or was removed.
    pub(super) fn has_left(&self, user: UserId) -> Result<bool, Fault> {
        if self.departed.contains(&user) {
            return Ok(true);
        }
        // Retention may have deleted the entry that recorded the departure.
        let departure = RowKey::Departure(self.group);
        Ok(self.cut_ms > 0 && self.services.row(user.self_group(), departure)?.is_some())
    }

    /// The seq of the entry that [`Self::change`] has made under `name`, if the log has it.
    pub(super) fn seq_of_change(&self, name: &str) -> Option<u64> {
        self.seq(key_of_change(name))
    }

    /// Whether the log has the message with this `key`, `sender` wrote it, and nobody has recalled
    /// it.
    pub(super) fn may_edit(&self, key: u64, sender: &[u8]) -> bool {
        let known = self.by_key.get(&key);
        known.is_some_and(|known| {
            known.sender == last_8_bytes(sender) && !self.recalled.contains(&known.seq)
        })
    }

    /// Whether `version` is the newest version of `message`. Both are keys of entries.
    pub(super) fn is_newest(&self, message: u64, version: u64) -> bool {
        self.seq(message)
            .is_some_and(|seq| *self.changed.get(&seq).unwrap_or(&message) == version)
    }

    pub(super) fn fingerprint(&self, key: u64) -> Option<ContentFingerprint> {
        self.by_key.get(&key).map(|known| known.fingerprint)
    }

    /// Returns the current attachments of a message, or `None` if it was recalled or has expired.
    pub(super) fn files(&self, key: u64) -> Result<Option<Vec<Attachment>>, Fault> {
        let Some(seq) = self.seq(key) else {
            return Ok(None);
        };
        let port = &*self.services.cluster_port;
        let found = wait(patiently(|| all_messages(port, self.group, vec![seq])))?;
        let Some(message) = found.entries.first().filter(|entry| !entry.is_erased()) else {
            return Ok(None);
        };
        // An edit without attachments keeps the earlier ones.
        let versions = found.changes.iter().chain([message]);
        let mut contents = versions.filter_map(|entry| Content::decode(entry.body.clone()).ok());
        let newest = contents.find(|content| !content.attachments.is_empty());
        Ok(Some(newest.unwrap_or_default().attachments))
    }

    /// Maps each of these times to the first seq that follows all entries written up to that time.
    pub(super) fn first_seqs_after(&self, times_ms: BTreeSet<u64>) -> BTreeMap<u64, u64> {
        let mut firsts: BTreeMap<u64, u64> = times_ms.into_iter().map(|ms| (ms, 1)).collect();
        for known in self.by_key.values() {
            if let Some((_, first)) = firsts.range_mut(known.time_ms..).next() {
                *first = (*first).max(known.seq + 1);
            }
        }
        let mut highest = 1;
        for first in firsts.values_mut() {
            highest = highest.max(*first);
            *first = highest;
        }
        firsts
    }

    /// Appends those of the `entries` that are not in the log yet.
    pub(super) fn append(&mut self, entries: &[NewEntry]) -> anyhow::Result<()> {
        for entry in self.commit(entries)? {
            self.remember(
                entry.key,
                self.last + 1,
                entry.said_ms,
                &entry.append.sender,
            )?;
        }
        Ok(())
    }

    /// Creates the group or changes a setting, unless an earlier import has made the change `name`.
    pub(super) fn change(
        &mut self,
        name: &str,
        said_ms: u64,
        append: Append,
    ) -> anyhow::Result<()> {
        let entry = NewEntry {
            key: key_of_change(name),
            said_ms,
            append,
            ..NewEntry::default()
        };
        // Setting a value that is already set creates no entry, so read the log to learn the
        // outcome.
        match self.commit(&[entry])?.is_empty() {
            true => Ok(()),
            false => self.catch_up(),
        }
    }

    /// Commits the `entries` that the log lacks, and returns them. They directly follow
    /// `self.last`.
    fn commit<'e>(&mut self, entries: &'e [NewEntry]) -> anyhow::Result<Vec<&'e NewEntry>> {
        for _ in 0..ATTEMPTS {
            let lacking = entries.iter().filter(|entry| self.seq(entry.key).is_none());
            let lacking: Vec<&NewEntry> = lacking.collect();
            if lacking.is_empty() {
                return Ok(lacking);
            }
            let history = AddHistory {
                after: self.last,
                entries: self.assign_seqs(&lacking)?,
                ..AddHistory::default()
            };
            match self.propose(history) {
                Err(fault) if fault.code == Code::Conflict => self.catch_up()?,
                outcome => return Ok(outcome.map(|()| lacking)?),
            }
        }
        bail!("members write into the group without a pause")
    }

    /// Prepares `entries` to follow `self.last`: gives them ids, and turns the keys by which they
    /// refer to other entries into seqs.
    fn assign_seqs(&self, entries: &[&NewEntry]) -> Result<Vec<PastEntry>, Fault> {
        let port = &self.services.cluster_port;
        let keys = entries.iter().map(|entry| entry.key);
        let new: BTreeMap<u64, u64> = keys.zip(self.last + 1..).collect();
        let seq = |key: Option<u64>| key.and_then(|key| self.seq(key).or(new.get(&key).copied()));
        let (hlc, node) = (port.stamp()?, port.node());
        let place = |entry: &&NewEntry| {
            let mut salt = [0; SALT_LEN];
            port.random(&mut salt);
            let append = Append {
                id: MessageId { hlc, node }.to_bytes(),
                client_msg_id: ClientMsgId::new(Hlc::from_parts(entry.said_ms, 0), entry.key)
                    .to_bytes(),
                salt: Bytes::copy_from_slice(&salt),
                thread: seq(entry.thread).unwrap_or(0),
                reply_to: seq(entry.reply_to).unwrap_or(0),
                target: seq(entry.target).unwrap_or(0),
                ..entry.append.clone()
            };
            PastEntry {
                append: Some(append),
                // An entry with the time 0 would not count as imported, and none may be dated in
                // the future.
                said_ms: entry.said_ms.min(hlc.millis()).max(1),
                poll_closed: entry.is_poll_closed,
            }
        };
        Ok(entries.iter().map(place).collect())
    }

    /// Applies a moderation action to a member, with the current time and the rights of an owner.
    pub(super) fn moderate(&mut self, user: UserId, append: Append) -> anyhow::Result<()> {
        let port = &self.services.cluster_port;
        let (hlc, node) = (port.stamp()?, port.node());
        let mut salt = [0; SALT_LEN];
        port.random(&mut salt);
        let op = command::Op::ForApplication(ForApplication {
            append: Some(Append {
                id: MessageId { hlc, node }.to_bytes(),
                client_msg_id: ClientMsgId::new(hlc, last_8_bytes(&salt)).to_bytes(),
                salt: Bytes::copy_from_slice(&salt),
                subject: user.to_bytes(),
                ..append
            }),
            ..ForApplication::default()
        });
        self.services.propose(self.group, &op)?;
        self.catch_up()
    }

    pub(super) fn propose(&self, history: AddHistory) -> Result<(), Fault> {
        let op = command::Op::AddHistory(history);
        self.services.propose(self.group, &op)
    }
}
