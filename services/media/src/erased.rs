//! Deletes the files of erased people at once. The hourly search for unused files would find them
//! too, but it reports no failures, and it waits a day before it deletes a file that no message has
//! named.

use std::collections::BTreeSet;
use std::fmt::Display;

use folkmoot_ports::restored;
use folkmoot_wire::proto::StoredObject;
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, UserId};
use futures_util::stream::StreamExt;

use crate::Media;
use crate::objects::Records;

fn failed(why: &impl Display) -> Fault {
    Fault::new(Code::Unavailable, format!("uploaded files: {why}"))
}

fn is_upload_of(users: &BTreeSet<UserId>, record: &StoredObject) -> bool {
    UserId::from_slice(&record.user).is_ok_and(|user| users.contains(&user))
}

impl Media {
    /// Deletes this node's replicas of what these users have uploaded, unless an entry or a row still
    /// names it. Also empties the cache, which has parts of the files of other nodes.
    ///
    /// # Errors
    /// When such a file may be left.
    pub async fn delete_uploads_of(&self, users: &BTreeSet<UserId>) -> Result<(), Fault> {
        let placement = self.cluster_port.placement();
        restored::check_live(placement.state())?;
        if let Some(folder) = &self.before_bucket {
            self.scan().await?;
            for file in self.inventory.select(|file, _| Some(file)) {
                if folder
                    .read(&file)
                    .await
                    .is_ok_and(|record| is_upload_of(users, &record))
                {
                    self.move_into_bucket(file).await?;
                    self.delete_if_upload_of(users, file).await?;
                }
            }
        }
        for owner in self.searched_owners(placement.state(), self.cluster_port.wall_ms()) {
            let mut objects = self.records.objects.list(&owner.to_string());
            while let Some(listed) = objects.next().await {
                let listed = listed.map_err(|error| failed(&error))?;
                if let Some(file) = Records::file_of(&listed.name) {
                    self.delete_if_upload_of(users, file).await?;
                }
            }
        }
        Box::pin(self.end_missing_uploads_of(users)).await;
        self.drop_orphaned_withdrawals().await?;
        self.user_pictures.clear();
        let cleared = self.parts.clear().await;
        cleared.map_err(|error| failed(&error))
    }

    async fn delete_if_upload_of(
        &self,
        users: &BTreeSet<UserId>,
        file: ObjectId,
    ) -> Result<(), Fault> {
        let record = match self.records.read(&file).await {
            Err(fault) if fault.code == Code::NotFound => return Ok(()),
            record => record?,
        };
        let group = GroupId::from_slice(&record.group).ok();
        let Some(group) = group.filter(|group| !group.is_record() && is_upload_of(users, &record))
        else {
            return Ok(());
        };
        self.search_group(group, vec![(file, record)], u64::MAX)
            .await?;
        // Skip the grace period: an erasure does not wait for a message that might send the file
        // again.
        let is_needed = |record: &mut StoredObject| record.unneeded_ms == 0;
        match self.records.change(&file, is_needed).await {
            Err(fault) if fault.code == Code::NotFound => return Ok(()),
            changed => changed?,
        }
        // A file that a report still needs is evidence, which an erasure does not delete.
        let left = self.records.read(&file).await;
        if left.is_ok_and(|record| record.withdrawn_ms > 0) && !self.is_awaited(group, file).await?
        {
            // If the fence is the cause, report its reason.
            self.records.check_deletable()?;
            return Err(failed(&format!("{file} is not deleted yet")));
        }
        Ok(())
    }
}
