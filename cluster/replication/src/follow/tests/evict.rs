//! Followers whose replicas are in memory.

use folkmoot_storage::log;
use folkmoot_wire::{GroupId, limits, version};

use crate::follow::follower::Event;
use folkmoot_chat::testing::{Home, dump, group, head, user};

use super::net::{Net, Tail};

/// A home with two groups, and a chain of followers that want the first one.
fn net(tails: Vec<Tail>) -> Net {
    let mut home = Home::at(version::APPLY_12);
    for number in [1, 2] {
        home.open_group(group(number), user(1), &[user(2)]);
    }
    home.pushes.clear();
    let mut net = Net::new(home, tails);
    for n in 0..net.tails.len() {
        want(&mut net, n, group(1), true);
    }
    net
}

fn want(net: &mut Net, n: usize, group: GroupId, is_wanted: bool) {
    net.want(n, group, is_wanted);
    net.quiesce();
}

fn say(net: &mut Net, times: u64) {
    for _ in 0..times {
        net.home.say(group(1), user(2));
        net.publish();
        net.quiesce();
    }
}

fn evict(net: &mut Net, is_full: bool) {
    net.event(0, Event::Evict { is_full });
}

/// Tail `n` has the newest `count` entries of the first group, and no others.
fn assert_newest(net: &Net, n: usize, count: u64) {
    let (home, copy) = (&*net.home.store, &*net.tails[n].store);
    let (here, there) = (head(copy, group(1)), head(home, group(1)));
    let before = there.seq - count;
    assert_eq!(here.start, Some(net.home.floor_at(group(1), before)));
    assert_eq!(here.for_others(), there);
    let entries = |store, after| {
        log::read_entries(store, &group(1), after, 0, usize::MAX, usize::MAX).expect("reads")
    };
    assert_eq!(entries(copy, 0), entries(home, before));
    assert_eq!(net.tails[n].diverged, 0);
}

#[test]
fn an_unwanted_replica_goes_at_the_second_eviction_and_returns_when_it_is_wanted() {
    let mut net = net(vec![Tail::short(100)]);
    let only_first = dump(&*net.tails[0].store);
    want(&mut net, 0, group(2), true);
    want(&mut net, 0, group(2), false);
    evict(&mut net, false);
    net.assert_copy(0, group(2));
    evict(&mut net, false);
    assert_eq!(dump(&*net.tails[0].store), only_first);

    want(&mut net, 0, group(2), true);
    net.assert_copy(0, group(2));
    assert_eq!(net.tails[0].diverged, 0);
}

#[test]
fn a_replica_that_is_wanted_again_in_time_stays() {
    let mut net = net(vec![Tail::short(100)]);
    for is_wanted in [false, true, false] {
        want(&mut net, 0, group(1), is_wanted);
        evict(&mut net, false);
        net.assert_copy(0, group(1));
    }
}

#[test]
fn the_replicas_of_an_earlier_follower_go_too() {
    let mut net = net(vec![Tail::short(100)]);
    net.restart(0);
    evict(&mut net, false);
    evict(&mut net, false);
    assert!(dump(&*net.tails[0].store).is_empty());
}

#[test]
fn an_open_group_keeps_its_newest_entries_and_can_be_followed_from_there() {
    let mut net = net(vec![Tail::short(10), Tail::short(1_000)]);
    want(&mut net, 1, group(1), false);
    say(&mut net, 20);
    evict(&mut net, false);
    assert_newest(&net, 0, 10);
    say(&mut net, 2);
    assert_newest(&net, 0, 12);
    want(&mut net, 1, group(1), true);
    assert_newest(&net, 1, 12);
}

#[test]
fn a_full_memory_leaves_only_a_few_entries() {
    let mut net = net(vec![Tail::short(1_000)]);
    say(&mut net, limits::abroad::ENTRIES_WHEN_FULL);
    evict(&mut net, false);
    net.assert_copy(0, group(1));
    evict(&mut net, true);
    assert_newest(&net, 0, limits::abroad::ENTRIES_WHEN_FULL);
}
