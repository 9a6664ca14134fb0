//! Carries signals and viewer counts between the nodes. [`folkmoot_actions::signals`] describes how
//! they are routed.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Weak};

use async_trait::async_trait;
use folkmoot_actions::signals::{choose_hub, next_hops};
use folkmoot_ports::EdgePort;
use folkmoot_ports::signals::SignalPort;
use folkmoot_wire::limits::live::SIGNAL_DEADLINE;
use folkmoot_wire::proto::signal_request::What;
use folkmoot_wire::proto::{
    SignalDeliveries, SignalDelivery, SignalReply, SignalRequest, node_reply, node_request,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId};
use futures_util::future::join_all;
use parking_lot::Mutex;

use crate::peers::rpc_client::{Class, RpcClient};
use crate::view::ClusterView;

/// Implements [`SignalPort`].
pub struct SignalRouter {
    peers: Arc<RpcClient>,
    view: Arc<ClusterView>,
    routes: Mutex<Routes>,
}

#[derive(Default)]
struct Routes {
    /// Caches the hub of each shard: the node that collects and distributes the signals of its
    /// groups. The cache is valid while `routes_version` equals `version`.
    hubs: BTreeMap<ShardId, NodeId>,
    version: u64,
}

impl fmt::Debug for SignalRouter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("SignalRouter").finish_non_exhaustive()
    }
}

impl SignalRouter {
    pub(crate) fn new(peers: Arc<RpcClient>, view: Arc<ClusterView>) -> Self {
        Self {
            peers,
            view,
            routes: Mutex::default(),
        }
    }

    /// Passes another node's request to this node's edge, and forwards the deliveries that are
    /// meant for other edges.
    pub(crate) async fn answer(
        &self,
        edge_port: &Weak<dyn EdgePort>,
        from: NodeId,
        request: SignalRequest,
    ) -> Result<node_reply::Reply, Fault> {
        let hops = match &request.what {
            Some(What::Deliveries(deliveries)) => self.hops(&deliveries.groups),
            _ => BTreeMap::new(),
        };
        let edge_port = edge_port.upgrade().ok_or(Code::Unavailable)?;
        let reply = edge_port.signals(from, request)?;
        self.send(hops).await;
        Ok(node_reply::Reply::Signals(reply))
    }

    /// Groups deliveries by the node to which this node must send them next.
    fn hops(&self, deliveries: &[SignalDelivery]) -> BTreeMap<NodeId, SignalDeliveries> {
        let (me, placement) = (self.peers.me(), self.view.placement());
        next_hops(me, deliveries, &placement, &|node| self.view.alive(node))
    }

    /// Sends each node its deliveries. Ignores failures, because signals may be lost.
    async fn send(&self, hops: BTreeMap<NodeId, SignalDeliveries>) {
        let mut calls = Vec::new();
        for (node, deliveries) in hops {
            let what = Some(What::Deliveries(deliveries));
            calls.push(self.ask(node, SignalRequest { what }));
        }
        join_all(calls).await;
    }
}

#[async_trait]
impl SignalPort for SignalRouter {
    fn hub_of(&self, group: &GroupId) -> NodeId {
        let (me, version) = (self.peers.me(), self.routes_version());
        let placement = self.view.placement();
        let Some(home) = self.view.home_in(group, &placement) else {
            return me;
        };
        let mut routes = self.routes.lock();
        if std::mem::replace(&mut routes.version, version) != version {
            routes.hubs.clear();
        }
        if let Some(hub) = routes.hubs.get(&home.id) {
            return *hub;
        }
        let is_usable = |node: NodeId| self.view.alive(node);
        let hub = choose_hub(me, home, &placement, &is_usable);
        routes.hubs.insert(home.id, hub);
        hub
    }

    fn routes_version(&self) -> u64 {
        self.view.changes()
    }

    async fn ask(&self, node: NodeId, request: SignalRequest) -> Result<SignalReply, Fault> {
        let request = node_request::Request::Signals(request);
        let call = self
            .peers
            .call_living(node, Class::Signals, request, SIGNAL_DEADLINE);
        match call.await? {
            node_reply::Reply::Signals(reply) => Ok(reply),
            _ => Err(Code::Internal.into()),
        }
    }

    async fn deliver(&self, deliveries: Vec<SignalDelivery>) {
        let hops = self.hops(&deliveries);
        self.send(hops).await;
    }
}
