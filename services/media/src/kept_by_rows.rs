//! Files that stay although no entry names them: the picture of a user, the picture and the stickers
//! of a group, and the attachments of scheduled messages.

use std::collections::BTreeSet;
use std::sync::Arc;

use folkmoot_ports::media::files_of_row;
use folkmoot_wire::proto::StoredObject;
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, ObjectId, UserId};

use crate::Media;

pub(crate) type Files = Vec<(ObjectId, Arc<StoredObject>)>;

/// The sorted seqs of the entries that name these files, according to their records.
pub(crate) fn seqs_of(files: &Files) -> Vec<u64> {
    let seqs = files.iter().flat_map(|(_, record)| &record.seqs).copied();
    Vec::from_iter(seqs.collect::<BTreeSet<u64>>())
}

/// The keys of the rows that can refer to the files with these records.
fn rows_with_files<'a>(
    group: GroupId,
    records: impl IntoIterator<Item = &'a StoredObject>,
) -> Vec<RowKey> {
    let picture = match group.self_user() {
        Some(_) => RowKey::Person,
        // The entry that set the picture may have expired.
        None => RowKey::Group,
    };
    let uploaders =
        (records.into_iter()).filter_map(|record| UserId::from_slice(&record.user).ok());
    let uploaders: BTreeSet<UserId> = uploaders.collect();
    let scheduled = uploaders.into_iter().map(RowKey::Scheduled);
    [picture, RowKey::Stickers]
        .into_iter()
        .chain(scheduled)
        .collect()
}

impl Media {
    /// Returns the files of `found` to which no row of the group refers. Call this before searching
    /// the log, because a scheduled message leaves its row when it enters the log.
    pub(crate) async fn without_files_of_rows(
        &self,
        group: GroupId,
        mut found: Files,
        ignored_row: Option<RowKey>,
    ) -> Result<Files, Fault> {
        if found.is_empty() {
            return Ok(found);
        }
        // Fail if the home is unreachable, because a stale replica would then answer the reads
        // below.
        self.cluster_port.confirmed_head(group).await?;
        let mut kept = Vec::new();
        for key in rows_with_files(group, found.iter().map(|(_, record)| &**record)) {
            if ignored_row.as_ref() != Some(&key) {
                kept.extend(self.files_in(group, key).await?);
            }
        }
        found.retain(|(file, _)| !kept.contains(file));
        Ok(found)
    }

    /// Whether a row in the nearest replica of the group refers to the file. That replica may lag
    /// behind the home.
    pub(crate) async fn is_in_nearest_rows(
        &self,
        group: GroupId,
        file: ObjectId,
        record: &StoredObject,
    ) -> Result<bool, Fault> {
        for key in rows_with_files(group, [record]) {
            let row = self.cluster_port.row(group, key).await?;
            if row.is_some_and(|row| files_of_row(row).contains(&file)) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    pub(crate) async fn sticker_files(&self, group: GroupId) -> Result<Vec<ObjectId>, Fault> {
        self.files_in(group, RowKey::Stickers).await
    }

    /// The files to which the row `key` refers at the group's home.
    async fn files_in(&self, group: GroupId, key: RowKey) -> Result<Vec<ObjectId>, Fault> {
        let row = self.cluster_port.row_at_home(group, key).await?;
        Ok(row.map(files_of_row).unwrap_or_default())
    }
}
