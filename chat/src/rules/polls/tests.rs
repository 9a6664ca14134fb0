//! Polls and votes.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_storage::log;
use folkmoot_wire::entry::{APPEND_POLL, holds};
use folkmoot_wire::proto::{
    Append, ClosePoll, Kind, MuteBody, PollRules, PollValue, Role, RoleBody, Vote, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, version};

use crate::testing::{Got, Home, START_MS, check_laws, got, group, user};

const POLL: u64 = 5;

/// A group of four users, in which the second one asks.
fn asked(rules: PollRules) -> Home {
    let mut home = Home::at(version::APPLY_14);
    home.open_group(group(1), user(1), &[user(2), user(3), user(4)]);
    assert_eq!(ask(&mut home, rules), Got::Seq(POLL));
    home
}

fn ask(home: &mut Home, rules: PollRules) -> Got {
    let append = Append {
        kind: APPEND_POLL,
        holds: holds::POLL,
        poll: Some(rules),
        ..home.fresh(user(2), Kind::Message)
    };
    home.one(group(1), append)
}

fn three() -> PollRules {
    PollRules {
        options: 3,
        ..PollRules::default()
    }
}

fn vote_at(home: &mut Home, who: UserId, choices: &[u32], ms: u64) -> Got {
    let vote = Vote {
        user: who.to_bytes(),
        seq: POLL,
        choices: choices.to_vec(),
        hlc: Hlc::from_parts(ms, 0).as_u64(),
    };
    got(&home.quiet(Some(group(1)), command::Op::Vote(vote)))
}

fn vote(home: &mut Home, who: UserId, choices: &[u32]) -> Got {
    let ms = home.ms;
    vote_at(home, who, choices, ms)
}

fn close(home: &mut Home, who: UserId) -> Got {
    let close = ClosePoll {
        user: who.to_bytes(),
        seq: POLL,
        ..ClosePoll::default()
    };
    got(&home.quiet(Some(group(1)), command::Op::ClosePoll(close)))
}

fn poll(home: &Home) -> Option<PollValue> {
    match home.row(group(1), RowKey::Reactions(POLL)) {
        Some(row::Value::Reactions(value)) => value.poll,
        other => panic!("no poll: {other:?}"),
    }
}

fn counted(home: &Home) -> (Vec<u64>, u64) {
    let poll = poll(home).expect("a poll");
    (poll.votes, poll.voters)
}

#[test]
fn each_member_has_one_vote_and_can_change_it() {
    let mut home = asked(three());
    assert_eq!(counted(&home), (vec![0, 0, 0], 0));
    for (who, choices) in [(1, &[0][..]), (2, &[0]), (3, &[2, 2]), (1, &[1]), (1, &[1])] {
        assert_eq!(vote(&mut home, user(who), choices), Got::Done);
    }
    assert_eq!(counted(&home), (vec![1, 1, 1], 3));
    assert_eq!(vote(&mut home, user(2), &[]), Got::Done);
    assert_eq!(counted(&home), (vec![0, 1, 1], 2));
    let head = home.head(group(1));
    assert_eq!(head.seq, POLL, "votes make no entries");
    check_laws(&*home.store);
}

#[test]
fn a_delayed_attempt_does_not_bring_an_earlier_vote_back() {
    let mut home = asked(three());
    vote_at(&mut home, user(1), &[1], 3);
    assert_eq!(vote_at(&mut home, user(1), &[0], 2), Got::Done);
    assert_eq!(counted(&home), (vec![0, 1, 0], 1));
    vote_at(&mut home, user(1), &[], 4);
    vote_at(&mut home, user(1), &[1], 3);
    assert_eq!(counted(&home), (vec![0, 0, 0], 0));
}

#[test]
fn a_vote_that_changes_nothing_overrules_a_delayed_one() {
    let versions = [
        (version::APPLY_14, [1, 0, 0]),
        (version::APPLY_15, [0, 1, 0]),
    ];
    for (version, votes) in versions {
        let mut home = asked(three());
        home.raise(version);
        for (choice, ms) in [(1, 1), (1, 3), (0, 2)] {
            assert_eq!(vote_at(&mut home, user(1), &[choice], ms), Got::Done);
        }
        assert_eq!(counted(&home), (votes.to_vec(), 1));
        check_laws(&*home.store);
    }
}

#[test]
fn votes_follow_the_rules_of_the_poll() {
    let mut home = asked(three());
    for choices in [&[3][..], &[0, 1], &[u32::MAX]] {
        assert_eq!(vote(&mut home, user(1), choices), Got::No(Code::Invalid));
    }
    assert_eq!(counted(&home), (vec![0, 0, 0], 0));

    let several = PollRules {
        several: true,
        ..three()
    };
    let mut home = asked(several);
    assert_eq!(vote(&mut home, user(1), &[2, 0]), Got::Done);
    assert_eq!(vote(&mut home, user(2), &[2]), Got::Done);
    assert_eq!(counted(&home), (vec![1, 0, 2], 2));
    check_laws(&*home.store);
}

#[test]
fn only_members_who_are_not_muted_vote_and_only_in_polls() {
    let mut home = asked(three());
    let read_only = RoleBody {
        role: Role::ReadOnly as u32,
    };
    home.act(group(1), Kind::Role, user(1), user(3), &read_only);
    assert_eq!(vote(&mut home, user(3), &[0]), Got::Done);
    let forever = MuteBody {
        until_ms: u64::MAX,
        reason: String::new(),
    };
    home.act(group(1), Kind::Mute, user(1), user(4), &forever);
    assert_eq!(vote(&mut home, user(4), &[0]), Got::No(Code::Muted));
    assert_eq!(vote(&mut home, user(9), &[0]), Got::No(Code::NotFound));
    assert_eq!(close(&mut home, user(9)), Got::No(Code::NotFound));

    let mut home = Home::at(version::APPLY_14);
    home.open_group(group(1), user(1), &[user(2), user(3), user(4)]);
    home.say(group(1), user(1));
    assert_eq!(
        vote(&mut home, user(1), &[0]),
        Got::No(Code::TargetNotFound)
    );
    assert_eq!(close(&mut home, user(1)), Got::No(Code::TargetNotFound));
}

#[test]
fn a_poll_ends_at_its_time_or_when_its_author_or_an_admin_closes_it() {
    let soon = PollRules {
        closes_at_ms: START_MS + 1_000,
        ..three()
    };
    let mut home = asked(soon);
    assert_eq!(vote(&mut home, user(1), &[0]), Got::Done);
    home.ms += 1_000;
    assert_eq!(
        vote(&mut home, user(1), &[0]),
        Got::Done,
        "it counts already"
    );
    assert_eq!(vote(&mut home, user(1), &[1]), Got::No(Code::Forbidden));

    for by in [1, 2] {
        let mut home = asked(three());
        vote(&mut home, user(3), &[2]);
        assert_eq!(close(&mut home, user(3)), Got::No(Code::Forbidden));
        assert_eq!(close(&mut home, user(by)), Got::Done);
        assert_eq!(close(&mut home, user(by)), Got::Done);
        assert_eq!(vote(&mut home, user(3), &[]), Got::No(Code::Forbidden));
        assert_eq!(counted(&home), (vec![0, 0, 1], 1));
        assert!(poll(&home).is_some_and(|poll| poll.closed));
    }
}

#[test]
fn a_poll_cannot_be_edited_and_a_recall_removes_it() {
    let mut home = asked(three());
    vote(&mut home, user(3), &[2]);
    let edited = home.on(group(1), Kind::Edit, user(2), POLL);
    assert_eq!(edited, Got::No(Code::Forbidden));
    home.on(group(1), Kind::Recall, user(2), POLL);
    assert_eq!(poll(&home), None);
    assert_eq!(
        vote(&mut home, user(1), &[0]),
        Got::No(Code::TargetNotFound)
    );
    check_laws(&*home.store);
}

#[test]
fn polls_need_valid_rules_and_nodes_that_know_them() {
    let mut home = asked(three());
    for options in [0, 1, 13, u32::MAX] {
        let rules = PollRules { options, ..three() };
        assert_eq!(ask(&mut home, rules), Got::No(Code::Invalid), "{options}");
    }

    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2), user(3), user(4)]);
    assert_eq!(ask(&mut home, three()), Got::No(Code::Invalid));
    assert_eq!(home.head(group(1)).seq, POLL - 1);
    home.say(group(1), user(1));
    let refused = Got::No(Code::UnknownRequest);
    assert_eq!(vote(&mut home, user(1), &[0]), refused);
    assert_eq!(close(&mut home, user(1)), refused);
}

#[test]
fn an_archived_poll_takes_votes_until_its_author_closes_it() {
    let mut home = asked(three());
    home.say(group(1), user(1));
    let entry = log::read_entry(&*home.store, &group(1), POLL).unwrap();
    let header = entry.unwrap().header;
    home.archive(group(1), POLL);
    assert_eq!(
        vote(&mut home, user(3), &[1]),
        Got::No(Code::TargetNotFound)
    );
    home.raise(version::APPLY_17);
    assert_eq!(vote(&mut home, user(3), &[1]), Got::Done);
    for (who, outcome) in [(3, Got::No(Code::Forbidden)), (2, Got::Done)] {
        let close = command::Op::ClosePoll(ClosePoll {
            user: user(who).to_bytes(),
            seq: POLL,
            archived_headers: vec![header.clone()],
        });
        assert_eq!(got(&home.quiet(Some(group(1)), close)), outcome);
    }
    assert_eq!(vote(&mut home, user(4), &[0]), Got::No(Code::Forbidden));
    assert_eq!(counted(&home), (vec![0, 1, 0], 1));
}
