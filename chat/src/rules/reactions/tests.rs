//! Reactions to messages.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{
    Append, Command, Kind, MuteBody, React, Reaction, ReactionsValue, Role, RoleBody, command, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, limits, version};

use crate::testing::{Got, Home, check_laws, got, group, user};

/// A group of four users with a message at seq 5.
fn chatting() -> Home {
    let mut home = Home::at(version::APPLY_14);
    home.open_group(group(1), user(1), &[user(2), user(3), user(4)]);
    home.say(group(1), user(1));
    home
}

const MESSAGE: u64 = 5;

fn react_at(home: &mut Home, who: UserId, emoji: &str, removed: bool, ms: u64) -> Got {
    let react = React {
        user: who.to_bytes(),
        seq: MESSAGE,
        reaction: Some(Reaction {
            emoji: emoji.into(),
            hlc: Hlc::from_parts(ms, 0).as_u64(),
            removed,
        }),
    };
    got(&home.quiet(Some(group(1)), command::Op::React(react)))
}

fn react(home: &mut Home, who: UserId, emoji: &str) -> Got {
    react_at(home, who, emoji, false, 1)
}

fn reactions(home: &Home) -> ReactionsValue {
    match home.row(group(1), RowKey::Reactions(MESSAGE)) {
        None => ReactionsValue::default(),
        Some(row::Value::Reactions(value)) => value,
        other => panic!("not reactions: {other:?}"),
    }
}

fn counts(home: &Home) -> Vec<(String, u64)> {
    let counts = reactions(home).counts.into_iter();
    counts.map(|count| (count.emoji, count.count)).collect()
}

#[test]
fn each_member_counts_once_for_each_emoji() {
    let mut home = chatting();
    for (who, emoji) in [(1, "👍"), (2, "🎉"), (3, "👍"), (3, "👍"), (1, "🎉")] {
        assert_eq!(react(&mut home, user(who), emoji), Got::Done);
    }
    assert_eq!(counts(&home), [("👍".into(), 2), ("🎉".into(), 2)]);
    assert_eq!(react_at(&mut home, user(1), "👍", true, 2), Got::Done);
    assert_eq!(react_at(&mut home, user(3), "👍", true, 2), Got::Done);
    assert_eq!(counts(&home), [("🎉".into(), 2)]);
    assert_eq!(
        home.head(group(1)).seq,
        MESSAGE,
        "reactions make no entries"
    );
    check_laws(&*home.store);
}

#[test]
fn a_reaction_that_changes_nothing_overrules_a_delayed_removal() {
    for (version, kept) in [(version::APPLY_14, 0), (version::APPLY_15, 1)] {
        let mut home = chatting();
        home.raise(version);
        for (removed, ms) in [(false, 1), (false, 3), (true, 2)] {
            assert_eq!(react_at(&mut home, user(1), "👍", removed, ms), Got::Done);
        }
        assert_eq!(counts(&home).len(), kept);
        check_laws(&*home.store);
    }
}

#[test]
fn a_delayed_attempt_does_not_undo_a_later_change() {
    let mut home = chatting();
    react_at(&mut home, user(1), "👍", true, 3);
    react_at(&mut home, user(1), "👍", false, 2);
    assert_eq!(counts(&home), []);
    react_at(&mut home, user(1), "👍", false, 4);
    react_at(&mut home, user(1), "👍", true, 3);
    assert_eq!(counts(&home), [("👍".into(), 1)]);
}

#[test]
fn the_numbers_of_reactions_are_limited() {
    let mut home = chatting();
    let emoji = |n: usize| format!("e{n}");
    for n in 0..limits::REACTIONS_OF_MEMBER {
        assert_eq!(react(&mut home, user(1), &emoji(n)), Got::Done);
    }
    assert_eq!(react(&mut home, user(1), "more"), Got::No(Code::TooLarge));
    assert_eq!(react_at(&mut home, user(1), "e0", true, 2), Got::Done);
    assert_eq!(react(&mut home, user(1), "more"), Got::Done);
    for n in 0..15 {
        let who = user(2 + n as u8 / 5);
        assert_eq!(react(&mut home, who, &emoji(100 + n)), Got::Done);
    }
    assert_eq!(counts(&home).len(), limits::REACTIONS_OF_MESSAGE);
    home.join(group(1), user(5));
    assert_eq!(react(&mut home, user(5), "new"), Got::No(Code::TooLarge));
    assert_eq!(react(&mut home, user(5), "more"), Got::Done);
    for emoji in ["", &"x".repeat(limits::EMOJI_MAX + 1)] {
        assert_eq!(react(&mut home, user(3), emoji), Got::No(Code::Invalid));
    }
}

#[test]
fn only_members_who_are_not_muted_react_and_only_to_messages() {
    let mut home = chatting();
    let read_only = RoleBody {
        role: Role::ReadOnly as u32,
    };
    home.act(group(1), Kind::Role, user(1), user(2), &read_only);
    assert_eq!(react(&mut home, user(2), "👍"), Got::Done);
    let forever = MuteBody {
        until_ms: u64::MAX,
        reason: String::new(),
    };
    home.act(group(1), Kind::Mute, user(1), user(3), &forever);
    assert_eq!(react(&mut home, user(3), "👍"), Got::No(Code::Muted));
    assert_eq!(react(&mut home, user(9), "👍"), Got::No(Code::NotFound));
    let join = React {
        user: user(1).to_bytes(),
        seq: 2,
        reaction: Some(Reaction {
            emoji: "👍".into(),
            ..Reaction::default()
        }),
    };
    let outcome = home.quiet(Some(group(1)), command::Op::React(join));
    assert_eq!(got(&outcome), Got::No(Code::TargetNotFound));
}

#[test]
fn a_recall_removes_the_reactions_for_good() {
    let mut home = chatting();
    react(&mut home, user(2), "👍");
    home.on(group(1), Kind::Recall, user(1), MESSAGE);
    assert_eq!(counts(&home), []);
    assert_eq!(
        react(&mut home, user(3), "👍"),
        Got::No(Code::TargetNotFound)
    );
    check_laws(&*home.store);
}

#[test]
fn the_longest_emoji_need_the_apply_version_that_allows_them() {
    let kiss =
        "\u{1f469}\u{1f3fb}\u{200d}\u{2764}\u{fe0f}\u{200d}\u{1f48b}\u{200d}\u{1f468}\u{1f3ff}";
    let mut home = chatting();
    assert_eq!(react(&mut home, user(2), kiss), Got::No(Code::Invalid));
    home.raise(version::APPLY_15);
    assert_eq!(react(&mut home, user(2), kiss), Got::Done);
}

#[test]
fn a_recall_deletes_the_rows_of_the_members() {
    for (apply_version, left) in [(version::APPLY_14, 2), (version::APPLY_15, 0)] {
        let mut home = chatting();
        home.raise(apply_version);
        home.say(group(1), user(1));
        react(&mut home, user(2), "👍");
        // The store does not have these rows yet.
        let unwritten = |seq| Command {
            group: group(1).to_bytes(),
            op: Some(command::Op::React(React {
                user: user(3).to_bytes(),
                seq,
                reaction: Some(Reaction {
                    emoji: "👍".into(),
                    ..Reaction::default()
                }),
            })),
        };
        let recall = Append {
            target: MESSAGE,
            ..home.fresh(user(1), Kind::Recall)
        };
        let recall = crate::testing::command(group(1), recall);
        home.run(vec![unwritten(MESSAGE), unwritten(MESSAGE + 1), recall]);
        let row = |seq, who| home.row(group(1), RowKey::Reaction(seq, user(who)));
        let rows = [row(MESSAGE, 2), row(MESSAGE, 3)];
        assert_eq!(rows.iter().flatten().count(), left);
        assert!(row(MESSAGE + 1, 3).is_some());
        check_laws(&*home.store);
    }
}

#[test]
fn older_rules_do_not_know_reactions() {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2), user(3), user(4)]);
    home.say(group(1), user(1));
    assert_eq!(
        react(&mut home, user(1), "👍"),
        Got::No(Code::UnknownRequest)
    );
    home.on(group(1), Kind::Recall, user(1), MESSAGE);
    assert_eq!(home.row(group(1), RowKey::Reactions(MESSAGE)), None);
}
