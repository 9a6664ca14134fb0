//! Accepts messages while their home is unreachable: stores them, shows them in this region,
//! and hands them over when the home is reachable again.
//!
//! Two nodes of the region store each message, if the region has two nodes: the edge that
//! accepted the message, and the relay. The relay is the node of the region that is responsible
//! for the shard in which the group was created. When the edge itself is the relay, the next
//! node stores the second copy. The relay hands over all messages in the order of their ids.
//! The other nodes give their messages to the relay repeatedly, until they learn the outcome.
//! This leads to a single order without waiting for a certain node. Repeated messages do no
//! harm, because the home identifies each one by its `(user, device, client_msg_id)`.
//!
//! A node accepts no messages for a group that it may not store. The sender's SDK keeps them instead.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use bytes::Bytes;
use folkmoot_chat::{sender_name, unplaced};
use folkmoot_ports::EdgePort;
use folkmoot_replication::placement::Shard;
use folkmoot_replication::tentative::{
    Attempt, Bounds, Page, PendingMembership, Tentative, Tentatives, Told,
};
use folkmoot_storage::{Batch, Commit, Store, StoreError, Table, keys, scan_pages, value};
use folkmoot_wire::proto::{
    Accepted, Append, Command, EntryHeader, Held, Outcome, SealedEntry, Settled, TentativeNews,
    command, outcome,
};
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId, limits};
use futures_util::future::join_all;
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::{Notify, oneshot};
use tokio::time::{Instant, timeout};

use crate::read::local_reads::storage;
use crate::read::read_router::ReadRouter;
use crate::write::outcome::is_awaited;
use crate::write::router::Router;

/// Maximum number and size of the messages that are sent in one call.
pub(super) const PAGE: Page = Page {
    messages: limits::BATCH_COMMANDS / 4,
    bytes: limits::BATCH_BYTES / 2,
};

/// The dependencies of a [`StoreAndForward`].
pub struct StoreAndForwardParts {
    pub store: Arc<dyn Store>,
    pub commit: Arc<dyn Commit>,
    pub read_router: Arc<ReadRouter>,
    pub router: Arc<Router>,
}

/// Stores tentative messages on this node, and forwards them to their home.
pub struct StoreAndForward {
    pub(super) parts: StoreAndForwardParts,
    /// The tentative messages that this node stores, and those that it only shows.
    pub(super) known: Mutex<Tentatives>,
    /// The shards that were unreachable at the last attempt.
    pub(super) unreachable_shards: Mutex<BTreeSet<ShardId>>,
    began: Instant,
    /// Wakes the task that hands messages over.
    pub(super) work: Notify,
    /// Notifies when a message stored on this node has an outcome.
    settled: Notify,
    edge_port: OnceLock<Weak<dyn EdgePort>>,
    effects: Effects,
    counts: Counts,
}

/// Statistics since the start.
#[derive(Debug, Default)]
struct Counts {
    accepted: AtomicU64,
    committed: AtomicU64,
    refused: AtomicU64,
}

impl StoreAndForward {
    /// Loads the messages that were stored before the restart.
    ///
    /// # Errors
    /// When the store fails, or a message cannot be decoded.
    pub fn open(parts: StoreAndForwardParts) -> Result<Self, StoreError> {
        let mut known = Tentatives::new(Bounds {
            messages: limits::TENTATIVE_MESSAGES,
            of_sender: limits::TENTATIVE_OF_SENDER,
            bytes: limits::TENTATIVE_BYTES,
            silence: limits::TENTATIVE_SILENCE,
        });
        for page in scan_pages(&*parts.store, Table::Node, keys::node::tentatives(), 1_000) {
            for (_, bytes) in page? {
                if let Some(tentative) = tentative_of(value::decode_value(bytes)?) {
                    // The messages fitted into the bounds before the restart, so they fit now.
                    let _ = known.take(tentative, true, Duration::ZERO);
                }
            }
        }
        if !known.is_empty() {
            tracing::info!(
                messages = known.len(),
                "messages accepted before the restart still wait for their home"
            );
        }
        Ok(Self {
            parts,
            known: Mutex::new(known),
            unreachable_shards: Mutex::default(),
            began: Instant::now(),
            work: Notify::new(),
            settled: Notify::new(),
            edge_port: OnceLock::new(),
            effects: Effects::default(),
            counts: Counts::default(),
        })
    }

    /// Sets the edge that shows the messages. Only the first call has an effect.
    pub fn show_to(&self, edge_port: Weak<dyn EdgePort>) {
        let _ = self.edge_port.set(edge_port);
    }

    pub(super) fn me(&self) -> NodeId {
        self.parts.read_router.peers.me()
    }

    /// The time since this component was opened.
    pub(super) fn now(&self) -> Duration {
        self.began.elapsed()
    }

    /// Whether this node may write messages of the group to its disk.
    pub(crate) fn may_store(&self, group: &GroupId) -> bool {
        let view = &self.parts.read_router.view;
        let home = view.place_of(group).region;
        view.placement().may_store(self.me(), home)
    }

    /// Whether a new message may go directly to the home. It may not while the home is unreachable,
    /// or while earlier tentative messages of the group are pending on this node. In the second
    /// case, this first waits a while for their outcome: if further messages became tentative at
    /// once, a busy group would never catch up.
    pub async fn may_propose(&self, shard: ShardId, group: &GroupId) -> bool {
        // `None`: earlier messages still wait.
        let verdict = || {
            if self.unreachable_shards.lock().contains(&shard) {
                return Some(false);
            }
            (!self.known.lock().keeps(group)).then_some(true)
        };
        if let Some(verdict) = verdict() {
            return verdict;
        }
        let free = async {
            loop {
                let mut news = pin!(self.settled.notified());
                // Subscribe before the check, so that no outcome is missed.
                news.as_mut().enable();
                if let Some(verdict) = verdict() {
                    return verdict;
                }
                news.await;
            }
        };
        timeout(limits::ACCEPT_AFTER, free).await.unwrap_or(false)
    }

    /// Number of accepted messages that this node stores or shows.
    pub fn waiting(&self) -> usize {
        self.known.lock().len()
    }

    /// Whether this node stores accepted messages that have no outcome yet.
    pub fn stores_any(&self) -> bool {
        self.known.lock().groups().next().is_some()
    }

    /// Statistics since the start, by name: messages accepted from clients of this edge, and
    /// the outcomes of the messages that this node stored.
    pub fn counts(&self) -> [(&'static str, u64); 3] {
        let of = |count: &AtomicU64| count.load(Ordering::Relaxed);
        [
            ("accepted", of(&self.counts.accepted)),
            ("committed", of(&self.counts.committed)),
            ("refused", of(&self.counts.refused)),
        ]
    }

    /// Accepts messages while the home is unreachable. Returns when they are durable on this
    /// node and on a second node of the region, if there is one.
    pub async fn accept(
        &self,
        shard: &Shard,
        group: GroupId,
        appends: Vec<Append>,
        wall_ms: u64,
    ) -> Vec<Result<Outcome, Fault>> {
        let count = appends.len();
        match self.try_accept(shard, group, appends, wall_ms).await {
            Ok(outcomes) => outcomes.into_iter().map(Ok).collect(),
            Err(fault) => vec![Err(fault); count],
        }
    }

    async fn try_accept(
        &self,
        shard: &Shard,
        group: GroupId,
        appends: Vec<Append>,
        wall_ms: u64,
    ) -> Result<Vec<Outcome>, Fault> {
        if !self.may_store(&group) {
            let detail =
                "the home is unreachable, and messages cannot wait outside its jurisdiction";
            return Err(Fault::new(Code::Unavailable, detail).retry_after(limits::BUSY_RETRY_MS));
        }
        self.parts.read_router.leases.check(shard.id)?;
        let mut messages = Vec::with_capacity(appends.len());
        for append in appends {
            let tentative =
                Tentative::new(group, append).ok_or_else(|| Fault::from(Code::Unavailable))?;
            self.check(&tentative, &messages, wall_ms)?;
            messages.push(tentative);
        }
        // Do not mark a home as unreachable if it answers other proposals: it may be refusing only
        // this group, which is moving.
        if !self.parts.router.answers(shard.id) && self.unreachable_shards.lock().insert(shard.id) {
            tracing::warn!(
                shard = shard.id.0,
                "the home is unreachable: accepting messages in this region until it is reachable again"
            );
        }
        let outcomes = self.store_durably(&messages).await?;
        self.second_copy(group, &messages).await?;
        self.work.notify_one();
        let accepted = outcomes.len() as u64;
        self.counts.accepted.fetch_add(accepted, Ordering::Relaxed);
        Ok(outcomes)
    }

    /// Stores messages durably, shows the new ones, and returns an `Accepted` outcome for each.
    async fn store_durably(&self, messages: &[Tentative]) -> Result<Vec<Outcome>, Fault> {
        let mut batch = Batch::default();
        let mut outcomes = Vec::with_capacity(messages.len());
        let mut news = Vec::new();
        let mut full = None;
        let written = {
            let (mut known, now) = (self.known.lock(), self.now());
            for tentative in messages {
                // If there is no room, the messages before this one are still stored, and a retry
                // will find them.
                let told = match known.take(tentative.clone(), true, now) {
                    Ok(told) => told,
                    Err(error) => {
                        full = Some(Fault::new(Code::Unavailable, error.to_string()));
                        break;
                    }
                };
                let (group, attempt) = (tentative.group, tentative.attempt());
                let tentative = known.get(group, attempt).unwrap_or(tentative);
                let id = tentative.id();
                if let Told::Renamed { from } = told {
                    batch.delete(Table::Node, keys::node::tentative(&group, &from));
                }
                // A relay abroad still hands over what was accepted before the jurisdiction was set.
                // The node that gave it the message has it on disk.
                if told != Told::Known && self.may_store(&group) {
                    batch.put(
                        Table::Node,
                        keys::node::tentative(&group, &id),
                        value::encode_value(&command_of(tentative)),
                    );
                }
                if told == Told::New {
                    news.push(tentative.clone());
                }
                outcomes.push(Outcome {
                    result: Some(outcome::Result::Accepted(Accepted {
                        hlc: id.hlc.as_u64(),
                        id: id.to_bytes(),
                    })),
                });
            }
            // Submit under the lock: a known message was then submitted earlier, so waiting for
            // this batch, even an empty one, also waits for that message.
            let (done, written) = oneshot::channel();
            let done = Box::new(move |result| drop(done.send(result)));
            self.parts.commit.submit(batch, done);
            written
        };
        match written.await {
            Ok(result) => result.map_err(storage)?,
            Err(_) => return Err(Code::Unavailable.into()),
        }
        self.show(&news, Vec::new());
        full.map_or(Ok(outcomes), Err)
    }

    pub(super) fn region(&self) -> String {
        let placement = self.parts.read_router.view.placement();
        let region = placement.region_of_node(self.me());
        region.unwrap_or_default().to_owned()
    }

    /// The other living nodes of this region.
    pub(super) fn neighbours(&self) -> BTreeSet<NodeId> {
        let (me, placement) = (self.me(), self.parts.read_router.view.placement());
        let region = placement.region_of_node(me);
        placement
            .nodes()
            .filter(|(id, node)| {
                *id != me
                    && Some(node.region.as_str()) == region
                    && self.parts.read_router.view.alive(*id)
            })
            .map(|(id, _)| id)
            .collect()
    }

    /// Handles an update from another node of the region: tentative messages to show or to store,
    /// and outcomes.
    ///
    /// # Errors
    /// When the messages cannot be stored.
    pub async fn receive(&self, news: TentativeNews) -> Result<Held, Fault> {
        let messages: Vec<Tentative> = news.held.into_iter().filter_map(tentative_of).collect();
        if news.keep {
            self.store_durably(&messages).await?;
            self.work.notify_one();
        } else {
            self.show_others(messages);
        }
        let settled = news.settled.into_iter().filter_map(|settled| {
            let group = GroupId::from_slice(&settled.group).ok()?;
            Some((group, settled.settled?))
        });
        self.settle(settled.collect());
        Ok(Held {})
    }

    /// Shows messages that other nodes store.
    fn show_others(&self, messages: Vec<Tentative>) {
        let now = self.now();
        let mut news = Vec::new();
        for tentative in messages {
            // When there is no room, the message is not shown. It is not lost, because another
            // node stores it.
            let told = self.known.lock().take(tentative.clone(), false, now);
            if told == Ok(Told::New) {
                news.push(tentative);
            }
        }
        self.show(&news, Vec::new());
    }

    /// Removes messages that have an outcome, and shows the outcomes.
    pub(super) fn settle(&self, settled: Vec<(GroupId, Settled)>) {
        let mut batch = Batch::default();
        let mut shown = Vec::new();
        for (group, settled) in settled {
            if let Some(home) = self.parts.read_router.view.home_of(&group) {
                // Any outcome proves that the home is reachable.
                self.unreachable_shards.lock().remove(&home.id);
            }
            let Some(attempt) = attempt_of(&settled) else {
                continue;
            };
            if let Some(tentative) = self.known.lock().settle(group, attempt) {
                let key = keys::node::tentative(&group, &tentative.id());
                batch.delete(Table::Node, key);
                let count = match settled.error {
                    None => &self.counts.committed,
                    Some(_) => &self.counts.refused,
                };
                count.fetch_add(1, Ordering::Relaxed);
                match settled.error.is_none() && is_awaited(&tentative.append) {
                    true => self.effects.put(group, settled),
                    false => shown.push((group, settled)),
                }
            }
        }
        if !batch.is_empty() {
            // If a crash loses this write, the message is handed over again, and the home
            // recognises it.
            self.parts.commit.submit(batch, Box::new(|_| ()));
            self.settled.notify_waiters();
        }
        self.show(&[], shown);
    }
}

pub(super) fn command_of(tentative: &Tentative) -> Command {
    let append = command::Op::Append(tentative.append.clone());
    Command::for_group(&tentative.group, append)
}

fn tentative_of(command: Command) -> Option<Tentative> {
    let group = GroupId::from_slice(&command.group).ok()?;
    match command.op {
        Some(command::Op::Append(append)) => Tentative::new(group, append),
        _ => None,
    }
}

/// The sender, device and client message id that identify the message of an outcome.
fn attempt_of(settled: &Settled) -> Option<Attempt> {
    Attempt::of(&Append {
        sender: settled.sender.clone(),
        device: settled.device,
        client_msg_id: settled.client_msg_id.clone(),
        ..Append::default()
    })
}

impl StoreAndForward {
    /// The accepted messages of a group, as clients see them.
    pub fn shown(&self, group: &GroupId) -> Vec<SealedEntry> {
        let (all, memberships) = {
            let known = self.known.lock();
            let all: Vec<Tentative> = known.of(group).cloned().collect();
            (all, known.pending_memberships(group))
        };
        // Look up each device only once, because there may be many messages.
        let mut nicks = BTreeMap::new();
        let show = |tentative: &Tentative| {
            if let own @ Some(_) = tentative.pending_membership() {
                return entry(tentative, &self.nick(tentative, own));
            }
            let Attempt { user, device, .. } = tentative.attempt();
            let nick = nicks.entry((user, device)).or_insert_with_key(|of| {
                let waiting = memberships.get(of).cloned();
                self.nick(tentative, waiting)
            });
            entry(tentative, nick)
        };
        all.iter().map(show).collect()
    }

    /// Passes new tentative messages and outcomes to the edge, which sends them to its clients.
    pub(crate) fn show(&self, messages: &[Tentative], settled: Vec<(GroupId, Settled)>) {
        let Some(edge_port) = self.edge_port.get().and_then(Weak::upgrade) else {
            return;
        };
        let mut groups: BTreeMap<GroupId, (Vec<SealedEntry>, Vec<Settled>)> = BTreeMap::new();
        for tentative in messages {
            let waiting = tentative.pending_membership().or_else(|| {
                let known = self.known.lock();
                known.pending_membership(&tentative.group, &tentative.attempt())
            });
            let entry = entry(tentative, &self.nick(tentative, waiting));
            groups.entry(tentative.group).or_default().0.push(entry);
        }
        for (group, settled) in settled {
            groups.entry(group).or_default().1.push(settled);
        }
        for (group, (entries, settled)) in groups {
            edge_port.tentative(group, entries, settled);
        }
    }

    /// The nick of the sender. `waiting` is the sender's tentative join or leave, if any.
    fn nick(&self, tentative: &Tentative, waiting: Option<PendingMembership>) -> String {
        if let Some(PendingMembership::Joining { nick }) = waiting {
            return nick;
        }
        let member = self.member(tentative).ok().flatten();
        member
            .and_then(|member| member.self_)
            .unwrap_or_default()
            .nick
    }
}

/// Builds the entry that shows a tentative message to clients. It has no position in the log yet.
fn entry(tentative: &Tentative, nick: &str) -> SealedEntry {
    let append = &tentative.append;
    let header = EntryHeader {
        hlc: tentative.id().hlc.as_u64(),
        ..unplaced(append, sender_name(append, nick, Unit::Characters))
    };
    SealedEntry {
        header: header.encode_to_vec().into(),
        salt: append.salt.clone(),
        body: append.body.clone(),
        body_hash: Bytes::new(),
        chain: Bytes::new(),
    }
}

/// Holds back the outcomes of committed commands, such as joins, until the local replica has
/// applied them. The limits on tentative messages also bound this queue.
#[derive(Debug, Default)]
pub(crate) struct Effects {
    due: Mutex<Vec<(GroupId, Settled)>>,
    work: Notify,
}

impl Effects {
    pub(crate) fn put(&self, group: GroupId, settled: Settled) {
        self.due.lock().push((group, settled));
        self.work.notify_one();
    }
}

impl StoreAndForward {
    /// Shows each outcome queued in `Effects` as soon as the local replica has its effect. Runs
    /// until the node stops.
    pub async fn show_effects(self: Arc<Self>) {
        loop {
            self.effects.work.notified().await;
            let due = std::mem::take(&mut *self.effects.due.lock());
            let show = |(group, settled)| self.show_effect(group, settled);
            join_all(due.into_iter().map(show)).await;
        }
    }

    async fn show_effect(&self, group: GroupId, settled: Settled) {
        let read_router = &self.parts.read_router;
        // A seq of 0 means that the command did not change anything.
        if settled.seq > 0
            && let Some(shard) = read_router.view.home_of(&group)
            && let Err(fault) = read_router
                .wait_for_effect(&shard, &group, settled.seq)
                .await
        {
            tracing::warn!(%group, %fault, "the local copy is behind a committed entry");
        }
        self.show(&[], vec![(group, settled)]);
    }
}
