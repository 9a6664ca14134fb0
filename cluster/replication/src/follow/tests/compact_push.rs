//! Compact pushes: the follower derives what is left out, and notices at once
//! if the result is wrong.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_wire::proto::GroupPush;
use folkmoot_wire::version;

use crate::follow::follower::{Event, Fetch};
use folkmoot_chat::testing::{Home, SHARD, dump, group, user};

use super::net::{Net, Tail};

fn settled() -> Net {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    home.say(group(1), user(2));
    home.pushes.clear();
    let mut net = Net::new(home, vec![Tail::new(true), Tail::new(true)]);
    net.quiesce();
    net.assert_copies();
    net
}

/// The only group in the next push for the first follower.
fn waiting(net: &mut Net) -> &mut GroupPush {
    let push = net.tails[0].inbox.front_mut().expect("a push");
    push.groups.first_mut().expect("a group")
}

#[test]
fn a_compact_push_has_entries_rows_and_a_mark() {
    let mut net = settled();
    net.home.join(group(1), user(4));
    net.publish();
    let push = waiting(&mut net);
    assert!(push.head.is_none() && push.covers.is_none() && push.chain_before.is_empty());
    assert!(push.entries.iter().all(|entry| entry.chain.is_empty()));
    assert_eq!((push.entries.len(), push.rows.is_empty()), (1, false));
    let mark = push.mark.clone().expect("a mark");
    assert_eq!((mark.chain.len(), mark.state.len()), (16, 8));
    net.deliver(0);
    assert!(net.tails[0].fetches.is_empty());
    net.quiesce();
    net.assert_copies();
}

/// With another body, another sender or a missing entry, the chain does not
/// match. The follower takes nothing and fetches the log.
#[test]
fn entries_that_do_not_match_the_mark_are_not_taken() {
    let changes: [fn(&mut GroupPush); 3] = [
        |push| push.entries[0].body = Bytes::from_static(b"something else"),
        |push| {
            push.entries[1].header = push.entries[0].header.clone();
        },
        |push| drop(push.entries.pop()),
    ];
    for change in changes {
        let mut net = settled();
        let say = |net: &mut Net| {
            let append = net.home.fresh(user(2), folkmoot_wire::proto::Kind::Message);
            folkmoot_chat::testing::command(group(1), append)
        };
        let two = vec![say(&mut net), say(&mut net)];
        net.run(two);
        change(waiting(&mut net));
        let before = dump(&*net.tails[0].store);
        net.deliver(0);
        assert_eq!(dump(&*net.tails[0].store), before);
        let asked = net.tails[0].fetches.front();
        assert_matches!(asked, Some(Fetch::Log { .. }));
        net.quiesce();
        net.assert_copies();
        assert!(net.tails.iter().all(|tail| tail.diverged == 0));
    }
}

#[test]
fn a_lost_push_is_noticed_at_the_next_one() {
    let mut net = settled();
    // One lost push has only rows and one has entries. Both lead to a mark that
    // does not match.
    let lost: [fn(&mut Net); 2] = [
        |net| {
            net.home.say(group(1), user(3));
        },
        |net| {
            net.home.join(group(1), user(5));
        },
    ];
    for lose in lost {
        lose(&mut net);
        net.publish();
        net.tails[0].inbox.clear();
        net.home.say(group(1), user(2));
        net.publish();
        net.deliver(0);
        assert_eq!(net.tails[0].fetches.len(), 1);
        net.quiesce();
        net.assert_copies();
    }
}

/// The entries are right, but a row differs from the home's. The follower takes
/// the entries, does not claim the version, and repairs the rows.
#[test]
fn a_different_row_is_noticed_by_the_mark() {
    let mut net = settled();
    net.home.join(group(1), user(4));
    net.publish();
    waiting(&mut net).rows.pop();
    net.deliver(0);
    let held = net.tails[0].follower.watermark();
    assert!(held < net.home.index);
    assert_eq!(net.tails[0].diverged, 0);
    let seq = folkmoot_chat::testing::head(&*net.tails[0].store, group(1)).seq;
    assert_eq!(seq, net.home.head(group(1)).seq);
    net.quiesce();
    net.assert_copies();
}

/// The answer of the upstream is older than its mark. The follower asks again
/// after a tick, and not at once.
#[test]
fn an_answer_older_than_the_mark_is_followed_by_another_fetch() {
    let mut net = settled();
    net.home.say(group(1), user(3));
    net.publish();
    net.tails[0].inbox.clear();
    net.home.say(group(1), user(2));
    net.publish();
    net.deliver(0);
    net.tails[0].fetches.clear();
    let old = Event::Log {
        group: group(1),
        slice: folkmoot_wire::proto::LogSlice {
            group: group(1).to_bytes(),
            ..Default::default()
        },
    };
    net.event(0, old);
    assert!(net.tails[0].fetches.is_empty());
    assert!(net.tails[0].follower.watermark() < net.home.index);
    net.event(0, Event::Tick);
    assert_eq!(net.tails[0].fetches.len(), 1);
    net.quiesce();
    net.assert_copies();
}

/// A follower stops wanting a group while a full push is on its way. The
/// upstream then sends the head, so that the change does not get lost.
#[test]
fn the_head_of_a_removed_group_is_still_sent() {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2)]);
    home.pushes.clear();
    let mut net = Net::new(home, vec![Tail::new(false)]);
    net.want(0, group(1), true);
    net.quiesce();
    net.home.say(group(1), user(2));
    net.publish();
    assert!(waiting(&mut net).mark.is_some());
    net.want(0, group(1), false);
    net.quiesce();
    let known = net.tails[0].follower.known_head(&group(1)).cloned();
    assert_eq!(known, Some(net.home.head(group(1))));
    assert_eq!(net.tails[0].follower.open_message(true).shard, SHARD.0);
}

#[test]
fn a_push_with_a_blank_entry_keeps_its_chains() {
    let mut net = settled();
    net.home.say(group(1), user(2));
    let mut push = net.home.pushes.last().expect("a push").clone();
    let shrink = crate::follow::compact_push::shrink;
    assert!(shrink(&push, None).is_some());
    push.entries[0] = push.entries[0].blanked();
    assert_eq!(shrink(&push, None), None);
}
