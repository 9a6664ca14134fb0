//! Finds the calls for which this device rings, and the end of each ring.

use std::collections::BTreeMap;
use std::time::{Duration, SystemTime};

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::limits::calls::RING_MS;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{CallInfo, GroupSummary, ListGroups, RunningCall};
use folkmoot_wire::{GroupId, UserId};
use tokio::sync::broadcast::{self, error::RecvError};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::client::Client;
use crate::error::Result;
use crate::event::{Event, Events};
use crate::group::Group;

/// Interval at which a ringing device polls whether the call still rings. Because it polls, the
/// call's group need not be active.
const ASK_AGAIN: Duration = Duration::from_millis(700);
/// Maximum number of retries of a request that gave no useful response.
const RETRIES: usize = 3;
/// How long the nearest replica of a group may lag behind a new call.
const REPLICA_LAG: Duration = Duration::from_secs(3);
/// The age in milliseconds beyond which a call's message no longer rings.
const RING_AGE_MAX_MS: u64 = RING_MS + 15_000;
/// Maximum number of concurrent tasks that look for a call or follow a ring. Further groups wait.
const TASKS_MAX: usize = 16;

/// A call that rings for this user.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Ring {
    /// The group.
    pub group: GroupId,
    /// The seq of the call's message.
    pub seq: u64,
    /// Whether it is a video call.
    pub camera: bool,
    /// The user who started the call.
    pub caller: UserId,
    /// The nick of the caller.
    pub caller_name: String,
    /// The latest time at which the ringing ends, by the clock of this device.
    pub until: SystemTime,
}

/// The result of a background task of [`Rings`].
#[derive(Debug)]
enum Step {
    /// These groups may have a ringing call.
    Suspected(Vec<GroupId>),
    Began(Ring, RunningCall),
    /// The call with this seq has stopped ringing.
    Ended(GroupId, u64),
}

/// The calls that ring. It leaves out those of encrypted conversations, which this SDK cannot join.
///
/// ```no_run
/// # async fn run(client: folkmoot_client::Client) {
/// let mut rings = client.rings();
/// while rings.next().await.is_some() {
///     println!("ringing: {:?}", rings.list());
/// }
/// # }
/// ```
#[derive(Debug)]
pub struct Rings {
    client: Client,
    list: Vec<Ring>,
    events: Events,
    /// Announces the active groups that have a call which mentions this user.
    called: broadcast::Receiver<GroupId>,
    /// The groups to check for a ringing call. The seq, if any, is the group's newest entry when a
    /// mention was announced. Such a group is skipped if its unread mentions are all addressed to
    /// everybody, and none to this user by name.
    waiting: BTreeMap<GroupId, Option<u64>>,
    /// Whether to look for calls that this client may have missed, such as those that began before
    /// this session.
    may_have_missed: bool,
    /// The last call that has rung in each group, so that a slow response cannot make it ring
    /// again.
    rung: BTreeMap<GroupId, RunningCall>,
    tasks: JoinSet<Option<Step>>,
}

impl Client {
    /// The calls that ring for this user, while the client has a session.
    #[must_use]
    pub fn rings(&self) -> Rings {
        Rings {
            client: self.clone(),
            list: Vec::new(),
            events: self.events(),
            called: self.shared().called.subscribe(),
            waiting: BTreeMap::new(),
            may_have_missed: true,
            rung: BTreeMap::new(),
            tasks: JoinSet::new(),
        }
    }

    /// The groups with an unread mention and a recent entry.
    async fn recently_mentioned(self) -> Option<Step> {
        let groups = ask_with_retries(|| self.list_groups(), |_| true).await?;
        let fresh_ms = self.expiry().now_ms().saturating_sub(RING_AGE_MAX_MS);
        let may_ring = |group: &&GroupSummary| {
            let changed = group.head.as_ref().map(|head| Hlc::from_u64(head.hlc));
            group.mentions > 0 && changed.is_some_and(|time| time.millis() >= fresh_ms)
        };
        let groups = groups.iter().filter(may_ring);
        let ids = groups.filter_map(|summary| GroupId::from_slice(&summary.group).ok());
        Some(Step::Suspected(ids.collect()))
    }
}

impl Rings {
    /// The calls that ring now, the oldest first.
    #[must_use]
    pub fn list(&self) -> &[Ring] {
        &self.list
    }

    /// Waits until a ring begins or ends. `None` if the client was closed. If you drop the future,
    /// no change is lost.
    pub async fn next(&mut self) -> Option<()> {
        loop {
            self.start_tasks();
            tokio::select! {
                event = self.events.next() => self.note(&event?),
                group = self.called.recv() => match group {
                    Ok(group) => _ = self.waiting.insert(group, None),
                    Err(RecvError::Lagged(_)) => self.may_have_missed = true,
                    Err(RecvError::Closed) => return None,
                },
                Some(step) = self.tasks.join_next() => {
                    if step.ok().flatten().is_some_and(|step| self.take(step)) {
                        return Some(());
                    }
                }
            }
        }
    }

    /// Schedules the checks for ringing calls that a mention, a new session or missed events need.
    fn note(&mut self, event: &Event) {
        match event {
            Event::Bump {
                group,
                head,
                mentioned: true,
                ..
            } => {
                let seq = (!group.is_direct()).then_some(head.seq);
                let known = self.waiting.entry(*group).or_insert(seq);
                *known = known.and(seq);
            }
            Event::Connected { .. } | Event::Missed(_) => self.may_have_missed = true,
            _ => {}
        }
    }

    fn start_tasks(&mut self) {
        if self.tasks.len() < TASKS_MAX && std::mem::take(&mut self.may_have_missed) {
            self.tasks.spawn(self.client.clone().recently_mentioned());
        }
        while self.tasks.len() < TASKS_MAX
            && let Some((group, mention)) = self.waiting.pop_first()
        {
            if !group.is_encrypted() {
                self.tasks
                    .spawn(self.client.group(group).find_ring(mention));
            }
        }
    }

    /// Applies the result of a task. Returns whether the list has changed.
    fn take(&mut self, step: Step) -> bool {
        match step {
            Step::Suspected(groups) => {
                self.waiting
                    .extend(groups.into_iter().map(|group| (group, None)));
                false
            }
            Step::Began(ring, call) => {
                if !note_rung(&mut self.rung, ring.group, call) {
                    return false;
                }
                let (group, seq, until) = (self.client.group(ring.group), ring.seq, ring.until);
                self.tasks.spawn(async move {
                    group.follow_ring(seq, until, Duration::ZERO).await;
                    Some(Step::Ended(group.id, seq))
                });
                self.list.retain(|known| known.group != ring.group);
                self.list.push(ring);
                true
            }
            Step::Ended(group, seq) => {
                let before = self.list.len();
                self.list
                    .retain(|ring| (ring.group, ring.seq) != (group, seq));
                self.list.len() < before
            }
        }
    }
}

impl Group {
    /// Waits until this device should stop ringing for the call `seq`, such as one announced by a
    /// push: the user has answered on any device, the call has ended, or its ringing time is over.
    /// That takes at most 45 seconds, even without a connection.
    pub async fn wait_for_ring_end(&self, seq: u64) {
        let until = SystemTime::now() + Duration::from_millis(RING_MS);
        self.follow_ring(seq, until, REPLICA_LAG).await;
    }

    /// Polls until the call `seq` stops ringing, or at most until `until`. During the first `lag`,
    /// a response without a call may only mean that the replica is behind.
    async fn follow_ring(&self, seq: u64, until: SystemTime, lag: Duration) {
        let mut followed = FollowedRing {
            seq,
            awaited_until: Some(Instant::now() + lag),
        };
        let asking = async {
            while followed.may_ring(self.running_call().await, Instant::now()) {
                sleep(ASK_AGAIN).await;
            }
        };
        let waiting = async {
            // Check the wall clock repeatedly, because timers stand still while a device sleeps.
            while let Ok(left) = until.duration_since(SystemTime::now()) {
                sleep(left.min(ASK_AGAIN)).await;
            }
        };
        tokio::select! {
            () = asking => {}
            () = waiting => {}
        }
    }

    /// Looks for a call that rings in this group. With the seq `mention`, first checks
    /// [`Self::mentions_only_all`], and gives up if that holds. If the request fails, the device
    /// does not ring, and the user sees a missed call.
    async fn find_ring(self, mention: Option<u64>) -> Option<Step> {
        if let Some(seq) = mention
            && self.mentions_only_all(seq).await
        {
            return None;
        }
        // In a large group, only the nearest replica answers, and it may not have the call yet.
        let is_final = |info: &CallInfo| info.call.is_some() || self.id.is_direct();
        let info = ask_with_retries(|| self.running_call(), is_final).await?;
        let call = info.call.filter(|_| info.ring_ms > 0)?;
        let ring = Ring {
            group: self.id,
            seq: call.seq,
            camera: call.camera,
            caller: UserId::from_slice(&info.caller).ok()?,
            caller_name: info.caller_name,
            until: SystemTime::now() + Duration::from_millis(info.ring_ms.into()),
        };
        Some(Step::Began(ring, call))
    }

    /// Whether the unread mentions up to `seq` are all addressed to everybody, and none to this
    /// user by name. Such a mention in a huge group must not make every member ask for a call.
    async fn mentions_only_all(&self, seq: u64) -> bool {
        let request = Request::ListGroups(ListGroups {
            groups: vec![self.id.to_bytes()],
            ..ListGroups::default()
        });
        let Ok(Body::Groups(answer)) = self.client.call(request).await else {
            return false;
        };
        answer.groups.iter().any(|summary| {
            let is_current = summary.head.as_ref().is_some_and(|head| head.seq >= seq);
            let is_this = summary.group == self.id.to_bytes();
            is_this && is_current && summary.at_all > 0 && summary.mentions == 0
        })
    }
}

/// The state of polling one ringing call until it stops ringing.
struct FollowedRing {
    seq: u64,
    /// Until this time, a response without a call means that the call has not arrived yet. `None`
    /// once a response has included it.
    awaited_until: Option<Instant>,
}

impl FollowedRing {
    /// Whether the call may still be ringing, given the latest answer about the group's call.
    fn may_ring(&mut self, answer: Result<CallInfo>, now: Instant) -> bool {
        let info = match answer {
            Ok(info) => info,
            Err(error) => return error.is_transient(),
        };
        match info.call {
            None => self.awaited_until.is_some_and(|until| now < until),
            // A lagging replica of the group still has the previous call.
            Some(call) if call.seq < self.seq => true,
            Some(call) => {
                self.awaited_until = None;
                call.seq == self.seq && info.ring_ms > 0
            }
        }
    }
}

/// Records the call if it is newer than the last one that rang in its group, and returns whether it
/// is. A higher seq or a later start is enough, because seqs go back after a restore from a backup,
/// and the clocks of nodes differ.
fn note_rung(rung: &mut BTreeMap<GroupId, RunningCall>, group: GroupId, call: RunningCall) -> bool {
    let is_new = rung
        .get(&group)
        .is_none_or(|last| call.seq > last.seq || call.started_ms > last.started_ms);
    if is_new {
        rung.insert(group, call);
    }
    is_new
}

/// Calls `ask`, and retries up to [`RETRIES`] times after a temporary error or an answer that is
/// not final. Returns the last answer, final or not, or `None` if the last attempt failed.
async fn ask_with_retries<T, F: Future<Output = Result<T>>>(
    ask: impl Fn() -> F,
    is_final: impl Fn(&T) -> bool,
) -> Option<T> {
    for _ in 0..RETRIES {
        match ask().await {
            Ok(answer) if is_final(&answer) => return Some(answer),
            Err(error) if !error.is_transient() => return None,
            _ => {}
        }
        sleep(ASK_AGAIN).await;
    }
    ask().await.ok()
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;
    use std::future::ready;

    use folkmoot_wire::{Code, Fault, RegionId, Slot};

    use super::*;

    fn ringing(seq: u64) -> CallInfo {
        CallInfo {
            call: Some(RunningCall {
                seq,
                ..RunningCall::default()
            }),
            ring_ms: 1_000,
            ..CallInfo::default()
        }
    }

    /// Runs `ask_with_retries` on these scripted answers. Returns its result, and the number of
    /// answers left unused.
    async fn ask_through(answers: Vec<std::result::Result<bool, Code>>) -> (Option<bool>, usize) {
        let answers = RefCell::new(answers.into_iter());
        let ask = || {
            let answer = answers.borrow_mut().next().expect("a further answer");
            ready(answer.map_err(|code| Fault::new(code, "refused").into()))
        };
        let outcome = ask_with_retries(ask, |has_call| *has_call).await;
        (outcome, answers.into_inner().len())
    }

    #[tokio::test(start_paused = true)]
    async fn a_temporary_error_or_a_missing_call_is_asked_again_a_few_times() {
        let late = vec![Err(Code::Unavailable), Ok(false), Ok(true), Ok(true)];
        assert_eq!(ask_through(late).await, (Some(true), 1));
        let refused = vec![Err(Code::Invalid), Ok(true)];
        assert_eq!(ask_through(refused).await, (None, 1));
        let down = vec![Err(Code::Unavailable); RETRIES + 2];
        assert_eq!(ask_through(down).await, (None, 1));
    }

    #[test]
    fn no_call_ends_a_ring_only_after_the_call_or_the_lag() {
        let (now, none) = (Instant::now(), CallInfo::default);
        let mut ring = FollowedRing {
            seq: 20,
            awaited_until: Some(now + REPLICA_LAG),
        };
        assert!(ring.may_ring(Ok(ringing(10)), now));
        assert!(ring.may_ring(Ok(none()), now));
        assert!(!ring.may_ring(Ok(none()), now + REPLICA_LAG));
        assert!(ring.may_ring(Ok(ringing(20)), now));
        assert!(!ring.may_ring(Ok(none()), now));
        assert!(!ring.may_ring(Ok(ringing(30)), now));
    }

    /// Returns for each call, given as its seq and start time, whether it rings.
    fn which_ring<const N: usize>(calls: [(u64, u64); N]) -> [bool; N] {
        let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
        let mut rung = BTreeMap::new();
        calls.map(|(seq, started_ms)| {
            let call = RunningCall {
                seq,
                started_ms,
                ..RunningCall::default()
            };
            note_rung(&mut rung, group, call)
        })
    }

    #[test]
    fn a_late_answer_about_an_older_call_does_not_ring() {
        let rings = which_ring([(10, 1), (20, 2), (10, 1), (20, 2), (30, 3)]);
        assert_eq!(rings, [true, true, false, false, true]);
    }

    #[test]
    fn a_call_rings_after_the_seqs_or_the_clock_went_back() {
        let rings = which_ring([(20, 1), (20, 2), (10, 4), (10, 4), (11, 3)]);
        assert_eq!(rings, [true, true, true, false, true]);
    }
}
