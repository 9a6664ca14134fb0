use std::assert_matches;

use folkmoot_wire::keys::WAITING;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::row::Value;
use folkmoot_wire::proto::{
    Append, ForApplication, Freeze, Invite, Kind, MuteBody, SetInvite, WaitingJoin,
};
use folkmoot_wire::version;
use proptest::prelude::{prop_assert_eq, proptest};

use super::*;
use crate::rules::encrypted::tests::{Chat, FORBIDDEN, INVALID, OLD_KEY, REKEY_FIRST, seq};
use crate::testing::{Got, Home, check_laws, user};

const CONFLICT: Got = Got::No(Code::Conflict);
const TOO_LARGE: Got = Got::No(Code::TooLarge);

fn visible_from(chat: &Chat, who: u8) -> u64 {
    chat.home
        .member(chat.id, user(who))
        .authority
        .unwrap()
        .visible_from
}

fn restart(chat: &mut Chat, by: u8, leaves: &[(u8, u64)]) -> Got {
    let rekey = chat.prepare(by, leaves, &[], |body, _| body.restart = true);
    chat.send(rekey)
}

fn give_up(chat: &mut Chat, who: u8, number: u64) -> Got {
    chat.run(Op::EndLeaves(EndLeaves {
        user: user(who).to_bytes(),
        number,
    }))
}

#[test]
fn of_two_rekeys_at_once_the_second_begins_again() {
    let mut chat = Chat::of_three();
    seq(chat.act(Kind::Join, 4, 4));
    seq(chat.act(Kind::Join, 5, 5));
    let first = chat.prepare(1, &[(4, 1)], &[], |_, _| {});
    let second = chat.prepare(2, &[(5, 1)], &[], |_, _| {});
    let entry = seq(chat.send(first.clone()));
    assert_eq!(chat.send(second), CONFLICT);
    seq(chat.rekey(2, &[(5, 1)], &[]));
    assert_eq!(chat.send(first), Got::Again(entry));
    assert_eq!((chat.keys().number, chat.keys().holders.len()), (3, 5));
}

#[test]
fn messages_wait_until_a_former_member_has_no_leaf() {
    for (kind, by) in [
        (Kind::Leave, Some(3)),
        (Kind::Leave, Some(1)),
        (Kind::Ban, Some(1)),
        (Kind::Ban, None),
    ] {
        let mut chat = Chat::of_three();
        seq(chat.rekey(3, &[(3, 2)], &[]));
        let append = Some(Append {
            sender: Bytes::new(),
            subject: user(3).to_bytes(),
            body: Bytes::new(),
            ..chat.home.fresh(user(1), kind)
        });
        seq(match by {
            Some(by) => chat.act(kind, by, 3),
            None => chat.run(Op::ForApplication(ForApplication {
                append,
                ..ForApplication::default()
            })),
        });
        assert_eq!(chat.say(2, 2), REKEY_FIRST);
        // A new device enters by itself, and cannot remove anybody in that commit.
        seq(chat.rekey(2, &[(2, 2)], &[]));
        seq(chat.rekey(2, &[], &[(3, 1)]));
        assert_eq!(chat.say(2, 4), REKEY_FIRST);
        seq(chat.rekey(2, &[], &[(3, 2)]));
        assert_eq!(chat.say(2, 4), OLD_KEY);
        seq(chat.say(2, 5));
        assert!((3..=5).all(|key| chat.has_copy(1, key) && !chat.has_copy(3, key)));
    }
}

#[test]
fn a_member_sees_the_log_from_their_first_leaf_on() {
    let mut chat = Chat::without_keys();
    assert_eq!(chat.say(1, 0), REKEY_FIRST);
    seq(chat.rekey(1, &[(1, 1), (2, 1)], &[]));
    let message = seq(chat.say(1, 1));
    assert_eq!(
        [1, 2, 3].map(|who| visible_from(&chat, who)),
        [1, 1, WAITING]
    );
    assert_eq!(chat.keys().waiting, [user(3).to_bytes()]);
    assert_eq!(chat.say(3, 1), FORBIDDEN);
    assert_eq!(chat.rekey(3, &[(3, 1)], &[]), FORBIDDEN);
    let entry = seq(chat.rekey(2, &[(3, 1)], &[]));
    assert_eq!(visible_from(&chat, 3), entry);
    let cursor = chat.home.row(chat.id, RowKey::Cursor(user(3)));
    assert_matches!(cursor, Some(Value::Cursor(cursor)) if cursor.seq > message);
    assert_eq!(chat.say(1, 1), OLD_KEY);
    seq(chat.say(3, 2));
}

#[test]
fn the_keys_tell_who_has_chosen_a_waiting_member_for_this_membership() {
    let mut chat = Chat::of_three();
    seq(chat.act(Kind::Join, 1, 9));
    assert!(chat.keys().joins.is_empty());
    chat.home.raise(folkmoot_wire::version::APPLY_17);
    for (who, withdrawn) in [(4, false), (5, false), (5, true)] {
        let invite = Invite {
            user: user(who).to_bytes(),
            until_ms: u64::MAX,
            ..Invite::default()
        };
        let set = SetInvite {
            user: user(2).to_bytes(),
            invite: Some(invite),
            withdrawn,
        };
        assert_eq!(chat.run(Op::SetInvite(set)), Got::Done);
    }
    for (by, who) in [(4, 4), (5, 5), (1, 6)] {
        seq(chat.act(Kind::Join, by, who));
    }
    let first = chat.keys().joins;
    let choosers: Vec<_> = first.iter().map(|join| join.by.clone()).collect();
    assert_eq!(
        choosers,
        [user(2).to_bytes(), Bytes::new(), user(1).to_bytes()]
    );

    seq(chat.act(Kind::Leave, 1, 4));
    seq(chat.act(Kind::Join, 4, 4));
    seq(chat.rekey(1, &[(5, 1), (6, 1)], &[]));
    let again = WaitingJoin {
        user: user(4).to_bytes(),
        change: first[2].change + 2,
        by: Bytes::new(),
    };
    assert_eq!(chat.keys().joins, [again]);
}

#[test]
fn who_returns_before_the_rekey_cannot_use_their_old_leaf() {
    let mut chat = Chat::of_three();
    seq(chat.act(Kind::Leave, 1, 3));
    seq(chat.act(Kind::Join, 3, 3));
    assert_eq!(visible_from(&chat, 3), WAITING);
    assert_eq!(chat.rekey(3, &[(3, 1)], &[(3, 1)]), FORBIDDEN);
    assert_eq!(chat.rekey(1, &[(3, 2)], &[]), CONFLICT);
    let entry = seq(chat.rekey(1, &[(3, 1)], &[(3, 1)]));
    assert_eq!(visible_from(&chat, 3), entry);
    seq(chat.say(3, 2));
}

#[test]
fn a_new_history_key_ends_earlier_keys_and_a_new_device_does_not() {
    let mut chat = Chat::of_three();
    seq(chat.rekey(2, &[(2, 2)], &[]));
    seq(chat.say(1, 1));
    let said = chat.prepare(2, &[], &[], |body, _| body.new_history_key = true);
    seq(chat.send(said));
    assert_eq!(chat.say(1, 2), OLD_KEY);
    let implied = chat.prepare(2, &[], &[], |_, parts| parts.copies[1].history = 2);
    seq(chat.send(implied));
    assert_eq!(chat.say(1, 3), OLD_KEY);
}

#[test]
fn admins_restart_at_any_time_and_members_if_no_other_has_keys() {
    let mut chat = Chat::of_three();
    assert_eq!(restart(&mut chat, 2, &[(2, 2)]), FORBIDDEN);
    seq(restart(&mut chat, 1, &[(1, 2), (2, 1)]));
    assert_eq!((chat.keys().restarted, chat.say(2, 1)), (2, OLD_KEY));
    assert_eq!(
        (chat.keys().waiting, visible_from(&chat, 3)),
        (vec![user(3).to_bytes()], 1)
    );
    // The only member with keys loses the phone, and then leaves.
    assert_eq!(give_up(&mut chat, 1, 2), Got::Done);
    assert_eq!(restart(&mut chat, 3, &[(3, 1)]), FORBIDDEN);
    seq(restart(&mut chat, 2, &[(2, 2)]));
    seq(chat.act(Kind::Leave, 2, 2));
    seq(restart(&mut chat, 3, &[(3, 1)]));
    seq(chat.say(3, 4));

    seq(restart(
        &mut Chat::direct(Home::at(version::APPLY_12)),
        2,
        &[(1, 1), (2, 2)],
    ));
}

#[test]
fn a_member_with_new_keys_waits_again_and_keeps_their_history() {
    let mut chat = Chat::of_three();
    assert_eq!(give_up(&mut chat, 9, 1), Got::No(Code::NotFound));
    assert_eq!(
        [give_up(&mut chat, 3, 1), give_up(&mut chat, 3, 1)],
        [Got::Done; 2]
    );
    assert_eq!(chat.keys().waiting, [user(3).to_bytes()]);
    assert_eq!(chat.say(1, 1), REKEY_FIRST);
    seq(chat.rekey(1, &[(3, 2)], &[(3, 1)]));
    assert_eq!(give_up(&mut chat, 3, 1), CONFLICT);
    assert_eq!(visible_from(&chat, 3), 1);
    seq(chat.say(3, 2));
}

#[test]
fn a_new_device_of_a_muted_member_enters_a_frozen_group() {
    let mut chat = Chat::of_three();
    let mute = MuteBody {
        until_ms: u64::MAX,
        ..MuteBody::default()
    };
    seq(chat.home.act(chat.id, Kind::Mute, user(1), user(2), &mute));
    assert_eq!(
        chat.run(Op::Freeze(Freeze {
            frozen: true,
            hlc: 1
        })),
        Got::Done
    );
    seq(chat.rekey(2, &[(2, 2)], &[]));
}

#[test]
fn a_wrong_rekey_changes_nothing() {
    type Alter = fn(&mut RekeyBody, &mut EncryptedParts);
    let cases: [(Alter, Got); 8] = [
        (|body, _| body.number = u64::MAX, CONFLICT),
        (|body, _| body.number = 1, CONFLICT),
        (|body, _| body.previous_check += 1, CONFLICT),
        (|body, _| body.restart = true, INVALID),
        (|_, parts| parts.copies.truncate(2), INVALID),
        (|_, parts| parts.info.clear(), INVALID),
        (|_, parts| parts.tree = vec![0; TREE_MAX].into(), TOO_LARGE),
        (
            |_, parts| parts.copies[0].copy = vec![0; COPY_MAX + 1].into(),
            TOO_LARGE,
        ),
    ];
    let mut chat = Chat::of_three();
    let before = chat.home.head(chat.id);
    for (case, (alter, expected)) in cases.into_iter().enumerate() {
        let rekey = chat.prepare(1, &[], &[], alter);
        assert_eq!(chat.send(rekey), expected, "case {case}");
    }
    let many: Vec<_> = (0..=DEVICES as u64).map(|device| (2, device)).collect();
    assert_eq!(chat.rekey(1, &many, &[]), TOO_LARGE);
    assert_eq!(chat.rekey(1, &[(9, 1)], &[]), CONFLICT);
    assert_eq!(chat.rekey(9, &[(9, 1)], &[]), Got::No(Code::NotFound));
    let noise = Append {
        body: vec![0xff; 9].into(),
        ..chat.prepare(1, &[], &[], |_, _| {})
    };
    assert_eq!(chat.send(noise), INVALID);
    let after = chat.home.head(chat.id);
    assert_eq!(
        (after.seq, after.rows_digest),
        (before.seq, before.rows_digest)
    );
}

proptest! {
    #![proptest_config(proptest::test_runner::Config::with_cases(32))]

    #[test]
    fn exactly_those_who_see_a_message_have_its_key(
        steps in proptest::collection::vec((0..6u8, 1..=5u8, 1..=5u8, 0..3u64), 1..60),
    ) {
        let mut chat = Chat::of_three();
        let mut present = BTreeSet::from([1, 2, 3]);
        for (step, by, other, number) in steps {
            match step {
                0 if matches!(chat.act(Kind::Join, by, by), Got::Seq(_)) => {
                    present.insert(by);
                }
                1 if matches!(chat.act(Kind::Leave, by, by), Got::Seq(_)) => {
                    present.remove(&by);
                }
                2 | 3 => {
                    chat.rekey(by, &[(other, number)], &[]);
                }
                4 | 5 => {
                    let keys = chat.keys();
                    let gone = (1..=5).filter(|who| keys.is_leaving(user(*who).as_bytes()));
                    let leaves: Vec<_> = gone.flat_map(|who| [(who, 0), (who, 1), (who, 2)]).collect();
                    chat.rekey(by, &[], &leaves);
                }
                _ => {}
            }
            prop_assert_eq!(members(&chat.keys()).count(), present.len());
            let key = chat.keys().number.saturating_sub(number);
            if let Got::Seq(message) = chat.say(1, key) {
                for who in 1..=5 {
                    let sees = present.contains(&who) && visible_from(&chat, who) <= message;
                    prop_assert_eq!(chat.has_copy(who, key), sees, "user {}", who);
                }
            }
        }
        check_laws(&*chat.home.store);
    }
}
