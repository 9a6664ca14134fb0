//! What the rules of a group allow its members.

use std::assert_matches;

use folkmoot_wire::proto::{Append, GroupRules, Kind, SettingsChange};
use folkmoot_wire::{Code, limits};

use crate::rules::settings::tests::{managed, set};
use crate::testing::{Got, Home, check_laws, group, user};

const HOUR_MS: u64 = 3_600_000;

/// User 1 is the owner, 2 an admin, and 3 a member.
fn ruled(rules: GroupRules) -> Home {
    let mut home = managed();
    let change = SettingsChange {
        rules: Some(rules),
        ..SettingsChange::default()
    };
    assert_eq!(set(&mut home, 2, change.clone()), Got::No(Code::Forbidden));
    assert_matches!(set(&mut home, 1, change), Got::Seq(_));
    home
}

fn answer(home: &mut Home, who: u8, thread: u64) -> Got {
    let append = Append {
        thread,
        ..home.fresh(user(who), Kind::Message)
    };
    home.one(group(1), append)
}

#[test]
fn only_admins_post_in_a_channel_and_members_answer_in_threads() {
    let mut home = ruled(GroupRules {
        admins_post: true,
        ..GroupRules::default()
    });
    assert_eq!(home.say(group(1), user(3)), Got::No(Code::Forbidden));
    let Got::Seq(news) = home.say(group(1), user(2)) else {
        panic!("an admin can speak")
    };
    assert_matches!(answer(&mut home, 3, news), Got::Seq(_));
    assert_eq!(answer(&mut home, 3, 1), Got::No(Code::Forbidden));
    assert_eq!(answer(&mut home, 3, 999), Got::No(Code::Forbidden));
}

#[test]
fn members_edit_and_recall_for_a_time_and_admins_recall_at_any_time() {
    let mut home = ruled(GroupRules {
        edit_within_ms: HOUR_MS,
        recall_within_ms: 2 * HOUR_MS,
        ..GroupRules::default()
    });
    let Got::Seq(said) = home.say(group(1), user(3)) else {
        panic!("a member can speak")
    };
    home.ms += HOUR_MS;
    let edited = home.on(group(1), Kind::Edit, user(3), said);
    assert_matches!(edited, Got::Seq(_));
    home.ms += limits::CHANGE_GRACE_MS;
    let edited = home.on(group(1), Kind::Edit, user(3), said);
    assert_eq!(edited, Got::No(Code::Forbidden));
    home.ms += 2 * HOUR_MS;
    let recalled = home.on(group(1), Kind::Recall, user(3), said);
    assert_eq!(recalled, Got::No(Code::Forbidden));
    let recalled = home.on(group(1), Kind::Recall, user(2), said);
    assert_matches!(recalled, Got::Seq(_));
}

#[test]
fn a_deadline_is_stated_exactly() {
    for (ms, text) in [
        (1_500, "1500 milliseconds"),
        (30_000, "30 seconds"),
        (60_000, "1 minute"),
        (90_000, "90 seconds"),
        (HOUR_MS, "1 hour"),
        (48 * HOUR_MS, "2 days"),
    ] {
        assert_eq!(super::in_words(ms), text);
    }
}

#[test]
fn members_add_others_if_the_rules_say_so() {
    let join = |home: &mut Home| {
        let body = folkmoot_wire::proto::JoinBody::default();
        home.act(group(1), Kind::Join, user(3), user(4), &body)
    };
    assert_eq!(join(&mut managed()), Got::No(Code::Forbidden));
    let mut home = ruled(GroupRules {
        members_add: true,
        ..GroupRules::default()
    });
    assert_matches!(join(&mut home), Got::Seq(_));
}

#[test]
fn everybody_can_leave_a_dissolved_group() {
    let mut home = managed();
    let owner = home.on(group(1), Kind::Leave, user(1), 0);
    assert_eq!(owner, Got::No(Code::Forbidden));
    home.on(group(1), Kind::Dissolve, user(1), 0);
    let last = home.head(group(1)).seq;
    for who in [1, 3, 3] {
        assert_eq!(home.on(group(1), Kind::Leave, user(who), 0), Got::Done);
    }
    assert_eq!(home.head(group(1)).seq, last, "the last entry");
    assert_eq!(home.group_value(group(1)).member_count, 1);
    check_laws(&*home.store);
}
