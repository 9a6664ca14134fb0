//! Finds the groups that the people of a new hold have left. Such a group may have deleted their
//! member rows, so the hold must name it.
//!
//! A departure moves from the outbox of the group's shard to the person's list. So this reads the
//! outboxes before the lists, and both at their leaders: other copies can be behind.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_chat::applied;
use folkmoot_ports::{ClusterPort, holds};
use folkmoot_replication::placement::Shard;
use folkmoot_storage::{Direction, Store, Table, keys, value};
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{RetentionHold, StoredOutbox};
use folkmoot_wire::{Code, Fault, ShardId, UserId, limits};
use futures_util::FutureExt;
use futures_util::future::join_all;
use prost::Message;

use super::Cluster;
use crate::read::local_reads::storage;

const TOPIC: &str = "left_groups";
/// Deliveries in one read of an outbox.
const PAGE: usize = 1_024;

#[derive(Message)]
struct Request {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    users: Vec<Bytes>,
    /// The shard whose outbox is read. `None`: the lists of the users.
    #[prost(uint32, optional, tag = "2")]
    outbox: Option<u32>,
}

#[derive(Message)]
struct Reply {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    groups: Vec<Bytes>,
}

impl Cluster {
    /// Fills [`RetentionHold::left_groups`]. Call it after the fence of the hold: from then on, a
    /// group keeps the row of a held person who leaves it.
    ///
    /// # Errors
    /// When a shard does not answer. The hold then has the groups that were found so far.
    pub async fn add_left_groups(&self, hold: &mut RetentionHold) -> Result<(), Fault> {
        if hold.users.is_empty() {
            return Ok(());
        }
        let (placement, mut calls) = (self.view.placement(), Vec::new());
        for shard in placement.shards() {
            let request = Request {
                users: hold.users.clone(),
                outbox: Some(shard.id.0),
            };
            calls.push(self.left_groups_at(shard, request));
        }
        let mut answers = join_all(calls).await;
        // Each further person of an unreachable home would cost another timeout.
        let mut failed_homes = Vec::new();
        for user in Vec::from_iter(hold.people()) {
            let home = self.view.home_of(&user.self_group()).map(|shard| shard.id);
            if !failed_homes.contains(&home) {
                let answer = self.left_groups_in_list(user).await;
                answers.push(answer.inspect_err(|_| failed_homes.push(home)));
            }
        }
        let found = answers.iter().flatten().flatten();
        hold.left_groups.extend(found.cloned());
        hold.left_groups.sort();
        hold.left_groups.dedup();
        answers.into_iter().try_for_each(|answer| answer.map(drop))
    }

    async fn left_groups_in_list(&self, user: UserId) -> Result<Vec<Bytes>, Fault> {
        let own = user.self_group();
        // If the list has moved, this teaches the view its new home.
        self.cluster_port.confirmed_head(own).await?;
        let home = self.view.home_of(&own).ok_or(Code::Unavailable)?;
        let request = Request {
            users: vec![user.to_bytes()],
            outbox: None,
        };
        self.left_groups_at(&home, request).await
    }

    async fn left_groups_at(&self, shard: &Shard, request: Request) -> Result<Vec<Bytes>, Fault> {
        let leader = self.shared.router.confirm_leader(shard).await?;
        let request = request.encode_to_vec().into();
        let reply = self.ask(leader, TOPIC, request, limits::RPC_DEADLINE);
        let reply = Reply::decode(reply.await?).map_err(|_| Code::Internal)?;
        Ok(reply.groups)
    }

    /// Answers the requests of [`Cluster::add_left_groups`] from now on.
    pub(super) fn serve_left_groups(&self) {
        let (port, store) = (Arc::clone(&self.cluster_port), Arc::clone(&self.store));
        let answerer = move |request| {
            let (port, store) = (Arc::clone(&port), Arc::clone(&store));
            async move { answer(&*port, &*store, request).await }.boxed()
        };
        self.questions.serve(TOPIC, Arc::new(answerer));
    }
}

async fn answer(port: &dyn ClusterPort, store: &dyn Store, request: Bytes) -> Result<Bytes, Fault> {
    let Request { users, outbox } = Request::decode(request).map_err(|_| Code::Invalid)?;
    let hold = RetentionHold {
        users,
        ..RetentionHold::default()
    };
    let groups = match outbox {
        Some(shard) => in_outbox(store, ShardId(shard), &hold.users).await?,
        None => holds::left_groups(port, &hold).await?,
    };
    Ok(Reply { groups }.encode_to_vec().into())
}

/// Unlike [`folkmoot_chat::pending`], it also reads an outbox that waits after a split.
async fn in_outbox(
    store: &dyn Store,
    shard: ShardId,
    users: &[Bytes],
) -> Result<Vec<Bytes>, Fault> {
    let read = store.snapshot();
    let state = applied(&*read, shard).map_err(storage)?;
    let state = state.ok_or(Code::Unavailable)?;
    let end = keys::outbox::key(shard, state.next_outbox);
    let mut groups = Vec::new();
    for first in (state.outbox_acked + 1..state.next_outbox).step_by(PAGE) {
        let from = keys::outbox::key(shard, first);
        let page = read.scan(Table::Outbox, &from, &end, PAGE, Direction::Forward);
        for (_, bytes) in page.map_err(storage)? {
            let stored: StoredOutbox = value::decode_value(bytes).map_err(storage)?;
            if let Some(Effect::Listed(effect)) = stored.delivery.and_then(|one| one.effect)
                && users.contains(&effect.user)
            {
                // Somebody who was only added has not taken part, and has no `left_ms`.
                let departure = effect.listed.filter(|change| change.left_ms > 0);
                groups.extend(departure.map(|change| change.group));
            }
        }
        tokio::task::yield_now().await;
    }
    Ok(groups)
}
