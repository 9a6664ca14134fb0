//! Asks the home of a group whether it uses an object.

use async_trait::async_trait;
use folkmoot_cluster::Cluster;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::archive::PartName;
use folkmoot_wire::archive::Part;
use folkmoot_wire::proto::{Row, row};
use folkmoot_wire::row::{RowKey, RowKind};

/// What the collector asks before it marks or deletes an object.
#[async_trait]
pub trait Usage: Sync {
    /// Whether the row of its part names this object; `None`: there is no sure answer.
    async fn is_used(&self, name: &PartName) -> Option<bool>;
}

#[async_trait]
impl Usage for Cluster {
    async fn is_used(&self, name: &PartName) -> Option<bool> {
        let (port, group, last) = (&*self.cluster_port, name.group, name.last);
        // Nearly all objects are used, and this answer needs no round among the voters.
        let row = port.row_at_home(group, RowKey::Part(last)).await.ok()?;
        if row
            .and_then(part_of)
            .is_some_and(|part| part.value.object == name.object)
        {
            return Some(true);
        }
        let head = port.confirmed_head(group).await.ok()?;
        if !head.is_some_and(|head| head.is_archived(last)) {
            return Some(false);
        }
        // The entry is in the archive, so a missing row proves nothing: another object must have it.
        let mut row = port.row_at_home(group, RowKey::Part(last)).await.ok()?;
        if row.is_none() {
            let next = port.rows(group, Some(RowKind::Part), RowKey::Part(last).to_bytes(), 1);
            row = next.await.ok()?.0.into_iter().next();
        }
        let part = part_of(row?)?;
        (part.after() < last && last <= part.last).then_some(part.value.object == name.object)
    }
}

fn part_of(row: Row) -> Option<Part> {
    match (RowKey::from_slice(&row.key).ok()?, row.value?) {
        (RowKey::Part(last), row::Value::Part(value)) => Some(Part { last, value }),
        _ => None,
    }
}
