//! Starts the move of a group to another region, on any node, and reports its progress.

use std::sync::Arc;

use folkmoot_ports::ReadPort;
use folkmoot_replication::placement::plan::takes_votes;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_wire::id::Class;
use folkmoot_wire::proto::{BeginMove, Command, HomeState, command, node_reply};
use folkmoot_wire::{Code, Fault, GroupId, RegionId};

use crate::cluster_port::NodePort;
use crate::leader::rehome::propose_step;
use crate::read::read_router::head_request;
use crate::shared::Shared;

/// A move that has started.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Begun {
    /// The id of the old shard, and the name of its region.
    pub from: (u32, String),
    /// The id of the new shard, and the name of its region.
    pub to: (u32, String),
    /// The epoch of the group's move.
    pub epoch: u64,
}

/// Starts moves of groups.
pub struct RehomeRequests {
    pub(crate) shared: Arc<Shared>,
    pub(crate) cluster_port: Arc<NodePort>,
}

impl RehomeRequests {
    /// Moves a group to another region. Returns once the move has started.
    ///
    /// # Errors
    /// `invalid` for a user's own group or a move across the border of a jurisdiction,
    /// `unknown_region`, `already_exists` when the region is the group's home already, `not_found`
    /// when the group does not exist, `unavailable` when the region or a voter cannot take part.
    pub async fn start(&self, group: GroupId, region: &str) -> Result<Begun, Fault> {
        let placement = self.shared.view.placement();
        let (from, to) = self.check(group, region).await?;
        let op = command::Op::BeginMove(BeginMove {
            epoch: 0,
            to_shard: to.id.0,
        });
        let command = Command::for_group(&group, op);
        let state = propose_step(&self.shared, &from, command).await?;
        let name = |shard: &Shard| {
            let name = placement.region_name(shard.region).unwrap_or_default();
            (shard.id.0, name.to_owned())
        };
        Ok(Begun {
            from: name(&from),
            to: name(&to),
            epoch: state.epoch,
        })
    }

    /// Checks that a group can move to `region`, and returns its current shard and its new one.
    /// Changes nothing.
    ///
    /// # Errors
    /// As for [`RehomeRequests::start`].
    pub async fn check(&self, group: GroupId, region: &str) -> Result<(Shard, Shard), Fault> {
        if group.class() == Class::SelfGroup {
            let detail = "a user's own group stays with the user";
            return Err(Fault::new(Code::Invalid, detail));
        }
        if group.is_record() {
            let detail = "the audit log of a region stays in that region";
            return Err(Fault::new(Code::Invalid, detail));
        }
        let placement = self.shared.view.placement();
        let to = self.shard_in(&placement, &group, region)?;
        let (from, _) = self.home_state(group).await?;
        if from.region == to.region {
            let detail = format!("the group is at home in {region} already");
            return Err(Fault::new(Code::AlreadyExists, detail));
        }
        if placement.crosses_border(from.region, to.region) {
            let place = |shard: &Shard| match placement.jurisdiction(shard.region) {
                Some(name) => format!("jurisdiction {name}"),
                None => "no jurisdiction".to_owned(),
            };
            let detail = format!(
                "a group cannot leave or enter a jurisdiction: its home has {}, and region {region} has {}",
                place(&from),
                place(to)
            );
            return Err(Fault::new(Code::Invalid, detail));
        }
        if let Some(shard) = [&from, to].into_iter().find(|shard| shard.splitting) {
            let detail = format!("shard {} is being split: ask again in a moment", shard.id);
            return Err(Fault::new(Code::Unavailable, detail));
        }
        Ok((from, to.clone()))
    }

    /// The shard of a region that will take the group, if the region can take groups now.
    fn shard_in<'a>(
        &self,
        placement: &'a Placement,
        group: &GroupId,
        region: &str,
    ) -> Result<&'a Shard, Fault> {
        placement.check_not_removed(region)?;
        let id: RegionId = placement.region_id(region).ok_or_else(|| {
            Fault::new(Code::UnknownRegion, format!("no region is called {region}"))
        })?;
        let mut nodes = placement.nodes().filter(|(_, node)| node.region == region);
        let stays = nodes.any(|(id, node)| takes_votes(node) && self.shared.view.alive(id));
        let shard = placement.shard_of_slot(id, group.slot());
        let voters = shard.into_iter().flat_map(|shard| &shard.voters);
        let living = voters
            .filter(|voter| self.shared.view.alive(**voter))
            .count();
        match shard {
            Some(shard) if stays && living * 2 > shard.voters.len() => Ok(shard),
            _ => {
                let detail = format!(
                    "region {region} cannot take the group: all its nodes are leaving, or too few of them live"
                );
                Err(Fault::new(Code::Unavailable, detail))
            }
        }
    }

    /// The home of a group, and the progress of its move.
    ///
    /// # Errors
    /// `not_found` when the group does not exist, or when no node that knows the group
    /// is reachable.
    pub async fn home_state(&self, group: GroupId) -> Result<(Shard, HomeState), Fault> {
        // This call also finds a home that this node does not know yet.
        self.cluster_port
            .home_head(group)
            .await?
            .ok_or(Code::NotFound)?;
        let shard = self.shared.view.home_of(&group).ok_or(Code::NotFound)?;
        if self.shared.local_replicas.get(shard.id).is_some() {
            let state = self.shared.reads.home(&shard, &group)?;
            return Ok((shard, state));
        }
        let request = head_request(&shard, &group);
        match self.shared.read_router.ask(&shard, &group, request).await? {
            node_reply::Reply::Head(head) => Ok((shard, head.home.unwrap_or_default())),
            _ => Err(Code::Internal.into()),
        }
    }
}
