//! What a moderator can remove together with a decision.

use folkmoot_actions::commands;
use folkmoot_cluster::lookup::GroupLookup;
use folkmoot_ports::{ClusterPort, WritePort};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{RemoveItems, TakeDown, outcome};
use folkmoot_wire::{Code, Fault, GroupId, UserId};

use super::found::Case;

/// Deletes the notes, stickers and emoji of which the case holds copies as evidence.
pub(super) async fn remove_items(lookup: &GroupLookup<'_>, case: &Case) -> Result<(), Fault> {
    let (copies, mut remove) = (case.evidence(lookup).await?, RemoveItems::default());
    for item in copies.into_iter().flat_map(|(_, copy)| copy.items) {
        match item.sticker {
            Some(sticker) => remove.stickers.push(sticker.object),
            None => remove.notes.push(item.note),
        }
    }
    let op = Op::RemoveItems(remove);
    lookup.change(case.subject.group, op).await
}

/// Dissolves the groups that a person owns, except those that are limited to one member.
pub(super) async fn dissolve_groups(lookup: &GroupLookup<'_>, owner: UserId) -> Result<(), Fault> {
    let port: &dyn ClusterPort = &*lookup.cluster.cluster_port;
    let all = port.confirmed_groups(&[owner]).await?;
    for group in all.into_iter().filter(|group| group.is_group()) {
        let value = match lookup.group(group).await {
            Err(fault) if fault.code == Code::NotFound => continue,
            value => value?,
        };
        if value.owner == owner.to_bytes() && value.member_cap > 1 && value.member_count > 0 {
            take_down(lookup, group).await?;
        }
    }
    Ok(())
}

/// Dissolves a group, and takes it away from its members. Safe to repeat after a failure.
pub async fn take_down(lookup: &GroupLookup<'_>, group: GroupId) -> Result<(), Fault> {
    match lookup.append_as_operator(group, commands::dissolve()).await {
        Err(fault) if fault.code == Code::Dissolved => {}
        dissolved => dissolved?,
    }
    let mut step = TakeDown::default();
    loop {
        let op = Op::TakeDown(step);
        let outcome = lookup.cluster.cluster_port.propose(group, op).await?;
        match outcome.result {
            Some(outcome::Result::Swept(swept)) if !swept.next.is_empty() => {
                step = TakeDown { from: swept.next };
            }
            _ => return Ok(()),
        }
    }
}
