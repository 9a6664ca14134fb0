//! Drafts, deleted messages and private notices.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    CreateSelf, HiddenRange, JoinRefusal, Kind, MuteBody, OutboxDelivery, OwnValue, PrivateNotice,
    Role, RoleBody, SetContact, SetOwn, Tell, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, hiding, limits, version};
use prost::Message;

use crate::pending;
use crate::testing::{Got, Home, SHARD, check_laws, got, group, user};

/// A home with the self group of user 1, and a group of users 1 to 3, which user 2 owns.
fn home() -> Home {
    let mut home = Home::at(version::APPLY_14);
    let create = OutboxDelivery {
        source_shard: 9,
        number: 1,
        effect: Some(Effect::CreateSelf(CreateSelf {
            user: user(1).to_bytes(),
        })),
    };
    home.quiet(Some(user(1).self_group()), command::Op::Delivery(create));
    home.open_group(group(1), user(2), &[user(1), user(3)]);
    home
}

fn own(home: &Home) -> OwnValue {
    match home.row(user(1).self_group(), RowKey::Own(group(1))) {
        None => OwnValue::default(),
        Some(row::Value::Own(value)) => value,
        other => panic!("not an own row: {other:?}"),
    }
}

fn set(home: &mut Home, set: SetOwn) -> Got {
    let set = SetOwn {
        group: group(1).to_bytes(),
        ..set
    };
    let own = user(1).self_group();
    got(&home.quiet(Some(own), command::Op::SetOwn(set)))
}

fn draft(text: &str, after: u64) -> SetOwn {
    SetOwn {
        draft: Some(text.into()),
        after,
        ..SetOwn::default()
    }
}

fn hide(from: u64, more: u64) -> SetOwn {
    SetOwn {
        hide: vec![HiddenRange {
            from,
            more,
            ..HiddenRange::default()
        }],
        ..SetOwn::default()
    }
}

fn deliver(home: &mut Home) {
    for one in pending(&*home.store, SHARD, 0, 100).expect("reads") {
        home.run(vec![one.command]);
    }
}

fn tell(home: &mut Home, sender: UserId, to: UserId, id: u8) -> Got {
    let tell = Tell {
        user: to.to_bytes(),
        sender: sender.to_bytes(),
        id: Bytes::copy_from_slice(&[id; 16]),
        text: format!("notice {id}"),
        ..Tell::default()
    };
    let told = got(&home.quiet(Some(group(1)), command::Op::Tell(tell)));
    deliver(home);
    told
}

#[test]
fn a_draft_replaces_only_the_one_that_the_device_knows() {
    let mut home = home();
    assert_eq!(set(&mut home, draft("tea", 0)), Got::Done);
    let first = own(&home);
    assert_eq!(first.draft, "tea");
    // A device that was offline does not know it.
    set(&mut home, draft("coffee", 0));
    assert_eq!(own(&home), first);
    set(&mut home, draft("tea or coffee", first.drafted));
    let second = own(&home);
    assert_eq!(second.draft, "tea or coffee");
    // A repeated command changes nothing, also after a later one.
    set(&mut home, draft("tea or coffee", first.drafted));
    set(&mut home, draft("", second.drafted));
    let cleared = own(&home);
    set(&mut home, draft("tea or coffee", first.drafted));
    assert_eq!(own(&home), cleared);
    assert_eq!(cleared.draft, "");

    let long = "x".repeat(limits::DRAFT_MAX + 1);
    assert_eq!(
        set(&mut home, draft(&long, cleared.drafted)),
        Got::No(Code::TooLarge)
    );
    check_laws(&*home.store);
}

#[test]
fn deleted_messages_of_all_devices_add_up() {
    let mut home = home();
    set(&mut home, hide(7, 0));
    set(&mut home, hide(9, 0));
    set(&mut home, hide(8, 0));
    assert_eq!(own(&home).hidden.len(), 1);
    for n in 1..limits::HIDDEN_RANGES as u64 {
        assert_eq!(set(&mut home, hide(10 + 2 * n, 0)), Got::Done);
    }
    assert_eq!(set(&mut home, hide(9_000, 0)), Got::No(Code::TooLarge));
    assert_eq!(set(&mut home, hide(0, 5)), Got::No(Code::Invalid));
    // Clearing the conversation makes room again.
    assert_eq!(set(&mut home, hide(1, 9_000)), Got::Done);
    assert_eq!(hiding::cleared_to(&own(&home).hidden), 9_001);
}

#[test]
fn a_folder_and_a_mark_stay_until_the_user_changes_them() {
    let mut home = home();
    let change = |folder: Option<&str>, marked_unread| SetOwn {
        folder: folder.map(str::to_owned),
        marked_unread,
        ..SetOwn::default()
    };
    // Older replicas do not know the fields.
    set(&mut home, change(Some("Work"), Some(true)));
    assert_eq!(own(&home), OwnValue::default());
    home.raise(version::APPLY_15);
    set(&mut home, change(Some("Work"), None));
    set(&mut home, change(None, Some(true)));
    let long = "é".repeat(limits::FOLDER_MAX + 1);
    let refused = set(&mut home, change(Some(&long), Some(false)));
    assert_eq!(refused, Got::No(Code::TooLarge));
    assert_eq!(own(&home).folder, "Work");
    assert!(own(&home).marked_unread);
    set(&mut home, change(Some(""), Some(false)));
    assert!(own(&home).folder.is_empty() && !own(&home).marked_unread);
}

#[test]
fn a_later_setting_wins() {
    let mut home = home();
    let at = |ms: u64, until: u64| SetOwn {
        muted_until_ms: Some(until),
        hlc: Hlc::from_parts(ms, 0).as_u64(),
        ..SetOwn::default()
    };
    let now = home.ms;
    set(&mut home, at(now, 5_000));
    set(&mut home, at(now - 1, 6_000));
    assert_eq!(own(&home).muted_until_ms, 5_000);
    let ahead = now + limits::HLC_DRIFT_MS + 60_000;
    assert_eq!(set(&mut home, at(ahead, 7_000)), Got::No(Code::ClockDrift));
}

#[test]
fn only_the_named_member_gets_a_notice() {
    let mut home = home();
    assert_eq!(tell(&mut home, user(2), user(1), 1), Got::Done);
    let told = own(&home).notices;
    assert_eq!((&told[0].text[..], told[0].behind), ("notice 1", 3));
    // The router may propose a command twice.
    tell(&mut home, user(2), user(1), 1);
    assert_eq!(own(&home).notices, told);
    for n in 2..20 {
        tell(&mut home, user(2), user(1), n);
    }
    let texts: Vec<String> = own(&home).notices.into_iter().map(|one| one.text).collect();
    assert_eq!(texts.len(), limits::NOTICES);
    assert_eq!(texts.last().unwrap(), "notice 19");

    // Clearing the conversation removes them. Later ones appear again.
    set(&mut home, hide(1, 5));
    assert_eq!(own(&home).notices, []);
    tell(&mut home, user(2), user(1), 19);
    assert_eq!(own(&home).notices.len(), 1);
    home.ms += limits::NOTICE_MS;
    tell(&mut home, user(2), user(1), 20);
    assert_eq!(own(&home).notices.len(), 1);
}

#[test]
fn others_cannot_send_notices() {
    let mut home = home();
    let (ann, owner, admin) = (user(1), user(2), user(3));
    assert_eq!(tell(&mut home, admin, ann, 1), Got::No(Code::Forbidden));
    assert_eq!(tell(&mut home, user(9), ann, 1), Got::No(Code::NotFound));
    assert_eq!(
        tell(&mut home, owner, user(9), 1),
        Got::No(Code::TargetNotFound)
    );
    let body = RoleBody {
        role: Role::Admin as i32 as u32,
    };
    home.act(group(1), Kind::Role, owner, admin, &body);
    assert_eq!(tell(&mut home, admin, ann, 1), Got::Done);
    let until_ms = home.ms + 60_000;
    home.act(
        group(1),
        Kind::Mute,
        owner,
        admin,
        &MuteBody {
            until_ms,
            reason: String::new(),
        },
    );
    assert_eq!(tell(&mut home, admin, ann, 2), Got::No(Code::Muted));
    // The member does not want to hear from the owner.
    let block = SetContact {
        user: owner.to_bytes(),
        hlc: Hlc::from_parts(home.ms, 0).as_u64(),
        blocked: Some(true),
        ..SetContact::default()
    };
    home.quiet(Some(ann.self_group()), command::Op::SetContact(block));
    assert_eq!(tell(&mut home, owner, ann, 3), Got::Done);
    assert_eq!(own(&home).notices.len(), 1);
}

#[test]
fn long_notices_replace_more_of_the_older_ones() {
    let mut home = home();
    home.raise(version::APPLY_15);
    for id in 0..5 {
        let tell = Tell {
            user: user(1).to_bytes(),
            sender: user(2).to_bytes(),
            id: Bytes::copy_from_slice(&[id; 16]),
            text: "茶".repeat(limits::NOTICE_MAX),
            ..Tell::default()
        };
        home.quiet(Some(group(1)), command::Op::Tell(tell));
    }
    deliver(&mut home);
    let ids: Vec<u8> = own(&home).notices.iter().map(|held| held.id[0]).collect();
    assert_eq!(ids, [2, 3, 4]);
}

/// Copies of groups receive whole pages of rows in one frame.
#[test]
fn a_page_of_full_rows_fits_into_a_frame() {
    let seq = 1 << 28;
    let range = HiddenRange {
        from: seq,
        more: 1,
        before: seq,
        counted: 2,
    };
    let notice = PrivateNotice {
        id: Bytes::from_static(&[1; 16]),
        sender: user(1).to_bytes(),
        text: "x".repeat(limits::NOTICE_MAX),
        behind: seq,
        at_ms: u64::from(u32::MAX) << 9,
        until_ms: u64::from(u32::MAX) << 9,
        ..PrivateNotice::default()
    };
    let mut full = OwnValue {
        changed: 1,
        draft: "x".repeat(limits::DRAFT_MAX),
        drafted: 1,
        hidden: vec![range; limits::HIDDEN_RANGES],
        notices: vec![notice; limits::NOTICES],
        muted_until_ms: 1,
        muted_hlc: 1,
        folder: String::new(),
        marked_unread: true,
        unread_from: seq,
        join_refusal: None,
    };
    let rows = limits::PAGE_ROWS as usize;
    assert!(full.encoded_len() * rows < limits::NODE_FRAME_MAX);
    full.folder = "😀".repeat(limits::FOLDER_MAX);
    full.hidden.drain(..super::RANGES_OF_FOLDER);
    assert!(full.encoded_len() * rows < limits::NODE_FRAME_MAX);
    full.notices.clear();
    full.join_refusal = Some(JoinRefusal {
        name: "😀".repeat(limits::NAME_MAX),
        at_ms: u64::MAX,
    });
    assert!(full.encoded_len() * rows < limits::NODE_FRAME_MAX);
}
