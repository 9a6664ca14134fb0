//! Finds out which rules a shard applies. They can be older than those of the meta shard: a dead
//! voter holds its shard back.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_chat::applied;
use folkmoot_replication::placement::Shard;
use folkmoot_storage::Store;
use folkmoot_wire::{NodeId, ShardId, version};
use futures_util::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use tokio::time::timeout;

use crate::peers::rpc_client::{Class, RpcClient};

/// How long the voters may take to answer.
const VOTERS_WAIT: Duration = Duration::from_secs(1);

pub(super) struct ShardVersions {
    peers: Arc<RpcClient>,
    store: Arc<dyn Store>,
    /// The shards with the rules of this build. An apply version never falls.
    current: Mutex<BTreeSet<ShardId>>,
}

impl ShardVersions {
    pub(super) fn new(peers: Arc<RpcClient>, store: Arc<dyn Store>) -> Self {
        Self {
            peers,
            store,
            current: Mutex::default(),
        }
    }

    /// An apply version that the shard has reached; 0 if no voter tells one.
    pub(super) async fn reached(&self, shard: &Shard) -> u32 {
        if self.current.lock().contains(&shard.id) {
            return version::APPLY;
        }
        let asked = shard.voters.iter().map(|voter| self.ask(*voter, shard.id));
        let mut answers = FuturesUnordered::from_iter(asked);
        let mut reached = 0;
        while reached < version::APPLY
            && let Some(answer) = answers.next().await
        {
            reached = reached.max(answer.unwrap_or(0));
        }
        if reached >= version::APPLY {
            self.current.lock().insert(shard.id);
        }
        reached
    }

    async fn ask(&self, voter: NodeId, shard: ShardId) -> Option<u32> {
        if voter == self.peers.me() {
            return Some(applied(&*self.store, shard).ok()??.apply_version);
        }
        let status = timeout(VOTERS_WAIT, self.peers.status_of(voter, Class::Live));
        let shards = status.await.ok()?.ok()?.shards;
        let status = shards.iter().find(|status| status.shard == shard.0)?;
        Some(status.apply_version)
    }
}
