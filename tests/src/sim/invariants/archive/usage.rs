//! The collector's question calls an object used exactly if the row of its part names it.
//! No group has lost the entries of an object, and none has deleted those of a used one.

use std::time::Duration;

use anyhow::{bail, ensure};
use folkmoot_archive::usage::{LastEntry, Usage};
use folkmoot_cluster::Cluster;
use folkmoot_ports::archive::PartName;
use folkmoot_storage::{Place, Read, log};
use folkmoot_wire::proto::row;
use folkmoot_wire::row::RowKey;
use futures_util::future::try_join_all;
use tokio::time::sleep;

use super::Archive;
use crate::sim::quiet;
use crate::sim::sometimes::State;
use crate::sim::world::World;

const ATTEMPTS: usize = 4;
/// Enough for a voter's disk to get a row that has just changed.
const AGAIN: Duration = Duration::from_secs(3);

impl Archive {
    /// Asks about each object of each group. The nodes take turns.
    pub(super) async fn check_usage(&self, world: &World) -> anyhow::Result<()> {
        let (homes, nodes) = (quiet::home_disks(world), Vec::from_iter(world.nodes()));
        let (mut turns, mut checks) = (nodes.iter().cycle(), Vec::new());
        for (home, disk) in &homes {
            let names = self.bucket.names(home.place.group);
            for (name, (_, node)) in names.into_iter().zip(&mut turns) {
                checks.push(self.check_object(&node.cluster, *disk, &home.place, name));
            }
        }
        try_join_all(checks).await.map(drop)
    }

    async fn check_object(
        &self,
        cluster: &Cluster,
        disk: &dyn Read,
        place: &Place,
        name: PartName,
    ) -> anyhow::Result<()> {
        for _ in 0..ATTEMPTS {
            let was_named = is_named(disk, place, &name)?;
            let answer = cluster.is_used(&name).await;
            if answer == Some(was_named) {
                if !was_named && self.was_replaced(&name) {
                    self.sometimes.saw(State::ReplacedUnused);
                }
                return check_last_entry(cluster, disk, place, name).await;
            }
            sleep(AGAIN).await;
            // Only a row that has changed meanwhile excuses a wrong answer.
            ensure!(
                answer.is_none() || is_named(disk, place, &name)? != was_named,
                "`is_used` says {answer:?} of {name:?}, against the rows"
            );
        }
        bail!("`is_used` has no answer for {name:?}")
    }

    /// Whether this is one of several objects that the row of its part has named.
    fn was_replaced(&self, name: &PartName) -> bool {
        let groups = self.groups.lock();
        let objects = groups
            .get(&name.group)
            .and_then(|it| it.parts.get(&name.last));
        objects.is_some_and(|all| all.len() > 1 && all.contains(&name.object))
    }
}

async fn check_last_entry(
    cluster: &Cluster,
    disk: &dyn Read,
    place: &Place,
    name: PartName,
) -> anyhow::Result<()> {
    for _ in 0..ATTEMPTS {
        match cluster.last_entry(&name).await {
            Some(LastEntry::Lost) => bail!("the entries of {name:?} count as lost"),
            Some(LastEntry::Present(_)) => return Ok(()),
            Some(LastEntry::Deleted) if !is_named(disk, place, &name)? => return Ok(()),
            _ => sleep(AGAIN).await,
        }
    }
    bail!("`last_entry` has no answer for {name:?} that fits the rows")
}

fn is_named(disk: &dyn Read, place: &Place, name: &PartName) -> anyhow::Result<bool> {
    let row = log::read_row(&place.keyspace(disk), &name.group, &RowKey::Part(name.last))?;
    let value = row.and_then(|row| row.value);
    Ok(matches!(value, Some(row::Value::Part(part)) if part.object == name.object))
}
