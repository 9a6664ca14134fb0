//! Tests the order within each group: the streams have random speeds, and the client reads them
//! as the SDK does.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use folkmoot_client::core::streams::Streams;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Activated, Barrier, ServerFrame, StreamHeader};
use folkmoot_wire::{Code, limits};
use proptest::prelude::*;
use prost::Message;
use tokio::time::Instant;

use super::{Batch, Limits, OutboundQueue, Pushed, deliver, group, head, reply};

/// More groups than there can be group streams.
const GROUPS: u8 = limits::GROUP_STREAMS as u8 + 3;

const LIMITS: Limits = Limits {
    frames: 64,
    bytes: 8_000,
};

fn activated(n: u8, live_from: u64, stage: u64) -> Bytes {
    let activated = Activated {
        group: group(n).to_bytes(),
        live_from,
        visible_from: stage,
        ..Activated::default()
    };
    let frame = ServerFrame {
        id: 0,
        body: Some(Body::Activated(activated)),
    };
    Bytes::from(frame.encode_to_vec())
}

/// The frames of a stream that are under way.
#[derive(Default)]
struct Wire {
    frames: VecDeque<Body>,
    finished: bool,
    header: Option<StreamHeader>,
}

/// The state of a group at the client.
#[derive(Default, Debug, PartialEq)]
struct Known {
    seq: u64,
    stage: u64,
    lost: bool,
}

#[derive(Default)]
struct Client {
    order: Streams,
    known: BTreeMap<Bytes, Known>,
    replies: usize,
}

impl Client {
    /// Reads one frame of a stream. Returns false if there is none, or if it has to wait.
    fn read(&mut self, number: u32, wire: &mut Wire) -> bool {
        let is_next = match wire.header {
            _ if number == 0 => self.order.first_goes_on(),
            Some(header) => self.order.goes_on(&header),
            None => true,
        };
        if !is_next {
            return false;
        }
        match wire.frames.pop_front() {
            Some(body) => self.take(number, wire, body),
            None if wire.finished => {
                wire.finished = false;
                self.order.ended(number);
            }
            None => return false,
        }
        true
    }

    fn take(&mut self, number: u32, wire: &mut Wire, body: Body) {
        let known = &mut self.known;
        match body {
            Body::StreamHeader(header) => {
                assert_eq!(header.stream, number);
                self.order.began(&header).unwrap();
                wire.header = Some(header);
            }
            Body::Barrier(barrier) => {
                assert_eq!(number, 0);
                self.order.barrier(barrier.stream);
            }
            Body::Activated(activated) => {
                let now = Known {
                    seq: activated.live_from,
                    stage: activated.visible_from,
                    lost: false,
                };
                let before = known.insert(activated.group, now);
                assert!(before.is_none_or(|b| b.seq <= activated.live_from));
            }
            Body::Deliver(deliver) => {
                let known = known
                    .get_mut(&deliver.group)
                    .expect("before its activation");
                let covers = deliver.covers.unwrap();
                assert!(!known.lost, "after AccessLost");
                assert_eq!(
                    covers.from,
                    known.seq + 1,
                    "entries are missing without a gap"
                );
                known.seq = covers.to;
            }
            Body::Gap(gap) => {
                let known = known.get_mut(&gap.group).expect("before its activation");
                assert!(!known.lost, "after AccessLost");
                known.seq = gap.head.unwrap().seq;
            }
            Body::AccessLost(lost) => {
                let known = known.get_mut(&lost.group).expect("before its activation");
                (known.lost, known.stage) = (true, known.stage + 1);
            }
            Body::Bump(bump) => {
                let known = known.entry(bump.group).or_default();
                assert_eq!(known.stage, bump.unread, "out of order");
            }
            Body::Profile(_) => self.replies += 1,
            other => panic!("unexpected {other:?}"),
        }
    }
}

#[derive(Debug, Clone)]
enum Step {
    /// The user may lose access before the reply is created.
    Activate(u8, bool),
    Push(u8, usize),
    Leave(u8),
    Lose(u8),
    Bump(u8),
    /// The reply is a page of history, or another one.
    Reply(usize, bool),
    Idle,
    /// Finishes a write, or reads from a stream.
    Write(usize, usize),
    Read(usize, usize),
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => (0..GROUPS, prop::bool::weighted(0.2)).prop_map(|(g, lost)| Step::Activate(g, lost)),
        12 => (0..GROUPS, 0..200usize).prop_map(|(g, n)| Step::Push(g, n)),
        1 => (0..GROUPS).prop_map(Step::Leave),
        1 => (0..GROUPS).prop_map(Step::Lose),
        2 => (0..GROUPS).prop_map(Step::Bump),
        1 => (0..200usize, any::<bool>()).prop_map(|(n, page)| Step::Reply(n, page)),
        1 => Just(Step::Idle),
        12 => (0..40usize, 1..6usize).prop_map(|(s, n)| Step::Write(s, n)),
        12 => (0..40usize, 1..9usize).prop_map(|(s, n)| Step::Read(s, n)),
    ]
}

/// A session, its client, and the streams between them.
struct Session {
    queue: OutboundQueue,
    /// The unfinished writes, by stream.
    busy: BTreeMap<u32, Vec<Bytes>>,
    ended: BTreeSet<u32>,
    wires: BTreeMap<u32, Wire>,
    client: Client,
    now: Instant,
}

impl Session {
    fn new() -> Self {
        Self {
            queue: OutboundQueue::new(LIMITS, true),
            busy: BTreeMap::new(),
            ended: BTreeSet::new(),
            wires: BTreeMap::from([(0, Wire::default())]),
            client: Client::default(),
            now: Instant::now(),
        }
    }

    /// Starts a write on all free streams.
    fn take(&mut self, frames: usize) {
        let busy = &mut self.busy;
        while let Some(batch) = self.queue.next(|n| !busy.contains_key(&n), frames, 5_000) {
            let Batch { stream, frames } = batch;
            if frames.is_empty() {
                self.ended.insert(stream);
                self.wires.entry(stream).or_default().finished = true;
            } else {
                busy.insert(stream, frames);
            }
        }
    }

    /// Finishes the write on a stream. Returns false if there is none. Checks that a barrier comes
    /// after the end of its stream.
    fn write(&mut self, number: u32) -> bool {
        let Some(frames) = self.busy.remove(&number) else {
            return false;
        };
        for frame in frames {
            let body = ServerFrame::decode(frame).unwrap().body.unwrap();
            if let Body::Barrier(Barrier {
                stream: named @ 1..,
            }) = &body
            {
                assert!(
                    self.ended.contains(named),
                    "a barrier before the end of its stream"
                );
            }
            self.wires.entry(number).or_default().frames.push_back(body);
        }
        true
    }

    fn read(&mut self, at: usize, frames: usize) -> bool {
        let at = at % self.wires.len();
        let (number, wire) = self.wires.iter_mut().nth(at).unwrap();
        (0..frames).fold(false, |any, _| any | self.client.read(*number, wire))
    }

    fn drain(&mut self) {
        loop {
            self.take(9);
            let busy: Vec<u32> = self.busy.keys().copied().collect();
            let wrote = busy
                .into_iter()
                .filter(|number| self.write(*number))
                .count();
            let read = (0..self.wires.len()).filter(|at| self.read(*at, 9)).count();
            if wrote + read == 0 {
                break;
            }
        }
    }
}

proptest! {
    #[test]
    fn frames_of_each_group_arrive_in_order(steps in prop::collection::vec(step(), 1..300)) {
        let mut session = Session::new();
        // The seq, the stage, and whether the group is active.
        let mut groups = BTreeMap::<u8, (u64, u64, bool)>::new();
        let mut replies = 0;
        for step in steps {
            let queue = &mut session.queue;
            match step {
                Step::Activate(g, lost) => {
                    let (seq, stage, active) = groups.entry(g).or_default();
                    (*stage, *active) = (*stage + 1, !lost);
                    queue.cork();
                    queue.forget(&group(g));
                    let reply = activated(g, *seq, *stage);
                    *seq += 1;
                    queue.push(group(g), &head(*seq), deliver(g, *seq, 0));
                    if lost {
                        *stage += 1;
                        queue.lose(group(g), Code::Banned);
                    }
                    queue.uncork([reply]);
                }
                Step::Push(g, size) => {
                    if let Some((seq, _, true)) = groups.get_mut(&g) {
                        *seq += 1;
                        queue.push(group(g), &head(*seq), deliver(g, *seq, size));
                    }
                }
                Step::Leave(g) => {
                    if let Some((_, _, active @ true)) = groups.get_mut(&g) {
                        *active = false;
                        queue.forget(&group(g));
                    }
                }
                Step::Lose(g) => {
                    if let Some((_, stage, active @ true)) = groups.get_mut(&g) {
                        (*stage, *active) = (*stage + 1, false);
                        queue.lose(group(g), Code::Banned);
                    }
                }
                Step::Bump(g) => {
                    let (seq, stage, active) = *groups.entry(g).or_default();
                    if !active {
                        queue.bump(group(g), &head(seq), stage, seq % 2 == 0);
                    }
                }
                Step::Reply(size, page) => {
                    let frame = reply(1, size);
                    if queue.reply_fits(frame.len()) {
                        match page {
                            true => queue.reply_page(frame),
                            false => queue.reply(frame),
                        }
                        replies += 1;
                    }
                }
                Step::Idle => {
                    session.now += limits::GROUP_STREAM_QUIET;
                    queue.end_idle_streams(session.now);
                }
                Step::Write(at, frames) => {
                    session.take(frames);
                    let number = session.busy.keys().copied().cycle().nth(at);
                    if let Some(number) = number {
                        session.write(number);
                    }
                }
                Step::Read(at, frames) => drop(session.read(at, frames)),
            }
        }
        session.drain();
        prop_assert_eq!((session.queue.frames(), session.queue.bytes()), (0, 0));
        prop_assert!(session.client.order.first_goes_on());
        prop_assert_eq!(session.client.replies, replies);
        for (g, (seq, stage, active)) in groups {
            if active {
                let known = session.client.known.get(&group(g).to_bytes());
                let lost = false;
                prop_assert_eq!(known, Some(&Known { seq, stage, lost }));
            }
        }
    }
}

/// A session in which each of these groups is active and has a stream.
fn session(groups: std::ops::Range<u8>) -> Session {
    let mut session = Session::new();
    session.queue.cork();
    for g in groups.clone() {
        session.queue.forget(&group(g));
    }
    session
        .queue
        .uncork(groups.clone().map(|g| activated(g, 0, 0)));
    for seq in 1..=2 {
        for g in groups.clone() {
            let frame = deliver(g, seq, 0);
            session.queue.push(group(g), &head(seq), frame);
        }
    }
    session.drain();
    session
}

/// Blocked streams leave room for the others.
#[test]
fn blocked_streams_leave_room_for_others() {
    let mut session = session(0..5);
    assert_eq!(session.wires.len(), 6);
    for g in 0..4 {
        let mut seq = 3;
        while session.queue.push(group(g), &head(seq), deliver(g, seq, 0)) == Pushed::Queued {
            seq += 1;
        }
        assert!(seq > 4, "group {g} has no room for a second frame");
    }
    for seq in 3..50 {
        let pushed = session.queue.push(group(4), &head(seq), deliver(4, seq, 0));
        assert_eq!(pushed, Pushed::Queued);
        session.take(1);
        assert!(session.write(5));
    }
    // Passive groups have room for their bumps, too.
    session.queue.bump(group(9), &head(1), 0, false);
    session.take(1);
    assert!(session.write(0));
    session.drain();
    assert_eq!(session.queue.frames(), 0);
}

/// A single busy group delays no other group, and neither do quiet groups.
#[test]
fn busy_groups_get_streams_only_if_they_can_delay_others() {
    let mut session = session(0..1);
    for g in 1..9 {
        session.queue.push(group(g), &head(1), deliver(g, 1, 0));
    }
    session.take(99);
    assert!(session.busy.keys().eq([&0]));
    session.queue.push(group(0), &head(3), deliver(0, 3, 0));
    session.take(99);
    assert_eq!(session.busy.len(), 1, "after the earlier frames");
    for _ in ["the earlier frames", "the barrier"] {
        session.write(0);
        session.take(99);
    }
    assert!(session.busy.contains_key(&1));
}

#[test]
fn an_idle_session_has_no_group_streams() {
    let mut session = session(0..2);
    for _ in 0..3 {
        session.now += limits::GROUP_STREAM_QUIET;
        session.queue.end_idle_streams(session.now);
        session.drain();
    }
    assert!(session.ended.iter().eq(&[1, 2]));
}
