use folkmoot_ports::Progress;
use folkmoot_wire::{GroupId, NodeId, RegionId, Slot, UserId, limits};
use tokio::time::Instant;

use crate::write::cursor_batcher::CursorBatcher;
use crate::write::router::tests::{LEADER, SHARD, fenced, router_and_reader};

fn user(n: u32) -> UserId {
    let mut unique = [0; 11];
    unique[..4].copy_from_slice(&n.to_be_bytes());
    UserId::new(RegionId(1), Slot(1), unique)
}

fn group(n: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(1), [n; 11])
}

fn read(seq: u64) -> Progress {
    Progress {
        read: seq,
        ..Progress::default()
    }
}

#[test]
fn a_delivery_travels_with_the_cursor_and_outlives_an_older_report() {
    let cursors = CursorBatcher::default();
    let delivery = Progress {
        delivered: 9,
        ..Progress::default()
    };
    assert!(cursors.put(group(1), user(1), read(5)) && cursors.put(group(1), user(1), delivery));
    cursors.acknowledge(&[(group(1), user(1), read(5))]);
    let waiting = cursors.waiting.lock()[&(group(1), user(1))];
    assert_eq!((waiting.read, waiting.delivered), (5, 9));
}

#[test]
fn what_finds_no_room_is_refused_and_what_is_known_moves_on() {
    let cursors = CursorBatcher::default();
    let most = u32::try_from(limits::CURSORS_WAITING).unwrap();
    assert!((0..most).all(|n| cursors.put(group(1), user(n), read(1))));
    assert!(!cursors.put(group(1), user(most), read(1)));
    assert!(!cursors.put(group(2), user(0), read(1)));
    assert!(cursors.put(group(1), user(0), read(2)));
    cursors.acknowledge(&[(group(1), user(1), read(1))]);
    assert!(cursors.put(group(2), user(0), read(1)));
}

#[tokio::test(start_paused = true)]
async fn a_node_that_ends_sends_what_waits_and_waits_for_nobody_silent() {
    let (router, reader) = router_and_reader();
    let cursors = CursorBatcher::default();
    assert!(cursors.put(group(1), user(1), read(5)));
    let start = Instant::now();
    cursors.finish(&router, &reader).await;
    assert!(start.elapsed() <= limits::CURSOR_FLUSH);
    assert_eq!(cursors.waiting.lock().len(), 1);
    reader.view.set_leader(SHARD, Some(NodeId(LEADER)));
    cursors.finish(&router, &reader).await;
    assert!(cursors.waiting.lock().is_empty());
}

#[tokio::test(start_paused = true)]
async fn cursors_of_a_moving_group_wait() {
    let (router, reader) = router_and_reader();
    reader.view.set_leader(SHARD, Some(NodeId(LEADER)));
    let cursors = CursorBatcher::default();
    assert!(cursors.put(group(1), user(1), read(5)) && cursors.put(fenced(), user(1), read(5)));
    cursors.finish(&router, &reader).await;
    let waiting: Vec<_> = cursors.waiting.lock().keys().copied().collect();
    assert_eq!(waiting, [(fenced(), user(1))]);
}
