//! Records the deletion of files whose replica this node has lost, once nobody needs them. The
//! search for unused files cannot find them, so they would otherwise count as lost.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use folkmoot_wire::proto::StoredObject;
use folkmoot_wire::{Fault, GroupId, ObjectId, UserId};

use crate::Media;
use crate::inventory::{Condition, Origin};
use crate::kept_by_rows::Files;
use crate::objects::Replica;
use crate::search::unused_before;

impl Media {
    /// Records the missing files of these erased users as deleted, unless an entry, a row or a
    /// report still names them.
    pub(crate) async fn end_missing_uploads_of(&self, users: &BTreeSet<UserId>) {
        let files = self.inventory.select(|file, entry| {
            let (group, user) = entry.origin?;
            (users.contains(&user) && !group.is_record()).then_some((file, (group, user)))
        });
        self.end_missing(files).await;
    }

    /// Records lost files as deleted, unless an entry, a row or a report still names them. Covers
    /// only files that have been lost for so long that no first message can name them any more.
    pub(crate) async fn end_unneeded_losses(&self, now_ms: u64) {
        let before_ms = unused_before(now_ms);
        let files = self.inventory.select(|file, entry| match entry.condition {
            Condition::Lost(since_ms) if since_ms < before_ms => Some((file, entry.origin?)),
            _ => None,
        });
        self.end_missing(files).await;
    }

    async fn end_missing(&self, files: Vec<(ObjectId, Origin)>) {
        let mut groups: BTreeMap<GroupId, Files> = BTreeMap::new();
        for (file, (group, user)) in files {
            let replica = self.folder_records().replica(&file).await;
            if matches!(replica, Ok(Replica::Missing)) {
                let record = Arc::new(StoredObject {
                    user: user.to_bytes(),
                    ..StoredObject::default()
                });
                groups.entry(group).or_default().push((file, record));
            }
        }
        for (group, files) in groups {
            if let Err(fault) = self.end_unnamed(group, files).await {
                tracing::debug!(%group, %fault, "cannot check the missing files of a group now");
            }
        }
    }

    /// Records as deleted those of the `files` to which no row, entry or report refers.
    async fn end_unnamed(&self, group: GroupId, files: Files) -> Result<(), Fault> {
        let files = self.without_files_of_rows(group, files, None).await?;
        let wanted: BTreeSet<ObjectId> = files.into_iter().map(|(file, _)| file).collect();
        if wanted.is_empty() {
            return Ok(());
        }
        let found = self.all_naming_entries(group, 0, &wanted).await?;
        for file in wanted {
            if found.seqs.contains_key(&file) || self.is_awaited(group, file).await? {
                continue;
            }
            // The deletion note tells the backup and the other nodes that the file was not lost.
            self.records.delete_with_note(&file).await?;
            if let Some(folder) = &self.before_bucket {
                folder.discard(&file).await?;
            }
        }
        Ok(())
    }
}
