//! Asks the home of a group whether it uses an object, and what has become of its entries.

#[cfg(test)]
mod tests;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_cluster::Cluster;
use folkmoot_ports::archive::PartName;
use folkmoot_ports::{LogRange, ReadPort};
use folkmoot_wire::archive::Part;
use folkmoot_wire::proto::{Head, Row, row};
use folkmoot_wire::row::{RowKey, RowKind};

/// What a group's log has at the last seq of an archived object.
#[derive(Debug, PartialEq, Eq)]
pub enum LastEntry {
    /// The group has deleted this entry and all earlier ones.
    Deleted,
    /// The group is unknown, or its log ends earlier.
    Lost,
    /// The entry is readable. Has its chain hash, which covers the log up to that entry.
    Present(Bytes),
}

/// The queries that the collector makes before it marks or deletes an object.
#[async_trait]
pub trait Usage: Sync {
    /// Whether the row of the part names this object. Returns `None` if that cannot be determined.
    async fn is_used(&self, name: &PartName) -> Option<bool>;

    /// Returns what the group has at the object's last seq, or `None` if that cannot be determined.
    async fn last_entry(&self, name: &PartName) -> Option<LastEntry>;
}

#[async_trait]
impl Usage for Cluster {
    async fn is_used(&self, name: &PartName) -> Option<bool> {
        let (port, group, last) = (&*self.cluster_port, name.group, name.last);
        // Try the cheap read first: nearly all objects are in use, and this needs no round trip
        // among the voters.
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
        // The entry is archived, so a missing row proves nothing: the object is unused only if
        // another object covers the entry.
        let mut row = port.row_at_home(group, RowKey::Part(last)).await.ok()?;
        if row.is_none() {
            let next = port.rows(group, Some(RowKind::Part), RowKey::Part(last).to_bytes(), 1);
            row = next.await.ok()?.0.into_iter().next();
        }
        let part = part_of(row?)?;
        (part.after() < last && last <= part.last).then_some(part.value.object == name.object)
    }

    async fn last_entry(&self, name: &PartName) -> Option<LastEntry> {
        let (port, group, last) = (&*self.cluster_port, name.group, name.last);
        let head = port.confirmed_head(group).await.ok()?;
        let row = port.row_at_home(group, RowKey::Group).await.ok()?;
        let value = row.and_then(|row| row.value);
        let is_dissolved = matches!(value, Some(row::Value::Group(value)) if value.dissolved);
        if let Some(absent) = why_absent(head.as_ref(), is_dissolved, last) {
            return Some(absent);
        }
        let page = port.stored_log(group, LogRange::entry(last)).await.ok()?;
        let chain = page.entries().next()?.chain.clone();
        Some(LastEntry::Present(chain))
    }
}

/// Returns why the log lacks `seq`, or `None` if it has that entry. A removed group keeps its
/// `head` (the stored summary of its log) forever, so a group without a head is lost.
fn why_absent(head: Option<&Head>, is_dissolved: bool, seq: u64) -> Option<LastEntry> {
    let Some(head) = head else {
        return Some(LastEntry::Lost);
    };
    let is_removed = is_dissolved && head.floor_seq() + 1 >= head.seq;
    if is_removed || seq <= head.floor_seq() {
        return Some(LastEntry::Deleted);
    }
    (seq > head.seq).then_some(LastEntry::Lost)
}

pub(super) fn part_of(row: Row) -> Option<Part> {
    match (RowKey::from_slice(&row.key).ok()?, row.value?) {
        (RowKey::Part(last), row::Value::Part(value)) => Some(Part { last, value }),
        _ => None,
    }
}
