//! Files that stay although no entry names them: the picture of a user, the picture and the stickers
//! of a group, and the attachments of scheduled messages.

use std::collections::BTreeSet;
use std::sync::Arc;

use folkmoot_ports::media::files;
use folkmoot_wire::proto::{Content, StoredObject, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, ObjectId, UserId, stickers};
use prost::Message;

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
            kept.extend(self.picture_of_group(group).await?);
        }
        let uploaders = found.iter().map(|(_, record)| &record.user);
        let uploaders = uploaders.filter_map(|user| UserId::from_slice(user).ok());
        let uploaders: BTreeSet<UserId> = uploaders.collect();
        for user in uploaders {
            kept.extend(self.scheduled_files(group, user).await?);
        }
        found.retain(|(file, _)| !kept.contains(file));
        Ok(found)
    }

    /// The entry that set the picture may have expired.
    async fn picture_of_group(&self, group: GroupId) -> Result<Option<ObjectId>, Fault> {
        let row = self.cluster_port.row_at_home(group, RowKey::Group).await?;
        Ok(match row.and_then(|row| row.value) {
            Some(row::Value::Group(value)) => ObjectId::from_slice(&value.picture).ok(),
            _ => None,
        })
    }

    pub(crate) async fn sticker_files(&self, group: GroupId) -> Result<Vec<ObjectId>, Fault> {
        let row = self.cluster_port.row_at_home(group, RowKey::Stickers);
        let all = stickers::of_row(row.await?).stickers.into_iter();
        let ids = all.filter_map(|sticker| ObjectId::from_slice(&sticker.object).ok());
        Ok(ids.collect())
    }

    async fn scheduled_files(&self, group: GroupId, user: UserId) -> Result<Vec<ObjectId>, Fault> {
        let key = RowKey::Scheduled(user);
        let row = self.cluster_port.row_at_home(group, key).await?;
        let Some(row::Value::Scheduled(value)) = row.and_then(|row| row.value) else {
            return Ok(Vec::new());
        };
        let bodies = value.messages.into_iter().map(|message| message.body);
        let contents = bodies.filter_map(|body| Content::decode(body).ok());
        Ok(contents
            .flat_map(|content| files(&content.attachments))
            .collect())
    }
}
