//! Finds all groups of given people for legal holds, their exports, and sweeps, which must not miss
//! any group.
//!
//! A join or a departure travels from the outbox of the group's shard to the person's list of
//! groups. So this module reads the outboxes before the lists, and both at their leaders, because
//! other replicas can be behind.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_actions::holds;
use folkmoot_chat::applied;
use folkmoot_ports::{ClusterPort, ReadPort};
use folkmoot_replication::placement::Shard;
use folkmoot_storage::{Direction, Store, Table, keys, value};
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{RetentionHold, StoredOutbox};
use folkmoot_wire::{Code, Fault, GroupId, ShardId, UserId, limits};
use futures_util::FutureExt;
use futures_util::future::join_all;
use prost::Message;

use super::NodePort;
use crate::answerers::Questions;
use crate::read::local_reads::storage;

/// Maximum number of deliveries in one read of an outbox.
const PAGE: usize = 1_024;

/// Selects which groups of a person a request asks for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wanted {
    /// Only the groups that the people have left.
    Left,
    /// The groups that the people have left, and those of which they are still members.
    All,
}

impl Wanted {
    fn topic(self) -> &'static str {
        match self {
            Self::Left => "left_groups",
            Self::All => "person_groups",
        }
    }
}

#[derive(Message)]
struct Request {
    /// The users whose groups are wanted. If empty, all users in the outbox.
    #[prost(bytes = "bytes", repeated, tag = "1")]
    users: Vec<Bytes>,
    /// The shard whose outbox is read. With `None`, the users' lists of groups are read instead.
    #[prost(uint32, optional, tag = "2")]
    outbox: Option<u32>,
}

#[derive(Message)]
struct Reply {
    #[prost(bytes = "bytes", repeated, tag = "1")]
    groups: Vec<Bytes>,
}

impl NodePort {
    /// Fills [`RetentionHold::left_groups`] with the groups that the hold's people have left, which
    /// may have deleted their member rows. Call it after the shards have confirmed the hold
    /// (`FenceRecalls`): from then on, a group keeps the row of a held person who leaves it.
    ///
    /// # Errors
    /// When a shard does not answer. The hold then has the groups that were found so far.
    pub async fn add_left_groups(&self, hold: &mut RetentionHold) -> Result<(), Fault> {
        if hold.users.is_empty() {
            return Ok(());
        }
        let people = Vec::from_iter(hold.people());
        let answers = self.ask_for_groups(&people, Wanted::Left).await;
        let found = answers.iter().flatten().flatten();
        hold.left_groups.extend(found.cloned());
        hold.left_groups.sort();
        hold.left_groups.dedup();
        answers.into_iter().try_for_each(|answer| answer.map(drop))
    }

    /// The present and former groups of `people`. Fails if any shard's leader does not answer.
    pub(super) async fn groups_at_leaders(
        &self,
        people: &[UserId],
    ) -> Result<BTreeSet<GroupId>, Fault> {
        let mut groups = BTreeSet::new();
        for answer in self.ask_for_groups(people, Wanted::All).await {
            match answer {
                Ok(ids) => groups.extend(ids.iter().filter_map(|id| GroupId::from_slice(id).ok())),
                Err(fault) => {
                    let detail = format!("a shard has not told who has joined its groups: {fault}");
                    return Err(Fault::new(Code::Unavailable, detail));
                }
            }
        }
        Ok(groups)
    }

    /// Asks for the groups of `people`, first in the outboxes of all shards and then in each
    /// person's list. Returns one result per request.
    async fn ask_for_groups(
        &self,
        people: &[UserId],
        wanted: Wanted,
    ) -> Vec<Result<Vec<Bytes>, Fault>> {
        let users: Vec<Bytes> = people.iter().map(|user| user.to_bytes()).collect();
        let (placement, mut calls) = (self.view.placement(), Vec::new());
        for shard in placement.shards() {
            let request = Request {
                users: users.clone(),
                outbox: Some(shard.id.0),
            };
            calls.push(self.groups_at(shard, request, wanted));
        }
        let mut answers = join_all(calls).await;
        // Skip homes that have failed: each further person there would cost another timeout.
        let mut failed_homes = Vec::new();
        for &user in people {
            let home = self.view.home_of(&user.self_group()).map(|shard| shard.id);
            if !failed_homes.contains(&home) {
                let answer = self.groups_in_list(user, wanted).await;
                answers.push(answer.inspect_err(|_| failed_homes.push(home)));
            }
        }
        answers
    }

    async fn groups_in_list(&self, user: UserId, wanted: Wanted) -> Result<Vec<Bytes>, Fault> {
        let own = user.self_group();
        // If the list has moved, this read updates the view with its new home.
        self.confirmed_head(own).await?;
        let home = self.view.home_of(&own).ok_or(Code::Unavailable)?;
        let request = Request {
            users: vec![user.to_bytes()],
            outbox: None,
        };
        self.groups_at(&home, request, wanted).await
    }

    /// Sends `request` to the confirmed leader of `shard`, and returns the group ids in its reply.
    async fn groups_at(
        &self,
        shard: &Shard,
        request: Request,
        wanted: Wanted,
    ) -> Result<Vec<Bytes>, Fault> {
        let leader = self.router.confirm_leader(shard).await?;
        let request = request.encode_to_vec().into();
        let reply = self.ask(leader, wanted.topic(), request, limits::RPC_DEADLINE);
        let reply = Reply::decode(reply.await?).map_err(|_| Code::Internal)?;
        Ok(reply.groups)
    }
}

/// Registers the handlers that answer requests for the groups of people.
pub(super) fn serve(questions: &Questions, port: &Arc<NodePort>, store: &Arc<dyn Store>) {
    for wanted in [Wanted::Left, Wanted::All] {
        let (port, store) = (Arc::clone(port), Arc::clone(store));
        let answerer = move |request| {
            let (port, store) = (Arc::clone(&port), Arc::clone(&store));
            async move { answer(&*port, &*store, request, wanted).await }.boxed()
        };
        questions.serve(wanted.topic(), Arc::new(answerer));
    }
}

async fn answer(
    port: &dyn ClusterPort,
    store: &dyn Store,
    request: Bytes,
    wanted: Wanted,
) -> Result<Bytes, Fault> {
    let Request { users, outbox } = Request::decode(request).map_err(|_| Code::Invalid)?;
    let hold = RetentionHold {
        users,
        ..RetentionHold::default()
    };
    let groups = match (outbox, wanted) {
        (Some(shard), _) => in_outbox(store, ShardId(shard), &hold.users, wanted).await?,
        (None, Wanted::Left) => holds::left_groups(port, &hold).await?,
        (None, Wanted::All) => {
            let all = holds::groups_of_hold(port, &hold).await?;
            all.into_iter().map(|group| group.to_bytes()).collect()
        }
    };
    Ok(Reply { groups }.encode_to_vec().into())
}

/// The groups of `users` in the unacknowledged deliveries of a shard's outbox. Unlike
/// [`folkmoot_chat::pending`], this also reads an outbox that is paused after a split.
async fn in_outbox(
    store: &dyn Store,
    shard: ShardId,
    users: &[Bytes],
    wanted: Wanted,
) -> Result<Vec<Bytes>, Fault> {
    let read = store.snapshot();
    let state = applied(&*read, shard).map_err(storage)?;
    let state = state.ok_or(Code::Unavailable)?;
    let end = keys::outbox::key(shard, state.next_outbox);
    let mut groups = BTreeSet::new();
    for first in (state.outbox_acked + 1..state.next_outbox).step_by(PAGE) {
        let from = keys::outbox::key(shard, first);
        let page = read.scan(Table::Outbox, &from, &end, PAGE, Direction::Forward);
        for (_, bytes) in page.map_err(storage)? {
            let stored: StoredOutbox = value::decode_value(bytes).map_err(storage)?;
            if let Some(Effect::Listed(effect)) = stored.delivery.and_then(|one| one.effect)
                && (users.is_empty() || users.contains(&effect.user))
            {
                // Somebody who was only added has not taken part, and has no `left_ms`.
                let change = effect
                    .listed
                    .filter(|change| wanted == Wanted::All || change.left_ms > 0);
                groups.extend(change.map(|change| change.group));
            }
        }
        tokio::task::yield_now().await;
    }
    Ok(groups.into_iter().collect())
}
