//! Finds the groups that may have data of a person.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_actions::rows::for_each_row;
use folkmoot_ports::ClusterPort;
use folkmoot_wire::proto::Row;
use folkmoot_wire::proto::row::Value;
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, UserId, safeguard};

/// What remains to do in one group.
#[derive(Default)]
pub(super) struct GroupWork {
    /// Whether the person is known to have been in the group.
    pub(super) is_certain: bool,
    /// In the self group of another user: the groups in which the person has sent them notices.
    pub(super) notices_in: Vec<Bytes>,
    /// The entries up to this seq are still to be read. `None`: the work has not begun.
    pub(super) unread: Option<u64>,
    /// The seqs of the person's red packets (gifts of money) that cannot be recalled until they
    /// end.
    pub(super) packets: Vec<u64>,
    /// Whether the archive may still have entries of the person.
    pub(super) waits_for_archive: bool,
    /// Number of failed attempts to sweep this group.
    pub(super) failures: u32,
}

impl GroupWork {
    pub(super) fn is_done(&self) -> bool {
        self.unread == Some(0) && self.packets.is_empty() && !self.waits_for_archive
    }
}

/// The groups to sweep according to the rows of the person's self group. An erasure (`erases`) also
/// covers that self group, and those of other users that have data of the person.
pub(super) async fn groups_to_sweep(
    port: &dyn ClusterPort,
    user: UserId,
    erases: bool,
) -> Result<BTreeMap<GroupId, GroupWork>, Fault> {
    let (own, placement) = (user.self_group(), port.placement());
    let mut places: BTreeMap<GroupId, GroupWork> = BTreeMap::new();
    let mut kinds = vec![RowKind::Listed, RowKind::Departure, RowKind::Trace];
    if erases {
        kinds.extend([RowKind::Own, RowKind::Contact]);
        places.entry(own).or_default().is_certain = true;
    }
    // Users choose the ids in some rows, so skip groups that cannot exist: the sweep would wait
    // forever for their home.
    let can_exist = |group: GroupId| !group.is_record() && placement.birth_shard(&group).is_some();
    let sweeps_departed = safeguard!(SweepsDeparted, true);
    for kind in kinds {
        let add = |row: Row| {
            let is_listed = matches!(&row.value, Some(Value::Listed(value)) if value.listed);
            let (group, notice_in) = match RowKey::from_slice(&row.key) {
                Ok(RowKey::Listed(group) | RowKey::Departure(group))
                    if is_listed || sweeps_departed =>
                {
                    (group, None)
                }
                Ok(RowKey::Own(group)) if can_exist(group) => (group, None),
                Ok(RowKey::Contact(other)) if can_exist(other.self_group()) => {
                    (other.self_group(), None)
                }
                Ok(RowKey::Trace(group, holder)) if holder == user => (group, None),
                Ok(RowKey::Trace(group, holder)) if erases && can_exist(holder.self_group()) => {
                    (holder.self_group(), Some(group.to_bytes()))
                }
                _ => return,
            };
            let place = places.entry(group).or_default();
            place.is_certain |= kind != RowKind::Own;
            place.notices_in.extend(notice_in);
        };
        for_each_row(port, own, kind, add).await?;
    }
    Ok(places)
}
