//! Keeps meetings, in which people create a group face to face. This node stores the meetings of
//! the shards that it leads, and asks the leaders of other shards about all others. The rules are
//! in [`folkmoot_actions::meetings`].

use std::collections::BTreeMap;
use std::sync::Arc;

use folkmoot_actions::meetings::Meetings;
use folkmoot_wire::proto::{Visit, Visited, node_reply, node_request};
use folkmoot_wire::{Code, Fault, NodeId, ShardId, limits};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};

use crate::peers::rpc_client::Class;
use crate::replica::leader_search::{ask_leader, leading_term};
use crate::replica::proposal_batcher::NotDone;
use crate::shared::Shared;

/// The meetings that this node has in memory, and the client for all other ones.
pub struct MeetingKeeper {
    shared: Arc<Shared>,
    /// The meetings of each shard that this node leads, and the term in which they began.
    kept: Mutex<BTreeMap<ShardId, (u64, Meetings)>>,
    /// The origin of the times that are passed to [`Meetings`].
    since: Instant,
}

impl MeetingKeeper {
    /// Starts without any meetings.
    pub(crate) fn new(shared: Arc<Shared>) -> Self {
        Self {
            shared,
            kept: Mutex::default(),
            since: Instant::now(),
        }
    }

    /// Passes a person's request to the leader of the shard that is responsible for `visit.digits`,
    /// the code that the participants of a meeting enter.
    ///
    /// # Errors
    /// `unavailable` when no leader can be reached, or the leader's refusal.
    pub async fn visit(&self, visit: Visit) -> Result<Visited, Fault> {
        let placement = self.shared.view.placement();
        let shard = placement.directory_shard(&visit.issuer, &visit.digits);
        let shard = shard.ok_or(Code::Unavailable)?.id;
        let visit = &Visit {
            shard: shard.0,
            ..visit
        };
        let ask = |node| self.visit_at(node, visit);
        let (_, visited) =
            ask_leader(&self.shared.local_replicas, &self.shared.view, shard, ask).await?;
        Ok(visited)
    }

    async fn visit_at(&self, node: NodeId, visit: &Visit) -> Result<Visited, NotDone> {
        if node == self.shared.me {
            return self.take(visit.clone());
        }
        let request = node_request::Request::Visit(visit.clone());
        let peers = &self.shared.peers;
        let call = peers.call_living(node, Class::Live, request, limits::RPC_DEADLINE);
        match call.await.map_err(NotDone::Fault)? {
            node_reply::Reply::Visited(visited) => Ok(visited),
            node_reply::Reply::NotLeader(hint) => Err(NotDone::NotLeader(hint)),
            _ => Err(NotDone::Fault(Code::Internal.into())),
        }
    }

    /// Handles a person's request that another node has passed on, and returns the reply.
    ///
    /// # Errors
    /// The reason why the person cannot take part in the meeting.
    pub fn answer(&self, visit: Visit) -> Result<node_reply::Reply, Fault> {
        match self.take(visit) {
            Ok(visited) => Ok(node_reply::Reply::Visited(visited)),
            Err(NotDone::NotLeader(hint)) => Ok(node_reply::Reply::NotLeader(hint)),
            Err(NotDone::Fault(fault)) => Err(fault),
        }
    }

    /// Handles a request with the meetings in this node's memory. Fails unless it leads the shard.
    fn take(&self, visit: Visit) -> Result<Visited, NotDone> {
        let shard = ShardId(visit.shard);
        let term = leading_term(&self.shared.local_replicas, shard)?;
        let mut kept = self.kept.lock();
        let meetings = kept.entry(shard).or_default();
        if meetings.0 != term {
            *meetings = (term, Meetings::default());
        }
        let visited = meetings.1.visit(visit, self.since.elapsed());
        visited.map_err(NotDone::Fault)
    }

    /// Forgets meetings that have ended, and those of shards that this node no longer leads,
    /// until the node stops.
    pub async fn run(self: Arc<Self>) {
        let (view, replicas) = (&self.shared.view, &self.shared.local_replicas);
        loop {
            sleep_until(view.next_beat(limits::MEETING_PRESENCE)).await;
            let now = self.since.elapsed();
            self.kept.lock().retain(|shard, (term, meetings)| {
                let leads = leading_term(replicas, *shard).is_ok_and(|led| led == *term);
                leads && meetings.tidy_all(now)
            });
        }
    }
}
