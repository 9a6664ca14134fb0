//! Friends and blocked users.

use std::assert_matches;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    ClosePoll, Command, ContactHalf, ContactValue, CreateBody, CreateSelf, GroupKind, Kind,
    OutboxAck, OutboxDelivery, RemoveNote, RenameBody, SetContact, SettingsChange, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, UserId, limits, version};
use proptest::prelude::{any, prop_assert_eq, proptest};
use prost::Message;

use crate::pending;
use crate::rules::settings::tests::set_in;
use crate::testing::{Got, Home, SHARD, check_laws, got, open_body, user};

/// A home with the self groups of users 1 and 2.
fn home() -> Home {
    let mut home = Home::at(version::APPLY_14);
    for n in 1..=2 {
        let user = user(n);
        let create = OutboxDelivery {
            source_shard: 9,
            number: 1,
            effect: Some(Effect::CreateSelf(CreateSelf {
                user: user.to_bytes(),
            })),
        };
        home.quiet(Some(user.self_group()), command::Op::Delivery(create));
    }
    home
}

fn wants(wants: bool) -> SetContact {
    SetContact {
        wants: Some(wants),
        ..SetContact::default()
    }
}

fn blocks(blocked: bool) -> SetContact {
    SetContact {
        blocked: Some(blocked),
        ..SetContact::default()
    }
}

/// User `me` decides something about user `other` now.
fn set(home: &mut Home, me: u8, other: u8, set: SetContact) -> Got {
    let set = SetContact {
        user: user(other).to_bytes(),
        hlc: Hlc::from_parts(home.ms, 0).as_u64(),
        ..set
    };
    let own = user(me).self_group();
    got(&home.quiet(Some(own), command::Op::SetContact(set)))
}

/// Delivers the outbox until it is empty. `order` shuffles and repeats the deliveries, which come
/// from different shards as those of groups that moved.
pub(crate) fn deliver(home: &mut Home, order: Option<u64>) {
    let mut late: Vec<Command> = Vec::new();
    loop {
        let waiting = pending(&*home.store, SHARD, 0, 100).expect("reads");
        let Some(last) = waiting.last().map(|last| last.number) else {
            break;
        };
        let mut commands: Vec<Command> = waiting.into_iter().map(|one| one.command).collect();
        if let Some(order) = order {
            for command in &mut commands {
                if let Some(command::Op::NewDelivery(delivery)) = &mut command.op {
                    delivery.source_shard = 100 + delivery.number as u32;
                }
            }
            late.extend(commands.iter().cloned());
            let by = order as usize % commands.len();
            commands.rotate_left(by);
            if !order.is_multiple_of(2) {
                commands.reverse();
            }
        }
        commands.push(Command {
            group: bytes::Bytes::new(),
            op: Some(command::Op::OutboxAck(OutboxAck { up_to: last })),
        });
        home.run(commands);
    }
    if !late.is_empty() {
        for command in &mut late {
            if let Some(command::Op::NewDelivery(delivery)) = &mut command.op {
                delivery.source_shard += 10_000;
            }
        }
        late.reverse();
        home.run(late);
        deliver(home, None);
    }
}

pub(crate) fn contact(home: &Home, me: u8, other: u8) -> ContactValue {
    match home.row(user(me).self_group(), RowKey::Contact(user(other))) {
        None => ContactValue::default(),
        Some(row::Value::Contact(value)) => value,
        other => panic!("not a contact: {other:?}"),
    }
}

/// What both users want, according to both rows, which must agree.
fn agreed(home: &Home) -> (bool, bool) {
    let (one, two) = (contact(home, 1, 2), contact(home, 2, 1));
    assert_eq!(one.mine, two.theirs);
    assert_eq!(two.mine, one.theirs);
    let wants = |half: Option<ContactHalf>| half.is_some_and(|half| half.wants);
    (wants(one.mine), wants(two.mine))
}

#[test]
fn two_users_are_friends_when_both_want_it() {
    let mut home = home();
    let hello = SetContact {
        text: "I am Ann".into(),
        name: "Ann".into(),
        ..wants(true)
    };
    assert_eq!(set(&mut home, 1, 2, hello), Got::Done);
    deliver(&mut home, None);
    let told = contact(&home, 2, 1).theirs.expect("a request");
    assert_eq!((&told.text[..], &told.name[..]), ("I am Ann", "Ann"));
    assert_eq!(agreed(&home), (true, false));
    // The other user declines, which nobody else learns, and accepts later.
    set(&mut home, 2, 1, wants(false));
    assert_eq!(contact(&home, 2, 1).answered, told.hlc);
    deliver(&mut home, None);
    assert_eq!(agreed(&home), (true, false));
    set(&mut home, 2, 1, wants(true));
    deliver(&mut home, None);
    assert_eq!(agreed(&home), (true, true));
    // One of them ends it for both.
    set(&mut home, 1, 2, wants(false));
    assert!(!contact(&home, 1, 2).theirs.expect("a half").wants);
    deliver(&mut home, None);
    assert_eq!(agreed(&home), (false, false));
    set(&mut home, 2, 1, wants(true));
    deliver(&mut home, None);
    assert_eq!(agreed(&home), (false, true));
    check_laws(&*home.store);
}

#[test]
fn wrong_contacts_are_refused() {
    let mut home = home();
    assert_eq!(set(&mut home, 1, 1, wants(true)), Got::No(Code::Invalid));
    assert_eq!(set(&mut home, 3, 1, wants(true)), Got::No(Code::NotFound));
    let long = |len: usize| "x".repeat(len);
    let text = SetContact {
        text: long(limits::GREETING_MAX + 1),
        ..wants(true)
    };
    assert_eq!(set(&mut home, 1, 2, text), Got::No(Code::TooLarge));
    let remark = SetContact {
        remark: Some(long(limits::NICK_MAX + 1)),
        ..SetContact::default()
    };
    assert_eq!(set(&mut home, 1, 2, remark), Got::No(Code::TooLarge));
    home.open_group(crate::testing::group(1), user(1), &[]);
    let set = command::Op::SetContact(SetContact {
        user: user(2).to_bytes(),
        ..wants(true)
    });
    let refused = home.quiet(Some(crate::testing::group(1)), set);
    assert_eq!(got(&refused), Got::No(Code::Invalid));
}

#[test]
fn a_late_retry_changes_nothing() {
    let mut home = home();
    let own = user(1).self_group();
    let ask = SetContact {
        user: user(2).to_bytes(),
        hlc: Hlc::from_parts(home.ms, 0).as_u64(),
        ..wants(true)
    };
    home.quiet(Some(own), command::Op::SetContact(ask.clone()));
    let once = contact(&home, 1, 2);
    home.quiet(Some(own), command::Op::SetContact(ask.clone()));
    assert_eq!(contact(&home, 1, 2), once);
    set(&mut home, 1, 2, wants(false));
    home.quiet(Some(own), command::Op::SetContact(ask));
    deliver(&mut home, None);
    assert_eq!(agreed(&home), (false, false));
}

/// Creates the direct group of both users.
fn open_direct(home: &mut Home, by: UserId, with: UserId) -> GroupId {
    let group = GroupId::direct(&by, &with);
    let body = CreateBody {
        kind: GroupKind::Direct as i32,
        nick: String::new(),
        ..open_body()
    };
    let mut create = home.fresh(by, Kind::Create);
    create.subject = with.to_bytes();
    create.body = body.encode_to_vec().into();
    assert_eq!(home.one(group, create), Got::Seq(1));
    group
}

#[test]
fn a_blocked_user_cannot_write_in_the_direct_group() {
    let mut home = home();
    set(&mut home, 1, 2, wants(true));
    set(&mut home, 2, 1, wants(true));
    deliver(&mut home, None);
    let group = open_direct(&mut home, user(1), user(2));
    assert_matches!(home.say(group, user(2)), Got::Seq(_));
    set(&mut home, 1, 2, blocks(true));
    deliver(&mut home, None);
    assert_eq!(agreed(&home), (false, false), "a block ends the friendship");
    assert_eq!(home.say(group, user(2)), Got::No(Code::Muted));
    assert_matches!(home.say(group, user(1)), Got::Seq(_));
    // The request of a blocked user is stored and stays hidden.
    set(&mut home, 2, 1, wants(true));
    deliver(&mut home, None);
    assert_eq!(set(&mut home, 1, 2, wants(true)), Got::No(Code::Forbidden));
    set(&mut home, 1, 2, blocks(false));
    deliver(&mut home, None);
    let after = contact(&home, 1, 2);
    assert_eq!(after.answered, after.theirs.expect("a request").hlc);
    assert_matches!(home.say(group, user(2)), Got::Seq(_));
    check_laws(&*home.store);
}

#[test]
fn a_blocked_user_changes_nothing_in_the_direct_group_but_their_own_messages() {
    let mut home = home();
    home.raise(version::APPLY_17 - 1);
    let group = open_direct(&mut home, user(1), user(2));
    let Got::Seq(seq) = home.say(group, user(2)) else {
        panic!("the message was refused");
    };
    set(&mut home, 1, 2, blocks(true));
    deliver(&mut home, None);
    let keep = |hours: u64| SettingsChange {
        keep_ms: Some(hours * 3_600_000),
        ..SettingsChange::default()
    };
    let before = set_in(&mut home, group, user(2), keep(48));
    assert_matches!(before, Got::Seq(_), "as older nodes decide");

    home.raise(version::APPLY_17);
    let pin = SettingsChange {
        pin: seq,
        ..SettingsChange::default()
    };
    let rename = RenameBody {
        to: "a threat".into(),
        ..RenameBody::default()
    };
    let close = command::Op::ClosePoll(ClosePoll {
        user: user(2).to_bytes(),
        seq,
        ..ClosePoll::default()
    });
    let remove_note = command::Op::RemoveNote(RemoveNote {
        user: user(2).to_bytes(),
        id: 7,
        hold_check: None,
    });
    for answer in [
        set_in(&mut home, group, user(2), keep(1)),
        set_in(&mut home, group, user(2), pin),
        home.act(group, Kind::Rename, user(2), user(2), &rename),
        got(&home.quiet(Some(group), close)),
        got(&home.quiet(Some(group), remove_note)),
    ] {
        assert_eq!(answer, Got::No(Code::Muted));
    }
    assert_matches!(set_in(&mut home, group, user(1), keep(24)), Got::Seq(_));
    assert_matches!(home.on(group, Kind::Recall, user(2), seq), Got::Seq(_));
}

#[test]
fn a_block_also_holds_in_a_direct_group_that_is_created_later() {
    let mut home = home();
    set(&mut home, 1, 2, blocks(true));
    deliver(&mut home, None);
    let group = open_direct(&mut home, user(2), user(1));
    deliver(&mut home, None);
    assert_eq!(home.say(group, user(2)), Got::No(Code::Muted));
}

proptest! {
    /// Effects arrive once or twice and in any order. In the end both rows agree, and a blocked
    /// user cannot write.
    #[test]
    fn both_rows_agree_in_the_end(
        steps in proptest::collection::vec((any::<bool>(), 0u8..5, 0u64..12), 1..12),
    ) {
        let mut home = home();
        let group = open_direct(&mut home, user(1), user(2));
        for (first, what, order) in steps {
            let (me, other) = if first { (1, 2) } else { (2, 1) };
            let decision = match what {
                0 | 1 => wants(true),
                2 => wants(false),
                _ => blocks(what == 3),
            };
            set(&mut home, me, other, decision);
            if order < 8 {
                deliver(&mut home, Some(order));
            }
        }
        deliver(&mut home, Some(3));
        let (one, two) = agreed(&home);
        for (me, other, wants) in [(1, 2, one), (2, 1, two)] {
            let blocked = contact(&home, me, other).blocked;
            prop_assert_eq!(home.say(group, user(other)) == Got::No(Code::Muted), blocked);
            prop_assert_eq!(wants && blocked, false);
        }
        check_laws(&*home.store);
    }
}
