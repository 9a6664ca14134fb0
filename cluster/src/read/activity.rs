//! Reads which groups of a user have the newest messages, from the store of this node.

use folkmoot_actions::conversations::DataFilter;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::{Keyspace, Read, activities};
use folkmoot_wire::proto::{Activity, ActivityQuery};
use folkmoot_wire::{Fault, GroupId, UserId};

use crate::read::local_reads::{LocalReads, storage};

impl LocalReads {
    /// Answers `query` for groups of one shard, in the order of `groups`.
    ///
    /// # Errors
    /// When the filter is invalid, or the store fails.
    pub(crate) fn activities(
        &self,
        shard: &Shard,
        user: UserId,
        groups: &[GroupId],
        query: &ActivityQuery,
    ) -> Result<Vec<Activity>, Fault> {
        let wanted = DataFilter::of(query.filter.as_ref())?;
        // The remains of a group that has moved must not take the place of another group.
        let accepts = |group: &GroupId, data: &str| {
            wanted.matches(data) && !matches!(self.moved(shard, group, None), Ok(Some(_)))
        };
        let keyspace = Keyspace::new(&*self.store as &dyn Read, shard.region);
        activities(&keyspace, user, groups, query, &accepts).map_err(storage)
    }
}
