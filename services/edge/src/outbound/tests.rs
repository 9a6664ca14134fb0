mod group_streams;

use std::collections::BTreeMap;
use std::pin::pin;

use bytes::Bytes;
use folkmoot_wire::proto::{Covers, Deliver, Head, ServerFrame, server_frame};
use folkmoot_wire::{Code, GroupId, RegionId, Slot};
use futures_util::poll;
use proptest::prelude::*;
use prost::Message;

use super::{Batch, Limits, Outbound, OutboundQueue, Pushed};

fn group(n: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(0), [n; 11])
}

fn head(seq: u64) -> Head {
    Head {
        seq,
        ..Head::default()
    }
}

fn deliver(n: u8, seq: u64, size: usize) -> Bytes {
    let frame = ServerFrame {
        id: 0,
        body: Some(server_frame::Body::Deliver(Deliver {
            group: group(n).to_bytes(),
            covers: Some(Covers { from: seq, to: seq }),
            entries: vec![folkmoot_wire::proto::SealedEntry {
                body: Bytes::from(vec![0; size]),
                ..Default::default()
            }],
        })),
    };
    Bytes::from(frame.encode_to_vec())
}

fn reply(id: u64, size: usize) -> Bytes {
    let frame = ServerFrame {
        id,
        body: Some(server_frame::Body::Profile(folkmoot_wire::proto::Profile {
            group: Bytes::new(),
            document: Bytes::from(vec![0; size]),
        })),
    };
    Bytes::from(frame.encode_to_vec())
}

/// The state of a client after the frames that it has received.
#[derive(Default)]
struct Client {
    known: BTreeMap<Bytes, u64>,
    lost: BTreeMap<Bytes, u32>,
    replies: Vec<u64>,
}

impl Client {
    fn read(&mut self, frames: Vec<Bytes>) {
        for frame in frames {
            let frame = ServerFrame::decode(frame).unwrap();
            match frame.body.unwrap() {
                server_frame::Body::Deliver(d) => {
                    let covers = d.covers.unwrap();
                    let known = self.known.entry(d.group.clone()).or_default();
                    assert_eq!(covers.from, *known + 1, "entries are missing without a gap");
                    assert!(!self.lost.contains_key(&d.group), "after AccessLost");
                    *known = covers.to;
                }
                server_frame::Body::Gap(gap) => {
                    let known = self.known.entry(gap.group.clone()).or_default();
                    assert!(!self.lost.contains_key(&gap.group), "after AccessLost");
                    *known = gap.head.unwrap().seq;
                }
                server_frame::Body::AccessLost(lost) => {
                    self.lost.insert(lost.group, lost.code);
                }
                server_frame::Body::Profile(_) => self.replies.push(frame.id),
                other => panic!("unexpected {other:?}"),
            }
        }
    }
}

/// The first id of pages of history.
const PAGES: u64 = 1_000;

#[derive(Debug, Clone)]
enum Step {
    Push(u8, usize),
    Reply(usize),
    Page(usize),
    Pop(usize),
    Cork,
    Uncork,
    Lose(u8),
}

fn step() -> impl Strategy<Value = Step> {
    prop_oneof![
        8 => (0..4u8, 0..300usize).prop_map(|(g, n)| Step::Push(g, n)),
        2 => (0..300usize).prop_map(Step::Reply),
        1 => (0..300usize).prop_map(Step::Page),
        3 => (1..6usize).prop_map(Step::Pop),
        1 => Just(Step::Cork),
        1 => Just(Step::Uncork),
        1 => (3..4u8).prop_map(Step::Lose),
    ]
}

const LIMITS: Limits = Limits {
    frames: 16,
    bytes: 2_000,
};

proptest! {
    #[test]
    fn the_queue_is_limited_and_no_entry_is_missing(steps in prop::collection::vec(step(), 1..200)) {
        let mut queue = OutboundQueue::new(LIMITS, false);
        let mut client = Client::default();
        let mut sent = BTreeMap::<u8, u64>::new();
        let mut lost = false;
        let (mut replies, mut pages) = (Vec::new(), Vec::new());
        for step in steps {
            match step {
                Step::Push(g, _) if g == 3 && lost => {}
                Step::Push(g, size) => {
                    let seq = sent.entry(g).or_default();
                    *seq += 1;
                    queue.push(group(g), &head(*seq), deliver(g, *seq, size));
                }
                Step::Reply(size) => {
                    let frame = reply(replies.len() as u64 + 1, size);
                    if queue.reply_fits(frame.len()) {
                        queue.reply(frame);
                        replies.push(replies.len() as u64 + 1);
                    }
                }
                Step::Page(size) => {
                    let frame = reply(PAGES + pages.len() as u64, size);
                    if queue.reply_fits(frame.len()) {
                        queue.reply_page(frame);
                        pages.push(PAGES + pages.len() as u64);
                    }
                }
                Step::Pop(n) => client.read(queue.pop(n, 1_000)),
                Step::Cork => queue.cork(),
                Step::Uncork => queue.uncork([]),
                Step::Lose(g) => {
                    lost = true;
                    queue.lose(group(g), Code::Banned);
                }
            }
            prop_assert!(queue.frames() <= LIMITS.frames);
            prop_assert!(queue.bytes() <= LIMITS.bytes);
            prop_assert!(queue.pending() <= 4);
        }
        queue.uncork([]);
        while queue.frames() > 0 {
            client.read(queue.pop(4, 500));
        }
        prop_assert_eq!(queue.bytes(), 0);
        prop_assert_eq!(queue.pending(), 0);
        let (received_pages, received): (Vec<u64>, Vec<u64>) =
            client.replies.into_iter().partition(|id| *id >= PAGES);
        prop_assert_eq!((&received_pages, &received), (&pages, &replies));
        for (g, seq) in sent {
            if g == 3 && lost {
                let code = client.lost.get(&group(g).to_bytes()).copied();
                prop_assert_eq!(code, Some(Code::Banned as u32));
            } else {
                prop_assert_eq!(client.known.get(&group(g).to_bytes()).copied(), Some(seq));
            }
        }
    }
}

#[test]
fn pushes_leave_room_for_replies() {
    let mut queue = OutboundQueue::new(LIMITS, false);
    let mut seq = 1;
    while queue.push(group(1), &head(seq), deliver(1, seq, 10)) == Pushed::Queued {
        seq += 1;
    }
    let frame = reply(1, 10);
    assert!(queue.reply_fits(frame.len()));
}

#[test]
fn a_reply_goes_before_the_pushes_that_it_delayed() {
    let mut queue = OutboundQueue::new(LIMITS, false);
    queue.cork();
    queue.push(group(1), &head(1), deliver(1, 1, 0));
    assert!(queue.pop(9, 9_999).is_empty());
    queue.uncork([reply(7, 0)]);
    let frames = queue.pop(9, 9_999);
    assert_eq!(frames, [reply(7, 0), deliver(1, 1, 0)]);
}

/// The result of a user's own message does not wait behind the messages of others.
#[test]
fn urgent_replies_go_first() {
    let mut queue = OutboundQueue::new(LIMITS, false);
    for seq in 1..=3 {
        queue.push(group(1), &head(seq), deliver(1, seq, 0));
    }
    queue.reply(reply(7, 0));
    queue.reply_first(reply(8, 0));
    queue.reply_first(reply(9, 0));
    assert_eq!(queue.pop(1, 9_999), [reply(8, 0)]);
    let rest = queue.pop(9, 9_999);
    assert_eq!(rest[..2], [reply(9, 0), deliver(1, 1, 0)]);
    assert_eq!(rest.last(), Some(&reply(7, 0)));
}

/// New messages do not wait for pages of history, and the pages do not wait for ever.
#[test]
fn a_page_waits_for_as_many_bytes_as_it_has() {
    let mut queue = OutboundQueue::new(Limits::default(), false);
    queue.reply_page(reply(7, 1_000));
    queue.reply_page(reply(8, 1_000));
    let mut order = Vec::new();
    for seq in 1..=40 {
        queue.push(group(1), &head(seq), deliver(1, seq, 100));
        let frames = queue.pop(1, 9_999).into_iter();
        order.extend(frames.map(|frame| ServerFrame::decode(frame).unwrap().id));
    }
    let at = |page| order.iter().position(|id| *id == page).unwrap();
    assert!(at(7) > 5 && at(8) > at(7) + 5, "{order:?}");
}

/// When there is room again, active groups go before passive ones.
#[test]
fn bumps_wait_for_gaps() {
    let mut queue = OutboundQueue::new(LIMITS, false);
    let mut seq = 1;
    while queue.push(group(9), &head(seq), deliver(9, seq, 0)) == Pushed::Queued {
        seq += 1;
    }
    queue.bump(group(1), &head(5), 1, false);
    queue.bump(group(9), &head(99), 1, false);
    assert_eq!(queue.pending(), 2, "a gap replaces a bump");
    queue.gap(group(1), &head(6));
    queue.bump(group(2), &head(5), 1, false);
    queue.bump(group(4), &head(5), 1, true);
    queue.bump(group(4), &head(6), 2, false);
    queue.lose(group(3), Code::Banned);
    let mut notices = Vec::new();
    while queue.frames() > 0 {
        for frame in queue.pop(1, 9_999) {
            match ServerFrame::decode(frame).unwrap().body.unwrap() {
                server_frame::Body::Bump(bump) if bump.mentioned => {
                    notices.push(("mention", bump.group));
                }
                server_frame::Body::Bump(bump) => notices.push(("bump", bump.group)),
                server_frame::Body::Gap(gap) => notices.push(("gap", gap.group)),
                server_frame::Body::AccessLost(lost) => notices.push(("lost", lost.group)),
                _ => {}
            }
        }
    }
    let expected = [
        ("gap", 1),
        ("lost", 3),
        ("gap", 9),
        ("mention", 4),
        ("bump", 2),
    ];
    let expected = expected.map(|(what, n)| (what, group(n).to_bytes()));
    assert_eq!(notices, expected);
}

/// All bumps of a client are sent in one write.
#[tokio::test]
async fn bumps_wait_until_all_are_queued() {
    let outbound = Outbound::new(LIMITS, false);
    let filled = outbound.filled();
    tokio::pin!(filled);
    for n in 1..=3 {
        outbound.bump(group(n), &head(1), 1, false);
    }
    assert!(futures_util::poll!(filled.as_mut()).is_pending());
    outbound.wake();
    assert!(futures_util::poll!(filled.as_mut()).is_ready());
    let batch = outbound.take(|_| true).unwrap();
    assert_eq!((batch.stream, batch.frames.len()), (0, 3));
}

#[tokio::test]
async fn replies_wait_for_room_and_none_is_lost() {
    let limits = Limits {
        frames: 4,
        bytes: 10_000,
    };
    let outbound = std::sync::Arc::new(Outbound::new(limits, false));
    let writer = std::sync::Arc::clone(&outbound);
    let replying = tokio::spawn(async move {
        for id in 1..=50 {
            writer.reply(reply(id, 10)).await;
        }
        writer.close();
    });
    let mut client = Client::default();
    while !outbound.is_done() {
        match outbound.take(|_| true) {
            Some(Batch { frames, .. }) => {
                assert!(frames.len() <= 4);
                client.read(frames);
            }
            None => outbound.filled().await,
        }
    }
    replying.await.unwrap();
    assert_eq!(client.replies, (1..=50).collect::<Vec<_>>());
}

#[tokio::test]
async fn replies_of_the_same_moment_are_written_together() {
    let outbound = std::sync::Arc::new(Outbound::new(LIMITS, false));
    let answer = |id| {
        let outbound = std::sync::Arc::clone(&outbound);
        tokio::spawn(async move { outbound.reply_first(reply(id, 10), id < 3).await });
    };
    answer(1);
    // The writer runs after the first reply, and before the others.
    let writer = std::sync::Arc::clone(&outbound);
    let written = tokio::spawn(async move {
        writer.filled().await;
        writer.take(|_| true)
    });
    answer(2);
    answer(3);
    let batch = written.await.unwrap().unwrap();
    assert_eq!(batch.frames.len(), 3);
}

/// The groups and unread counts in each frame of the next write.
fn bumps_of(queue: &mut OutboundQueue) -> Vec<Vec<(Bytes, u64)>> {
    let of_frame = |frame| {
        let bumps = match ServerFrame::decode(frame).unwrap().body.unwrap() {
            server_frame::Body::Bump(bump) => vec![bump],
            server_frame::Body::Bumps(list) => list.bumps,
            _ => Vec::new(),
        };
        bumps.into_iter().map(|b| (b.group, b.unread)).collect()
    };
    queue.pop(99, 999_999).into_iter().map(of_frame).collect()
}

#[test]
fn the_bumps_of_a_write_share_a_frame_if_the_client_asks_for_it() {
    let bumped = |lists: bool| {
        let mut queue = OutboundQueue::new(Limits::default(), false);
        if lists {
            queue.list_bumps();
        }
        queue.bump(group(1), &head(5), 1, false);
        queue.bump(group(2), &head(5), 1, true);
        queue.bump(group(1), &head(6), 2, false);
        queue
    };
    let bump = |n, unread| (group(n).to_bytes(), unread);
    let single = [[bump(1, 1)], [bump(2, 1)], [bump(1, 2)]];
    assert_eq!(bumps_of(&mut bumped(false)), single);

    let mut queue = bumped(true);
    queue.cork();
    assert!(bumps_of(&mut queue).is_empty(), "a reply has to come first");
    queue.uncork([]);
    assert_eq!(bumps_of(&mut queue), [[bump(2, 1), bump(1, 2)]]);
    assert_eq!((queue.frames(), queue.bytes(), queue.pending()), (0, 0, 0));

    let max = folkmoot_wire::limits::BUMPS_IN_FRAME;
    for slot in 0..max as u16 + 2 {
        let group = GroupId::new(RegionId(1), Slot(slot), [1; 11]);
        queue.bump(group, &head(5), 1, false);
    }
    let sizes: Vec<_> = bumps_of(&mut queue).iter().map(Vec::len).collect();
    assert_eq!(sizes, [max, 2]);
}

#[test]
fn a_client_whose_queue_is_crowded_before_each_write_gets_its_bumps() {
    let limits = Limits {
        frames: 8,
        ..Limits::default()
    };
    let mut queue = OutboundQueue::new(limits, false);
    queue.list_bumps();
    queue.bump(group(2), &head(5), 1, true);
    let mut received = Vec::new();
    for first in [1, 6] {
        for seq in first..first + 5 {
            let pushed = queue.push(group(1), &head(seq), deliver(1, seq, 10));
            assert_eq!(pushed, Pushed::Queued);
        }
        received.extend(bumps_of(&mut queue).into_iter().flatten());
    }
    assert_eq!(received, [(group(2).to_bytes(), 1)]);
}

#[tokio::test]
async fn an_echo_waits_one_turn_for_its_answer_and_another_push_does_not_wait() {
    let outbound = Outbound::new(Limits::default(), false);
    let (echo, answer) = (deliver(1, 1, 10), reply(7, 10));
    outbound.expect_more();
    outbound.push(group(1), &head(1), echo.clone());
    let mut filled = pin!(outbound.filled());
    assert!(poll!(filled.as_mut()).is_pending());
    outbound.expect_more();
    outbound.reply_first(answer.clone(), false).await;
    filled.await;
    assert_eq!(outbound.take(|_| true).unwrap().frames, [answer, echo]);

    outbound.push(group(1), &head(2), deliver(1, 2, 10));
    assert!(poll!(Box::pin(outbound.filled())).is_ready());
}
