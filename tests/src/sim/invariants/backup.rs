//! A backup counts as complete only if it has every file that a message names, and a node that loses
//! a file takes nothing from it. The messages are those of the [expiring](crate::sim::expiring)
//! groups, as a disk has them after all cuts, recalls and moves.
//!
//! The backup works with folders and threads. It therefore runs on a thread of its own while the
//! simulation stands still, and only its findings return.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Context, bail};
use folkmoot_backup::calendar::DAY_MS;
use folkmoot_backup::files;
use folkmoot_backup::keys::RecoveryKey;
use folkmoot_backup::location::Location;
use folkmoot_backup::named_files::NamedFiles;
use folkmoot_backup::repository::{Reader, Repository};
use folkmoot_object_store::Objects;
use folkmoot_ports::media::{RECORD, object_name};
use folkmoot_storage::Read;
use folkmoot_wire::proto::{Attachment, Content, Kind};
use folkmoot_wire::{NodeId, ObjectId};
use futures_util::TryStreamExt;
use prost::Message;

use super::retention::Purpose;
use crate::sim::oracle::Oracle;
use crate::sim::quiet;
use crate::sim::sometimes::State;
use crate::sim::world::World;

/// The node that has the files.
const OWNER: u32 = 1;
/// By then, the backup has erased what it took for deleted on the second day.
const LAST_DAY_MS: u64 = 50 * DAY_MS;

/// What happens to a file. There is one file for each.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    Stays,
    NodeLosesItAtOnce,
    NodeLosesItLater,
    BackupLosesIt,
    BackupLosesItsRecord,
}

impl Fate {
    const ALL: [Self; 5] = [
        Self::Stays,
        Self::NodeLosesItAtOnce,
        Self::NodeLosesItLater,
        Self::BackupLosesIt,
        Self::BackupLosesItsRecord,
    ];

    fn file(self) -> ObjectId {
        ObjectId::new(NodeId(OWNER), [self as u8; 16])
    }

    /// The names of its bytes and of its record. Each object contains its own name.
    fn objects(self) -> [String; 2] {
        let name = object_name(&self.file());
        [name.clone(), name + RECORD]
    }
}

/// The file for the message with this number.
pub(in crate::sim) fn attachment(number: u64) -> Attachment {
    let fate = Fate::ALL[number as usize % Fate::ALL.len()];
    Attachment {
        object: fate.file().to_bytes(),
        ..Attachment::default()
    }
}

pub(in crate::sim) fn check(world: &World, oracle: &Oracle) {
    let mut homes = quiet::all_homes(world);
    homes.retain(|(group, _)| Purpose::of(group).is_some());
    // The group with a hold has the most messages left.
    let mut held = homes.iter();
    let held = held.find(|(group, _)| Purpose::of(group) == Some(Purpose::Held));
    let placement = quiet::placement(world).unwrap_or_default();
    let shard = held.and_then(|(_, home)| placement.shard(home.shard));
    let Some(disk) = shard.and_then(|shard| quiet::home_disk(world, shard)) else {
        return;
    };
    let entries = (homes.iter()).flat_map(|(_, home)| quiet::entries(disk, &home.place));
    let in_messages: BTreeSet<ObjectId> = entries
        .filter(|(_, entry)| (entry.decode_header()).is_ok_and(|it| it.kind() == Kind::Message))
        .filter_map(|(_, entry)| Content::decode(entry.body).ok())
        .flat_map(|content| content.attachments)
        .filter_map(|attachment| ObjectId::from_slice(&attachment.object).ok())
        .collect();
    if in_messages.contains(&Fate::NodeLosesItAtOnce.file()) {
        oracle.sometimes.saw(State::BackupLacksFile);
    }
    let findings = oracle.findings.under("backup");
    for wrong in judge(disk, &in_messages).unwrap_or_else(|error| vec![format!("{error:#}")]) {
        findings.add(wrong);
    }
}

/// What a backup of this disk gets wrong about the files that its messages name.
fn judge(disk: &dyn Read, in_messages: &BTreeSet<ObjectId>) -> anyhow::Result<Vec<String>> {
    let (named, folder) = (NamedFiles::of(disk)?, tempfile::tempdir()?);
    let work = || -> anyhow::Result<Vec<Verdict>> {
        let mut runtime = tokio::runtime::Builder::new_current_thread();
        let runtime = runtime.enable_all().build()?;
        runtime.block_on(save_and_restore(folder.path(), &named))
    };
    let Ok(verdicts) = std::thread::scope(|scope| scope.spawn(work).join()) else {
        bail!("the backup has panicked");
    };
    let wrong = |verdict: Verdict| {
        let is_saved = matches!(verdict.fate, Fate::Stays | Fate::NodeLosesItLater);
        let what = match (verdict.is_reported, verdict.is_restored) {
            _ if !in_messages.contains(&verdict.fate.file()) => return None,
            (false, false) => "counts as complete without",
            (true, true) => "reports the loss of",
            (true, false) if is_saved => "has dropped",
            _ => return None,
        };
        let fate = verdict.fate;
        Some(format!("the backup {what} a file of a message ({fate:?})"))
    };
    Ok(verdicts?.into_iter().filter_map(wrong).collect())
}

struct Verdict {
    fate: Fate,
    /// The deep check names the file as a problem.
    is_reported: bool,
    /// A restore into an empty folder brings back its bytes and its record.
    is_restored: bool,
}

async fn save_and_restore(folder: &Path, named: &NamedFiles) -> anyhow::Result<Vec<Verdict>> {
    let [media, backup, restored] = ["media", "backup", "restored"].map(|name| folder.join(name));
    let location = Location {
        url: backup.to_str().context("the folder's name")?.to_owned(),
        ..Location::default()
    };
    let key = RecoveryKey::generate();
    let repository = Repository::create(&location, key.public(), "00").await?;
    save_with_losses(&repository, &media, &backup).await?;

    let problems = files::compare(&repository, named, LAST_DAY_MS).await?;
    let reader = Reader::open(&location, key).await?;
    let objects = Objects::in_folder(&restored)?;
    let target = (&objects, restored.as_path());
    files::restore(&reader, target, [OWNER], named, LAST_DAY_MS).await?;
    let mut verdicts = Vec::new();
    for fate in Fate::ALL {
        let (names, mut is_restored) = (fate.objects(), true);
        for name in &names {
            is_restored &= (objects.get(name).await).is_ok_and(|bytes| bytes == name.as_bytes());
        }
        verdicts.push(Verdict {
            fate,
            is_reported: problems.iter().any(|line| line.contains(&names[0])),
            is_restored,
        });
    }
    Ok(verdicts)
}

async fn save_with_losses(
    repository: &Repository,
    media: &Path,
    backup: &Path,
) -> anyhow::Result<()> {
    let (media, backup) = (Objects::in_folder(media)?, Objects::in_folder(backup)?);
    for fate in Fate::ALL {
        if fate != Fate::NodeLosesItAtOnce {
            for name in fate.objects() {
                media.put(&name, name.clone()).await?;
            }
        }
    }
    let owner = OWNER.to_string();
    files::save(repository, &media, &files::NoOtherNodes, &owner, DAY_MS).await?;
    for name in Fate::NodeLosesItLater.objects() {
        media.delete(&name).await?;
    }
    for now_ms in [2 * DAY_MS, LAST_DAY_MS] {
        files::save(repository, &media, &files::NoOtherNodes, &owner, now_ms).await?;
    }
    let [bytes, _] = Fate::BackupLosesIt.objects();
    let [_, record] = Fate::BackupLosesItsRecord.objects();
    let lost = [bytes, record].map(|name| format!("files/{name}_"));
    let copies: Vec<_> = backup.list("files").try_collect().await?;
    for copy in copies {
        if lost.iter().any(|name| copy.name.starts_with(name)) {
            backup.delete(&copy.name).await?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use folkmoot_storage::{Batch, MemStore, Store, Table, keys, value};
    use folkmoot_wire::proto::{EntryHeader, SealedEntry};
    use folkmoot_wire::{RegionId, Slot};

    use super::*;

    #[test]
    fn a_backup_that_overlooks_the_message_is_noticed() {
        let (store, all) = (MemStore::new(), BTreeSet::from(Fate::ALL.map(Fate::file)));
        let wrong = judge(&store, &all).unwrap();
        assert_eq!(wrong.len(), 3, "{wrong:?}");

        let header = EntryHeader {
            kind: Kind::Message as i32,
            ..EntryHeader::default()
        };
        let content = Content {
            attachments: (0..5).map(attachment).collect(),
            ..Content::default()
        };
        let entry = SealedEntry {
            header: header.encode_to_vec().into(),
            body: content.encode_to_vec().into(),
            ..SealedEntry::default()
        };
        let key = keys::log::key(&Purpose::Held.group(RegionId(1), Slot(1)), 1);
        let mut batch = Batch::new();
        batch.put(Table::Log, key, value::encode_value(&entry));
        store.write(batch).unwrap();
        assert_eq!(judge(&store, &all).unwrap(), Vec::<String>::new());
    }
}
