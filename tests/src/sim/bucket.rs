//! The bucket of the archive, which all nodes share, and the logs that its objects make up.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_cluster::read::part_object;
use folkmoot_ports::archive::{ArchiveBucket, PartName, PartSizes};
use folkmoot_storage::{Place, Read, log};
use folkmoot_wire::archive::Part;
use folkmoot_wire::proto::{SealedEntry, StalePartValue, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, entry};
use parking_lot::Mutex;
use tokio::time::sleep;

use super::diary::Diary;
use super::draw::Draw;
use super::sometimes::{Sometimes, State};

/// Even a group with a handful of messages gets parts.
pub const PART_SIZES: PartSizes = PartSizes {
    least: 2,
    most: 8,
    newest: 2,
};
/// During the faults, one of this many calls goes wrong. With more, leaders would mostly wait for
/// their next attempt.
const MISHAP_IN: usize = 12;

/// What happens to a call.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    Works,
    /// A put takes long enough for a recall.
    Slow,
    Fails,
    /// It fails after many seconds. A put has its effect.
    Hangs,
    /// A put is acknowledged without an effect.
    Lost,
    Altered,
    /// A get returns an earlier object of the same part.
    Older,
}

struct Object {
    name: Bytes,
    bytes: Bytes,
    is_altered: bool,
    was_read: bool,
}

struct Contents {
    /// The objects of each part, oldest first.
    parts: BTreeMap<(GroupId, u64), Vec<Object>>,
    /// For each group, the last entry of its latest slow put.
    slow_puts: BTreeMap<GroupId, u64>,
    has_faults: bool,
    draw: Draw,
}

/// It outlives all nodes, and no cut separates them from it.
pub struct Bucket {
    contents: Mutex<Contents>,
    sometimes: Sometimes,
    diary: Diary,
}

/// An entry as its object has it, and as readers may get it.
pub struct Archived {
    pub seq: u64,
    pub stored: SealedEntry,
    pub current: SealedEntry,
}

impl Bucket {
    /// Empty, and without faults.
    #[must_use]
    pub fn new(seed: u64, sometimes: Sometimes, diary: Diary) -> Self {
        let contents = Contents {
            parts: BTreeMap::new(),
            slow_puts: BTreeMap::new(),
            has_faults: false,
            draw: Draw::of(seed, "bucket"),
        };
        Self {
            contents: Mutex::new(contents),
            sometimes,
            diary,
        }
    }

    /// Begins or ends its faults.
    pub fn set_faults(&self, has_faults: bool) {
        self.contents.lock().has_faults = has_faults;
    }

    /// The last entry of a part whose slow put has begun since the previous call.
    pub fn take_slow_put(&self, group: &GroupId) -> Option<u64> {
        self.contents.lock().slow_puts.remove(group)
    }

    /// All objects of a group, also those that no row names.
    #[must_use]
    pub fn names(&self, group: GroupId) -> Vec<PartName> {
        let (contents, mut names) = (self.contents.lock(), Vec::new());
        for (&(_, last), objects) in contents.parts.range((group, 0)..=(group, u64::MAX)) {
            names.extend(objects.iter().map(|it| PartName {
                group,
                last,
                object: it.name.clone(),
            }));
        }
        names
    }

    /// The entries of a part.
    ///
    /// # Errors
    /// If its object is missing, or is not what the row says.
    pub fn entries(&self, group: GroupId, part: &Part) -> anyhow::Result<Vec<SealedEntry>> {
        let (contents, value) = (self.contents.lock(), &part.value);
        let objects = contents.parts.get(&(group, part.last));
        let object = objects.and_then(|all| all.iter().rfind(|it| it.name == value.object));
        let bytes = &object.context("the object is missing")?.bytes;
        let has_hash = blake3::hash(bytes).as_bytes()[..] == value.hash[..];
        ensure!(has_hash, "the object has another hash");
        let has_size = bytes.len() == value.size as usize;
        ensure!(has_size, "the object has another size");
        let slice = part_object::decode(bytes).context("the object is unreadable")?;
        let (mut seq, mut chain) = (part.after(), entry::chain_from(&slice.chain_before)?);
        for sealed in &slice.entries {
            seq += 1;
            let (header, next) = sealed.verify(&chain, seq)?;
            let in_row = part
                .position(seq)
                .map(|it| (it.hlc_ms(), it.count, it.at_all));
            let real = (header.hlc_ms(), header.count, header.at_all);
            ensure!(
                in_row == Some(real),
                "entry {seq} is at {real:?}, not at {in_row:?}"
            );
            chain = next;
        }
        let ends_right = seq == part.last && chain[..] == value.chain[..];
        ensure!(ends_right, "the object ends with another entry, at {seq}");
        Ok(slice.entries)
    }

    /// The archived entries of a group, according to the rows on a voter's disk.
    ///
    /// # Errors
    /// Unless the parts cover exactly the entries between the floor and the store.
    pub fn archived(&self, disk: &dyn Read, place: &Place) -> anyhow::Result<Vec<Archived>> {
        let (keyspace, group) = (place.keyspace(disk), place.group);
        let head = log::read_head(&keyspace, &group)?.unwrap_or_default();
        let (mut seq, mut all) = (head.floor_seq(), Vec::new());
        for (key, row) in log::read_rows_of(&keyspace, &group, RowKind::Part, &[], usize::MAX)? {
            let (RowKey::Part(last), Some(row::Value::Part(value))) = (key, row.value) else {
                bail!("the row {key:?} of {group} has no part");
            };
            let part = Part { last, value };
            ensure!(
                part.after() == seq,
                "part {last} of {group} does not begin after {seq}"
            );
            let stale = log::read_row(&keyspace, &group, &RowKey::StalePart(last))?;
            let stale = match stale.and_then(|row| row.value) {
                Some(row::Value::StalePart(stale)) => stale,
                _ => StalePartValue::default(),
            };
            let entries = self.entries(group, &part);
            for stored in entries.with_context(|| format!("part {last} of {group}"))? {
                seq += 1;
                let current = stale.current(seq, &stored);
                all.push(Archived {
                    seq,
                    stored,
                    current,
                });
            }
        }
        let end = head.seq_before_stored();
        ensure!(
            seq == end,
            "the parts of {group} end at {seq}, and its archive at {end}"
        );
        Ok(all)
    }

    /// Takes the time of a call, and lets it fail.
    async fn answer(&self, call: &str, name: &PartName, fate: Fate) -> Result<(), Fault> {
        let (group, last, object) = (name.group, name.last, &name.object);
        self.diary.note(format!(
            "{call} part {last} of {group}, {object:x}: {fate:?}"
        ));
        match fate {
            Fate::Works | Fate::Slow => {}
            Fate::Fails | Fate::Hangs => self.sometimes.saw(State::BucketFailed),
            Fate::Lost | Fate::Altered => self.sometimes.saw(State::ObjectDamaged),
            Fate::Older => self.sometimes.saw(State::OlderObject),
        }
        let delay = self.contents.lock().delay(fate);
        sleep(delay).await;
        match fate {
            Fate::Fails | Fate::Hangs => Err(Fault::new(Code::Unavailable, "the bucket fails")),
            _ => Ok(()),
        }
    }
}

impl Contents {
    fn fate(&mut self, mishaps: &[Fate]) -> Fate {
        match self.has_faults && self.draw.one_in(MISHAP_IN) {
            true => mishaps[self.draw.below(mishaps.len())],
            false => Fate::Works,
        }
    }

    fn delay(&mut self, fate: Fate) -> Duration {
        match fate {
            Fate::Slow => self.draw.between(1_000, 1_600),
            Fate::Hangs => self.draw.between(4_000, 15_000),
            _ => self.draw.between(2, 60),
        }
    }

    fn put(&mut self, name: &PartName, bytes: Bytes) -> Fate {
        let mut fate = self.fate(&[Fate::Fails, Fate::Hangs, Fate::Lost, Fate::Altered]);
        if fate == Fate::Works && self.has_faults && self.draw.one_in(4) {
            self.slow_puts.insert(name.group, name.last);
            fate = Fate::Slow;
        }
        let object = Object {
            name: name.object.clone(),
            bytes: match fate {
                Fate::Fails | Fate::Lost => return fate,
                Fate::Altered => altered(&mut self.draw, &bytes),
                _ => bytes,
            },
            is_altered: fate == Fate::Altered,
            was_read: false,
        };
        self.parts
            .entry((name.group, name.last))
            .or_default()
            .push(object);
        fate
    }

    /// `None`: there is no such object.
    fn get(&mut self, name: &PartName) -> Option<(Fate, Bytes)> {
        let fate = self.fate(&[Fate::Fails, Fate::Hangs, Fate::Altered]);
        let objects = self.parts.get_mut(&(name.group, name.last))?;
        let at = objects.iter().rposition(|it| it.name == name.object)?;
        let was_read = std::mem::replace(&mut objects[at].was_read, true);
        let bytes = objects[at].bytes.clone();
        // A second fault could undo the first one, and no leader could notice that.
        if objects[at].is_altered {
            return Some((Fate::Works, bytes));
        }
        // Few readers load a rewritten part, so this is frequent. The first get is that of the writer.
        let older = objects[..at]
            .iter()
            .find(|it| !it.is_altered && it.bytes != bytes);
        let older = older.filter(|_| self.has_faults && was_read && self.draw.one_in(2));
        Some(match (older, fate) {
            (Some(older), _) => (Fate::Older, older.bytes.clone()),
            (None, Fate::Altered) => (fate, altered(&mut self.draw, &bytes)),
            (None, _) => (fate, bytes),
        })
    }
}

/// Returns a copy of `bytes` with one flipped bit.
fn altered(draw: &mut Draw, bytes: &[u8]) -> Bytes {
    let mut bytes = bytes.to_vec();
    let at = draw.below(bytes.len());
    bytes[at] ^= 1 << draw.below(8);
    bytes.into()
}

#[async_trait]
impl ArchiveBucket for Bucket {
    async fn put(&self, name: &PartName, bytes: Bytes) -> Result<(), Fault> {
        let fate = self.contents.lock().put(name, bytes);
        self.answer("put", name, fate).await
    }

    async fn get(&self, name: &PartName, _: u32) -> Result<Bytes, Fault> {
        let found = self.contents.lock().get(name);
        let (fate, bytes) = found.unwrap_or((Fate::Fails, Bytes::new()));
        self.answer("get", name, fate).await.map(|()| bytes)
    }
}
