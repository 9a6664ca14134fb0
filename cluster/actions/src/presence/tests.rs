//! Each side of presence alone. [`model`] tests both together.

mod away;
mod model;

use std::collections::BTreeMap;

use folkmoot_ports::presence::{Nudge, Presence, PresenceUpdate, Stamp, States};
use folkmoot_wire::{GroupId, RegionId, ShardId, Slot, UserId};

use super::*;

const BOUNDS: Bounds = Bounds {
    lease: Duration::from_secs(60),
    renew: Duration::from_secs(30),
    grace: Duration::from_secs(10),
    typing: Duration::from_secs(6),
    people: 1_000,
    watches: 1_000,
    watched: 10,
    page: 4,
};
const SHARDS: u32 = 2;

fn user(n: u8) -> UserId {
    UserId::new(RegionId(1), Slot(u16::from(n)), [n; 11])
}

fn group(n: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(u16::from(n)), [n; 11])
}

fn home(user: &UserId) -> Option<ShardId> {
    Some(ShardId(1 + u32::from(user.slot().0) % SHARDS))
}

fn secs(secs: u64) -> Duration {
    Duration::from_secs(secs)
}

fn news(set: impl FnOnce(&mut PresenceUpdate)) -> PresenceUpdate {
    let mut news = PresenceUpdate::default();
    set(&mut news);
    news
}

/// Users whose online state is visible.
fn all(users: impl IntoIterator<Item = UserId>) -> BTreeMap<UserId, bool> {
    users.into_iter().map(|user| (user, true)).collect()
}

const EDGE: NodeId = NodeId(7);
const OTHER: NodeId = NodeId(8);

/// A home that is old enough to know who is offline.
fn old_home() -> Home {
    let mut home = Home::new(ShardId(1), 3, BOUNDS);
    home.hear(EDGE, &PresenceUpdate::default(), secs(0));
    home
}

fn online(push: &Push) -> Vec<(UserId, bool)> {
    let users = push.states.users.iter();
    users.map(|(user, is)| (*user, is.online)).collect()
}

#[test]
fn watching_edges_receive_changes() {
    let mut home = old_home();
    let watch = news(|news| news.watch = vec![user(1), user(2)]);
    let answer = home.hear(OTHER, &watch, secs(100));
    assert!(answer.is_whole && answer.states.users.is_empty());
    home.hear(EDGE, &news(|news| news.here = vec![user(1)]), secs(101));
    let pushes = home.due(secs(101));
    assert_eq!(pushes.len(), 1);
    assert_eq!(
        (pushes[0].to, online(&pushes[0])),
        (OTHER, vec![(user(1), true)])
    );
    assert_eq!(home.due(secs(102)), []);
    // A user who changes to another edge stays online.
    home.hear(EDGE, &news(|news| news.gone = vec![user(1)]), secs(103));
    home.hear(OTHER, &news(|news| news.here = vec![user(1)]), secs(104));
    let told = home.due(secs(114));
    assert!(told.iter().all(|push| online(push) == [(user(1), true)]));
    home.hear(OTHER, &news(|news| news.gone = vec![user(1)]), secs(120));
    assert_eq!(home.wake_at(secs(120)), Some(secs(130)));
    let pushes = home.due(secs(130));
    assert_eq!(online(&pushes[0]), [(user(1), false)]);
}

#[test]
fn expired_leases_leave_no_state() {
    let mut home = old_home();
    let here = news(|news| {
        news.here = vec![user(1)];
        news.typing = vec![(user(1), Some(group(1)))];
        news.watch = vec![user(1), user(2)];
    });
    home.hear(EDGE, &here, secs(100));
    assert_eq!(home.online(), 1);
    let pushes = home.due(secs(106));
    let types = |push: &Push| push.states.users[0].1.typing;
    assert_eq!((pushes.len(), types(&pushes[0])), (1, None));
    // The watch ends with the lease, so there is nothing to push.
    assert_eq!(home.due(secs(160)), []);
    assert_eq!((home.online(), home.wake_at(secs(160))), (0, None));
    assert!(home.is_empty());
}

#[test]
fn a_new_home_does_not_report_users_as_offline() {
    let mut home = Home::new(ShardId(1), 4, BOUNDS);
    let watch = news(|news| news.watch = vec![user(1)]);
    assert!(!home.hear(EDGE, &watch, secs(500)).is_whole);
    assert!(!home.hear(EDGE, &watch, secs(559)).is_whole);
    assert!(home.hear(EDGE, &watch, secs(560)).is_whole);
}

/// An edge with one session.
fn table() -> Table {
    let mut table = Table::new(BOUNDS, secs(0));
    table.came(1, user(100));
    table
}

#[test]
fn an_ended_session_watches_nobody() {
    let mut table = table();
    table.went(1, user(100));
    table.watch(1, group(1), all([user(2)])).expect("nobody");
    let told: Vec<_> = table.due(secs(0), home_of_all);
    assert!(
        told.iter().all(|(_, news)| news.watch.is_empty()),
        "{told:?}"
    );
}

#[test]
fn homes_and_sessions_have_limits() {
    let bounds = Bounds {
        people: 2,
        watches: 1,
        ..BOUNDS
    };
    let mut home = Home::new(ShardId(1), 1, bounds);
    let watch = news(|news| news.watch = vec![user(1), user(2)]);
    home.hear(EDGE, &watch, secs(0));
    home.hear(EDGE, &watch, secs(1));
    let here = news(|news| news.here = vec![user(1), user(2), user(3)]);
    home.hear(OTHER, &here, secs(2));
    assert_eq!(home.online(), 2);
    // The edge learns of changes of the second user only at its renewals.
    assert_eq!(online(&home.due(secs(2))[0]), [(user(1), true)]);
    let answer = home.hear(EDGE, &watch, secs(3));
    assert_eq!(answer.states.users.len(), 2);

    let mut table = table();
    let crowd = |from: u8, count: u8| all((from..from + count).map(user));
    table.watch(1, group(1), crowd(0, 6)).expect("six");
    assert_eq!(table.watch(1, group(2), crowd(6, 5)), Err(TooMany(10)));
    table.watch(1, group(2), crowd(6, 4)).expect("ten");
    table.watch(1, group(1), crowd(0, 3)).expect("fewer");
    table.watch(1, group(2), crowd(6, 7)).expect("ten");
    let sizes: Vec<_> = table
        .due(secs(0), home_of_all)
        .iter()
        .map(|(_, news)| news.len())
        .collect();
    assert_eq!(sizes, [BOUNDS.page]);
}

fn home_of_all(_: &UserId) -> Option<ShardId> {
    Some(ShardId(1))
}

#[test]
fn outdated_reports_and_reports_of_other_homes_are_ignored() {
    let mut table = table();
    table.watch(1, group(1), all([user(2)])).expect("one");
    let states = |shard: u32, term, number, online| States {
        stamp: Stamp {
            shard: ShardId(shard),
            term,
            number,
        },
        users: vec![(
            user(2),
            Presence {
                online,
                typing: None,
                ..Presence::default()
            },
        )],
        nudges: Vec::new(),
    };
    assert_eq!(table.heard(&states(1, 2, 5, true), home).len(), 1);
    assert_eq!(table.heard(&states(1, 2, 4, false), home), []);
    assert_eq!(table.heard(&states(1, 1, 9, false), home), []);
    assert_eq!(table.heard(&states(2, 9, 9, false), home), []);
    let told = table.heard(&states(1, 3, 1, false), home);
    assert!(!told[0].online);
}

#[test]
fn typing_is_only_visible_in_its_group() {
    let mut table = table();
    table.watch(1, group(1), all([user(2)])).expect("one");
    table.watch(1, group(2), all([user(2)])).expect("one");
    let writes = |number, typing| States {
        stamp: Stamp {
            shard: ShardId(1),
            term: 1,
            number,
        },
        users: vec![(
            user(2),
            Presence {
                online: true,
                typing,
                ..Presence::default()
            },
        )],
        nudges: Vec::new(),
    };
    assert_eq!(table.heard(&writes(1, None), home).len(), 2);
    let told = table.heard(&writes(2, Some(group(2))), home);
    assert_eq!(told.len(), 1);
    assert!(told[0].group == group(2) && told[0].typing);
    // A user who has left a group is not visible there.
    table.left(group(2), user(2));
    let told = table.heard(&writes(3, Some(group(1))), home);
    assert!(told.len() == 1 && told[0].group == group(1));
}

#[test]
fn a_user_who_was_only_added_is_visible_after_typing_or_posting() {
    let mut table = table();
    let told = table.watch(1, group(1), BTreeMap::from([(user(2), false)]));
    assert_eq!(told.expect("one"), []);
    table.watch(1, group(2), all([user(2)])).expect("one");
    let is = |number, online, typing| States {
        stamp: Stamp {
            shard: ShardId(1),
            term: 1,
            number,
        },
        users: vec![(
            user(2),
            Presence {
                online,
                typing,
                ..Presence::default()
            },
        )],
        nudges: Vec::new(),
    };
    let seen = |told: Vec<PresenceChange>| -> Vec<_> {
        let each = told.into_iter();
        each.map(|one| (one.group, one.online, one.typing))
            .collect()
    };
    // The user is visible in the other group.
    let told = seen(table.heard(&is(1, true, None), home));
    assert_eq!(told, [(group(2), true, false)]);
    let told = seen(table.heard(&is(2, true, Some(group(1))), home));
    assert_eq!(told, [(group(1), true, true)]);
    let told = seen(table.heard(&is(3, true, None), home));
    assert_eq!(told, [(group(1), false, false)]);
    assert_eq!(
        seen(table.shows(group(1), user(2))),
        [(group(1), true, false)]
    );
    assert_eq!(table.shows(group(1), user(2)), [], "once");
    let again = seen(table.seen_by(1, group(1)));
    assert_eq!(again, [(group(1), true, false)], "as it is by now");
    let told = seen(table.heard(&is(4, false, None), home));
    assert_eq!(told, [(group(1), false, false), (group(2), false, false)]);
}

#[test]
fn an_outdated_report_does_not_change_whether_a_user_has_other_edges() {
    let mut edge = table();
    edge.came(1, user(2));
    for (number, several, expected) in [
        (2, true, true),
        (1, false, true),
        (4, false, false),
        (3, true, false),
    ] {
        let stamp = Stamp {
            shard: ShardId(1),
            term: 1,
            number,
        };
        let presence = Presence {
            online: true,
            typing: None,
            several,
        };
        let states = States {
            stamp,
            users: vec![(user(2), presence)],
            nudges: Vec::new(),
        };
        edge.heard(&states, home);
        assert_eq!(edge.has_other_edges(&user(2)), expected, "report {number}");
        assert_eq!(edge.uses_only(&user(2), 1), !expected, "report {number}");
    }
}

#[test]
fn a_change_of_a_users_own_state_reaches_only_the_users_other_edges() {
    let (mut home, mut edge) = (old_home(), table());
    edge.came(1, user(2));
    let here = news(|news| news.here = vec![user(2)]);
    let alone = home.hear(EDGE, &here, secs(100));
    edge.heard(&alone.states, self::home);
    assert!(!edge.has_other_edges(&user(2)));

    let other = home.hear(OTHER, &here, secs(101));
    assert!(
        other.states.users[0].1.several,
        "the new edge learns it at once"
    );
    for push in home.due(secs(101)).iter().filter(|push| push.to == EDGE) {
        edge.heard(&push.states, self::home);
    }
    assert!(edge.has_other_edges(&user(2)));
    edge.nudge(user(2), group(3), Some(7));
    edge.nudge(user(2), group(3), None);
    let due = edge.due(secs(102), self::home);
    let nudges = due.iter().flat_map(|(_, update)| update.nudges.clone());
    let wanted = Nudge {
        user: user(2),
        group: group(3),
        count: Some(7),
    };
    assert_eq!(nudges.collect::<Vec<_>>(), [wanted]);

    home.hear(EDGE, &news(|news| news.nudges = vec![wanted]), secs(102));
    let pushes = home.due(secs(102)).into_iter();
    let told: Vec<_> = pushes.map(|push| (push.to, push.states.nudges)).collect();
    assert_eq!(told, [(OTHER, vec![wanted])]);
}

#[test]
fn an_edge_reports_again_when_the_same_leader_answers_in_a_new_term() {
    let (ann, mut table) = (user(2), Table::new(BOUNDS, secs(0)));
    let exchange = |table: &mut Table, leader: &mut Home| {
        let reports = table.due(secs(1), home);
        for (_, report) in &reports {
            let answer = leader.hear(EDGE, report, secs(1));
            table.answered(OTHER, report, &answer, home);
        }
        reports.len()
    };
    table.came(1, ann);
    exchange(&mut table, &mut Home::new(ShardId(1), 3, BOUNDS));

    let mut restarted = Home::new(ShardId(1), 4, BOUNDS);
    table.types(ann, Some(group(1)));
    while exchange(&mut table, &mut restarted) > 0 {}
    assert_eq!(restarted.online(), 1);
}
