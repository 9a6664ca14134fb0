//! Rings devices for a call, without the delays of other notifications. A *ring* is such a push for
//! an incoming call. *News* (`AbsentNews`) tells a home of new messages.
//!
//! The home of the group tells the homes of the users whom the call mentions. Each of those sends
//! one push to each of its user's devices, and then monitors the call while it rings. The ordinary
//! notification about the call's message comes afterwards, and only if the user has not answered.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::kinds;
use folkmoot_actions::rings::{Ring, ring_of};
use folkmoot_ports::calls::group_of;
use folkmoot_ports::member_of;
use folkmoot_wire::entry::holds;
use folkmoot_wire::proto::{
    AbsentNews, EntryHeader, Kind, NewMessage, PushDevice, PushTarget, ReactionValue, RingAnswer,
    RunningCall,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, ShardId, UserId};
use futures_util::future::join_all;
use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};

use crate::gathered::GATHER;
use crate::members::shown_name;
use crate::notification::{Ringing, describe_ring};
use crate::phones::has_key;
use crate::sealed::Payload;
use crate::services::Sent;
use crate::{Push, make_room, quiet};

/// Maximum number of queued rings, and of monitored ones. Beyond it, users get only the later,
/// ordinary notification.
const RINGS: usize = 10_000;
/// The polling interval and the maximum number of attempts for waiting until this node's replica of
/// a group has the new call.
const REPLICA_WAIT: (Duration, usize) = (Duration::from_millis(100), 30);
/// Interval between checks whether a call is still ringing.
const POLL_EVERY: Duration = Duration::from_secs(2);

enum Step {
    /// At the home of the group: a call has started. Has the seq and the time of its message, and
    /// the users whom it mentions.
    Started(GroupId, (u64, u64), Vec<Bytes>),
    /// At the home of the user: ring this user's devices.
    Rung(UserId, GroupId, AbsentNews),
}

pub(crate) struct Rings {
    steps: mpsc::Sender<Step>,
    waiting: tokio::sync::Mutex<mpsc::Receiver<Step>>,
    /// The rings that this node monitors, each as the user, the group and the seq of the call's
    /// message.
    followed: Mutex<BTreeSet<(UserId, GroupId, u64)>>,
}

impl Rings {
    pub fn new() -> Self {
        let (steps, waiting) = mpsc::channel(RINGS);
        Self {
            steps,
            waiting: waiting.into(),
            followed: Mutex::default(),
        }
    }

    /// Queues a ring if the entry is the message of a call. Gets each new entry of the groups that
    /// this node leads.
    pub fn note_entry(&self, group: GroupId, header: &EntryHeader) {
        if header.kind() == Kind::Message && header.holds & holds::CALL != 0 {
            let started = Step::Started(
                group,
                (header.seq, header.hlc_ms()),
                header.mentions.clone(),
            );
            _ = self.steps.try_send(started);
        }
    }

    /// Queues the ringing of a user's devices for the call in `news`.
    pub fn ring(&self, user: UserId, group: GroupId, news: &AbsentNews) {
        let news = AbsentNews {
            name: news.name.clone(),
            messages: news.messages.clone(),
            time_ms: news.time_ms,
            ..AbsentNews::default()
        };
        _ = self.steps.try_send(Step::Rung(user, group, news));
    }

    /// Returns `news` without the messages of calls that are ringing for this user. `None` if
    /// nothing else is left.
    pub fn without_ringing<'a>(
        &self,
        user: UserId,
        group: GroupId,
        news: &'a AbsentNews,
    ) -> Option<Cow<'a, AbsentNews>> {
        let followed = self.followed.lock();
        let rings = |message: &NewMessage| followed.contains(&(user, group, message.seq));
        if !news.messages.iter().any(rings) {
            return Some(Cow::Borrowed(news));
        }
        let mut others = news.clone();
        others.messages.retain(|message| !rings(message));
        (!others.messages.is_empty()).then_some(Cow::Owned(others))
    }
}

impl Push {
    pub(crate) async fn dispatch_rings(self: &Arc<Self>) {
        let (mut waiting, mut running) = (self.rings.waiting.lock().await, JoinSet::new());
        while let Some(step) = waiting.recv().await {
            make_room(&mut running, RINGS).await;
            let push = Arc::clone(self);
            running.spawn(async move {
                let done = match step {
                    Step::Started(group, at, users) => push.fan_out_ring(group, at, users).await,
                    Step::Rung(user, group, news) => push.ring(user, group, news).await,
                };
                if let Err(fault) = done {
                    tracing::info!(%fault, "a call does not ring by push");
                }
            });
        }
    }

    /// Asks the homes of `users` to ring their devices, unless the call of the message `seq` is
    /// over.
    async fn fan_out_ring(
        &self,
        group: GroupId,
        (seq, time_ms): (u64, u64),
        users: Vec<Bytes>,
    ) -> Result<(), Fault> {
        let value = group_of(self.cluster_port.row(group, RowKey::Group).await?);
        if value
            .call
            .is_none_or(|call| call.seq != seq && call.rang_seq != seq)
        {
            return Ok(());
        }
        let placement = self.cluster_port.placement();
        let mut homes: BTreeMap<ShardId, Vec<Bytes>> = BTreeMap::new();
        for user in users.iter().filter_map(|id| UserId::from_slice(id).ok()) {
            if let Some(home) = placement.shard_of_slot(user.region(), user.slot()) {
                homes.entry(home.id).or_default().push(user.to_bytes());
            }
        }
        let news = AbsentNews {
            group: group.to_bytes(),
            name: shown_name(&value),
            messages: Vec::from_iter(self.contents(group, vec![seq]).await?.into_values()),
            is_ring: true,
            time_ms,
            ..AbsentNews::default()
        };
        let told = homes.into_iter().map(|(home, users)| {
            self.cluster.tell_absent(AbsentNews {
                shard: home.0,
                users,
                ..news.clone()
            })
        });
        let answers = join_all(told).await;
        answers.into_iter().try_for_each(|answer| answer.map(drop))
    }

    /// Rings the user's devices, and waits until the ringing ends. If the user has missed the call,
    /// queues the ordinary notification about it.
    async fn ring(&self, user: UserId, group: GroupId, news: AbsentNews) -> Result<(), Fault> {
        let mut devices = self.devices(user).await?;
        let readers = self.readers(user, group.is_encrypted()).await?;
        devices.retain(|device| readers.may_know(device, group));
        let Some(&NewMessage { seq, .. }) = news.messages.first().filter(|_| !devices.is_empty())
        else {
            return Ok(());
        };
        let person = kinds::person(&*self.cluster_port, user).await?;
        let now_ms = self.cluster_port.wall_ms();
        if (person.quiet_time).is_some_and(|time| quiet::remaining(&time, now_ms).is_some()) {
            return Ok(());
        }
        for _ in 0..REPLICA_WAIT.1 {
            // A replica can receive a group's rows later than its entries.
            if group_of(self.cluster_port.row(group, RowKey::Group).await?).seq >= seq {
                break;
            }
            sleep(REPLICA_WAIT.0).await;
        }
        let Some((call, ring)) = self.running_ring(user, group, seq).await? else {
            return Ok(());
        };
        // A new leader of the group can report the call again.
        if !self.rings.followed.lock().insert((user, group, seq)) {
            return Ok(());
        }
        let since = Instant::now();
        let ringing = Ringing {
            seq: call.seq,
            camera: call.camera,
            left_ms: ring.left_ms,
        };
        let send = |device| self.send_ring(user, device, group, (&news.name, &ring), ringing);
        join_all(devices.iter().map(send)).await;
        if devices.iter().any(has_key) {
            // Record the notification, so that phones remove it once the user has read the
            // conversation elsewhere.
            self.shown
                .lock()
                .notified(user, [(group, seq)], None, since);
        }
        while since.elapsed() < Duration::from_millis(ring.left_ms.into())
            && !matches!(self.running_ring(user, group, seq).await, Ok(None))
        {
            sleep(POLL_EVERY).await;
        }
        // Wait until the ordinary news about the call's message has arrived and been filtered out.
        sleep_until(since + 2 * GATHER).await;
        self.rings.followed.lock().remove(&(user, group, seq));
        // If the check fails, treat the call as missed.
        if self.is_missed(user, group, call.seq).await.unwrap_or(true) {
            self.inbox.lock().tell(user, group, &news, Instant::now());
        }
        Ok(())
    }

    /// Returns the group's running call and its ring for the user, if the message `seq` started
    /// that ring and it has not ended.
    async fn running_ring(
        &self,
        user: UserId,
        id: GroupId,
        seq: u64,
    ) -> Result<Option<(RunningCall, Ring)>, Fault> {
        let cluster_port = &*self.cluster_port;
        let group = group_of(cluster_port.row(id, RowKey::Group).await?);
        let member = member_of(cluster_port.row(id, RowKey::Member(user)).await?);
        let (Some(call), Ok(member)) = (group.call, member) else {
            return Ok(None);
        };
        let ring = ring_of(cluster_port, (id, &group), (user, &member), call).await?;
        Ok(ring.filter(|ring| ring.seq == seq).map(|ring| (call, ring)))
    }

    /// Sends the push for a call to one device. There is no retry, which would ring for a call that
    /// is over.
    async fn send_ring(
        &self,
        user: UserId,
        device: &PushDevice,
        group: GroupId,
        (name, ring): (&str, &Ring),
        ringing: Ringing,
    ) {
        let Some(sealer) = self.sealer(device) else {
            return;
        };
        let wording = &sealer.wording;
        let notification = describe_ring(group, name, &ring.caller_name, ringing, wording);
        let payload = match has_key(device) {
            true => sealer.ring(group, &notification, &ring.caller),
            false => Some(Payload::Plain(notification)),
        };
        let Some(payload) = payload else {
            return;
        };
        if rings_by_voip(sealer.target, group) {
            let sent = self
                .services
                .send_voip(sealer.target, &payload, sealer.now_ms)
                .await;
            self.note(user, device, &sent);
            match sent {
                // Do not fall back to an ordinary push: one that got no response may still have
                // arrived.
                Sent::Done | Sent::Later(_) => return,
                Sent::Ended => self.forget_call_token(user, device).await,
                Sent::Refused(_) => {}
            }
        }
        self.send_to(user, device, &payload).await;
    }

    /// Whether the user has not answered, and can still read the message of the call.
    async fn is_missed(&self, user: UserId, group: GroupId, seq: u64) -> Result<bool, Fault> {
        let own: ReactionValue = self.row(group, RowKey::Reaction(seq, user)).await?;
        Ok(own.ring_answer() == RingAnswer::None
            && member_of(self.cluster_port.row(group, RowKey::Member(user)).await?).is_ok()
            && !self.contents(group, vec![seq]).await?.is_empty())
    }
}

/// Whether to ring through the target's VoIP token. Not for encrypted calls: phone apps cannot join
/// them, so their call screen must not offer them.
fn rings_by_voip(target: &PushTarget, group: GroupId) -> bool {
    !target.call.is_empty() && !group.is_encrypted()
}

#[cfg(test)]
mod tests {
    use folkmoot_wire::{RegionId, Slot};

    use super::*;

    #[test]
    fn a_call_in_an_encrypted_group_is_no_voip_push() {
        let plain = GroupId::new(RegionId(1), Slot(1), [1; 11]);
        let encrypted = GroupId::new_encrypted(RegionId(1), Slot(1), [1; 11]);
        let target = PushTarget {
            call: "ac1".into(),
            ..PushTarget::default()
        };
        assert!(rings_by_voip(&target, plain));
        assert!(!rings_by_voip(&target, encrypted));
        assert!(!rings_by_voip(&PushTarget::default(), plain));
    }
}
