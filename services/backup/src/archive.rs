//! The copies of the archive's objects. An object never changes, so it is copied once.
//!
//! | name | content |
//! |---|---|
//! | `archived/GROUP_LAST_OBJECT_saved_TIME` | the object |
//! | `archived/GROUP_LAST_OBJECT_unused_TIME` | nothing: no row has named it since then |
//! | `archived/marker_NUMBER` | nothing: the marker by which nodes know the bucket |

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_ports::archive::PartName;
use folkmoot_storage::value::decode_value;
use folkmoot_storage::{Read, Table, keys};
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{Row, row};
use folkmoot_wire::row::RowKey;

use crate::calendar::monday_of;
use crate::cleanup::KEPT_MS;
use crate::named_files::each;
use crate::names::{ARCHIVED, label_of};
use crate::repository::{Damaged, Reader, Repository};

/// What an operator can do about objects that the bucket lacks.
pub const WAYS_BACK: &str = "Check `s3_bucket`, or bring them back with `folkmoot restore URL --key FILE --config FILE --archive`. To give them up for ever, run `folkmoot archive check --accept-loss`";

/// An object of the archive, as the row of its part describes it.
#[derive(Debug, Clone)]
pub struct NamedPart {
    pub name: PartName,
    /// Number of log entries in the object.
    pub entries: u64,
    hash: Bytes,
}

impl NamedPart {
    /// Reads the object that a row names. Returns `None` if this is not the row of a part.
    #[must_use]
    pub fn of(group: GroupId, key: &RowKey, row: Row) -> Option<Self> {
        let (RowKey::Part(last), Some(row::Value::Part(value))) = (key, row.value) else {
            return None;
        };
        Some(Self {
            name: PartName {
                group,
                last: *last,
                // Copy the bytes, so that a long list does not keep the whole rows in memory.
                object: Bytes::copy_from_slice(&value.object),
            },
            entries: value.steps.len() as u64,
            hash: Bytes::copy_from_slice(&value.hash),
        })
    }

    /// Lists all objects that the rows in a store name.
    ///
    /// # Errors
    /// When the store fails.
    pub fn all_in(store: &dyn Read) -> anyhow::Result<Vec<Self>> {
        let mut named = Vec::new();
        each(store, Table::Rows, |key, value| {
            if let Ok((group, key @ RowKey::Part(_))) = keys::rows::parse(key) {
                named.extend(Self::of(group, &key, decode_value(value)?));
            }
            Ok(())
        })?;
        Ok(named)
    }

    /// Whether these are the bytes of the object.
    #[must_use]
    pub fn has_bytes(&self, bytes: &[u8]) -> bool {
        blake3::hash(bytes).as_bytes()[..] == self.hash[..]
    }
}

/// Counts objects of the archive that are missing from a bucket or a backup, and keeps a few
/// examples.
#[derive(Debug, Clone, Default)]
pub struct Missing {
    pub objects: u64,
    pub entries: u64,
    examples: Vec<String>,
}

impl Missing {
    const EXAMPLES: usize = 5;

    pub fn add(&mut self, part: &NamedPart) {
        self.objects += 1;
        self.entries += part.entries;
        if self.examples.len() < Self::EXAMPLES {
            let (group, last) = (part.name.group, part.name.last);
            let first = (last + 1).saturating_sub(part.entries);
            let example = format!("{first} to {last} of group {group}");
            self.examples.push(example);
        }
    }
}

impl std::fmt::Display for Missing {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let (objects, entries, examples) = (self.objects, self.entries, self.examples.join(", "));
        write!(
            f,
            "objects of the archive ({objects}) with {entries} messages and other entries, such as {examples}"
        )
    }
}

/// The copies of one archived object in the backup, and its "unused" marks. There can be several,
/// because two leaders may each have written one.
#[derive(Default)]
pub struct PartCopy {
    saved: Vec<String>,
    /// The marks that say that the object is unused, each as its time and its name.
    unused: Vec<(u64, String)>,
}

impl PartCopy {
    #[must_use]
    pub fn is_saved(&self) -> bool {
        !self.saved.is_empty()
    }

    /// The time since which no row refers to the object, in milliseconds since 1970. `None` if the
    /// object is not marked as unused.
    #[must_use]
    pub fn unused_since_ms(&self) -> Option<u64> {
        self.unused.iter().map(|(ms, _)| *ms).min()
    }

    /// Whether the copy may be erased. It expires with the last week of the backup that can need
    /// it, so its texts stay no longer than others.
    #[must_use]
    pub fn is_due(&self, now_ms: u64) -> bool {
        let since_ms = self.unused_since_ms();
        since_ms.is_some_and(|ms| monday_of(ms) + KEPT_MS <= now_ms)
    }

    /// Removes the "unused" marks, as when a restored cluster uses the object again.
    ///
    /// # Errors
    /// When the repository fails.
    pub async fn keep(&self, repository: &Repository) -> anyhow::Result<()> {
        for (_, mark) in &self.unused {
            repository.storage.delete(mark).await?;
        }
        Ok(())
    }

    /// Deletes the copy, and then its marks.
    ///
    /// # Errors
    /// When the repository fails. A repetition continues.
    pub async fn erase(&self, repository: &Repository) -> anyhow::Result<()> {
        for name in &self.saved {
            repository.storage.delete(name).await?;
        }
        self.keep(repository).await
    }
}

/// A listing of the archived objects and bucket markers in a backup.
#[derive(Default)]
pub struct Copies {
    pub parts: BTreeMap<PartName, PartCopy>,
    /// The markers of the archive's bucket. There are several if the archive was started again
    /// after a restore.
    pub markers: Vec<u64>,
}

impl Copies {
    /// Lists what the backup has of the archive.
    ///
    /// # Errors
    /// When the repository fails.
    pub async fn list(repository: &Repository) -> anyhow::Result<Self> {
        let mut copies = Self::default();
        for object in repository.storage.list(ARCHIVED).await? {
            copies.add(&object.name);
        }
        Ok(copies)
    }

    /// Adds the backup's object with this name to the list. Returns `None` for a name that no node
    /// would write.
    fn add(&mut self, name: &str) -> Option<()> {
        let label = label_of(name)?.strip_prefix(ARCHIVED)?.strip_prefix('/')?;
        let words: Vec<&str> = label.split('_').collect();
        match words[..] {
            ["marker", number] => self.markers.push(number.parse().ok()?),
            [group, last, object, kind @ ("saved" | "unused"), ms] => {
                let part = PartName {
                    group: group.parse().ok()?,
                    last: last.parse().ok()?,
                    object: hex::decode(object).ok()?.into(),
                };
                let copy = self.parts.entry(part).or_default();
                match kind {
                    "saved" => copy.saved.push(name.to_owned()),
                    _ => copy.unused.push((ms.parse().ok()?, name.to_owned())),
                }
            }
            _ => return None,
        }
        Some(())
    }

    /// The bytes of an object; `None`: the backup has no undamaged copy.
    ///
    /// # Errors
    /// When the repository fails.
    pub async fn get(&self, reader: &Reader, part: &PartName) -> anyhow::Result<Option<Bytes>> {
        let Some(copy) = self.parts.get(part) else {
            return Ok(None);
        };
        for name in &copy.saved {
            match reader.get(name).await {
                Err(error) if error.is::<Damaged>() => {}
                read => return read.map(Some),
            }
        }
        Ok(None)
    }
}

fn label(part: &PartName, kind: &str, ms: u64) -> String {
    let (group, last, object) = (part.group, part.last, hex::encode(&part.object));
    format!("{ARCHIVED}/{group}_{last}_{object}_{kind}_{ms}")
}

/// Saves an object whose bytes the caller has compared with its row.
///
/// # Errors
/// When the repository fails.
pub async fn save(
    repository: &Repository,
    part: &PartName,
    bytes: Bytes,
    now_ms: u64,
) -> anyhow::Result<()> {
    let label = label(part, "saved", now_ms);
    repository.put_sealed(&label, bytes).await.map(drop)
}

/// Notes that no row names an object any longer.
///
/// # Errors
/// When the repository fails.
pub async fn mark_unused(
    repository: &Repository,
    part: &PartName,
    now_ms: u64,
) -> anyhow::Result<()> {
    let label = label(part, "unused", now_ms);
    repository.put(&label, Vec::new()).await.map(drop)
}

/// Notes the marker of the bucket.
///
/// # Errors
/// When the repository fails.
pub async fn save_marker(repository: &Repository, marker: u64) -> anyhow::Result<()> {
    let label = format!("{ARCHIVED}/marker_{marker}");
    repository.put(&label, Vec::new()).await.map(drop)
}

/// Opens the backup's copy of each of these objects, and compares it with its row. Returns the
/// objects that have no correct copy.
///
/// # Errors
/// When the repository fails.
pub async fn lacking(reader: &Reader, named: Vec<NamedPart>) -> anyhow::Result<Vec<NamedPart>> {
    let (copies, mut lacking) = (Copies::list(&reader.repository).await?, Vec::new());
    for part in named {
        let bytes = copies.get(reader, &part.name).await?;
        if !bytes.is_some_and(|bytes| part.has_bytes(&bytes)) {
            lacking.push(part);
        }
    }
    Ok(lacking)
}
