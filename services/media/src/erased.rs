//! Deletes the files of erased people now. The hourly search would find them too, but it tells
//! nobody when it fails, and it waits a day for a file that no message has named.

use std::collections::BTreeSet;

use folkmoot_ports::restored;
use folkmoot_wire::proto::StoredObject;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use futures_util::stream::StreamExt;

use crate::Media;
use crate::objects::Records;

impl Media {
    /// Deletes what these users have uploaded to this node, unless an entry or a row still names it.
    /// Also empties the cache, which has parts of the files of other nodes.
    ///
    /// # Errors
    /// When such a file may be left.
    pub async fn delete_uploads_of(&self, users: &BTreeSet<UserId>) -> Result<(), Fault> {
        let placement = self.cluster_port.placement();
        restored::check_live(placement.state())?;
        let failed = |why: String| Fault::new(Code::Unavailable, format!("uploaded files: {why}"));
        for owner in self.searched_owners(placement.state(), self.cluster_port.wall_ms()) {
            let mut objects = self.records.objects.list(&owner.to_string());
            while let Some(listed) = objects.next().await {
                let listed = listed.map_err(|error| failed(error.to_string()))?;
                let Some(file) = Records::file_of(&listed.name) else {
                    continue;
                };
                let record = match self.records.read(&file).await {
                    Err(fault) if fault.code == Code::NotFound => continue,
                    record => record?,
                };
                if UserId::from_slice(&record.user).is_ok_and(|user| users.contains(&user))
                    && let Ok(group) = GroupId::from_slice(&record.group)
                    && !group.is_record()
                {
                    let files = vec![(file, record)];
                    self.search_group(group, files, u64::MAX).await?;
                    // An erasure waits for no message that would send the person's file again.
                    let is_needed = |record: &mut StoredObject| record.unneeded_ms == 0;
                    match self.records.change(&file, is_needed).await {
                        Err(fault) if fault.code == Code::NotFound => continue,
                        changed => changed?,
                    }
                    // What a report awaits is evidence, which an erasure leaves.
                    let left = self.records.read(&file).await;
                    if left.is_ok_and(|record| record.withdrawn_ms > 0)
                        && !self.is_awaited(group, file).await?
                    {
                        return Err(failed(format!("{file} is not deleted yet")));
                    }
                }
            }
        }
        self.records.drop_orphaned_withdrawals().await?;
        self.user_pictures.clear();
        let cleared = self.parts.clear().await;
        cleared.map_err(|error| failed(error.to_string()))
    }
}
