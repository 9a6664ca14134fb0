//! Which users are online. This node keeps the presence of the users whose shards it leads, and
//! asks the leaders of other shards about all other users. The protocol is described in
//! [`folkmoot_actions::presence`].

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use folkmoot_actions::presence::{BOUNDS, Home, Push};
use folkmoot_ports::EdgePort;
use folkmoot_ports::presence::{Answer, Nudge, Presence, PresenceUpdate, Stamp, States};
use folkmoot_ports::push::Connected;
use folkmoot_wire::proto::{
    self, Done, PresenceAnswer, PresenceNews, PresenceStates, TypingUser, UserState, node_reply,
    node_request,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId, UserId, limits};
use futures_util::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use prost::bytes::Bytes;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, timeout_at};

use crate::peers::rpc_client::Class;
use crate::replica::leader_search::{ask_leader, leading_term};
use crate::replica::proposal_batcher::NotDone;
use crate::shared::Shared;

/// Maximum number of concurrent pushes to one edge. Further pushes are dropped: the edge gets the
/// state with its next renewal.
const MAX_PUSHES: usize = 8;
/// Maximum interval between checks whether this node still leads its shards.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Tracks the presence of users whose shards this node leads, and sends updates about all other
/// users to their shards' leaders.
pub struct PresenceTracker {
    shared: Arc<Shared>,
    /// The presence state of each shard that this node leads.
    homes: Mutex<BTreeMap<ShardId, Home>>,
    /// Wakes the task that pushes changes to the edges.
    news: Notify,
    /// The origin of the times that are passed to each [`Home`].
    since: Instant,
}

impl PresenceTracker {
    /// Starts without any users.
    pub(crate) fn new(shared: Arc<Shared>) -> Self {
        Self {
            shared,
            homes: Mutex::default(),
            news: Notify::new(),
            since: Instant::now(),
        }
    }

    /// Number of online users in the shards that this node leads.
    #[must_use]
    pub fn online(&self) -> usize {
        self.homes.lock().values().map(Home::online).sum()
    }

    /// Reports whether a user is actively using a session. Returns `Connected::Elsewhere` unless
    /// this node leads the user's shard.
    #[must_use]
    pub fn connected(&self, user: &UserId) -> Connected {
        let placement = self.shared.view.placement();
        let shard = placement.shard_of_slot(user.region(), user.slot());
        let Some(shard) = shard.map(|shard| shard.id) else {
            return Connected::Elsewhere;
        };
        let Ok(term) = leading_term(&self.shared.local_replicas, shard) else {
            return Connected::Elsewhere;
        };
        let mut homes = self.homes.lock();
        let home = home_in(&mut homes, shard, term);
        match home.is_in_use(user, self.since.elapsed()) {
            Some(true) => Connected::InUse,
            Some(false) => Connected::Away,
            None => Connected::Unknown,
        }
    }

    /// Applies a presence update from the edge of another node, and returns the reply.
    ///
    /// # Errors
    /// `invalid` when the message cannot be read.
    pub fn answer(&self, from: NodeId, said: &PresenceNews) -> Result<node_reply::Reply, Fault> {
        let shard = ShardId(said.shard);
        let news = decode_update(said)?;
        match self.take_update(from, shard, &news) {
            Ok(answer) => Ok(node_reply::Reply::Presence(encode_answer(&answer))),
            Err(NotDone::NotLeader(hint)) => Ok(node_reply::Reply::NotLeader(hint)),
            Err(NotDone::Fault(fault)) => Err(fault),
        }
    }

    fn take_update(
        &self,
        from: NodeId,
        shard: ShardId,
        news: &PresenceUpdate,
    ) -> Result<Answer, NotDone> {
        let term = leading_term(&self.shared.local_replicas, shard)?;
        let answer = {
            let mut homes = self.homes.lock();
            let home = home_in(&mut homes, shard, term);
            home.hear(from, news, self.since.elapsed())
        };
        self.news.notify_one();
        Ok(answer)
    }

    /// Sends an update to the leader of a shard. Returns the leader and its answer.
    ///
    /// # Errors
    /// `unavailable` when no leader can be reached.
    pub async fn send_update(
        &self,
        shard: ShardId,
        news: &PresenceUpdate,
    ) -> Result<(NodeId, Answer), Fault> {
        let ask = |node| self.send_update_to(node, shard, news);
        ask_leader(&self.shared.local_replicas, &self.shared.view, shard, ask).await
    }

    async fn send_update_to(
        &self,
        node: NodeId,
        shard: ShardId,
        news: &PresenceUpdate,
    ) -> Result<Answer, NotDone> {
        if node == self.shared.me {
            return self.take_update(node, shard, news);
        }
        let request = node_request::Request::Presence(encode_update(shard, news));
        let peers = &self.shared.peers;
        let call = peers.call_living(node, Class::Live, request, limits::RPC_DEADLINE);
        match call.await.map_err(NotDone::Fault)? {
            node_reply::Reply::Presence(answer) => decode_answer(&answer).map_err(NotDone::Fault),
            node_reply::Reply::NotLeader(hint) => Err(NotDone::NotLeader(hint)),
            _ => {
                let detail = "unexpected kind of answer";
                Err(NotDone::Fault(Fault::new(Code::Internal, detail)))
            }
        }
    }

    /// Hands this node's edge the presence changes that a shard's leader has pushed.
    ///
    /// # Errors
    /// `invalid` when the message cannot be read.
    pub fn forward_push(
        &self,
        edge_port: &Weak<dyn EdgePort>,
        states: &PresenceStates,
    ) -> Result<node_reply::Reply, Fault> {
        let states = decode_states(states)?;
        if let Some(edge_port) = edge_port.upgrade() {
            edge_port.presence(&states);
        }
        Ok(node_reply::Reply::Done(Done {}))
    }

    /// Pushes changes to edges until the node stops.
    pub async fn run(self: Arc<Self>, edge_port: Weak<dyn EdgePort>) {
        let mut under_way = FuturesUnordered::new();
        let mut counts: BTreeMap<NodeId, usize> = BTreeMap::new();
        loop {
            tokio::select! {
                biased;
                Some(to) = under_way.next() => {
                    if let Some(count) = counts.get_mut(&to) {
                        *count -= 1;
                    }
                }
                () = self.wait() => for push in self.due() {
                    if push.to == self.shared.me {
                        if let Some(edge_port) = edge_port.upgrade() {
                            edge_port.presence(&push.states);
                        }
                        continue;
                    }
                    let count = counts.entry(push.to).or_default();
                    if *count < MAX_PUSHES {
                        *count += 1;
                        under_way.push(self.push(push));
                    }
                }
            }
        }
    }

    /// Waits until pushes may be due, and then briefly longer so that changes are batched.
    async fn wait(&self) {
        let now = self.since.elapsed();
        let wakes = {
            let homes = self.homes.lock();
            homes.values().filter_map(|home| home.wake_at(now)).min()
        };
        let check = self.shared.view.next_beat(CHECK_INTERVAL);
        let until = wakes.map_or(check, |wake| check.min(self.since + wake));
        if timeout_at(until, self.news.notified()).await.is_ok() || until < check {
            sleep(limits::PRESENCE_FLUSH).await;
        }
    }

    fn due(&self) -> Vec<Push> {
        let now = self.since.elapsed();
        let mut homes = self.homes.lock();
        homes.retain(|shard, home| {
            leading_term(&self.shared.local_replicas, *shard).is_ok_and(|term| term == home.term())
        });
        homes.values_mut().flat_map(|home| home.due(now)).collect()
    }

    /// Sends presence changes to the edge of another node. Returns that node, even after a failure.
    async fn push(&self, push: Push) -> NodeId {
        let states = encode_states(&push.states);
        let request = node_request::Request::PresenceStates(states);
        let peers = &self.shared.peers;
        let call = peers.call_living(push.to, Class::Live, request, limits::RPC_DEADLINE);
        if let Err(fault) = call.await {
            tracing::debug!(node = push.to.0, %fault, "could not push presence to an edge");
        }
        push.to
    }
}

/// Returns the presence state of a shard that this node leads in `term`. The state of another term
/// is discarded.
fn home_in(homes: &mut BTreeMap<ShardId, Home>, shard: ShardId, term: u64) -> &mut Home {
    let new = || Home::new(shard, term, BOUNDS);
    let home = homes.entry(shard).or_insert_with(new);
    if home.term() != term {
        *home = new();
    }
    home
}

fn user(bytes: &[u8]) -> Result<UserId, Fault> {
    UserId::from_slice(bytes).map_err(|error| Fault::new(Code::Invalid, error.to_string()))
}

fn users(bytes: &[Bytes]) -> Result<Vec<UserId>, Fault> {
    bytes.iter().map(|bytes| user(bytes)).collect()
}

fn bytes(users: &[UserId]) -> Vec<Bytes> {
    users.iter().map(UserId::to_bytes).collect()
}

/// Decodes an optional group.
fn group(bytes: &[u8]) -> Result<Option<GroupId>, Fault> {
    if bytes.is_empty() {
        return Ok(None);
    }
    let group = GroupId::from_slice(bytes);
    group
        .map(Some)
        .map_err(|error| Fault::new(Code::Invalid, error.to_string()))
}

fn group_to_bytes(group: Option<GroupId>) -> Bytes {
    group.map_or_else(Bytes::new, |group| group.to_bytes())
}

fn decode_nudges(said: &[proto::Nudge]) -> Result<Vec<Nudge>, Fault> {
    let nudge = |said: &proto::Nudge| {
        Ok(Nudge {
            user: user(&said.user)?,
            group: group(&said.group)?.ok_or(Code::Invalid)?,
            count: said.count,
        })
    };
    said.iter().map(nudge).collect()
}

fn encode_nudges(nudges: &[Nudge]) -> Vec<proto::Nudge> {
    let nudge = |nudge: &Nudge| proto::Nudge {
        user: nudge.user.to_bytes(),
        group: nudge.group.to_bytes(),
        count: nudge.count,
    };
    nudges.iter().map(nudge).collect()
}

pub(crate) fn decode_update(said: &PresenceNews) -> Result<PresenceUpdate, Fault> {
    let typing = said.typing.iter();
    let typing = typing.map(|typing| Ok::<_, Fault>((user(&typing.user)?, group(&typing.group)?)));
    Ok(PresenceUpdate {
        here: users(&said.here)?,
        gone: users(&said.gone)?,
        away: users(&said.away)?,
        typing: typing.collect::<Result<_, _>>()?,
        watch: users(&said.watch)?,
        unwatch: users(&said.unwatch)?,
        nudges: decode_nudges(&said.nudges)?,
    })
}

pub(crate) fn encode_update(shard: ShardId, news: &PresenceUpdate) -> PresenceNews {
    let typing = news.typing.iter().map(|(user, group)| TypingUser {
        user: user.to_bytes(),
        group: group_to_bytes(*group),
    });
    PresenceNews {
        shard: shard.0,
        here: bytes(&news.here),
        gone: bytes(&news.gone),
        away: bytes(&news.away),
        typing: typing.collect(),
        watch: bytes(&news.watch),
        unwatch: bytes(&news.unwatch),
        nudges: encode_nudges(&news.nudges),
    }
}

pub(crate) fn decode_states(said: &PresenceStates) -> Result<States, Fault> {
    let one = |state: &UserState| {
        let presence = Presence {
            online: state.online,
            typing: group(&state.typing)?,
            several: state.several,
        };
        Ok((user(&state.user)?, presence))
    };
    Ok(States {
        stamp: Stamp {
            shard: ShardId(said.shard),
            term: said.term,
            number: said.number,
        },
        users: said.users.iter().map(one).collect::<Result<_, Fault>>()?,
        nudges: decode_nudges(&said.nudges)?,
    })
}

pub(crate) fn encode_states(states: &States) -> PresenceStates {
    let one = |(user, presence): &(UserId, Presence)| UserState {
        user: user.to_bytes(),
        online: presence.online,
        typing: group_to_bytes(presence.typing),
        several: presence.several,
    };
    PresenceStates {
        shard: states.stamp.shard.0,
        term: states.stamp.term,
        number: states.stamp.number,
        users: states.users.iter().map(one).collect(),
        nudges: encode_nudges(&states.nudges),
    }
}

pub(crate) fn decode_answer(said: &PresenceAnswer) -> Result<Answer, Fault> {
    Ok(Answer {
        states: decode_states(&said.states.clone().unwrap_or_default())?,
        is_whole: said.whole,
    })
}

pub(crate) fn encode_answer(answer: &Answer) -> PresenceAnswer {
    PresenceAnswer {
        states: Some(encode_states(&answer.states)),
        whole: answer.is_whole,
    }
}
