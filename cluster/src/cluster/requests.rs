//! Requests to other nodes and to shards on behalf of operators.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_replication::meta::supports;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{
    Command, Creator, MetaOutcome, NodeStatus, Outcome, meta_command, node_reply, node_request,
};
use folkmoot_wire::{Code, Fault, NodeId, limits};

use super::Cluster;
use crate::join::JoinToken;
use crate::peers::rpc_client::Class;
use crate::write::apply_version::check_living;

impl Cluster {
    /// The status of a node, which may be this one.
    ///
    /// # Errors
    /// `unavailable` or `deadline` when the node does not answer.
    pub async fn status_of(&self, node: NodeId) -> Result<NodeStatus, Fault> {
        match node == self.me() {
            true => Ok(self.status()),
            false => self.peers.status_of(node, Class::Bulk).await,
        }
    }

    /// Sends a [question](crate::answerers) to a node, which may be this one.
    ///
    /// # Errors
    /// When the node does not answer in time, or answers with an error.
    pub async fn ask(
        &self,
        node: NodeId,
        topic: &str,
        question: Bytes,
        wait: Duration,
    ) -> Result<Bytes, Fault> {
        let way = (&*self.peers, &*self.view);
        self.questions.ask(way, node, topic, question, wait).await
    }

    /// Fetches the private key of the CA with this certificate (DER) from another node.
    ///
    /// # Errors
    /// When that node lacks it or does not answer, or this node should not have it.
    pub async fn fetch_key_of_ca(
        &self,
        holder: NodeId,
        certificate: Bytes,
    ) -> Result<Bytes, Fault> {
        let request = node_request::Request::FetchKeyOfCa(certificate);
        let call = (self.peers).call_living(holder, Class::Bulk, request, limits::RPC_DEADLINE);
        match call.await? {
            node_reply::Reply::CaKey(key) => Ok(key),
            _ => Err(Code::Internal.into()),
        }
    }

    /// Proposes commands to the leader of `shard`. Returns their outcomes, in order.
    ///
    /// # Errors
    /// `unavailable` when no leader answers, or the error with which the leader refused.
    pub async fn propose(
        &self,
        shard: &Shard,
        commands: Vec<Command>,
    ) -> Result<Vec<Outcome>, Fault> {
        self.shared.router.propose(shard, commands).await
    }

    /// Proposes a change to the meta shard.
    ///
    /// # Errors
    /// As [`Cluster::propose`].
    pub async fn change_meta(&self, op: meta_command::Op) -> Result<MetaOutcome, Fault> {
        self.shared.change_meta(op).await
    }

    /// Registers a token with which one node can join `region` before `life` has passed. An empty
    /// `region` allows every region.
    ///
    /// # Errors
    /// As [`Cluster::propose`].
    pub async fn admit(
        &self,
        token: &JoinToken,
        region: &str,
        life: Duration,
        by: Option<Creator>,
    ) -> Result<(), Fault> {
        let op = token.registration(region, self.wall_ms() + life.as_millis() as u64, by);
        self.change_meta(op).await.map(drop)
    }

    /// Checks that all live nodes support an apply version.
    ///
    /// # Errors
    /// `unavailable` when a node does not, or does not answer.
    pub async fn check_versions(&self, version: u32) -> Result<(), Fault> {
        check_living(&self.peers, &self.view, version).await
    }

    /// Checks that all live nodes answer. Gossip needs seconds to notice a dead one.
    ///
    /// # Errors
    /// `unavailable` when a node does not.
    pub async fn check_nodes_answer(&self) -> Result<(), Fault> {
        self.check_versions(0).await
    }

    /// Checks that the meta shard has reached an apply version, and so can apply the commands that
    /// need it.
    ///
    /// # Errors
    /// `unavailable` during the upgrade to that version.
    pub fn check_meta_version(&self, version: u32) -> Result<(), Fault> {
        if supports(self.view.placement().state(), version) {
            return Ok(());
        }
        let detail = "not all nodes run this version of Folkmoot yet: finish the upgrade, or remove the nodes that are lost";
        Err(Fault::new(Code::Unavailable, detail))
    }
}
