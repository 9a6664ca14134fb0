//! Named heads: a node gets the heads that it names, and no others.

use std::collections::BTreeSet;

use folkmoot_chat::testing::{Home, SHARD, group, head, user};
use folkmoot_wire::proto::{FollowPush, GroupMoved, GroupPush, Head};
use folkmoot_wire::version;
use proptest::prelude::*;

use super::net::{Net, Tail};
use crate::follow::feed::HeadSource;
use crate::follow::follower::Event;

const GROUPS: u8 = 4;
const RELAY: usize = 0;
const EDGE: usize = 1;

fn net(tails: Vec<Tail>) -> Net {
    let mut home = Home::at(version::APPLY_12);
    for n in 1..=GROUPS {
        home.open_group(group(n), user(1), &[user(2)]);
    }
    home.pushes.clear();
    let mut net = Net::new(home, tails);
    net.quiesce();
    net
}

fn say(net: &mut Net, n: u8) {
    net.home.say(group(n), user(2));
    net.publish();
}

/// The groups whose current head has reached the sessions of a tail.
fn current(net: &Net, tail: usize) -> Vec<u8> {
    let heads = &net.tails[tail].heads;
    let is_current = |n: &u8| heads.get(&group(*n)) == Some(&head(&*net.home.store, group(*n)));
    (1..=GROUPS).filter(is_current).collect()
}

#[test]
fn a_name_brings_the_current_head_and_every_later_one_and_nothing_else() {
    let mut net = net(vec![Tail::naming(), Tail::naming()]);
    assert!(net.tails.iter().all(|tail| tail.heads.is_empty()));
    // The message passes the home while the name is still at the relay.
    net.name(EDGE, group(1), true);
    net.pass_names(EDGE);
    say(&mut net, 1);
    say(&mut net, 2);
    net.quiesce();
    assert_eq!(current(&net, EDGE), [1]);
    assert_eq!(net.tails[RELAY].heads.len(), 1);
    say(&mut net, 1);
    net.quiesce();
    assert_eq!(current(&net, EDGE), [1]);

    net.name(EDGE, group(1), false);
    net.quiesce();
    say(&mut net, 1);
    net.quiesce();
    assert!(current(&net, EDGE).is_empty() && current(&net, RELAY).is_empty());
    assert_eq!(net.tails[RELAY].feed.kept_heads(), 0);
    assert_eq!(net.tails[EDGE].follower.watermark(), net.home.index);
}

#[test]
fn a_relay_that_dies_between_two_names_loses_neither() {
    let mut net = net(vec![Tail::naming(), Tail::naming()]);
    net.name(EDGE, group(1), true);
    net.pass_names(EDGE);
    net.restart(RELAY);
    say(&mut net, 1);
    net.name(EDGE, group(2), true);
    net.quiesce();
    assert_eq!(current(&net, EDGE), [1, 2]);
}

#[test]
fn a_relay_gets_all_heads_only_while_an_old_node_follows_it() {
    let mut net = net(vec![Tail::naming(), Tail::new(false)]);
    assert_eq!(current(&net, EDGE), [1, 2, 3, 4]);
    assert_eq!(net.tails[EDGE].follower.watermark(), net.home.index);
    net.switch(EDGE, 0);
    net.quiesce();
    assert_eq!(net.tails[RELAY].follower.source(), HeadSource::Named);
    assert_eq!(net.tails[RELAY].feed.kept_heads(), 0);

    // The old node misses a message that the relay does not get either. No
    // watermark may tell it that it has everything.
    let before = net.tails[EDGE].follower.watermark();
    say(&mut net, 3);
    net.tick_feed(RELAY, true);
    while net.deliver(RELAY) {}
    net.switch(EDGE, RELAY + 1);
    net.tick_feed(EDGE, true);
    while net.deliver(EDGE) {}
    assert_eq!(net.tails[EDGE].follower.watermark(), before);
    net.quiesce();
    assert_eq!(current(&net, EDGE), [1, 2, 3, 4]);
    assert_eq!(net.tails[EDGE].follower.watermark(), net.home.index);
}

#[test]
fn a_relay_behind_an_old_node_answers_names_itself() {
    let mut net = net(vec![Tail::naming(), Tail::naming()]);
    net.home_obeys_names = false;
    net.connect(RELAY);
    net.quiesce();
    net.name(EDGE, group(2), true);
    net.quiesce();
    assert_eq!(current(&net, EDGE), [2]);
}

/// A node that kept the old record would send its readers away for ever.
#[test]
fn a_node_without_names_learns_that_a_group_has_left_and_returned() {
    let push = |version, moved: Option<GroupMoved>| {
        let head = Head {
            version,
            ..Head::default()
        };
        Event::Push(FollowPush {
            shard: SHARD.0,
            groups: vec![GroupPush {
                group: group(9).to_bytes(),
                head: moved.is_none().then_some(head),
                moved,
                ..GroupPush::default()
            }],
            ..FollowPush::default()
        })
    };
    let moved = GroupMoved {
        shard: 2,
        epoch: 1,
        version: 100,
    };
    for is_away_at_return in [false, true] {
        let mut net = net(vec![Tail::naming(), Tail::naming()]);
        net.event(RELAY, push(0, Some(moved)));
        net.quiesce();
        assert_eq!(net.tails[EDGE].follower.moved_groups().len(), 1);
        net.event(RELAY, push(101, None));
        if is_away_at_return {
            net.restart(EDGE);
        }
        net.quiesce();
        assert!(net.tails[EDGE].follower.moved_groups().is_empty());
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    /// A relay with two nodes behind it, each of them old or new.
    #[test]
    fn every_named_head_arrives_after_any_history(
        is_new in prop::array::uniform4(prop::bool::weighted(0.75)),
        steps in prop::collection::vec((0..10u8, 0..3usize, 1..=GROUPS), 0..60),
    ) {
        let tail = |is_new: &bool| if *is_new { Tail::naming() } else { Tail::new(false) };
        let mut net = net(is_new[..3].iter().map(tail).collect());
        net.home_obeys_names = is_new[3];
        net.connect(RELAY);
        net.switch(2, RELAY + 1);
        let mut named = BTreeSet::new();
        for (step, at, n) in steps {
            match step {
                0 | 1 => say(&mut net, n),
                2 | 3 => {
                    let is_named = !named.remove(&(at, n)) && named.insert((at, n));
                    net.name(at, group(n), is_named);
                }
                4 | 5 => net.pass_names(at),
                6 => net.tick_feed(at, true),
                7 => while net.deliver(at) {},
                8 if at == RELAY => net.connect(at),
                8 => net.switch(at, usize::from(n % 2)),
                _ => {
                    named.retain(|(of, _)| *of != at);
                    net.restart(at);
                }
            }
        }
        net.quiesce();
        for (at, n) in named {
            prop_assert!(current(&net, at).contains(&n), "tail {} lacks group {}", at, n);
        }
    }
}
