//! Blocks in conversations of two. Users 1 and 2 are the seller and the buyer.

use std::assert_matches;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    Append, CollectRows, Command, CreateBody, ForApplication, GroupRules, JoinBody, MuteBody,
    OutboxAck, PersonValue, RenameBody, Role, RoleBody, SetContact, SetPerson, SettingsChange,
};
use folkmoot_wire::{Code, GroupId};
use proptest::prelude::{any, prop_assert_eq, proptest};
use prost::Message;

use super::*;
use crate::pending;
use crate::rules::calls::may_talk;
use crate::rules::contacts::tests::{contact, deliver};
use crate::testing::{Got, Home, SHARD, check_laws, got, group, user};

const REFUSED: Got = Got::No(Code::Muted);

/// The application appends an entry.
fn by_shop(home: &mut Home, id: GroupId, kind: Kind, subject: Option<u8>, body: &impl Message) {
    let append = Append {
        subject: subject.map(|n| user(n).to_bytes()).unwrap_or_default(),
        body: body.encode_to_vec().into(),
        ..home.fresh(user(1), kind)
    };
    run_for_shop(home, id, append);
}

fn run_for_shop(home: &mut Home, id: GroupId, append: Append) {
    let asked = ForApplication {
        append: Some(Append {
            sender: Bytes::new(),
            sender_name: "shop".into(),
            ..append
        }),
        ..ForApplication::default()
    };
    let answer = got(&home.quiet(Some(id), Op::ForApplication(asked)));
    assert_matches!(answer, Got::Seq(_) | Got::Done);
}

fn change(home: &mut Home, id: GroupId, settings: SettingsChange) {
    let Append { kind, body, .. } = Append::of_settings(settings);
    let append = Append {
        kind,
        body,
        ..home.fresh(user(1), Kind::Profile)
    };
    run_for_shop(home, id, append);
}

fn add(home: &mut Home, id: GroupId, who: u8) {
    by_shop(home, id, Kind::Join, Some(who), &JoinBody::default());
}

fn remove(home: &mut Home, id: GroupId, who: u8) {
    by_shop(home, id, Kind::Leave, Some(who), &());
}

/// Creates a closed group without an owner, and adds the members one after the other.
fn create(home: &mut Home, n: u8, members: &[u8]) -> GroupId {
    let body = CreateBody {
        kind: GroupKind::Group as i32,
        name: "a bicycle".into(),
        ..CreateBody::default()
    };
    by_shop(home, group(n), Kind::Create, None, &body);
    for who in members {
        add(home, group(n), *who);
    }
    deliver(home, None);
    group(n)
}

/// User `me` blocks or unblocks `other`. The effects stay in the outbox.
fn decide(home: &mut Home, me: u8, other: u8, blocked: bool) {
    let set = SetContact {
        user: user(other).to_bytes(),
        hlc: Hlc::from_parts(home.ms, 0).as_u64(),
        blocked: Some(blocked),
        ..SetContact::default()
    };
    let answer = home.quiet(Some(user(me).self_group()), Op::SetContact(set));
    assert_eq!(got(&answer), Got::Done);
}

fn block(home: &mut Home, me: u8, other: u8, blocked: bool) {
    decide(home, me, other, blocked);
    deliver(home, None);
}

fn can_write(home: &mut Home, id: GroupId, who: u8) -> bool {
    let answer = home.say(id, user(who));
    assert_matches!(answer, Got::Seq(_) | Got::No(Code::Muted));
    answer != REFUSED
}

#[test]
fn a_block_holds_in_earlier_and_later_conversations_and_reaches_no_others() {
    let mut home = Home::new();
    let earlier = create(&mut home, 1, &[1, 2]);
    let others: Vec<GroupId> = (10..30).map(|n| create(&mut home, n, &[1, n])).collect();
    decide(&mut home, 1, 2, true);
    let effects = pending(&*home.store, SHARD, 0, 100).expect("reads");
    let targets: Vec<GroupId> = effects.iter().map(|effect| effect.target).collect();
    assert_eq!(targets, [GroupId::direct(&user(1), &user(2)), earlier]);
    let later = create(&mut home, 2, &[2, 1]);
    for id in [earlier, later] {
        assert!(!can_write(&mut home, id, 2));
        assert!(can_write(&mut home, id, 1));
        by_shop(&mut home, id, Kind::Message, None, &());
    }
    assert!(can_write(&mut home, others[0], 10));
    block(&mut home, 1, 2, false);
    assert!(can_write(&mut home, earlier, 2) && can_write(&mut home, later, 2));
    check_laws(&*home.store);
}

#[test]
fn a_blocked_member_can_only_recall_and_leave() {
    let mut home = Home::new();
    let id = create(&mut home, 1, &[1, 2]);
    let rules = GroupRules {
        members_add: true,
        ..GroupRules::default()
    };
    let settings = SettingsChange {
        rules: Some(rules),
        ..SettingsChange::default()
    };
    change(&mut home, id, settings);
    let Got::Seq(seq) = home.say(id, user(2)) else {
        panic!("the message was refused");
    };
    block(&mut home, 1, 2, true);
    let rename = RenameBody {
        to: "a threat".into(),
        ..RenameBody::default()
    };
    for answer in [
        home.on(id, Kind::Edit, user(2), seq),
        home.act(id, Kind::Rename, user(2), user(2), &rename),
        home.act(id, Kind::Join, user(2), user(3), &JoinBody::default()),
    ] {
        assert_eq!(answer, REFUSED);
    }
    let authority = home.member(id, user(2)).authority.expect("a member");
    assert!(may_talk(&home.group_value(id), &authority, home.ms).is_err());
    assert_matches!(home.on(id, Kind::Recall, user(2), seq), Got::Seq(_));
    assert_matches!(
        home.act(id, Kind::Leave, user(2), user(2), &()),
        Got::Seq(_)
    );
    assert!(home.group_value(id).owner.is_empty());
    // After a return, the block holds before any effect has arrived.
    add(&mut home, id, 2);
    assert!(!can_write(&mut home, id, 2));
    check_laws(&*home.store);
}

#[test]
fn a_block_and_a_mute_end_separately() {
    let mut home = Home::new();
    let id = create(&mut home, 1, &[1, 2]);
    let mute = |until_ms| MuteBody {
        until_ms,
        reason: String::new(),
    };
    block(&mut home, 1, 2, true);
    by_shop(&mut home, id, Kind::Mute, Some(2), &mute(u64::MAX));
    block(&mut home, 1, 2, false);
    assert!(!can_write(&mut home, id, 2));
    block(&mut home, 1, 2, true);
    by_shop(&mut home, id, Kind::Mute, Some(2), &mute(0));
    assert!(!can_write(&mut home, id, 2));
    block(&mut home, 1, 2, false);
    assert!(can_write(&mut home, id, 2));
}

#[test]
fn a_block_rests_while_the_group_has_a_third_member_or_an_admin_or_is_open() {
    let mut home = Home::new();
    let id = create(&mut home, 1, &[1, 2]);
    block(&mut home, 1, 2, true);
    add(&mut home, id, 3);
    assert!(can_write(&mut home, id, 2));
    remove(&mut home, id, 3);
    assert!(!can_write(&mut home, id, 2));
    for is_open in [true, false] {
        let settings = SettingsChange {
            open: Some(is_open),
            ..SettingsChange::default()
        };
        change(&mut home, id, settings);
        assert_eq!(can_write(&mut home, id, 2), is_open);
    }
    for role in [Role::Admin, Role::Member, Role::Owner] {
        let body = RoleBody { role: role as u32 };
        by_shop(&mut home, id, Kind::Role, Some(2), &body);
        deliver(&mut home, None);
        assert_eq!(can_write(&mut home, id, 2), role != Role::Member);
    }
    check_laws(&*home.store);
}

#[test]
fn a_block_holds_against_the_owner_of_a_group_that_is_limited_to_two() {
    let mut home = Home::new();
    let id = create(&mut home, 1, &[1, 2]);
    let owner = RoleBody {
        role: Role::Owner as u32,
    };
    by_shop(&mut home, id, Kind::Role, Some(2), &owner);
    let settings = SettingsChange {
        member_cap: Some(2),
        ..SettingsChange::default()
    };
    change(&mut home, id, settings);
    block(&mut home, 1, 2, true);
    assert!(!can_write(&mut home, id, 2) && can_write(&mut home, id, 1));
    let mute = MuteBody {
        until_ms: u64::MAX,
        reason: "a threat".into(),
    };
    assert_eq!(home.act(id, Kind::Mute, user(2), user(1), &mute), REFUSED);
    // The owner gets the group back by removing the other member.
    assert_matches!(
        home.act(id, Kind::Leave, user(2), user(1), &()),
        Got::Seq(_)
    );
    assert!(can_write(&mut home, id, 2));
    check_laws(&*home.store);
}

#[test]
fn the_index_forgets_a_conversation_that_its_user_has_left() {
    let mut home = Home::new();
    let id = create(&mut home, 1, &[1, 2]);
    let (own, key) = (user(1).self_group(), RowKey::Pair(user(2), id));
    assert!(home.row(own, key).is_some());
    assert_eq!(home.group_value(own).pair_rows, 1);
    remove(&mut home, id, 1);
    deliver(&mut home, None);
    assert_eq!(home.row(own, key), None);
    assert_eq!(home.group_value(own).pair_rows, 0);
}

#[test]
fn a_copied_block_holds_before_any_effect_arrives() {
    let mut home = Home::new();
    create(&mut home, 1, &[1]);
    block(&mut home, 1, 2, true);
    let id = create(&mut home, 2, &[]);
    let copy = contact(&home, 1, 2).block_effect(user(1), user(2));
    assert_eq!(got(&home.quiet(Some(id), Op::CopyBlock(copy))), Got::Done);
    add(&mut home, id, 1);
    add(&mut home, id, 2);
    assert!(!can_write(&mut home, id, 2));
}

#[test]
fn an_upgrade_applies_the_blocks_of_an_earlier_release() {
    let mut home = Home::at(version::APPLY_17);
    let id = create(&mut home, 1, &[1, 2]);
    block(&mut home, 1, 2, true);
    assert!(can_write(&mut home, id, 2), "as older nodes decide");
    let find = Op::Collect(CollectRows {
        find_pair: true,
        ..CollectRows::default()
    });
    let early = home.quiet(Some(id), find.clone());
    assert_eq!(got(&early), Got::No(Code::Busy));
    home.raise(version::APPLY_18);
    assert_eq!(got(&home.quiet(Some(id), find)), Got::Done);
    deliver(&mut home, None);
    assert!(!can_write(&mut home, id, 2));
    check_laws(&*home.store);
}

#[test]
fn a_self_group_ignores_its_peer_until_its_own_shard_is_upgraded() {
    let (mut new, mut old) = (Home::new(), Home::at(version::APPLY_17));
    let id = create(&mut new, 1, &[1]);
    add(&mut new, id, 2);
    let forward = |new: &Home, old: &mut Home| {
        let waiting = pending(&*new.store, SHARD, 0, 100).expect("reads");
        old.run(waiting.into_iter().map(|one| one.command).collect());
        let own = user(2).self_group();
        assert!(old.row(own, RowKey::Listed(id)).is_some());
        old.row(own, RowKey::Pair(user(1), id)).is_some()
    };
    assert!(!forward(&new, &mut old));
    old.raise(version::APPLY_18);
    let find = Op::Collect(CollectRows {
        find_pair: true,
        ..CollectRows::default()
    });
    assert_eq!(got(&new.quiet(Some(id), find)), Got::Done);
    assert!(forward(&new, &mut old));
}

/// Delivers each effect twice and out of order, and each time from another shard, as after moves.
fn deliver_in_disorder(home: &mut Home, order: u64) {
    loop {
        let mut waiting = pending(&*home.store, SHARD, 0, 100).expect("reads");
        let Some(up_to) = waiting.last().map(|last| last.number) else {
            return;
        };
        let by = order as usize % waiting.len();
        waiting.rotate_left(by);
        let twice = waiting.iter().rev().chain(&waiting);
        let mut commands: Vec<Command> = twice.map(|one| one.command.clone()).collect();
        for command in &mut commands {
            if let Some(Op::Delivery(delivery) | Op::NewDelivery(delivery)) = &mut command.op {
                delivery.source_shard = 100 + delivery.number as u32;
            }
        }
        home.run(commands);
        home.quiet(None, Op::OutboxAck(OutboxAck { up_to }));
    }
}

proptest! {
    /// Three users come, go and block each other. Effects arrive twice, late and in any
    /// order. In the end, a member is refused exactly if the only other member blocks them.
    #[test]
    fn a_group_ends_with_the_blocks_of_its_last_two_members(
        steps in proptest::collection::vec((1u8..4, 0u8..4, any::<bool>(), 0u64..12), 1..16),
    ) {
        let mut home = Home::new();
        let id = create(&mut home, 1, &[1, 2, 3]);
        let mut members = std::collections::BTreeSet::from([1, 2, 3]);
        for (who, what, is_on, order) in steps {
            if what < 2 {
                decide(&mut home, who, (who + what) % 3 + 1, is_on);
            } else if is_on {
                add(&mut home, id, who);
                members.insert(who);
            } else {
                remove(&mut home, id, who);
                members.remove(&who);
            }
            if order < 8 {
                deliver_in_disorder(&mut home, order);
            }
        }
        deliver_in_disorder(&mut home, 3);
        for &who in &members {
            let mut others = members.iter().filter(|other| **other != who);
            let is_blocked =
                members.len() == 2 && others.any(|other| contact(&home, *other, who).blocked);
            prop_assert_eq!(can_write(&mut home, id, who), !is_blocked);
        }
        check_laws(&*home.store);
    }
}

#[test]
fn a_new_name_reaches_no_conversation_in_which_its_user_is_blocked() {
    let mut home = Home::new();
    let direct = GroupId::direct(&user(1), &user(2));
    let body = CreateBody {
        kind: GroupKind::Direct as i32,
        ..CreateBody::default()
    };
    let created = home.act(direct, Kind::Create, user(2), user(1), &body);
    assert_eq!(created, Got::Seq(1));
    let with_seller = create(&mut home, 1, &[1, 2]);
    let with_other = create(&mut home, 2, &[3, 2]);
    block(&mut home, 1, 2, true);
    let person = Some(PersonValue {
        hlc: Hlc::from_parts(home.ms, 0).as_u64(),
        name: "a threat".into(),
        chosen: true,
        ..PersonValue::default()
    });
    let by_token = false;
    let set = Op::SetPerson(SetPerson { person, by_token });
    let answer = home.quiet(Some(user(2).self_group()), set);
    assert_eq!(got(&answer), Got::Done);
    deliver(&mut home, None);
    let has_name = |id| home.member(id, user(2)).self_.unwrap_or_default().nick == "a threat";
    let reached = [direct, with_seller, with_other].map(has_name);
    assert_eq!(reached, [false, false, true]);
}
