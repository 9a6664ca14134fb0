//! Finds what this node's disk has of a group's files, and deletes what a jurisdiction forbids
//! there. Replicas move home like those of any former voter: see [`crate::repair`]. A node is
//! *abroad* for a group if it is outside the jurisdiction of the group's home region.

use std::collections::BTreeSet;

use folkmoot_wire::proto::StoredObject;
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, UserId};
use futures_util::future::join_all;

use crate::Media;
use crate::inventory::Condition;
use crate::lookup::group_of;
use crate::objects::disk;
use crate::search::unused_before;

/// Number of groups whose homes are looked up concurrently.
const LOOKUPS_AT_ONCE: usize = 32;

/// An upload, a replica or a withdrawal record on this node's disk. Cached parts do not count.
struct Stored {
    file: ObjectId,
    /// The file's group. `None` if the file's record is unreadable.
    group: Option<GroupId>,
    form: Form,
}

enum Form {
    /// An unfinished upload of this user.
    Upload(UserId),
    Replica(Condition),
    /// The record of a withdrawn file, which the store for files has not taken.
    Withdrawal,
}

fn not_yet(detail: impl Into<String>) -> Result<(), Fault> {
    Err(Fault::new(Code::Unavailable, detail))
}

impl Media {
    /// Deletes this node's data of all files that it may not store. A replica stays until the voters
    /// of its group have verified theirs, so repeat the call until it succeeds.
    ///
    /// # Errors
    /// While anything may be left. The detail says what.
    pub async fn delete_files_abroad(&self) -> Result<(), Fault> {
        self.records.check_deletable()?;
        self.uploads.delete_leftovers().map_err(disk)?;
        self.delete_known_files_abroad().await?;
        // A group may have moved into the jurisdiction before that was set. This costs a call for
        // each group, so it waits until all other files are gone.
        self.look_up_homes().await?;
        self.delete_known_files_abroad().await?;
        self.parts.clear().await.map_err(disk)
    }

    /// Deletes this node's replicas of the files in the group `record` whose entries are erased. It
    /// skips the grace period, because no message can name such a file again.
    ///
    /// # Errors
    /// While such a file may be left.
    pub async fn delete_files_of_erased_copies(&self, record: GroupId) -> Result<(), Fault> {
        let mut files = Vec::new();
        for Stored { file, group, .. } in self.list_stored().await? {
            if group == Some(record)
                && let Ok(found) = self.records.read(&file).await
            {
                files.push((file, found));
            }
        }
        if files.is_empty() {
            return Ok(());
        }
        let before_ms = unused_before(self.cluster_port.wall_ms());
        Box::pin(self.search_group(record, files.clone(), before_ms)).await?;
        for (file, _) in files {
            let is_needed = |found: &mut StoredObject| found.unneeded_ms == 0;
            match self.records.change(&file, is_needed).await {
                Err(fault) if fault.code == Code::NotFound => continue,
                changed => changed?,
            }
            let left = self.records.read(&file).await;
            if left.is_ok_and(|found| found.withdrawn_ms > 0) {
                return not_yet(format!("the file {file} is not deleted yet"));
            }
        }
        Ok(())
    }

    /// Counts the files of a group of which this node's disk has a replica, an unfinished upload, a
    /// record or a cached part.
    ///
    /// # Errors
    /// When the disk cannot be read.
    pub async fn count_files_of(&self, group: GroupId) -> Result<usize, Fault> {
        let mut files = self.parts.files_of(group);
        for stored in self.list_stored().await? {
            if stored.group == Some(group) {
                files.insert(stored.file);
            }
        }
        Ok(files.len())
    }

    /// Removes a missing or damaged replica from the inventory. A node abroad also deletes what is
    /// left of it.
    pub(crate) async fn give_up(&self, file: &ObjectId) {
        let group = self.inventory.get(file).and_then(|it| it.known_group());
        if group.is_none_or(|group| !self.is_abroad(group)) {
            self.inventory.remove(file);
        } else if let Err(fault) = self.folder_records().discard(file).await {
            tracing::warn!(%file, %fault, "cannot delete a damaged file that this node may not store");
        }
    }

    async fn list_stored(&self) -> Result<Vec<Stored>, Fault> {
        if self.scanned.get().is_none() {
            self.scan().await?;
        }
        let mut all = self.inventory.select(|file, entry| {
            let (group, form) = (entry.known_group(), Form::Replica(entry.condition));
            Some(Stored { file, group, form })
        });
        for stored in &mut all {
            if stored.group.is_none() {
                let record = self.folder_records().read(&stored.file).await;
                stored.group = record.ok().and_then(|record| group_of(&record));
            }
        }
        for (file, (group, user)) in self.uploads.list().map_err(disk)? {
            let (group, form) = (Some(group), Form::Upload(user));
            all.push(Stored { file, group, form });
        }
        for (file, group) in self.records.list_withdrawals().await? {
            let (group, form) = (Some(group), Form::Withdrawal);
            all.push(Stored { file, group, form });
        }
        Ok(all)
    }

    /// Deletes what is abroad according to the homes that this node knows. Fails if anything stays.
    async fn delete_known_files_abroad(&self) -> Result<(), Fault> {
        if self.is_writing_abroad() {
            return not_yet("a file that this node may no longer store is still arriving");
        }
        let (mut waiting, mut lost) = (0_usize, 0_usize);
        for Stored { file, group, form } in self.list_stored().await? {
            if group.is_some_and(|group| !self.is_abroad(group)) {
                continue;
            }
            match form {
                // The client begins again, with an owner in the jurisdiction.
                Form::Upload(user) => self.uploads.take(&file, user).await?.delete().await?,
                Form::Withdrawal => self.records.blank_withdrawal(&file).await?,
                Form::Replica(Condition::Lost(_)) => lost += 1,
                Form::Replica(Condition::Stored | Condition::Broken) => waiting += 1,
                Form::Replica(Condition::Unneeded) => {
                    // No repair copies it, and the next search for unused files may be an hour away.
                    if let (Some(group), Ok(record)) = (group, self.records.read(&file).await) {
                        Box::pin(self.search_group(group, vec![(file, record)], 0)).await?;
                    }
                    waiting += usize::from(self.inventory.get(&file).is_some());
                }
            }
        }
        match (waiting, lost) {
            (0, 0) => Ok(()),
            (0, _) => not_yet(format!(
                "damaged files that no other node has: {lost}. Restore them, or run `folkmoot backup now --accept-loss`"
            )),
            _ => not_yet(format!(
                "files that have yet to move home or to be deleted: {waiting}"
            )),
        }
    }

    /// Asks for the current home of each group that has files on this node.
    async fn look_up_homes(&self) -> Result<(), Fault> {
        let stored = self.list_stored().await?;
        let groups: BTreeSet<GroupId> = stored.iter().filter_map(|it| it.group).collect();
        let groups = Vec::from_iter(groups);
        for groups in groups.chunks(LOOKUPS_AT_ONCE) {
            let mut lookups = Vec::new();
            for group in groups {
                lookups.push(self.cluster_port.home_head(*group));
            }
            let heads = join_all(lookups).await;
            for (group, head) in groups.iter().zip(heads) {
                if head.is_err_and(|fault| fault.code.temporary()) {
                    return not_yet(format!(
                        "this node has files of {group}, whose home does not answer"
                    ));
                }
            }
        }
        Ok(())
    }
}
