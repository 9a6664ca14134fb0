//! The routes behind `folkmoot where`. Each node reports what it really has of a group, and the
//! node that asks compares that with the group's jurisdiction.

use axum::Json;
use axum::extract::Path;
use folkmoot_node_core::boot::Running;
use folkmoot_ops::api::residency::{CopyContent, CopyMedium, DataCopies, DataCopy};
use folkmoot_ports::ReadPort;
use folkmoot_replication::placement::Placement;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, RegionId, limits};
use futures_util::future::join_all;
use tokio::time::timeout;

use super::groups::parse;
use super::node_copies::{self, NodeCopies};
use super::nodes::named;
use super::outside_storage::{self, OutsideStorage};
use super::roles::resolve_person;
use super::state::{AdminState, Answer};

pub(super) async fn of_group(admin: AdminState, Path(group): Path<String>) -> Answer<DataCopies> {
    Ok(Json(list(&admin.running, parse(&group)?).await?))
}

pub(super) async fn of_person(admin: AdminState, Path(person): Path<String>) -> Answer<DataCopies> {
    let user = resolve_person(&admin.running, &person).await?;
    Ok(Json(list(&admin.running, user.self_group()).await?))
}

async fn list(running: &Running, group: GroupId) -> Result<DataCopies, Fault> {
    let cluster = &running.node.cluster;
    // This teaches the node about a move. If the home is unreachable, its nodes show as silent.
    let head = timeout(limits::RPC_DEADLINE, cluster.cluster_port.home_head(group)).await;
    let exists = !matches!(head, Ok(Ok(None)));
    let home = cluster.view.home_of(&group).filter(|_| exists);
    let unknown = || Fault::new(Code::NotFound, "there is no such group or person");
    let (home, placement) = (home.ok_or_else(unknown)?.region, cluster.view.placement());
    let mut calls = Vec::new();
    for (id, _) in placement.nodes() {
        calls.push(node_copies::ask(running, id, group));
    }
    let answers = join_all(calls).await;
    let (mut copies, mut silent_nodes) = (Vec::new(), Vec::new());
    for ((id, record), answer) in placement.nodes().zip(answers) {
        match answer {
            Ok(answer) => copies.extend(judge(&placement, home, id, answer)),
            Err(_) => silent_nodes.push(named(id, record)),
        }
    }
    let jurisdiction = placement.jurisdiction(home).map(str::to_owned);
    // The operator has stated that outside storage is in the cluster's jurisdiction. With several
    // jurisdictions, only a node's own `s3_bucket` is allowed, and it is abroad for some users.
    let rests_abroad = jurisdiction.is_some() && placement.jurisdictions().len() > 1;
    for OutsideStorage { medium, name } in outside_storage::all(running) {
        let (content, detail) = match medium {
            CopyMedium::Backup => (CopyContent::Everything, "encrypted"),
            _ => (CopyContent::Files, "and archived messages, if any"),
        };
        copies.push(DataCopy {
            place: name,
            region: None,
            content,
            medium,
            rests_abroad,
            detail: detail.to_owned(),
        });
    }
    Ok(DataCopies {
        group: group.to_string(),
        region: placement.region_name(home).unwrap_or_default().to_owned(),
        jurisdiction,
        copies,
        silent_nodes,
    })
}

/// Lists the copies on `node`, and marks those stored outside the jurisdiction of `home`. Until a
/// node has confirmed that it has purged a region's data, its files can still contain deleted data,
/// which is listed as `CopyContent::Remains`.
fn judge(placement: &Placement, home: RegionId, node: NodeId, found: NodeCopies) -> Vec<DataCopy> {
    let Some(name) = placement.node(node).map(|record| named(node, record)) else {
        return Vec::new();
    };
    let mut copies = found.copies;
    let is_abroad = !placement.may_store(node, home);
    let is_awaited = placement.unsettled_nodes(home).any(|other| other == node);
    if is_awaited || (is_abroad && !found.clean_regions.contains(&home.0)) {
        copies.push((CopyContent::Remains, CopyMedium::Disk, found.settling));
    }
    let copies = copies
        .into_iter()
        .map(|(content, medium, detail)| DataCopy {
            place: name.name.clone(),
            region: Some(name.region.clone()),
            content,
            medium,
            rests_abroad: is_abroad && medium != CopyMedium::Memory,
            detail,
        });
    copies.collect()
}

#[cfg(test)]
mod tests;
