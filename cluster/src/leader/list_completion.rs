//! Completes the users' lists of groups once, after an upgrade. Each user's self group lists the
//! groups that have data of the user, but earlier releases left some out. The leader of the meta
//! shard finds the users who have data in each old group, and that group notifies their self
//! groups. Earlier releases also did not list the other member of a conversation of two, by whom a
//! block finds it.
//!
//! Each step is idempotent, so a new leader simply begins again. Until the lists are complete,
//! erasures and exports read all groups.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::rows::for_each_row;
use folkmoot_ports::{ClusterPort, GroupsWanted, LogRange, PlacementPort, is_member, member_in};
use folkmoot_replication::meta::{group_lists, supports};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{CollectRows, Kind, Row, SetSetting, meta_command, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, ShardId, UserId, limits, version};
use tokio::time::sleep_until;

use crate::cluster_port::NodePort;
use crate::shared::Shared;

/// Time between two attempts.
const TRY_EVERY: Duration = Duration::from_secs(5);
/// The kinds of rows that can refer to a user who has no entry in the group's log.
const ROWS_OF_USERS: [RowKind; 4] = [
    RowKind::Member,
    RowKind::Applicant,
    RowKind::Reaction,
    RowKind::Scheduled,
];

/// Runs until the lists are complete.
pub(crate) async fn run(shared: Arc<Shared>, port: Arc<NodePort>) {
    let mut wanted = GroupsWanted::first_page(false);
    while !group_lists::are_complete(port.placement().state()) {
        if supports(port.placement().state(), version::APPLY_18)
            && shared.meta.leads()
            && let Err(fault) = Box::pin(complete(&*port, &mut wanted)).await
        {
            tracing::info!(%fault, "cannot complete the users' lists of groups now: trying again");
        }
        sleep_until(shared.view.next_beat(TRY_EVERY)).await;
    }
}

/// Processes all groups, then marks the lists as complete. After an error, `wanted` says where to
/// continue.
async fn complete(port: &dyn ClusterPort, wanted: &mut GroupsWanted) -> Result<(), Fault> {
    let mut upgraded = BTreeSet::new();
    loop {
        let page = port.scan_groups(wanted).await?;
        let groups = page.groups.iter();
        let groups: Vec<GroupId> = groups
            .flat_map(|it| GroupId::from_slice(&it.group))
            .collect();
        // Nobody leaves a direct chat.
        for group in groups.into_iter().filter(|group| !group.is_direct()) {
            list_for_authors(port, group).await.map_err(|fault| Fault {
                detail: format!("group {group}: {}", fault.detail),
                ..fault
            })?;
        }
        for found in &page.groups {
            if let (Ok(group), Some(value)) = (GroupId::from_slice(&found.group), &found.value)
                && value.may_be_pair()
            {
                list_pair(port, group, &mut upgraded).await?;
            }
        }
        if page.next.is_empty() {
            break;
        }
        wanted.from = page.next;
    }
    let setting = Some(group_lists::completion());
    port.change_cluster(meta_command::Op::SetSetting(SetSetting { setting }))
        .await?;
    tracing::info!("the users' lists of groups are complete");
    Ok(())
}

/// Makes a conversation of two tell each member's self group who the other member is. `upgraded`
/// has the shards that are known to have apply version 18, which a self group needs to store that.
async fn list_pair(
    port: &dyn ClusterPort,
    group: GroupId,
    upgraded: &mut BTreeSet<ShardId>,
) -> Result<(), Fault> {
    let find = Op::Collect(CollectRows {
        find_pair: true,
        ..CollectRows::default()
    });
    for user in users_of_rows(port, group, RowKind::Member, current_member).await? {
        // In a self group, the command changes nothing, but fails before that version.
        if let Some(home) = port.home_of(&user.self_group())
            && upgraded.insert(home.id)
        {
            port.propose(user.self_group(), find.clone()).await?;
        }
    }
    port.propose(group, find).await.map(drop)
}

/// Makes an old group add itself to the list of each user who has left data in it.
async fn list_for_authors(port: &dyn ClusterPort, group: GroupId) -> Result<(), Fault> {
    let Some(mut users) = authors_of_old_entries(port, group).await? else {
        return Ok(());
    };
    for kind in ROWS_OF_USERS {
        users.extend(users_of_rows(port, group, kind, author).await?);
    }
    // An effect for a user without a home would wait for ever.
    let placement = port.placement();
    users.retain(|user| placement.birth_shard(&user.self_group()).is_some());
    for users in Vec::from_iter(users).chunks(limits::COLLECT_ROWS) {
        let tell = CollectRows {
            authors: users.iter().map(UserId::to_bytes).collect(),
            ..CollectRows::default()
        };
        port.propose(group, Op::Collect(tell)).await?;
    }
    Ok(())
}

/// The users who wrote or joined before apply version 16. `None` if the group was created later.
async fn authors_of_old_entries(
    port: &dyn ClusterPort,
    group: GroupId,
) -> Result<Option<BTreeSet<UserId>>, Fault> {
    let (mut users, mut after) = (BTreeSet::new(), 0);
    loop {
        let range = LogRange {
            // Read only one entry at first: it is enough to show that a group is too new.
            limit: if after == 0 { 1 } else { limits::PAGE_ENTRIES },
            ..LogRange::between(after, 0)
        };
        let (page, before) = (port.stored_log(group, range).await?, after);
        for entry in page.entries() {
            let header = entry.decode_header().map_err(|_| Code::Internal)?;
            // Only entries from apply version 16 on have this flag.
            if header.hlc_in_event_id {
                return Ok((header.seq > 1).then_some(users));
            }
            users.extend(UserId::from_slice(&header.sender));
            if matches!(header.kind(), Kind::Create | Kind::Join) {
                users.extend(UserId::from_slice(&header.subject));
            }
            after = header.seq;
        }
        if after == before {
            return Ok(Some(users));
        }
        // A local read never suspends, so yield to the node's other tasks.
        tokio::task::yield_now().await;
    }
}

/// The user of a member's row, unless they have left. A member need not have a nick.
fn current_member(found: Row) -> Option<UserId> {
    member_in(found).and_then(|(user, member)| is_member(&member).then_some(user))
}

/// The user whose data a row contains, if any.
fn author(found: Row) -> Option<UserId> {
    match (RowKey::from_slice(&found.key).ok()?, found.value) {
        // An admin can ban an id that nobody has. Such a row has no nick.
        (RowKey::Member(user), Some(row::Value::Member(member))) => {
            (!member.self_?.nick.is_empty()).then_some(user)
        }
        (RowKey::Applicant(user) | RowKey::Reaction(_, user) | RowKey::Scheduled(user), _) => {
            Some(user)
        }
        _ => None,
    }
}

/// The users that `pick` finds in the rows of one kind.
async fn users_of_rows(
    port: &dyn ClusterPort,
    group: GroupId,
    kind: RowKind,
    pick: fn(Row) -> Option<UserId>,
) -> Result<BTreeSet<UserId>, Fault> {
    let mut users = BTreeSet::new();
    for_each_row(port, group, kind, |row| users.extend(pick(row))).await?;
    Ok(users)
}
