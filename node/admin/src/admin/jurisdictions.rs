//! Puts regions into a jurisdiction, after telling the operator what that costs.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use axum::Json;
use folkmoot_ops::api::nodes::{Jurisdiction, JurisdictionRequest};
use folkmoot_replication::meta;
use folkmoot_replication::placement::Placement;
use folkmoot_replication::placement::plan::{takes_votes, voters_with_goal};
use folkmoot_wire::proto::{RegionRecord, SetJurisdiction, meta_command::Op};
use folkmoot_wire::{Code, Fault, NodeId, RegionId, version};

use super::outside_storage::{self, OutsideStorage, check_new_jurisdiction};
use super::region_removal::{simulate_command, weakened};
use super::regions::{shards_of, unsettled_nodes};
use super::state::{AdminState, Answer};
use crate::access;
use crate::words::{counted, listed};

/// The number of voters with which a shard survives the loss of a node.
const SAFE_VOTERS: usize = 3;
const STAYS_ABROAD: &str = "Some data stays abroad afterwards, such as ids and audit logs. The manual's page on data \
    residency lists it.";

/// Sets the jurisdiction of regions. No node has to answer: a node outside the jurisdiction that is
/// down stays in `unsettled_nodes` until it has deleted its copies of the regions' data.
pub(super) async fn set(
    admin: AdminState,
    Json(request): Json<JurisdictionRequest>,
) -> Answer<Jurisdiction> {
    let before = admin.running.placement();
    let after = check(&before, &outside_storage::all(&admin.running), &request)?;
    // This waits for the new placement, against which the next request is checked.
    access::change(&admin.running, command(&request)).await?;
    let regions = regions_in(&after, &request.jurisdiction);
    Ok(Json(Jurisdiction {
        regions: regions.iter().map(|region| region.name.clone()).collect(),
        unsettled_nodes: Vec::from_iter(all_unsettled(&after, &regions)),
        jurisdiction: request.jurisdiction,
    }))
}

fn command(request: &JurisdictionRequest) -> Op {
    Op::SetJurisdiction(SetJurisdiction {
        regions: request.regions.clone(),
        jurisdiction: request.jurisdiction.clone(),
    })
}

/// Returns the placement after the request, or a refusal that describes the consequences which the
/// operator has not accepted. `places` are the cluster's bucket and backup.
fn check(
    before: &Placement,
    places: &[OutsideStorage],
    request: &JurisdictionRequest,
) -> Result<Placement, Fault> {
    if !meta::supports(before.state(), version::APPLY_18) {
        let why = "some nodes run an older version, which knows no jurisdictions: finish the upgrade first";
        return Err(Fault::new(Code::Unavailable, why));
    }
    let after = simulate_command(before, command(request))?;
    let statements =
        check_new_jurisdiction(places, &before.jurisdictions(), &request.jurisdiction)?;
    let mut entering = regions_in(&after, &request.jurisdiction);
    entering.retain(|region| before.jurisdiction(RegionId(region.id as u16)).is_none());
    let losses = entering
        .iter()
        .filter_map(|region| lost_voters(before, &after, region));
    let losses: Vec<String> = losses.collect();
    if entering.is_empty() || request.accept_fewer_voters || (request.yes && losses.is_empty()) {
        return Ok(after);
    }
    let names: Vec<String> = entering.iter().map(|region| region.name.clone()).collect();
    let mut lines = vec![
        format!("this puts {} into jurisdiction {} for ever.", listed(&names), request.jurisdiction),
        "Only nodes of the jurisdiction then store what has its home there, and no group moves in or out."
            .to_owned(),
    ];
    let unsettled = all_unsettled(&after, &entering).into_iter().map(NodeId);
    let home = Some(request.jurisdiction.as_str());
    let abroad = unsettled.filter(|node| after.jurisdiction_of_node(*node) != home);
    let abroad = abroad.count();
    if abroad > 0 {
        lines.push(format!(
            "It is settling until its groups and users are deleted on {} abroad. A node that is down delays this.",
            counted(abroad, "node")
        ));
        lines.push(STAYS_ABROAD.to_owned());
    }
    lines.extend(statements);
    lines.extend(weakened(before, &after));
    let advice = match losses.is_empty() {
        true => "Every shard keeps its number of voters. Add --yes to go on",
        false => {
            "Provide these nodes, name further regions of the jurisdiction, or add --accept-fewer-voters"
        }
    };
    lines.extend(losses);
    lines.push(advice.to_owned());
    Err(Fault::new(Code::Invalid, lines.join("\n  ")))
}

/// The regions of a jurisdiction that have not been removed.
fn regions_in<'a>(placement: &'a Placement, jurisdiction: &str) -> Vec<&'a RegionRecord> {
    let staying = placement.regions().filter(|region| region.heir == 0);
    staying
        .filter(|region| region.jurisdiction == jurisdiction)
        .collect()
}

fn all_unsettled(placement: &Placement, regions: &[&RegionRecord]) -> BTreeSet<u32> {
    let regions = regions.iter();
    regions
        .flat_map(|region| unsettled_nodes(placement, region))
        .collect()
}

/// Describes the voters that the shards of a region would lose, and the nodes that prevent it.
/// Compares the goals and not the present voters, so that the result does not depend on moves in
/// progress.
fn lost_voters(before: &Placement, after: &Placement, region: &RegionRecord) -> Option<String> {
    let counts = |shard| {
        (
            voters_with_goal(before, shard),
            voters_with_goal(after, shard),
        )
    };
    let (was, will) = shards_of(before, region)
        .map(counts)
        .find(|(was, will)| will < was)?;
    let name = &region.name;
    let needed = match was > SAFE_VOTERS {
        true => "three regions in the jurisdiction, two of them with two nodes".to_owned(),
        false if region.voters == 1 => {
            format!("three voting nodes in region {name}, and a goal without `--voters 1`")
        }
        false => {
            let present = after.nodes_in(name).filter(|(_, node)| takes_votes(node));
            let missing = SAFE_VOTERS.saturating_sub(present.count());
            format!("{} in region {name}", counted(missing, "more voting node"))
        }
    };
    Some(format!(
        "The shards of region {name} would have {} instead of {was}. To keep {was}, they need {needed}.",
        counted(will, "voter")
    ))
}
