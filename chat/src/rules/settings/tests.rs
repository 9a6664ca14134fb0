//! Changes of a group's settings, and profiles that are never full.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_crdt::profile::Profile;
use folkmoot_wire::entry::{APPEND_GROUP_DATA, APPEND_SETTINGS};
use folkmoot_wire::proto::{
    Append, CreateBody, GroupDataBody, GroupKind, Kind, ProfileBody, Role, RoleBody, SettingsChange,
};
use folkmoot_wire::{Code, GroupId, UserId, limits, version};
use prost::Message;

use crate::rules::profile::tests::document;
use crate::testing::{Got, Home, check_laws, group, user};

/// User 1 is the owner, 2 an admin, and 3 a member.
pub(crate) fn managed() -> Home {
    let mut home = Home::at(version::APPLY_14);
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    let admin = RoleBody {
        role: Role::Admin as u32,
    };
    home.act(group(1), Kind::Role, user(1), user(2), &admin);
    home
}

pub(crate) fn set(home: &mut Home, who: u8, change: SettingsChange) -> Got {
    set_in(home, group(1), user(who), change)
}

pub(crate) fn set_in(home: &mut Home, group: GroupId, who: UserId, change: SettingsChange) -> Got {
    let body = ProfileBody {
        settings: Some(change),
        ..ProfileBody::default()
    };
    let append = Append {
        kind: APPEND_SETTINGS,
        body: body.encode_to_vec().into(),
        ..home.fresh(who, Kind::Profile)
    };
    home.one(group, append)
}

fn pin(seq: u64) -> SettingsChange {
    SettingsChange {
        pin: seq,
        ..SettingsChange::default()
    }
}

fn announce(text: &str, version: Vec<u8>) -> SettingsChange {
    SettingsChange {
        announcement: Some(text.into()),
        announcement_version: version.into(),
        ..SettingsChange::default()
    }
}

#[test]
fn admins_change_name_and_topic_and_the_owner_who_may_join() {
    let mut home = managed();
    let named = SettingsChange {
        name: Some("Tea".into()),
        topic: Some("Oolong".into()),
        ..SettingsChange::default()
    };
    assert_eq!(set(&mut home, 3, named.clone()), Got::No(Code::Forbidden));
    assert_matches!(set(&mut home, 2, named.clone()), Got::Seq(_));
    assert_eq!(set(&mut home, 2, named), Got::Done, "it is so already");
    let profile = document(&home);
    assert_eq!(
        (profile.name(), profile.topic()),
        ("Tea".into(), "Oolong".into())
    );
    assert_eq!(home.group_value(group(1)).name, "Tea");

    let closed = SettingsChange {
        open: Some(false),
        member_cap: Some(2),
        ..SettingsChange::default()
    };
    assert_eq!(set(&mut home, 2, closed.clone()), Got::No(Code::Forbidden));
    assert_matches!(set(&mut home, 1, closed), Got::Seq(_));
    let value = home.group_value(group(1));
    assert_eq!((value.open, value.member_cap), (false, 2));
    assert_eq!(value.member_count, 3, "a lower cap removes nobody");
    let reopened = SettingsChange {
        open: Some(true),
        ..SettingsChange::default()
    };
    set(&mut home, 1, reopened);
    assert_eq!(home.join(group(1), user(4)), Got::No(Code::GroupFull));
    let larger = SettingsChange {
        member_cap: Some(4),
        ..SettingsChange::default()
    };
    set(&mut home, 1, larger);
    assert_matches!(home.join(group(1), user(4)), Got::Seq(_));
    check_laws(&*home.store);
}

#[test]
fn changes_with_a_wrong_form_are_refused() {
    let mut home = managed();
    let before = home.head(group(1));
    let wrong = [
        (Some(" "), None, None, Code::Invalid),
        (
            None,
            Some(limits::ANNOUNCEMENT_MAX + 1),
            None,
            Code::TooLarge,
        ),
        (None, None, Some(0), Code::Invalid),
        (None, None, Some(limits::MEMBER_CAP_MAX + 1), Code::Invalid),
    ];
    for (name, announcement, member_cap, code) in wrong {
        let change = SettingsChange {
            name: name.map(str::to_owned),
            announcement: announcement.map(|len| "x".repeat(len)),
            member_cap,
            ..SettingsChange::default()
        };
        assert_eq!(set(&mut home, 1, change), Got::No(code));
    }
    assert_eq!(home.head(group(1)), before);
}

#[test]
fn two_admins_edit_an_announcement_at_the_same_time() {
    let mut home = managed();
    set(&mut home, 1, announce("Tea on Monday.", Vec::new()));
    let seen = document(&home).fingerprint_input();
    set(&mut home, 1, announce("Tea on Monday at 5.", seen.clone()));
    set(&mut home, 2, announce("Green tea on Monday.", seen));
    let merged = "Green tea on Monday at 5.";
    assert_eq!(document(&home).announcement(), merged);
    set(
        &mut home,
        2,
        announce("No tea.", b"an unknown version".to_vec()),
    );
    assert_eq!(document(&home).announcement(), "No tea.");
    check_laws(&*home.store);
}

#[test]
fn pins_name_messages_and_end_with_a_recall() {
    let mut home = managed();
    let Got::Seq(said) = home.say(group(1), user(3)) else {
        panic!("a member can speak")
    };
    assert_eq!(set(&mut home, 3, pin(said)), Got::No(Code::Forbidden));
    assert_eq!(set(&mut home, 2, pin(1)), Got::No(Code::TargetNotFound));
    assert_eq!(set(&mut home, 2, pin(99)), Got::No(Code::TargetNotFound));
    assert_matches!(set(&mut home, 2, pin(said)), Got::Seq(_));
    assert_eq!(document(&home).pins(), [said]);
    home.on(group(1), Kind::Recall, user(3), said);
    assert_eq!(document(&home).pins(), []);
    assert_eq!(set(&mut home, 2, pin(said)), Got::No(Code::TargetNotFound));

    for _ in 0..limits::PINS {
        let Got::Seq(said) = home.say(group(1), user(2)) else {
            panic!("an admin can speak")
        };
        assert_matches!(set(&mut home, 2, pin(said)), Got::Seq(_));
    }
    let Got::Seq(said) = home.say(group(1), user(2)) else {
        panic!("an admin can speak")
    };
    assert_eq!(set(&mut home, 2, pin(said)), Got::No(Code::TooLarge));
    check_laws(&*home.store);
}

#[test]
fn a_pin_or_a_topic_allocates_less_than_ten_messages_whatever_the_profile_has() {
    let mut home = Home::at(version::APPLY_18);
    home.open_group(group(1), user(1), &[]);
    let text = "Be kind. ".repeat(1_700);
    set(&mut home, 1, announce(&text, Vec::new()));
    let Got::Seq(said) = home.say(group(1), user(1)) else {
        panic!("the owner can speak")
    };
    let unpin = SettingsChange {
        unpin: said,
        ..SettingsChange::default()
    };
    for change in [pin(said), unpin].iter().cycle().take(200) {
        assert_matches!(set(&mut home, 1, change.clone()), Got::Seq(_));
    }
    let message = allocation_counter::measure(|| {
        assert_matches!(home.say(group(1), user(1)), Got::Seq(_));
    });
    let topic = SettingsChange {
        topic: Some("Oolong".into()),
        ..SettingsChange::default()
    };
    for change in [pin(said), topic] {
        let changing = allocation_counter::measure(|| {
            assert_matches!(set(&mut home, 1, change), Got::Seq(_));
        });
        assert!(
            changing.count_total < 10 * message.count_total,
            "{changing:?}, {message:?}"
        );
    }
    assert_eq!(set(&mut home, 1, pin(said)), Got::Done);

    // Both survive a change of the document, and the pin ends with a recall.
    set(&mut home, 1, announce("Tea.", Vec::new()));
    assert_eq!(document(&home).topic(), "Oolong");
    assert_eq!(document(&home).pins(), [said]);
    home.on(group(1), Kind::Recall, user(1), said);
    let profile = document(&home);
    assert_eq!(
        (profile.pins(), profile.announcement()),
        (vec![], "Tea.".into())
    );
    check_laws(&*home.store);
}

#[test]
fn both_members_of_a_direct_group_pin_messages() {
    let mut home = managed();
    let direct = GroupId::direct(&user(1), &user(2));
    let append = Append {
        subject: user(2).to_bytes(),
        body: CreateBody {
            kind: GroupKind::Direct as i32,
            ..CreateBody::default()
        }
        .encode_to_vec()
        .into(),
        ..home.fresh(user(1), Kind::Create)
    };
    assert_eq!(home.one(direct, append), Got::Seq(1));
    assert_eq!(home.say(direct, user(1)), Got::Seq(2));
    assert_eq!(set_in(&mut home, direct, user(2), pin(2)), Got::Seq(3));
    let named = SettingsChange {
        name: Some("we".into()),
        ..SettingsChange::default()
    };
    let refused = set_in(&mut home, direct, user(2), named);
    assert_eq!(refused, Got::No(Code::Forbidden));
}

/// A change by a program that knows only the document.
fn raw(profile: &mut Profile, actor: u32, topic: &str) -> ProfileBody {
    let changes = profile.edit(&actor.to_be_bytes(), |edit| edit.set_topic(topic));
    let changes = changes.expect("edits").into_iter().map(Bytes::from);
    ProfileBody {
        changes: changes.collect(),
        settings: None,
    }
}

#[test]
fn a_profile_is_never_full_for_old_and_new_clients() {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[]);
    let old = |home: &mut Home, n: u32| {
        let body = raw(&mut document(home), n, &format!("{n} ").repeat(2_000));
        home.act(group(1), Kind::Profile, user(1), user(1), &body)
    };
    let topic = |n: u32| SettingsChange {
        topic: Some(format!("new {n}")),
        ..SettingsChange::default()
    };
    // With older rules, the history fills the document.
    let full = (100..110).find(|n| old(&mut home, *n) == Got::No(Code::Invalid));
    assert!(full.is_some());
    assert_eq!(set(&mut home, 1, topic(0)), Got::No(Code::Invalid));

    home.raise(version::APPLY_14);
    let before = document(&home);
    for n in 200..230 {
        assert_matches!(old(&mut home, n), Got::Seq(_), "{n}");
        assert_matches!(set(&mut home, 1, topic(n)), Got::Seq(_), "{n}");
        assert!(document(&home).size() <= limits::PROFILE_HISTORY);
    }
    assert_eq!(document(&home).topic(), "new 229");
    assert!(document(&home).generation() > 2);
    // The change of somebody who has read the document long ago must be repeated.
    let late = raw(&mut before.clone(), 999, "late");
    let got = home.act(group(1), Kind::Profile, user(1), user(1), &late);
    assert_eq!(got, Got::No(Code::Invalid));
    check_laws(&*home.store);
}

fn set_data(home: &mut Home, who: u8, kind: i32, data: &str) -> Got {
    let body = GroupDataBody {
        data: Some(data.into()),
    };
    let append = Append {
        kind,
        body: body.encode_to_vec().into(),
        ..home.fresh(user(who), Kind::Profile)
    };
    home.one(group(1), append)
}

#[test]
fn admins_change_the_data_of_a_group() {
    let mut home = managed();
    home.raise(version::APPLY_15);
    let mut set_by = |who, data: &str| set_data(&mut home, who, APPEND_GROUP_DATA, data);
    assert_eq!(set_by(3, "{}"), Got::No(Code::Forbidden));
    let large = " ".repeat(limits::ROW_DATA_MAX + 1);
    assert_eq!(set_by(2, &large), Got::No(Code::TooLarge));
    assert_matches!(set_by(2, "{}"), Got::Seq(_));
    assert_eq!(set_by(2, "{}"), Got::Done, "it is so already");
    let renamed = SettingsChange {
        name: Some("Tea".into()),
        ..SettingsChange::default()
    };
    assert_matches!(set(&mut home, 2, renamed), Got::Seq(_));
    assert_eq!(home.group_value(group(1)).data, "{}");
    assert_matches!(set_data(&mut home, 1, APPEND_GROUP_DATA, ""), Got::Seq(_));
    assert_eq!(home.group_value(group(1)).data, "");
}

#[test]
fn during_an_upgrade_the_data_of_a_group_gets_the_answers_of_older_builds() {
    let mut home = managed();
    assert_eq!(
        set_data(&mut home, 1, APPEND_GROUP_DATA, "{}"),
        Got::No(Code::Invalid)
    );
    // An older edge passes this on, and older voters see no change in it.
    assert_eq!(
        set_data(&mut home, 1, Kind::Profile as i32, "{}"),
        Got::Done
    );
    assert_eq!(home.group_value(group(1)).data, "");
}

fn live(is_on: bool) -> SettingsChange {
    SettingsChange {
        watchable: Some(is_on),
        members_send_values: Some(is_on),
        ..SettingsChange::default()
    }
}

/// Sends this body with the marks that the change needs, as an edge does.
fn set_marked(home: &mut Home, who: u8, change: &SettingsChange) -> Got {
    let body = ProfileBody {
        settings: Some(change.clone()),
        ..ProfileBody::default()
    };
    let append = Append {
        kind: change.append_kind(),
        body: body.encode_to_vec().into(),
        ..home.fresh(user(who), Kind::Profile)
    };
    home.one(group(1), append)
}

#[test]
fn admins_make_a_group_watchable_while_it_is_open() {
    let mut home = managed();
    home.raise(version::APPLY_17);
    let admits = |home: &Home| home.group_value(group(1)).admits_watchers();
    assert!(!admits(&home));
    assert_eq!(
        set_marked(&mut home, 3, &live(true)),
        Got::No(Code::Forbidden)
    );
    assert_matches!(set_marked(&mut home, 2, &live(true)), Got::Seq(_));
    assert!(admits(&home) && home.group_value(group(1)).members_send_values);
    for is_open in [false, true] {
        let change = SettingsChange {
            open: Some(is_open),
            ..SettingsChange::default()
        };
        set(&mut home, 1, change);
        assert_eq!(admits(&home), is_open);
    }
    set_marked(&mut home, 2, &live(false));
    assert!(!admits(&home) && !home.group_value(group(1)).members_send_values);
    set_marked(&mut home, 2, &live(true));
    home.on(group(1), Kind::Dissolve, user(1), 0);
    assert!(!admits(&home));
    assert!(
        crate::needs_home(&live(false)),
        "no region decides it alone"
    );
    check_laws(&*home.store);
}

#[test]
fn a_direct_group_cannot_be_watched() {
    let mut home = managed();
    home.raise(version::APPLY_17);
    let direct = GroupId::direct(&user(1), &user(2));
    let body = CreateBody {
        kind: GroupKind::Direct as i32,
        open: true,
        ..CreateBody::default()
    };
    assert_eq!(
        home.act(direct, Kind::Create, user(1), user(2), &body),
        Got::Seq(1)
    );
    let refused = set_in(&mut home, direct, user(1), live(true));
    assert_eq!(refused, Got::No(Code::Forbidden));
}

#[test]
fn during_an_upgrade_the_settings_of_live_rooms_get_the_answers_of_older_builds() {
    let mut home = managed();
    home.raise(version::APPLY_17 - 1);
    assert_eq!(
        set_marked(&mut home, 1, &live(true)),
        Got::No(Code::Invalid)
    );
    // An older edge sets no mark, and older voters skip the fields.
    assert_eq!(set(&mut home, 1, live(true)), Got::Done);
    assert!(!home.group_value(group(1)).watchable);
}
