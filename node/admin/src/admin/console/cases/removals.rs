//! What a moderator can remove together with a decision.

use folkmoot_ports::ClusterPort;
use folkmoot_wire::proto::RemoveItems;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::{Code, Fault, UserId};

use super::found::Case;
use crate::admin::console::groups::take_down;
use crate::admin::console::lookup::Lookup;

/// Deletes the notes, stickers and emoji that the case has copied.
pub(super) async fn remove_items(lookup: &Lookup<'_>, case: &Case) -> Result<(), Fault> {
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

/// Dissolves the groups that a person owns, apart from those for one person.
pub(super) async fn dissolve_groups(lookup: &Lookup<'_>, owner: UserId) -> Result<(), Fault> {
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
