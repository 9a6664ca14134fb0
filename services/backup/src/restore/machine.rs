//! Decides whether a backup may be unpacked on this machine. A restore puts the data of all regions
//! on one disk, and only the operator knows in which jurisdiction that disk is.

use std::collections::BTreeSet;
use std::sync::Arc;

use anyhow::{Context, bail, ensure};
use folkmoot_replication::placement::Placement;
use folkmoot_replication::placement::residency::permits;
use folkmoot_wire::proto::MetaState;
use folkmoot_wire::{NodeId, RegionId};

/// What the operator has said about this machine. It counts only in a cluster with jurisdictions.
#[derive(Debug, Clone, Copy)]
pub struct Machine<'a> {
    /// The name of the region in which the machine stands.
    pub region: Option<&'a str>,
    /// Whether data may rest here although the machine is outside its jurisdiction.
    pub accepts_abroad: bool,
}

impl Machine<'_> {
    /// Checks that this machine may store everything of the cluster `meta`.
    ///
    /// # Errors
    /// When the machine may be abroad for some data, and the operator has not accepted that.
    pub fn check(&self, meta: &MetaState) -> anyhow::Result<()> {
        let placement = Placement::new(Arc::new(meta.clone()));
        let here = self.region.unwrap_or_default();
        let regions = meta.regions.iter().map(|region| RegionId(region.id as u16));
        let forbidden = regions.filter(|region| !permits(meta, here, *region));
        let names = forbidden.filter_map(|region| placement.jurisdiction(region));
        let names = Vec::from_iter(BTreeSet::from_iter(names)).join(" and ");
        if names.is_empty() || self.accepts_abroad {
            return Ok(());
        }
        ensure!(
            self.region.is_some(),
            "the backup has data that must stay in jurisdiction {names}: say with --region where this machine is ({}). If it is abroad, also add --accept-abroad",
            regions_with_nodes(meta)
        );
        ensure!(
            placement.region_id(here).is_some(),
            "the cluster had no region {here}: give --region one of {}",
            regions_with_nodes(meta)
        );
        bail!(
            "the backup has data that must stay in jurisdiction {names}, and region {here} is abroad: use a machine at home, or add --accept-abroad to store that data here"
        )
    }

    /// The node whose place the restored node takes, which decides its region. That is `of_kit`,
    /// unless the cluster has jurisdictions and the machine is in another region.
    ///
    /// # Errors
    /// When the cluster had no node in the region of this machine.
    pub fn replaced_node(&self, meta: &MetaState, of_kit: NodeId) -> anyhow::Result<NodeId> {
        let placement = Placement::new(Arc::new(meta.clone()));
        let has_jurisdictions = !placement.jurisdictions().is_empty();
        let Some(region) = self.region.filter(|_| has_jurisdictions) else {
            return Ok(of_kit);
        };
        let nodes = placement.nodes_in(region).map(|(id, _)| id);
        let found = nodes.min_by_key(|id| *id != of_kit);
        found.with_context(|| {
            let regions = regions_with_nodes(meta);
            format!("the cluster had no node in region {region}: give --region one of {regions}")
        })
    }
}

fn regions_with_nodes(meta: &MetaState) -> String {
    let members = meta.nodes.iter().filter(|node| !node.left);
    let names: BTreeSet<&str> = members.map(|node| node.region.as_str()).collect();
    Vec::from_iter(names).join(", ")
}

#[cfg(test)]
mod tests;
