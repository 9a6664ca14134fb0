//! The list of the files that this node should have in its folder, and what it knows about their
//! other replicas.
//!
//! The ids are also in a journal outside that folder, so the node notices missing files after a
//! restart. The journal is not synced: a scan of the folder adds what it lacks.

use std::collections::{BTreeSet, HashMap};
use std::fs::OpenOptions;
use std::io::{self, Write};
use std::path::PathBuf;

use folkmoot_ports::media::RESTORE_MARK;
use folkmoot_wire::proto::StoredObject;
use folkmoot_wire::{GroupId, NodeId, ObjectId, UserId};
use parking_lot::Mutex;
use tokio::time::Instant;

/// The state of this node's replica.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Condition {
    /// The replica is stored. This includes a withdrawn file, as long as a report may need it.
    #[default]
    Stored,
    /// The file only waits for its deletion, and gets no further replicas.
    Unneeded,
    /// The replica is missing or damaged, but another node may have the file.
    Broken,
    /// No node has had the file since this time, in milliseconds since 1970.
    Lost(u64),
}

/// The group and the uploader of a file. They suffice to ask the log whether a lost file is still
/// needed.
pub(crate) type Origin = (GroupId, UserId);

pub(crate) fn origin_of(record: &StoredObject) -> Option<Origin> {
    let group = GroupId::from_slice(&record.group).ok();
    group.zip(UserId::from_slice(&record.user).ok())
}

/// What the inventory knows about one file.
#[derive(Debug, Clone, Default)]
pub(crate) struct Entry {
    /// The file's group and uploader. `None` until this node has seen the file's record.
    pub(crate) origin: Option<Origin>,
    /// The file's group. `None` until the first comparison with other nodes.
    pub(crate) group: Option<GroupId>,
    pub(crate) condition: Condition,
    /// The other nodes that are known to have the file.
    pub(crate) holders: BTreeSet<NodeId>,
    /// Whether `holders` is up to date. If false, the next repair asks the other nodes again.
    pub(crate) is_compared: bool,
    /// The earliest time for the next attempt to repair the file.
    pub(crate) retry_at: Option<Instant>,
}

impl Entry {
    /// The file's group, also before the first comparison.
    pub(crate) fn known_group(&self) -> Option<GroupId> {
        self.group.or(self.origin.map(|(group, _)| group))
    }

    pub(crate) fn is_broken(&self) -> bool {
        matches!(self.condition, Condition::Broken | Condition::Lost(_))
    }

    pub(crate) fn is_lost(&self) -> bool {
        matches!(self.condition, Condition::Lost(_))
    }

    /// Formats the entry as a line of the journal. A file's last line overrides its earlier ones.
    fn line(&self, file: &ObjectId) -> String {
        let condition = match self.condition {
            Condition::Lost(since_ms) => since_ms.to_string(),
            Condition::Unneeded => "unneeded".to_owned(),
            Condition::Stored | Condition::Broken => "stored".to_owned(),
        };
        match self.origin {
            Some((group, user)) => format!("{file} {condition} {group} {user}\n"),
            None => format!("{file} {condition}\n"),
        }
    }

    /// Parses the part of a journal line that follows the file's id. `None` if the file is deleted.
    fn parse(text: &str) -> Option<Self> {
        let mut words = text.split(' ');
        let condition = match words.next()? {
            "stored" => Condition::Stored,
            "unneeded" => Condition::Unneeded,
            since_ms => Condition::Lost(since_ms.parse().ok()?),
        };
        let group = words.next().and_then(|word| word.parse::<GroupId>().ok());
        let user = words.next().and_then(|word| word.parse::<UserId>().ok());
        Some(Self {
            origin: group.zip(user),
            condition,
            ..Self::default()
        })
    }
}

/// The files that this node should have, in memory and in a journal on disk.
pub(crate) struct Inventory {
    journal: PathBuf,
    /// The state of each file. The hash order differs between nodes, so two of them seldom copy the
    /// same file at the same time.
    entries: Mutex<HashMap<ObjectId, Entry>>,
}

impl Inventory {
    pub(crate) fn open(journal: PathBuf) -> io::Result<Self> {
        let lines = match std::fs::read(&journal) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            lines => lines?,
        };
        let mut entries = HashMap::<ObjectId, Entry>::new();
        for line in String::from_utf8_lossy(&lines).lines() {
            // A crash or a full disk can cut a line off.
            let (file, state) = line.split_once(' ').unwrap_or_default();
            let Ok(file) = file.parse() else { continue };
            match Entry::parse(state) {
                Some(entry) => entries.insert(file, entry),
                None => entries.remove(&file),
            };
        }
        let entries = Mutex::new(entries);
        Ok(Self { journal, entries })
    }

    fn append(&self, line: &str) {
        let journal = OpenOptions::new()
            .create(true)
            .append(true)
            .open(&self.journal);
        if let Err(error) = journal.and_then(|mut journal| journal.write_all(line.as_bytes())) {
            tracing::debug!(%error, "cannot add to the list of files: the next scan rewrites it");
        }
    }

    /// Adds a file, unless the list has it.
    pub(crate) fn add(&self, file: ObjectId, origin: Option<Origin>) {
        let mut entries = self.entries.lock();
        entries.entry(file).or_insert_with(|| {
            let entry = Entry {
                origin,
                ..Entry::default()
            };
            self.append(&entry.line(&file));
            entry
        });
    }

    pub(crate) fn remove(&self, file: &ObjectId) {
        let mut entries = self.entries.lock();
        if entries.remove(file).is_some() {
            self.append(&format!("{file} deleted\n"));
        }
    }

    /// Adds the files that a scan has found, and rewrites the journal without its outdated lines.
    pub(crate) fn add_all(&self, files: Vec<ObjectId>) -> io::Result<()> {
        let mut entries = self.entries.lock();
        for file in files {
            entries.entry(file).or_default();
        }
        if entries.is_empty() && !self.journal.exists() {
            return Ok(());
        }
        let lines: String = entries
            .iter()
            .map(|(file, entry)| entry.line(file))
            .collect();
        let new = self.journal.with_extension("new");
        std::fs::write(&new, lines)?;
        std::fs::rename(new, &self.journal)
    }

    /// Whether a restore has brought files back since the last call.
    pub(crate) fn take_restore_mark(&self) -> bool {
        std::fs::remove_file(self.journal.with_file_name(RESTORE_MARK)).is_ok()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entries.lock().is_empty()
    }

    pub(crate) fn get(&self, file: &ObjectId) -> Option<Entry> {
        self.entries.lock().get(file).cloned()
    }

    /// Changes the entry of a file, if there is one.
    pub(crate) fn update(&self, file: &ObjectId, change: impl FnOnce(&mut Entry)) {
        let mut entries = self.entries.lock();
        let Some(entry) = entries.get_mut(file) else {
            return;
        };
        let before = (entry.condition, entry.origin);
        change(entry);
        if before != (entry.condition, entry.origin) {
            self.append(&entry.line(file));
        }
    }

    /// Notes that this node's replica is missing or damaged. An unneeded file needs no repair.
    pub(crate) fn mark_broken(&self, file: &ObjectId) {
        self.update(file, |entry| {
            if entry.condition == Condition::Stored {
                tracing::warn!(%file, "the replica of a file is missing or damaged: looking for another one");
                (entry.condition, entry.retry_at) = (Condition::Broken, None);
            }
        });
    }

    /// Notes that a broken replica is intact again. The next repair offers it to the other nodes.
    pub(crate) fn mark_intact(&self, file: &ObjectId) {
        self.update(file, |entry| {
            (entry.condition, entry.is_compared, entry.retry_at) = (Condition::Stored, false, None);
        });
    }

    /// Makes the next repair compare the files that match `is_outdated` with the other nodes. Also
    /// clears the retry delay of all files.
    pub(crate) fn mark_uncompared(&self, is_outdated: impl Fn(&Entry) -> bool) {
        for entry in self.entries.lock().values_mut() {
            entry.is_compared = entry.is_compared && !is_outdated(entry);
            entry.retry_at = None;
        }
    }

    /// Calls `pick` for each file, and collects what it returns. `pick` runs under the lock, so it
    /// must not use the inventory.
    pub(crate) fn select<T>(&self, mut pick: impl FnMut(ObjectId, &Entry) -> Option<T>) -> Vec<T> {
        let entries = self.entries.lock();
        entries
            .iter()
            .filter_map(|(file, entry)| pick(*file, entry))
            .collect()
    }
}
