//! The trait through which the edge sends signals to other nodes. `folkmoot_actions::signals`
//! describes how signals travel.

use std::fmt::Debug;

use async_trait::async_trait;
use folkmoot_wire::proto::{SignalDelivery, SignalReply, SignalRequest};
use folkmoot_wire::{Fault, GroupId, NodeId};

/// Carries signals between the nodes.
#[async_trait]
pub trait SignalPort: Debug + Send + Sync + 'static {
    /// The hub of a group: the node that collects and distributes its signals. It may be this node.
    fn hub_of(&self, group: &GroupId) -> NodeId;

    /// A number that changes whenever the hub of some group may have changed.
    fn routes_version(&self) -> u64;

    /// Sends a request to another node, without retries.
    ///
    /// # Errors
    /// When the node does not answer in time, or the reason for its refusal.
    async fn ask(&self, node: NodeId, request: SignalRequest) -> Result<SignalReply, Fault>;

    /// Sends each delivery to the other nodes that it names, without retries.
    async fn deliver(&self, deliveries: Vec<SignalDelivery>);
}
