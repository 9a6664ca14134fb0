//! Forwards notifications for offline users to the leaders of their home shards, which send them as
//! push notifications.

use std::sync::{Arc, OnceLock, Weak};

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_ports::push::{Connected, PUSH_TOKEN_REALM, PushPort, PushService};
use folkmoot_storage::{Keyspace, keys, log};
use folkmoot_wire::proto::{
    AbsentNews, ClaimPushToken, Command, Done, command, meta_command, node_reply, node_request,
    outcome,
};
use folkmoot_wire::{Code, Fault, NodeId, ShardId, UserId, limits};

use crate::peers::rpc_client::Class;
use crate::presence::PresenceTracker;
use crate::read::local_reads::storage;
use crate::replica::encoded_commands::EncodedCommands;
use crate::replica::leader_search::{ask_leader, leading_term};
use crate::replica::proposal_batcher::NotDone;
use crate::shared::Shared;
use crate::write::outcome::{judged, unsettled};

/// Number of group heads that are read for one page of users.
const HEADS: usize = 500;

/// Connects the push service of this node with the other nodes.
pub struct AbsentUsers {
    pub(crate) shared: Arc<Shared>,
    pub(crate) presences: Arc<PresenceTracker>,
    /// The push service. The reference is weak, because the service owns this struct.
    pub(crate) service: OnceLock<Weak<dyn PushService>>,
}

impl AbsentUsers {
    /// Sets the service that sends the notifications. Only the first call has an effect.
    pub fn serve(&self, service: Weak<dyn PushService>) {
        let _ = self.service.set(service);
    }

    fn service(&self) -> Option<Arc<dyn PushService>> {
        self.service.get()?.upgrade()
    }

    /// Handles notifications that another node has forwarded. The reply says that they are done,
    /// that the sender must repeat them, or that this node is not the leader.
    ///
    /// # Errors
    /// `unavailable` when this node sends no notifications.
    pub fn answer(&self, news: AbsentNews) -> Result<node_reply::Reply, Fault> {
        match self.handle_locally(news) {
            Ok(true) => Ok(node_reply::Reply::Done(Done {})),
            Ok(false) => Ok(node_reply::Reply::NewsWait(Done {})),
            Err(NotDone::NotLeader(hint)) => Ok(node_reply::Reply::NotLeader(hint)),
            Err(NotDone::Fault(fault)) => Err(fault),
        }
    }

    /// Passes `news` to this node's push service, if this node leads the shard. Returns false if
    /// the sender must repeat it: see [`PushService::absent`].
    fn handle_locally(&self, news: AbsentNews) -> Result<bool, NotDone> {
        leading_term(&self.shared.local_replicas, ShardId(news.shard))?;
        let service = self.service();
        let service = service.ok_or_else(|| NotDone::Fault(Code::Unavailable.into()))?;
        Ok(service.absent(news))
    }

    /// Runs [`Self::handle_locally`] on `node`, which may be this one, and returns its result.
    async fn send_to(&self, node: NodeId, news: &AbsentNews) -> Result<bool, NotDone> {
        if node == self.shared.peers.me() {
            return self.handle_locally(news.clone());
        }
        let request = node_request::Request::AbsentNews(news.clone());
        let call = self
            .shared
            .peers
            .call_living(node, Class::Bulk, request, limits::RPC_DEADLINE);
        match call.await.map_err(NotDone::Fault)? {
            node_reply::Reply::Done(Done {}) => Ok(true),
            node_reply::Reply::NewsWait(Done {}) => Ok(false),
            node_reply::Reply::NotLeader(hint) => Err(NotDone::NotLeader(hint)),
            _ => Err(NotDone::Fault(Code::Internal.into())),
        }
    }
}

#[async_trait]
impl PushPort for AbsentUsers {
    fn connected(&self, user: &UserId) -> Connected {
        self.presences.connected(user)
    }

    fn led_shards(&self) -> Vec<(ShardId, u64)> {
        let (placement, replicas) = (self.shared.view.placement(), &self.shared.local_replicas);
        let serving = placement.shards().filter(|shard| !shard.unborn);
        let led = serving.filter_map(|one| Some((one.id, leading_term(replicas, one.id).ok()?)));
        led.collect()
    }

    async fn confirm_leader(&self, shard: ShardId) -> Result<(), Fault> {
        let placement = self.shared.view.placement();
        let shard = placement.shard(shard).ok_or(Code::Unavailable)?;
        self.shared.router.confirm_leader(shard).await.map(drop)
    }

    async fn propose_as_leader(&self, shard: ShardId, command: Command) -> Result<(), Fault> {
        let commands = EncodedCommands::new(&[command]);
        match self.shared.local_replicas.propose(shard, commands).await {
            // A redirect means that a split has given the user to another shard.
            Ok(mut outcomes) => match outcomes.pop().filter(|it| unsettled(it).is_none()) {
                Some(outcome) => judged(outcome).map(drop),
                None => Err(Code::Unavailable.into()),
            },
            Err(NotDone::NotLeader(_)) => Err(Code::Unavailable.into()),
            Err(NotDone::Fault(fault)) => Err(fault),
        }
    }

    fn users(&self, shard: ShardId, from: Bytes) -> Result<(Vec<UserId>, Bytes), Fault> {
        let placement = self.shared.view.placement();
        let shard = placement.shard(shard).ok_or(Code::Unavailable)?;
        let (first, end) = keys::slots::range(shard.region, shard.slots.0, shard.slots.1);
        let keyspace = Keyspace::new(&*self.shared.store, shard.region);
        let heads = log::heads_in(&keyspace, &first.max(from), &end, HEADS).map_err(storage)?;
        let last = heads.last().filter(|_| heads.len() == HEADS);
        let next = last.map(|(group, _)| keys::successor(&shard.place(*group).key()));
        let users = heads.iter().filter_map(|(group, _)| group.self_user());
        Ok((users.collect(), next.unwrap_or_default()))
    }

    async fn tell_absent(&self, news: AbsentNews) -> Result<bool, Fault> {
        let (shard, news) = (ShardId(news.shard), &news);
        let tell = |node| self.send_to(node, news);
        let (_, is_done) =
            ask_leader(&self.shared.local_replicas, &self.shared.view, shard, tell).await?;
        Ok(is_done)
    }

    async fn claim_token(
        &self,
        token_hash: &str,
        user: UserId,
        former: Option<UserId>,
    ) -> Result<UserId, Fault> {
        let placement = self.shared.view.placement();
        let shard = placement.directory_shard(PUSH_TOKEN_REALM, token_hash);
        let shard = shard.ok_or(Code::Unavailable)?;
        let claim = Command::for_shard(command::Op::ClaimPushToken(ClaimPushToken {
            token_hash: token_hash.to_owned(),
            user: user.to_bytes(),
            former: former.map(|former| former.to_bytes()).unwrap_or_default(),
        }));
        match self.shared.router.propose_one(shard, claim).await?.result {
            Some(outcome::Result::Resolved(owner)) => UserId::from_slice(&owner.user)
                .map_err(|error| Fault::new(Code::Internal, error.to_string())),
            _ => Err(Code::Internal.into()),
        }
    }

    async fn set_setting(&self, key: &str, value: String) -> Result<(), Fault> {
        let op = meta_command::Op::set_setting(key, value);
        self.shared.change_meta(op).await.map(|_| ())
    }
}
