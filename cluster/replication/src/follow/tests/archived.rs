//! Copies of a log whose beginning is in the archive.

use folkmoot_storage::{Op, Table};
use folkmoot_wire::proto::{FollowPush, GroupPush};
use folkmoot_wire::version;

use crate::follow::compact_push::shrink;
use crate::follow::follower::Event;
use folkmoot_chat::testing::{Home, SHARD, check_laws, group, head, user};

use super::net::Tail;
use super::serve::serve;

fn home(entries: u64) -> Home {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2)]);
    grow(&mut home, entries);
    home
}

fn grow(home: &mut Home, entries: u64) {
    while home.head(group(1)).seq < entries {
        home.say(group(1), user(1));
    }
}

fn news(home: &Home) -> Event {
    Event::Push(FollowPush {
        shard: SHARD.0,
        groups: vec![GroupPush {
            group: group(1).to_bytes(),
            head: Some(home.head(group(1))),
            ..GroupPush::default()
        }],
        ..FollowPush::default()
    })
}

/// Afterwards, the replica has the head of the home, and only the entries that this head names.
fn catch_up(tail: &mut Tail, home: &Home) {
    tail.handle(news(home));
    while let Some(fetch) = tail.fetches.pop_front() {
        tail.handle(serve(&home.store, &fetch).expect("an answer"));
        tail.handle(Event::Tick);
    }
    assert_eq!(head(&*tail.store, group(1)), home.head(group(1)));
    assert_eq!(tail.diverged, 0);
    check_laws(&*tail.store);
}

#[test]
fn a_copy_of_any_length_takes_the_floor_and_the_end_of_the_archive() {
    for held in [3, 8, 12, 15, 20] {
        let (mut home, mut tail) = (home(held), Tail::new(true));
        catch_up(&mut tail, &home);
        grow(&mut home, 20);
        home.prune(group(1), 5);
        home.archive(group(1), 12);
        catch_up(&mut tail, &home);
        catch_up(&mut Tail::new(true), &home);
        tail.restart();
        home.prune(group(1), 16);
        catch_up(&mut tail, &home);
        catch_up(&mut Tail::new(true), &home);
    }
}

#[test]
fn a_cut_within_the_archive_reaches_the_indexes() {
    let (mut home, mut tail) = (home(20), Tail::new(true));
    let floor = home.floor_at(group(1), 5);
    home.archive(group(1), 12);
    catch_up(&mut tail, &home);
    home.shorten(group(1), |head| head.floor = Some(floor));
    let out = tail.follower.handle(news(&home)).expect("handles");
    let deletes = |op: &Op| matches!(op, Op::DeleteRange { table, .. } if *table == Table::Log);
    assert!(out.batch.iter().any(deletes));
}

#[test]
fn a_push_with_a_longer_archive_keeps_its_head() {
    let mut home = home(20);
    let before = home.head(group(1));
    home.archive(group(1), 12);
    let after = home.head(group(1));
    grow(&mut home, 21);
    let push = home.pushes.last().expect("a push");
    assert!(shrink(push, Some(&before)).is_none());
    assert!(shrink(push, Some(&after)).is_some());
}
