//! What a home knows about the use of sessions.

use super::*;

/// Sends the reports of an edge. Returns whether the home then takes user 2 as in use.
fn report(table: &mut Table, edge: NodeId, leader: &mut Home, now: Duration) -> Option<bool> {
    for (_, report) in table.due(now, home) {
        let answer = leader.hear(edge, &report, now);
        table.answered(EDGE, &report, &answer, home);
    }
    leader.is_in_use(&user(2), now)
}

#[test]
fn a_user_is_away_only_if_every_session_at_every_edge_is() {
    let (ann, now, mut leader) = (user(2), secs(100), old_home());
    let (mut desk, mut phone) = (Table::new(BOUNDS, now), Table::new(BOUNDS, now));
    desk.came(1, ann);
    desk.came(2, ann);
    desk.set_away(1, ann, true);
    desk.set_away(1, ann, true);
    assert_eq!(report(&mut desk, EDGE, &mut leader, now), Some(true));
    desk.went(2, ann);
    assert_eq!(report(&mut desk, EDGE, &mut leader, now), Some(false));
    assert_eq!(leader.online(), 1, "she stays online");

    phone.came(1, ann);
    assert_eq!(report(&mut phone, OTHER, &mut leader, now), Some(true));
    let renewal = now + BOUNDS.renew;
    assert_eq!(report(&mut desk, EDGE, &mut leader, renewal), Some(true));
    phone.set_away(1, ann, true);
    assert_eq!(report(&mut phone, OTHER, &mut leader, renewal), Some(false));
    desk.set_away(1, ann, false);
    assert_eq!(report(&mut desk, EDGE, &mut leader, renewal), Some(true));
    let expired = leader.is_in_use(&ann, renewal + BOUNDS.lease);
    assert_eq!(expired, Some(false), "the edge has died");
}

#[test]
fn only_a_session_that_ends_in_use_counts_for_some_more_seconds() {
    for is_away in [false, true] {
        let (ann, now, mut leader) = (user(2), secs(100), old_home());
        let mut table = Table::new(BOUNDS, now);
        table.came(1, ann);
        report(&mut table, EDGE, &mut leader, now);
        // Both changes are in one report.
        table.set_away(1, ann, is_away);
        table.went(1, ann);
        assert_eq!(report(&mut table, EDGE, &mut leader, now), Some(!is_away));
        assert_eq!(leader.is_in_use(&ann, now + BOUNDS.grace), Some(false));
    }
}

#[test]
fn a_new_home_does_not_conclude_from_one_edge_that_a_user_is_away() {
    let (ann, mut leader) = (user(2), Home::new(ShardId(1), 3, BOUNDS));
    let mut table = Table::new(BOUNDS, secs(0));
    table.came(1, ann);
    table.set_away(1, ann, true);
    assert_eq!(report(&mut table, EDGE, &mut leader, secs(0)), None);
    let later = BOUNDS.renew + BOUNDS.grace;
    assert_eq!(report(&mut table, EDGE, &mut leader, later), Some(false));
}

#[test]
fn the_report_of_an_older_edge_means_in_use() {
    let mut leader = old_home();
    leader.hear(EDGE, &news(|news| news.here = vec![user(2)]), secs(100));
    assert_eq!(leader.is_in_use(&user(2), secs(100)), Some(true));
}

#[test]
fn a_visit_changes_no_session_but_nudges_the_other_edges() {
    let (ann, now, mut leader) = (user(2), secs(100), old_home());
    let (mut desk, mut visited) = (Table::new(BOUNDS, now), Table::new(BOUNDS, now));
    desk.came(1, ann);
    desk.set_away(9, ann, true);
    desk.went(9, ann);
    assert_eq!(report(&mut desk, EDGE, &mut leader, now), Some(true));
    assert_eq!(leader.is_in_use(&ann, now + BOUNDS.grace), Some(true));

    visited.nudge(ann, group(3), Some(7));
    report(&mut visited, OTHER, &mut leader, now);
    let pushes = leader.due(now).into_iter();
    let nudged: Vec<_> = pushes
        .map(|push| (push.to, push.states.nudges.len()))
        .collect();
    assert_eq!(nudged, [(EDGE, 1)]);
}
