use std::future::ready;

use folkmoot_wire::Code;
use futures_util::FutureExt;

use super::super::Way;
use super::*;

#[test]
fn entries_survive_a_restart_in_their_order_and_a_damaged_one_blocks_nothing() {
    let data = tempfile::tempdir().unwrap();
    let entry = |number: u64| Entry::new(Way::Machine, &format!("action {number}"));
    let backlog = Backlog::open(data.path());
    for number in 1..=10 {
        backlog.push(&entry(number)).unwrap();
    }
    backlog.remove(&[1]);
    fs::write(data.path().join("audit/2"), "{").unwrap();
    let backlog = Backlog::open(data.path());
    backlog.push(&entry(11)).unwrap();
    assert_eq!(backlog.oldest()[0], (3, entry(3)));
    assert_eq!(backlog.newest(12, 2), [(11, entry(11)), (10, entry(10))]);
}

#[tokio::test]
async fn actions_leave_together_and_new_entries_wait_only_while_they_do() {
    let data = tempfile::tempdir().unwrap();
    let backlog = Arc::new(Backlog::open(data.path()));
    // Twenty actions begin, and then they end.
    for action in (0..20).chain(0..20) {
        let mut entry = Entry::new(Way::Machine, "action");
        entry.id = format!("action {action}");
        backlog.push(&entry).unwrap();
    }
    let takes = |_: Entry| ready(Ok::<(), Fault>(()));
    let refuses = |_: Entry| ready(Err::<(), Fault>(Code::Unavailable.into()));
    let must_wait = || backlog.wait_for_drain().now_or_never().is_none();

    assert_eq!(backlog.hand_over(takes).await, Ok(true));
    assert_eq!((backlog.count(), must_wait()), (20, true));
    assert!(backlog.hand_over(refuses).await.is_err());
    assert_eq!((backlog.count(), must_wait()), (20, false));
    assert_eq!(backlog.hand_over(takes).await, Ok(true));
    assert_eq!((backlog.count(), must_wait()), (0, false));
    assert_eq!(backlog.hand_over(takes).await, Ok(false));
}
