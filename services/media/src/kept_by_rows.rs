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

impl Media {
    /// Those of the files that no row of the group has. Call this before a search of the log: a
    /// scheduled message leaves its row when it enters the log.
    pub(crate) async fn without_files_of_rows(
        &self,
        group: GroupId,
        mut found: Files,
    ) -> Result<Files, Fault> {
        if found.is_empty() {
            return Ok(found);
        }
        // While the home is unreachable, an old copy of the rows would answer.
        self.cluster_port.confirmed_head(group).await?;
        let mut kept = self.sticker_files(group).await?;
        if group.self_user().is_some() {
            kept.extend(self.picture_of_user(group).await?);
        } else {
            // The entry that set the picture may have expired.
            kept.extend(self.files_in(group, RowKey::Group).await?);
        }
        let uploaders = found.iter().map(|(_, record)| &record.user);
        let uploaders = uploaders.filter_map(|user| UserId::from_slice(user).ok());
        let uploaders: BTreeSet<UserId> = uploaders.collect();
        for user in uploaders {
            kept.extend(self.files_in(group, RowKey::Scheduled(user)).await?);
        }
        found.retain(|(file, _)| !kept.contains(file));
        Ok(found)
    }

    pub(crate) async fn sticker_files(&self, group: GroupId) -> Result<Vec<ObjectId>, Fault> {
        self.files_in(group, RowKey::Stickers).await
    }

    async fn files_in(&self, group: GroupId, key: RowKey) -> Result<Vec<ObjectId>, Fault> {
        let row = self.cluster_port.row_at_home(group, key).await?;
        Ok(row.map(files_of_row).unwrap_or_default())
    }
}
