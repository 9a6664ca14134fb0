//! The feed alone: its memory is limited, and its watermarks are true.

use std::sync::Arc;

use folkmoot_storage::{Batch, MemStore, Store, Table, keys, value};
use folkmoot_wire::proto::{
    EntryHeader, FollowOpen, FollowPush, FollowUpdate, GroupPush, Head, SealedEntry,
};
use folkmoot_wire::{GroupId, Slot, limits};
use prost::Message;

use crate::follow::feed::{Event, Feed, Send};
use crate::follow::follower;
use folkmoot_chat::testing::{SHARD, group, user};

use super::net::{Tail, feed_over};

fn push(n: u8, version: u64) -> GroupPush {
    GroupPush {
        group: group(n).to_bytes(),
        head: Some(Head {
            seq: version,
            version,
            ..Head::default()
        }),
        ..GroupPush::default()
    }
}

fn publish(feed: &mut Feed, n: u8, version: u64) -> Vec<Send> {
    feed.handle(Event::Published {
        pushes: vec![push(n, version)],
        watermark: Some(version),
    })
}

fn open(feed: &mut Feed, id: u64, watermark: u64, groups: Option<&[GroupId]>) -> Vec<FollowPush> {
    let open = FollowOpen {
        shard: SHARD.0,
        watermark,
        all_groups: groups.is_none(),
        groups: groups
            .unwrap_or(&[])
            .iter()
            .map(GroupId::to_bytes)
            .collect(),
        subscription: id,
        named: false,
    };
    pushes(feed.handle(Event::Open { id, open }))
}

fn pushes(sends: Vec<Send>) -> Vec<FollowPush> {
    sends.into_iter().map(|send| send.push).collect()
}

fn groups(pushes: &[FollowPush]) -> Vec<GroupId> {
    pushes
        .iter()
        .flat_map(|p| &p.groups)
        .map(|g| GroupId::from_slice(&g.group).expect("a group"))
        .collect()
}

#[test]
fn a_new_subscriber_gets_missing_heads_and_the_watermark() {
    let mut feed = feed_over(&Arc::default(), 0);
    for n in 1..=5 {
        publish(&mut feed, n, u64::from(n));
    }
    let sent = open(&mut feed, 1, 3, None);
    assert_eq!(groups(&sent), [group(4), group(5)]);
    assert_eq!(sent.last().expect("a push").watermark, 5);
    let sent = open(&mut feed, 2, 5, None);
    assert_eq!((groups(&sent).len(), sent[0].watermark), (0, 5));
    let sent = open(&mut feed, 3, 5, Some(&[group(2)]));
    assert_eq!(groups(&sent), [group(2)]);
    assert_eq!(feed.followers(), 3);
}

#[test]
fn wanted_groups_are_pushed_in_full_and_others_as_heads() {
    let mut feed = feed_over(&Arc::default(), 0);
    open(&mut feed, 1, 0, Some(&[group(1)]));
    assert_eq!(groups(&pushes(publish(&mut feed, 1, 1))), [group(1)]);
    for version in 2..50 {
        assert!(publish(&mut feed, 2, version).is_empty());
    }
    // A head is still due, so this push must not contain a watermark.
    let sent = pushes(publish(&mut feed, 1, 50));
    assert_eq!(sent[0].watermark, 0);
    let sent = pushes(feed.handle(Event::Tick { watermark: false }));
    assert_eq!(groups(&sent), [group(2)]);
    assert_eq!(sent[0].groups[0].head.as_ref().expect("a head").version, 49);
    assert_eq!(sent[0].watermark, 50);
    let add = FollowUpdate {
        add: vec![group(2).to_bytes()],
        remove: vec![group(1).to_bytes()],
        ..FollowUpdate::default()
    };
    // The feed sends the head of the removed group, because the follower may
    // have deleted what it got in full.
    let sent = pushes(feed.handle(Event::Update { id: 1, update: add }));
    assert_eq!(groups(&sent), [group(1), group(2)]);
    assert_eq!(groups(&pushes(publish(&mut feed, 2, 51))), [group(2)]);
    assert!(publish(&mut feed, 1, 52).is_empty());
}

/// A push with a mention does not wait for the tick, and the head is not sent
/// twice.
#[test]
fn mentions_are_pushed_at_once_even_for_groups_that_are_not_wanted() {
    let mut feed = feed_over(&Arc::default(), 0);
    open(&mut feed, 1, 0, Some(&[]));
    assert!(publish(&mut feed, 1, 1).is_empty());
    let header = EntryHeader {
        seq: 2,
        countable: true,
        sender: user(1).to_bytes(),
        mentions: vec![user(2).to_bytes()],
        ..EntryHeader::default()
    };
    let entry = SealedEntry {
        header: header.encode_to_vec().into(),
        ..SealedEntry::default()
    };
    let sent = pushes(feed.handle(Event::Published {
        pushes: vec![GroupPush {
            entries: vec![entry],
            ..push(1, 2)
        }],
        watermark: Some(2),
    }));
    let told = &sent[0].groups[0];
    assert!(told.entries.is_empty() && told.mentions.as_ref().expect("some").include(&user(2)));
    assert_eq!(sent[0].watermark, 2);
    // A relay passes the mention on.
    let mut tail = Tail::new(false);
    let passed = tail.follower.handle(follower::Event::Push(sent[0].clone()));
    assert_eq!(passed.expect("handles").pushes, sent[0].groups);
    assert!(feed.handle(Event::Tick { watermark: false }).is_empty());
}

/// The transport accepts nothing. The feed only needs a limited queue and a set
/// of groups.
#[test]
fn a_stalled_subscriber_needs_limited_memory() {
    let mut feed = feed_over(&Arc::default(), 0);
    open(&mut feed, 1, 0, None);
    let mut in_flight = 1;
    let mut version = 0;
    for _ in 0..3_000 {
        for n in 1..=3 {
            version += 1;
            in_flight += publish(&mut feed, n, version).len();
        }
        in_flight += feed.handle(Event::Tick { watermark: true }).len();
    }
    assert_eq!(in_flight, limits::FOLLOW_QUEUE);
    assert!(feed.lost() > 0);
    // There is room again: the feed sends the three heads, marked as lossy, and
    // only then a watermark.
    let sent = pushes(feed.handle(Event::Taken { id: 1 }));
    assert_eq!(groups(&sent), [group(1), group(2), group(3)]);
    assert!(sent[0].lossy);
    assert_eq!(sent[0].watermark, version);
    let sent = pushes(feed.handle(Event::Taken { id: 1 }));
    assert!(sent.is_empty());
    let sent = pushes(publish(&mut feed, 1, version + 1));
    assert!(!sent[0].lossy);
    assert_eq!(sent[0].groups[0].covers, push(1, 1).covers);
}

/// The subscriber was away for so long that the feed has none of the changes in
/// memory.
#[test]
fn a_backlog_comes_from_the_store_step_by_step_and_the_watermark_last() {
    let id = |n: u16| {
        let mut unique = [0; 11];
        unique[..2].copy_from_slice(&n.to_be_bytes());
        GroupId::new(folkmoot_wire::RegionId(1), Slot(1), unique)
    };
    let (store, mut batch) = (Arc::new(MemStore::new()), Batch::new());
    // A long run of unchanged heads, a damaged one, and changed ones.
    for n in 0..6_000 {
        let head = Head {
            version: if n < 2_500 { 1 } else { 2 },
            ..Head::default()
        };
        let key = keys::heads::key(&id(n));
        batch.put(Table::Heads, key, value::encode_value(&head));
    }
    batch.put(Table::Heads, keys::heads::key(&id(2_500)), vec![0xff; 3]);
    store.write(batch).expect("writes");
    let mut feed = feed_over(&store, 2);
    let mut sent = open(&mut feed, 1, 1, None);
    // New entries do not wait for the backlog.
    let live = pushes(publish(&mut feed, 200, 3));
    assert_eq!((groups(&live), live[0].watermark), (vec![group(200)], 0));
    loop {
        let next = pushes(feed.handle(Event::Taken { id: 1 }));
        assert!(next.len() <= 1, "one step at a time");
        if next.is_empty() && sent.last().is_some_and(|push| push.watermark > 0) {
            break;
        }
        sent.extend(next);
    }
    let (last, others) = sent.split_last().expect("pushes");
    assert_eq!(groups(&sent), (2_501..6_000).map(id).collect::<Vec<_>>());
    assert!(others.iter().all(|push| push.watermark == 0));
    assert_eq!((last.watermark, feed.kept_heads()), (3, 0));
}

#[test]
fn a_watermark_is_sent_once_per_change() {
    let mut feed = feed_over(&Arc::default(), 0);
    open(&mut feed, 1, 0, None);
    publish(&mut feed, 1, 7);
    let tick = |feed: &mut Feed| pushes(feed.handle(Event::Tick { watermark: true }));
    assert!(tick(&mut feed).is_empty(), "the push said it");
    // The version of the shard rises without a change in any group.
    let moved = Event::Published {
        pushes: Vec::new(),
        watermark: Some(9),
    };
    assert!(feed.handle(moved).is_empty());
    assert!(feed.handle(Event::Tick { watermark: false }).is_empty());
    assert_eq!(tick(&mut feed)[0].watermark, 9);
    assert!(tick(&mut feed).is_empty());
}

#[test]
fn missing_data_keeps_the_watermark_unchanged() {
    let mut feed = feed_over(&Arc::default(), 5);
    open(&mut feed, 1, 5, None);
    let published = Event::Published {
        pushes: vec![push(1, 9)],
        watermark: None,
    };
    let sent = pushes(feed.handle(published));
    assert_eq!(sent[0].watermark, 5);
    assert_eq!(feed.watermark(), 5);
}

#[test]
fn closed_and_unknown_subscribers_are_ignored() {
    let mut feed = feed_over(&Arc::default(), 0);
    open(&mut feed, 1, 0, None);
    feed.handle(Event::Closed { id: 1 });
    assert!(publish(&mut feed, 1, 1).is_empty());
    for event in [
        Event::Taken { id: 9 },
        Event::Closed { id: 9 },
        Event::Update {
            id: 9,
            update: FollowUpdate::default(),
        },
    ] {
        assert!(feed.handle(event).is_empty());
    }
}

/// The groups that a relay must follow itself: each one from its first
/// subscriber to its last.
#[test]
fn a_feed_reports_which_groups_subscribers_want() {
    let mut feed = feed_over(&Arc::default(), 0);
    let update = |add: &[u8], remove: &[u8]| FollowUpdate {
        add: add.iter().map(|n| group(*n).to_bytes()).collect(),
        remove: remove.iter().map(|n| group(*n).to_bytes()).collect(),
        ..FollowUpdate::default()
    };
    open(&mut feed, 1, 0, Some(&[group(1)]));
    open(&mut feed, 2, 0, Some(&[group(1), group(2)]));
    open(&mut feed, 3, 0, None);
    let wishes = feed.take_wishes();
    assert_eq!(
        wishes.into_iter().collect::<Vec<_>>(),
        [(group(1), true), (group(2), true)]
    );
    let twice = update(&[2, 3, 3], &[1, 1]);
    feed.handle(Event::Update {
        id: 1,
        update: twice,
    });
    let wishes = feed.take_wishes();
    assert_eq!(wishes.into_iter().collect::<Vec<_>>(), [(group(3), true)]);
    feed.handle(Event::Closed { id: 2 });
    let wishes = feed.take_wishes();
    assert_eq!(wishes.into_iter().collect::<Vec<_>>(), [(group(1), false)]);
    feed.handle(Event::Closed { id: 1 });
    feed.handle(Event::Closed { id: 1 });
    let wishes = feed.take_wishes();
    assert_eq!(
        wishes.into_iter().collect::<Vec<_>>(),
        [(group(2), false), (group(3), false)]
    );
    assert!(feed.take_wishes().is_empty());
}

#[test]
fn a_subscriber_gets_the_slots_at_the_start_and_after_a_split() {
    let slots = |push: &FollowPush| push.slots.map(|slots| (slots.from, slots.to));
    let mut feed = feed_over(&Arc::default(), 0);
    for n in 1..=4 {
        publish(&mut feed, n, u64::from(n));
    }
    let sent = open(&mut feed, 1, 0, None);
    assert_eq!(slots(&sent[0]), Some((0, 0xffff)));
    assert_eq!(slots(&pushes(publish(&mut feed, 1, 5))[0]), None, "once");
    let fewer = (Slot(0), Slot(group(3).slot().0 - 1));
    let sent = pushes(feed.handle(Event::Slots { slots: fewer }));
    assert_eq!(slots(&sent[0]), Some((0, u32::from(fewer.1.0))));
    assert_eq!(sent[0].watermark, 5, "all that it has of them");
    let sent = open(&mut feed, 2, 0, None);
    assert_eq!(groups(&sent), [group(1), group(2)]);
    assert!(slots(&sent[0]).is_some());

    // If the queue is full, the slots are sent as soon as there is room.
    while !publish(&mut feed, 1, 6).is_empty() {}
    let none = (Slot(0), Slot(0));
    assert!(feed.handle(Event::Slots { slots: none }).is_empty());
    let sent = pushes(feed.handle(Event::Taken { id: 1 }));
    assert_eq!(slots(&sent[0]), Some((0, 0)));
}
