//! The walk through the copies, with homes that take a second to answer.

use folkmoot_storage::{MemStore, value};
use folkmoot_wire::proto::Head;
use folkmoot_wire::{RegionId, Slot};

use super::*;

const LOGS: u16 = 2 * HEADS as u16 + 500;

fn store() -> MemStore {
    let (store, mut batch) = (MemStore::new(), Batch::new());
    for slot in 0..LOGS {
        let key = keys::heads::key(&GroupId::new(RegionId(0), Slot(slot), [9; 11]));
        batch.put(Table::Heads, key, value::encode_value(&Head::default()));
    }
    store.write(batch).unwrap();
    store
}

#[derive(Default)]
struct Visits {
    slots: Vec<u16>,
    waiting: usize,
    most_waiting: usize,
}

/// Walks like a node that has just started. Returns whether the walk is complete.
async fn walk_after_start(store: &MemStore, within: Duration) -> (bool, Visits) {
    let visits = &Mutex::new(Visits::default());
    let visit = |place: Place| async move {
        {
            let mut visits = visits.lock();
            visits.slots.push(place.group.slot().0);
            visits.waiting += 1;
            visits.most_waiting = visits.most_waiting.max(visits.waiting);
        }
        sleep(Duration::from_secs(1)).await;
        visits.lock().waiting -= 1;
    };
    let mut walk = LogWalk::resume(store, keys::node::UPDATED);
    let is_complete = visit_logs(store, &mut walk, within, visit).await.unwrap();
    let visits = std::mem::take(&mut *visits.lock());
    (is_complete, visits)
}

#[tokio::test(start_paused = true)]
async fn several_copies_wait_for_their_homes_at_once() {
    let (is_complete, visits) = walk_after_start(&store(), Duration::MAX).await;
    assert!(is_complete);
    assert_eq!(visits.slots, Vec::from_iter(0..LOGS));
    assert_eq!(visits.most_waiting, AT_ONCE);
}

#[tokio::test(start_paused = true)]
async fn a_restart_continues_an_unfinished_walk() {
    let store = store();
    let (is_complete, visits) = walk_after_start(&store, Duration::from_secs(1)).await;
    assert!(!is_complete);
    assert_eq!(visits.slots, Vec::from_iter(0..HEADS as u16));

    let (is_complete, visits) = walk_after_start(&store, Duration::MAX).await;
    assert!(is_complete);
    let rest_then_all = (HEADS as u16..LOGS).chain(0..LOGS);
    assert_eq!(visits.slots, Vec::from_iter(rest_then_all));

    let (_, visits) = walk_after_start(&store, Duration::MAX).await;
    assert_eq!(visits.slots, Vec::from_iter(0..LOGS));
}

#[test]
fn a_copy_with_the_version_of_its_home_and_other_rows_is_not_current() {
    let head = |version, digest: u8| Head {
        version,
        rows_digest: vec![digest; 32].into(),
        ..Head::default()
    };
    let copies = [head(4, 1), head(5, 1), head(5, 2), head(6, 2)];
    let reached = copies.map(|here| catch_up::has_reached(&here, &head(5, 1)));
    assert_eq!(reached, [false, true, false, true]);
}
