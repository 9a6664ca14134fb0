//! Turns read states into the unread counts that a user sees. A *read state* says how far a user
//! has read in one group.

use std::collections::BTreeMap;

use folkmoot_ports::{ClusterPort, HeadCounters, ReadState};
use folkmoot_wire::proto::{HiddenRange, OwnValue, Row, UnreadCount};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{GroupId, UserId};
use futures_util::future::join_all;

use crate::blocks::hide_mentions;
use crate::rows::for_each_row;

/// Maximum number of groups for which the user's rows are read one by one.
const SINGLE_READS_MAX: usize = 16;

/// The counts of `states`, in the same order: without the entries that the user has deleted, and
/// without the mentions by users whom the user has blocked, which it also removes from `states`.
pub async fn unread_counts<H: HeadCounters>(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    states: &mut [(GroupId, ReadState<H>)],
) -> Vec<UnreadCount> {
    let (mut all, mut with_unread) = (Vec::new(), Vec::new());
    for (group, state) in states.iter_mut() {
        if state.unread() > 0 || !state.unread_mentions().is_empty() {
            with_unread.push(*group);
        }
        all.push((*group, state));
    }
    Box::pin(hide_mentions(cluster_port, user, all)).await;
    let hidden = hidden_in_groups(cluster_port, user, &with_unread).await;
    let count = |(group, state): &mut (GroupId, ReadState<H>)| {
        let deleted = hidden.get(&*group).map_or(&[][..], Vec::as_slice);
        state.drop_mentions_in(deleted);
        let unread = state.unread().saturating_sub(state.unread_among(deleted));
        let (mentions, at_all) = state.mention_counts(unread);
        UnreadCount {
            group: group.to_bytes(),
            unread,
            at_all,
            mentions,
        }
    };
    states.iter_mut().map(count).collect()
}

/// The entries that the user has deleted in these groups, as far as this node can read them. Groups
/// without deleted entries can be missing from the result, and other groups can be in it.
pub async fn hidden_in_groups(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    groups: &[GroupId],
) -> BTreeMap<GroupId, Vec<HiddenRange>> {
    if groups.len() <= SINGLE_READS_MAX {
        return hidden_in_each(cluster_port, user, groups).await;
    }
    let mut all = BTreeMap::new();
    let add = |row: Row| all.extend(hidden_of(row));
    let _ = for_each_row(cluster_port, user.self_group(), RowKind::Own, add).await;
    all
}

/// Like [`hidden_in_groups`], but always reads one row for each group.
pub(super) async fn hidden_in_each(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    groups: &[GroupId],
) -> BTreeMap<GroupId, Vec<HiddenRange>> {
    let mut all = BTreeMap::new();
    for part in groups.chunks(SINGLE_READS_MAX) {
        let mut reads = Vec::new();
        for group in part {
            reads.push(cluster_port.row(user.self_group(), RowKey::Own(*group)));
        }
        let rows = join_all(reads).await;
        all.extend(rows.into_iter().filter_map(|row| hidden_of(row.ok()??)));
    }
    all
}

fn hidden_of(row: Row) -> Option<(GroupId, Vec<HiddenRange>)> {
    let Ok(RowKey::Own(group)) = RowKey::from_slice(&row.key) else {
        return None;
    };
    Some((group, row.content::<OwnValue>()?.hidden))
}
