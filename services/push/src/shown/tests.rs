use folkmoot_wire::{RegionId, Slot};

use super::*;

fn user() -> UserId {
    UserId::new(RegionId(1), Slot(1), [1; 11])
}

fn group(unique: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(1), [unique; 11])
}

/// Phones that show message 5 of groups 1 and 2, and the number 3.
fn shown(now: Instant) -> Shown {
    let mut shown = Shown::default();
    shown.notified(user(), [(group(1), 5), (group(2), 5)], Some(3), now);
    shown
}

fn unread(badge: u64, cursors: &[(u8, u64)]) -> Unread {
    let cursors = cursors.iter().map(|(unique, seq)| (group(*unique), *seq));
    Unread {
        badge,
        encrypted: 0,
        cursors: cursors.collect(),
    }
}

fn is_due(shown: &mut Shown, connected: Connected, now: Instant) -> bool {
    !shown.due(|_| connected, now).is_empty()
}

/// The number of checks in a day in which the user reads nothing.
fn checks(connected: Connected) -> usize {
    let start = Instant::now();
    let (mut shown, mut now, mut checks) = (shown(start), start, 0);
    while !shown.users.is_empty() {
        now += SCAN;
        assert!(now < start + KEEP * 2, "the phones are never forgotten");
        if is_due(&mut shown, connected, now) {
            shown.checked(&user(), Checked::Unchanged, now, now);
            checks += 1;
        }
    }
    checks
}

#[test]
fn checks_are_rare_without_a_session_in_use() {
    assert_eq!(checks(Connected::Away), 9);
    assert!((1_430..1_450).contains(&checks(Connected::InUse)));
    assert_eq!(checks(Connected::Elsewhere), 0);
}

#[test]
fn only_what_the_user_has_read_is_cleared() {
    let start = Instant::now();
    let shown = shown(start);
    let clearing = |badge, cursors: &[(u8, u64)]| {
        let clearing = shown.clearing(&user(), &unread(badge, cursors), start + SCAN)?;
        Some((clearing.read, clearing.is_all_read, clearing.badge))
    };
    assert_eq!(clearing(3, &[(1, 4), (2, 3)]), None);
    assert_eq!(clearing(9, &[(1, 4), (2, 3)]), None);
    assert_eq!(clearing(2, &[(1, 4), (2, 4)]), Some((vec![], false, 2)));
    let first = vec![group(1)];
    assert_eq!(clearing(9, &[(1, 5), (2, 4)]), Some((first, false, 9)));
    assert_eq!(clearing(0, &[]), Some((vec![group(1), group(2)], true, 0)));
}

#[test]
fn silent_pushes_are_a_minute_apart() {
    let start = Instant::now();
    let (mut shown, now) = (shown(start), start + SCAN);
    assert!(is_due(&mut shown, Connected::InUse, now));
    assert!(!is_due(&mut shown, Connected::InUse, now), "one at a time");
    let clearing = shown.clearing(&user(), &unread(0, &[]), now);
    let cleared = Checked::Cleared(clearing.expect("all is read"));
    shown.checked(&user(), cleared, now, now);
    assert!(!is_due(&mut shown, Connected::InUse, now + SCAN));
    shown.notified(user(), [(group(1), 6)], Some(1), now + SCAN);
    assert!(!is_due(&mut shown, Connected::InUse, now + CLEAR_PAUSE / 2));
    // The session has ended in the meantime.
    assert!(is_due(&mut shown, Connected::Away, now + CLEAR_PAUSE));
}

#[test]
fn an_old_count_does_not_overrule_a_notification() {
    let start = Instant::now();
    let (mut shown, started) = (shown(start), start + SCAN);
    assert!(is_due(&mut shown, Connected::InUse, started));
    let clearing = shown.clearing(&user(), &unread(0, &[]), started);
    let now = started + SCAN;
    shown.notified(user(), [(group(1), 6)], Some(1), now);
    assert_eq!(shown.clearing(&user(), &unread(0, &[]), started), None);
    // The silent push was on its way already.
    let cleared = Checked::Cleared(clearing.expect("all was read"));
    shown.checked(&user(), cleared, started, now);
    let later = now + CLEAR_PAUSE;
    assert!(is_due(&mut shown, Connected::Away, later));
    let again = shown.clearing(&user(), &unread(1, &[(1, 5)]), later);
    assert_eq!(again.map(|again| again.badge), Some(1));
}

#[test]
fn a_service_decides_when_a_silent_push_is_repeated() {
    let start = Instant::now();
    let (mut shown, now) = (shown(start), start + SCAN);
    assert!(is_due(&mut shown, Connected::InUse, now));
    let wait = CLEAR_PAUSE * 3;
    shown.checked(&user(), Checked::Failed(Some(wait)), now, now);
    assert!(!is_due(&mut shown, Connected::Away, now + wait - SCAN));
    assert!(is_due(&mut shown, Connected::Away, now + wait));
}
