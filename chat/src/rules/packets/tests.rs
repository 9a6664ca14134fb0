//! Red packets, the tasks of the ledger, and the built-in ledger.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_wire::entry::{APPEND_PACKET, holds};
use folkmoot_wire::proto::{
    Append, ChangeAccount, DueDone, Kind, PacketRules, PacketState, PacketValue, Payment,
    PaymentStep, Take, Taken, command, outcome, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, limits, version};

use crate::testing::{Got, Home, SHARD, check_laws, got, group, user};
use crate::{Due, dues, settlement};

const PACKET: u64 = 5;
const OPENING: u64 = 1_000;

fn payment(step: PaymentStep, id: u8, who: UserId, cents: u64) -> Payment {
    Payment {
        step: step as i32,
        id: Bytes::from(vec![id; 16]),
        packet: Bytes::from(vec![id; 16]),
        cents,
        user: who.to_bytes(),
        ..Payment::default()
    }
}

fn pay(home: &mut Home, payment: &Payment) -> Got {
    let who = UserId::from_slice(&payment.user).expect("a user");
    let change = command::Op::ChangeAccount(ChangeAccount {
        payment: Some(payment.clone()),
        opening_cents: OPENING,
    });
    got(&home.quiet(Some(who.self_group()), change))
}

fn balance(home: &Home, who: UserId) -> u64 {
    match home.row(who.self_group(), RowKey::Account) {
        Some(row::Value::Account(account)) => account.cents,
        other => panic!("no account: {other:?}"),
    }
}

/// A home with four users, who have self groups.
fn home() -> Home {
    let mut home = Home::at(version::APPLY_14);
    home.open_group(group(1), user(1), &[user(2), user(3), user(4)]);
    let waiting = crate::pending(&*home.store, SHARD, 0, 100).expect("the outbox");
    home.run(waiting.into_iter().map(|one| one.command).collect());
    home
}

fn send(home: &mut Home, rules: PacketRules) -> Got {
    let append = Append {
        kind: APPEND_PACKET,
        holds: holds::PACKET,
        payment: Some(payment(PaymentStep::Hold, 7, user(2), rules.cents)),
        packet: Some(rules),
        ..home.fresh(user(2), Kind::Message)
    };
    home.one(group(1), append)
}

/// A home in which the second user has sent a packet of 100 cents.
fn sent(shares: u32) -> Home {
    let mut home = home();
    let rules = rules(&home, shares);
    assert_eq!(
        pay(&mut home, &payment(PaymentStep::Hold, 7, user(2), 100)),
        Got::Done
    );
    assert_eq!(send(&mut home, rules), Got::Seq(PACKET));
    home
}

fn rules(home: &Home, shares: u32) -> PacketRules {
    PacketRules {
        id: Bytes::from(vec![7; 16]),
        cents: 100,
        shares,
        equal: false,
        ends_at_ms: home.ms + 10_000,
    }
}

/// Does the tasks that are due, as the leader does, and returns how many there were. Each payment
/// is made twice.
fn work(home: &mut Home) -> usize {
    let due = dues(&*home.store, SHARD, (0, home.ms), 100).expect("the tasks");
    for one @ Due { task, .. } in &due {
        let payment = task.payment.clone().expect("a payment");
        let settle = |state| command::Op::SettlePacket(settlement(task.seq, &payment, state));
        if task.ends {
            home.quiet(Some(group(1)), settle(PacketState::Ended));
        } else {
            let paid = pay(home, &payment);
            assert_eq!(pay(home, &payment), paid);
            if payment.step() == PaymentStep::Confirm {
                let state = match paid {
                    Got::Done => PacketState::Open,
                    _ => PacketState::Unpaid,
                };
                home.quiet(Some(group(1)), settle(state));
                home.quiet(Some(group(1)), settle(state));
            }
        }
        home.quiet(None, command::Op::DueDone(one.done(0)));
    }
    due.len()
}

fn take_with(home: &mut Home, who: UserId, random: u64) -> Result<Taken, Got> {
    let take = command::Op::Take(Take {
        user: who.to_bytes(),
        seq: PACKET,
        random,
        ..Take::default()
    });
    let outcome = home.quiet(Some(group(1)), take);
    match outcome.result {
        Some(outcome::Result::Taken(taken)) => Ok(taken),
        _ => Err(got(&outcome)),
    }
}

fn take(home: &mut Home, who: UserId) -> u64 {
    take_with(home, who, 40).expect("a member").cents
}

fn packet(home: &Home) -> PacketValue {
    match home.row(group(1), RowKey::Reactions(PACKET)) {
        Some(row::Value::Reactions(value)) => value.packet.expect("a packet"),
        other => panic!("no packet: {other:?}"),
    }
}

#[test]
fn each_member_gets_one_share_and_the_sender_the_rest() {
    let mut home = sent(3);
    assert_eq!(balance(&home, user(2)), OPENING - 100);
    let early = take_with(&mut home, user(1), 0);
    assert_eq!(
        early,
        Err(Got::No(Code::Busy)),
        "the ledger has not confirmed"
    );
    assert_eq!(work(&mut home), 1);
    let first = take(&mut home, user(1));
    assert_eq!(take(&mut home, user(1)), first, "the same share again");
    let second = take(&mut home, user(2));
    assert_eq!(packet(&home).taken_cents, first + second);
    assert_eq!(work(&mut home), 2);
    assert_eq!(balance(&home, user(1)), OPENING + first);

    home.ms += 10_000;
    assert_eq!(take(&mut home, user(3)), 0, "too late");
    assert_eq!(take(&mut home, user(1)), first);
    assert_eq!((work(&mut home), work(&mut home)), (1, 1));
    assert_eq!(packet(&home).state(), PacketState::Ended);
    assert_eq!(balance(&home, user(2)), OPENING - first);
    assert_eq!(work(&mut home), 0);
    check_laws(&*home.store);
}

#[test]
fn every_share_has_at_least_a_cent() {
    for random in [0, 1, 197, u64::MAX] {
        for cents in [4, 5, 100] {
            let mut home = home();
            let all = [user(1), user(2), user(3), user(4)];
            let mut rules = rules(&home, 4);
            rules.cents = cents;
            pay(&mut home, &payment(PaymentStep::Hold, 7, user(2), cents));
            assert_eq!(send(&mut home, rules), Got::Seq(PACKET));
            work(&mut home);
            let shares = all.map(|who| take_with(&mut home, who, random).expect("a share").cents);
            assert!(shares.iter().all(|share| *share > 0), "{shares:?}");
            assert_eq!(shares.iter().sum::<u64>(), cents);
            check_laws(&*home.store);
        }
    }
}

#[test]
fn equal_shares_differ_by_the_remainder_only() {
    let mut home = home();
    let mut rules = rules(&home, 3);
    rules.equal = true;
    pay(&mut home, &payment(PaymentStep::Hold, 7, user(2), 100));
    send(&mut home, rules);
    work(&mut home);
    let shares = [1, 2, 3].map(|n| take(&mut home, user(n)));
    assert_eq!(shares, [33, 33, 34]);
    assert_eq!(take(&mut home, user(4)), 0, "the packet is empty");
}

#[test]
fn only_members_who_see_the_packet_take_shares() {
    let mut home = sent(3);
    work(&mut home);
    let not_found = Err(Got::No(Code::NotFound));
    assert_eq!(take_with(&mut home, user(9), 0), not_found);
    home.on(group(1), Kind::Leave, user(4), 0);
    assert_eq!(take_with(&mut home, user(4), 0), not_found);
    let refused = home.on(group(1), Kind::Recall, user(2), PACKET);
    assert_eq!(refused, Got::No(Code::Forbidden), "it contains money");
    let refused = home.on(group(1), Kind::Edit, user(2), PACKET);
    assert_eq!(refused, Got::No(Code::Forbidden));
}

#[test]
fn a_packet_without_money_never_opens() {
    let mut home = home();
    let rules = rules(&home, 3);
    send(&mut home, rules);
    work(&mut home);
    assert_eq!(packet(&home).state(), PacketState::Unpaid);
    assert_eq!(take(&mut home, user(1)), 0);
    assert_matches!(
        home.on(group(1), Kind::Recall, user(2), PACKET),
        Got::Seq(_)
    );
    check_laws(&*home.store);
}

#[test]
fn invalid_packets_are_refused() {
    let mut home = home();
    for (cents, shares) in [
        (0, 0),
        (1, 0),
        (0, 1),
        (2, 3),
        (1_000, limits::PACKET_SHARES_MAX + 1),
        (limits::PACKET_SHARE_CENTS_MAX + 1, 1),
    ] {
        let mut rules = rules(&home, shares);
        rules.cents = cents;
        assert_eq!(send(&mut home, rules), Got::No(Code::Invalid));
    }
}

#[test]
fn a_reservation_ends_by_itself() {
    let mut home = home();
    let hold = payment(PaymentStep::Hold, 1, user(1), 900);
    assert_eq!(pay(&mut home, &hold), Got::Done);
    assert_eq!(pay(&mut home, &hold), Got::Done);
    assert_eq!(balance(&home, user(1)), 100);
    let more = payment(PaymentStep::Hold, 2, user(1), 101);
    assert_eq!(pay(&mut home, &more), Got::No(Code::TooLarge));
    home.ms += limits::HOLD_LIFE.as_millis() as u64;
    assert_eq!(pay(&mut home, &more), Got::Done);
    assert_eq!(balance(&home, user(1)), 899);
    let confirm = payment(PaymentStep::Confirm, 1, user(1), 900);
    assert_eq!(pay(&mut home, &confirm), Got::No(Code::TooLarge));
    let release = payment(PaymentStep::Release, 2, user(1), 101);
    assert_eq!(pay(&mut home, &release), Got::Done);
    assert_eq!(pay(&mut home, &release), Got::Done);
    assert_eq!(balance(&home, user(1)), OPENING);
}

#[test]
fn a_postponed_task_delays_no_other_one() {
    let mut home = sent(3);
    let due = |home: &Home, to| dues(&*home.store, SHARD, (0, to), 10).expect("the tasks");
    let first = due(&home, home.ms).remove(0);
    let id = first.task.payment.expect("a payment").id;
    let later = command::Op::DueDone(DueDone {
        due_ms: first.ms,
        id,
        again_ms: home.ms + 5_000,
    });
    for _ in 0..2 {
        home.quiet(None, later.clone());
        assert_eq!(due(&home, home.ms), []);
    }
    let found = due(&home, home.ms + 5_000);
    assert_eq!(found.len(), 1);
    assert_eq!(found[0].task.attempts, 1);
}

#[test]
fn a_packet_that_is_confirmed_at_the_time_of_its_end_returns_its_money() {
    for was_answer_lost in [false, true] {
        let mut home = sent(3);
        let ends_at_ms = packet(&home).rules.expect("rules").ends_at_ms;
        let due = dues(&*home.store, SHARD, (0, home.ms), 1);
        let confirm = due.expect("the tasks").remove(0);
        if was_answer_lost {
            let payment = confirm.task.payment.as_ref().expect("a payment");
            assert_eq!(pay(&mut home, payment), Got::Done);
            let open = settlement(PACKET, payment, PacketState::Open);
            home.quiet(Some(group(1)), command::Op::SettlePacket(open));
        }
        home.quiet(None, command::Op::DueDone(confirm.done(ends_at_ms)));
        home.ms = ends_at_ms;
        let tasks: usize = (0..4).map(|_| work(&mut home)).sum();
        assert_eq!(tasks, 3, "the confirmation, the end and the refund");
        assert_eq!(packet(&home).state(), PacketState::Ended);
        assert_eq!(balance(&home, user(2)), OPENING);
    }
}
