use folkmoot_wire::proto::{Append, ForApplication, React, Reaction, Role, SetSticker, command};
use folkmoot_wire::version;

use super::*;
use crate::testing::{Got, Home, check_laws, got, group, user};

const FORBIDDEN: Got = Got::No(Code::Forbidden);

fn run(home: &mut Home, op: command::Op) -> Got {
    got(&home.quiet(Some(group(1)), op))
}

fn freeze(home: &mut Home, frozen: bool, hlc: u64) {
    assert_eq!(
        run(home, command::Op::Freeze(Freeze { frozen, hlc })),
        Got::Done
    );
}

/// A frozen group of the users 1 and 2, whose entry 3 is a message of user 2.
fn frozen_group() -> Home {
    let mut home = Home::at(version::APPLY_16);
    home.open_group(group(1), user(1), &[user(2)]);
    assert_eq!(home.say(group(1), user(2)), Got::Seq(3));
    freeze(&mut home, true, 1);
    home
}

#[test]
fn members_only_recall_and_leave() {
    let mut home = frozen_group();
    for kind in [Kind::Message, Kind::Notice, Kind::Rename, Kind::Profile] {
        assert_eq!(home.on(group(1), kind, user(1), 0), FORBIDDEN, "{kind:?}");
        assert_eq!(home.on(group(1), kind, user(9), 0), Got::No(Code::NotFound));
    }
    assert_eq!(home.on(group(1), Kind::Edit, user(2), 3), FORBIDDEN);
    assert_eq!(home.join(group(1), user(3)), FORBIDDEN);
    let owner = user(1).to_bytes();
    let reaction = Some(Reaction {
        emoji: "👍".to_owned(),
        hlc: 1,
        removed: false,
    });
    let react = React {
        user: owner.clone(),
        seq: 3,
        reaction,
    };
    assert_eq!(run(&mut home, command::Op::React(react)), FORBIDDEN);
    let sticker = SetSticker {
        user: owner,
        ..SetSticker::default()
    };
    assert_eq!(run(&mut home, command::Op::SetSticker(sticker)), FORBIDDEN);
    assert!(!crate::may_post(
        &home.group_value(group(1)),
        Role::Owner as i32,
        true
    ));
    assert_eq!(home.on(group(1), Kind::Recall, user(2), 3), Got::Seq(4));
    assert_eq!(home.on(group(1), Kind::Leave, user(2), 0), Got::Seq(5));
    check_laws(&*home.store);
}

#[test]
fn the_application_posts_but_no_webhook() {
    let mut home = frozen_group();
    for (key_name, expected) in [("", FORBIDDEN), ("shop", Got::Seq(4))] {
        let append = Append {
            sender: bytes::Bytes::new(),
            ..home.fresh(user(1), Kind::Message)
        };
        let post = ForApplication {
            append: Some(append),
            key_name: key_name.to_owned(),
            ..ForApplication::default()
        };
        assert_eq!(run(&mut home, command::Op::ForApplication(post)), expected);
    }
}

#[test]
fn a_late_repetition_does_not_freeze_the_group_again() {
    let mut home = frozen_group();
    freeze(&mut home, false, 2);
    freeze(&mut home, true, 1);
    assert_eq!(home.say(group(1), user(2)), Got::Seq(4));
}
