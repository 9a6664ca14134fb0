//! Copies that lack so many entries that they start with the newest ones.

use bytes::Bytes;
use folkmoot_storage::log;
use folkmoot_wire::proto::{Covers, LogSlice};
use folkmoot_wire::version;

use crate::follow::follower::{Entries, Event, Fetch};
use folkmoot_chat::testing::{Home, group, head, user};

use super::net::{Net, Tail};

/// A home with a long log, and followers in a chain.
fn net(tails: Vec<Tail>) -> Net {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    while home.head(group(1)).seq < 40 {
        home.say(group(1), user(1));
    }
    home.pushes.clear();
    Net::new(home, tails)
}

fn say(net: &mut Net, times: usize) {
    for _ in 0..times {
        net.home.say(group(1), user(2));
        net.publish();
    }
}

/// Tail `n` has the home's log after `begins`, and all rows.
fn assert_begins(net: &Net, n: usize, begins: u64) {
    let (home, copy) = (&net.home.store, &net.tails[n].store);
    let here = head(&**copy, group(1));
    assert_eq!(here.seq_before_first(), begins);
    assert_eq!(here.for_others(), head(&**home, group(1)));
    let entries = |store, after| {
        log::read_entries(store, &group(1), after, 0, usize::MAX, usize::MAX).expect("reads")
    };
    assert_eq!(entries(&**copy, 0), entries(&**home, begins));
}

#[test]
fn a_copy_starts_with_the_newest_entries_and_continues() {
    let mut net = net(vec![Tail::short(10)]);
    net.want(0, group(1), true);
    net.quiesce();
    assert_begins(&net, 0, 30);
    say(&mut net, 3);
    net.quiesce();
    assert_begins(&net, 0, 30);
    net.restart(0);
    net.want(0, group(1), true);
    say(&mut net, 1);
    net.quiesce();
    assert_begins(&net, 0, 30);
}

#[test]
fn a_copy_that_falls_far_behind_starts_again() {
    let mut net = net(vec![Tail::short(10)]);
    net.want(0, group(1), true);
    net.quiesce();
    for (missed, begins) in [(9, 30), (25, 64)] {
        net.want(0, group(1), false);
        net.quiesce();
        say(&mut net, missed);
        net.quiesce();
        net.want(0, group(1), true);
        net.quiesce();
        assert_begins(&net, 0, begins);
    }
}

/// The replica of its neighbour is not longer, so it has the same entries.
#[test]
fn a_follower_of_a_partial_copy_starts_at_the_same_entry() {
    let mut net = net(vec![Tail::short(10), Tail::short(1_000)]);
    net.want(0, group(1), true);
    net.quiesce();
    net.want(1, group(1), true);
    net.quiesce();
    assert_begins(&net, 1, 30);
}

/// A follower of all groups has complete replicas, whatever its upstream has.
#[test]
fn a_complete_copy_fetches_earlier_entries_from_a_voter() {
    let mut net = net(vec![Tail::short(10), Tail::new(true)]);
    net.want(0, group(1), true);
    net.quiesce();
    net.assert_copy(1, group(1));
    say(&mut net, 2);
    net.quiesce();
    net.assert_copy(1, group(1));
}

/// The entries do not continue from the chain that the answer claims.
#[test]
fn an_unproved_start_is_refused() {
    let mut net = net(vec![Tail::short(10)]);
    net.want(0, group(1), true);
    while net.deliver(0) {}
    let fetch = net.tails[0].fetches.pop_front();
    let newest = Fetch::Log {
        group: group(1),
        entries: Entries::Newest(10),
    };
    assert_eq!(fetch, Some(newest));
    let entry = log::read_entry(&*net.home.store, &group(1), 36).expect("reads");
    let slice = LogSlice {
        group: group(1).to_bytes(),
        covers: Some(Covers { from: 36, to: 36 }),
        chain_before: Bytes::from_static(&[7; 32]),
        entries: entry.into_iter().collect(),
        ..LogSlice::default()
    };
    net.event(
        0,
        Event::Log {
            group: group(1),
            slice,
        },
    );
    assert_eq!(head(&*net.tails[0].store, group(1)).seq, 0);
    net.quiesce();
    assert_begins(&net, 0, 30);
}

/// Fetches everything except the rows.
fn follow_the_log(net: &mut Net, n: usize) {
    while net.deliver(n) || matches!(net.tails[n].fetches.front(), Some(Fetch::Log { .. })) {
        while matches!(net.tails[n].fetches.front(), Some(Fetch::Log { .. })) {
            net.answer(n, false);
        }
    }
}

/// The rows of a large group arrive late. Until then, the replica has an older version than the one
/// of its neighbour, but the neighbour must not wait for new entries.
#[test]
fn a_partial_copy_passes_new_entries_on_at_once() {
    let mut net = net(vec![Tail::short(10), Tail::short(1_000)]);
    for n in 0..2 {
        net.want(n, group(1), true);
        net.quiesce();
    }
    // Only the rows show the senders of the older entries.
    net.home.say(group(1), user(1));
    for _ in 0..24 {
        net.home.say(group(1), user(3));
    }
    net.home.pushes.clear();
    say(&mut net, 1);
    for said in 0..3 {
        follow_the_log(&mut net, 0);
        assert_eq!(head(&*net.tails[0].store, group(1)).version, 0);
        follow_the_log(&mut net, 1);
        let there = net.home.head(group(1)).seq;
        let here = head(&*net.tails[1].store, group(1)).seq;
        assert_eq!(here, there, "after {said} more");
        say(&mut net, 1);
    }
    net.quiesce();
    assert_begins(&net, 0, 56);
}

/// The operator changed the configuration to follow all groups.
#[test]
fn a_partial_copy_becomes_complete_when_all_groups_are_followed() {
    let mut net = net(vec![Tail::short(10)]);
    net.want(0, group(1), true);
    net.quiesce();
    assert_begins(&net, 0, 30);
    net.tails[0].follow_all();
    net.restart(0);
    net.quiesce();
    net.assert_copy(0, group(1));
}
