//! Rows that the home deleted are also deleted in the replicas, whether or not they received the
//! push.

use folkmoot_storage::{Batch, Store, Table, keys, value};
use folkmoot_wire::proto::{CursorBatch, CursorChange, Head, Kind, command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::version;

use crate::follow::follower::Event;
use folkmoot_chat::testing::{Home, group, rows_of, user};

use super::net::{Net, Tail};

/// A relay, and an edge behind it, with a group that one member has left.
fn left() -> Net {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    home.say(group(1), user(3));
    home.pushes.clear();
    let mut net = Net::new(home, vec![Tail::new(true), Tail::new(true)]);
    net.quiesce();
    leave(&mut net);
    net.assert_copies();
    for tail in &mut net.tails {
        tail.reconciled.clear();
    }
    net
}

/// A member who has posted leaves, and all followers receive this.
fn leave(net: &mut Net) {
    let leave = net.home.fresh(user(3), Kind::Leave);
    net.home.one(group(1), leave);
    net.publish();
    net.quiesce();
}

fn collect(net: &mut Net) {
    let collect = net.home.collectable(group(1));
    net.home.run(vec![collect]);
}

fn knows(net: &Net, tail: usize) -> bool {
    let key = RowKey::Member(user(3)).to_bytes();
    let rows = rows_of(&*net.tails[tail].store, group(1));
    rows.iter().any(|row| row.key == key)
}

#[test]
fn connected_followers_delete_the_rows() {
    let mut net = left();
    assert!(knows(&net, 0) && knows(&net, 1));
    collect(&mut net);
    net.publish();
    net.quiesce();
    net.assert_copies();
    for (n, tail) in net.tails.iter().enumerate() {
        assert!(!knows(&net, n));
        assert_eq!((tail.gone, tail.reconciled.len()), (2, 0), "tail {n}");
    }
}

/// This follower was disconnected, so it can only notice that the row is missing at the home. One
/// comparison finds the row, and does not treat the rest of the replica as wrong.
#[test]
fn a_disconnected_follower_deletes_the_rows_later() {
    let mut net = left();
    collect(&mut net);
    net.home.pushes.clear();
    net.home.say(group(1), user(2));
    net.publish();
    net.quiesce();
    net.assert_copies();
    assert!(!knows(&net, 0) && !knows(&net, 1));
    let sessions = &net.tails[0].reconciled;
    assert_eq!(sessions.len(), 1, "{sessions:?}");
    assert_eq!((sessions[0].wrong, net.tails[0].gone), (0, 2));
}

/// A new replica derives rows from the entries of a deleted member.
#[test]
fn a_new_copy_has_no_rows_of_deleted_members() {
    let mut net = left();
    collect(&mut net);
    net.home.pushes.clear();
    let home = std::mem::replace(&mut net.home, Home::at(version::APPLY_12));
    let mut net = Net::new(home, vec![Tail::new(true)]);
    net.quiesce();
    net.assert_copies();
    assert!(!knows(&net, 0));
    assert_eq!(net.tails[0].reconciled.len(), 1);
}

/// The member was deleted and joined again while the follower was disconnected.
#[test]
fn a_member_who_joined_again_is_present() {
    let mut net = left();
    collect(&mut net);
    net.home.join(group(1), user(3));
    net.home.pushes.clear();
    net.home.say(group(1), user(3));
    net.publish();
    net.quiesce();
    net.assert_copies();
    assert!(knows(&net, 0) && knows(&net, 1));
}

/// A member posts between all answers.
#[test]
fn rows_are_deleted_from_copies_of_a_busy_group() {
    let mut home = Home::at(version::APPLY_12);
    let members: Vec<_> = (2..60).map(user).collect();
    home.open_group(group(1), user(1), &members);
    home.say(group(1), user(3));
    home.pushes.clear();
    let mut net = Net::new(home, vec![Tail::new(true)]);
    net.quiesce();
    leave(&mut net);
    // A comparison is running that started before the deletion.
    let changes = vec![CursorChange {
        user: user(5).to_bytes(),
        seq: 60,
        ..CursorChange::default()
    }];
    let read = command::Op::Cursors(CursorBatch { changes });
    net.home.quiet(Some(group(1)), read);
    net.home.pushes.clear();
    net.home.say(group(1), user(2));
    net.publish();
    while net.deliver(0) {}
    collect(&mut net);
    net.home.pushes.clear();
    for _ in 0..40 {
        net.home.say(group(1), user(2));
        net.publish();
        while net.deliver(0) {}
        net.event(0, Event::Tick);
        net.answer(0, false);
    }
    assert!(!knows(&net, 0));
    net.quiesce();
    net.assert_copies();
}

/// The previous shard of the group can have had higher versions than the
/// current one.
#[test]
fn a_disconnected_follower_deletes_rows_after_a_move() {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    home.say(group(1), user(3));
    let moved = Head {
        tombstones: 1_000_000,
        ..home.head(group(1))
    };
    let mut batch = Batch::new();
    let key = keys::heads::key(&group(1));
    batch.put(Table::Heads, key, value::encode_value(&moved));
    home.store.write(batch).expect("writes");
    home.apply.reload().expect("reloads");
    home.pushes.clear();
    let mut net = Net::new(home, vec![Tail::new(true)]);
    net.quiesce();
    leave(&mut net);
    net.tails[0].reconciled.clear();
    collect(&mut net);
    net.home.pushes.clear();
    net.home.say(group(1), user(2));
    net.publish();
    net.quiesce();
    net.assert_copies();
    let sessions = &net.tails[0].reconciled;
    assert_eq!((sessions.len(), sessions[0].wrong), (1, 0), "{sessions:?}");
}
