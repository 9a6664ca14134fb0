//! Reads and changes groups while handling one request of an operator. Each read has a short
//! timeout, and the lookup remembers the regions that have not answered.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::team;
use folkmoot_ports::{ReadPort, WritePort};
use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::{Append, GroupValue, command, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, RegionId};
use parking_lot::Mutex;
use tokio::time::timeout;

use crate::cluster::Cluster;
use crate::questions::WAIT;

/// Timeout for a region that has already failed to answer a read of this lookup. It is enough for a
/// read from a local replica.
const WAIT_AGAIN: Duration = Duration::from_millis(100);

/// The context for the reads and changes of one request of an operator.
pub struct GroupLookup<'a> {
    pub cluster: &'a Cluster,
    /// The placement when the lookup began.
    pub placement: Arc<Placement>,
    silent_homes: Mutex<BTreeSet<RegionId>>,
}

impl<'a> GroupLookup<'a> {
    pub fn new(cluster: &'a Cluster) -> Self {
        Self {
            cluster,
            placement: cluster.view.placement(),
            silent_homes: Mutex::default(),
        }
    }

    pub fn region_name(&self, region: RegionId) -> &str {
        self.placement.region_name(region).unwrap_or_default()
    }

    pub fn home_region(&self, group: &GroupId) -> RegionId {
        let home = self.cluster.view.home_in(group, &self.placement);
        home.map_or(group.region(), |home| home.region)
    }

    /// Awaits `read`, which goes to a shard of `region`, with a timeout. Remembers the region if it
    /// does not answer.
    pub async fn in_region<T>(
        &self,
        region: RegionId,
        read: impl Future<Output = Result<T, Fault>>,
    ) -> Result<T, Fault> {
        let has_missed = self.silent_homes.lock().contains(&region);
        match timeout(if has_missed { WAIT_AGAIN } else { WAIT }, read).await {
            Ok(Ok(value)) => return Ok(value),
            Ok(Err(fault)) if !fault.code.temporary() => return Err(fault),
            _ => {}
        }
        self.silent_homes.lock().insert(region);
        let name = self.region_name(region);
        let detail = format!("this is at home in region {name}, which does not answer");
        Err(Fault::new(Code::Unavailable, detail))
    }

    /// Awaits `read`, which goes to `group`, with the timeout of the group's home region.
    pub async fn in_group<T>(
        &self,
        group: GroupId,
        read: impl Future<Output = Result<T, Fault>>,
    ) -> Result<T, Fault> {
        let read = self.in_region(self.home_region(&group), read).await?;
        // If no voter of the home is reachable, the answer came from a replica that may be stale.
        if let Some(home) = self.cluster.view.home_in(&group, &self.placement)
            && !home.voters.iter().any(|node| self.cluster.reaches(*node))
        {
            self.silent_homes.lock().insert(home.region);
        }
        Ok(read)
    }

    /// Changes a group. Refuses at once if its home is known to be unreachable, because a command
    /// would wait for it.
    pub async fn change(&self, group: GroupId, op: command::Op) -> Result<(), Fault> {
        let name = self.region_name(self.home_region(&group));
        let home = self.cluster.view.home_in(&group, &self.placement);
        if home.is_some_and(|home| self.cluster.outage().stopped_shards().contains(&home.id)) {
            let detail = format!(
                "nothing has changed: this is at home in region {name}, which does not answer"
            );
            return Err(Fault::new(Code::Unavailable, detail));
        }
        match self.cluster.cluster_port.propose(group, op).await {
            Err(fault) if fault.code.temporary() => {
                let detail =
                    format!("region {name} has not confirmed the change ({fault}): try again");
                Err(Fault::new(Code::Unavailable, detail))
            }
            outcome => outcome.map(drop),
        }
    }

    pub async fn row(&self, group: GroupId, key: RowKey) -> Result<Option<row::Value>, Fault> {
        let read = self.cluster.cluster_port.row_at_home(group, key);
        match self.in_group(group, read).await {
            Ok(row) => Ok(row.and_then(|row| row.value)),
            Err(fault) if fault.code == Code::NotFound => Ok(None),
            Err(fault) => Err(fault),
        }
    }

    pub async fn group(&self, group: GroupId) -> Result<GroupValue, Fault> {
        match self.row(group, RowKey::Group).await? {
            Some(row::Value::Group(value)) => Ok(value),
            _ => Err(Fault::new(Code::NotFound, "there is no such group")),
        }
    }

    /// Appends an entry with the rights of an application, which are those of an owner.
    pub async fn append_as_operator(&self, group: GroupId, append: Append) -> Result<(), Fault> {
        let op = team::as_application(&*self.cluster.cluster_port, team::OPERATOR, append)?;
        self.change(group, op).await
    }

    /// The regions that have failed to answer a read so far.
    pub fn silent_homes(&self) -> BTreeSet<RegionId> {
        self.silent_homes.lock().clone()
    }
}
