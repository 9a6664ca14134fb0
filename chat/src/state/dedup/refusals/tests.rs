use std::assert_matches;

use folkmoot_wire::proto::{Kind, Outcome, command, outcome};
use folkmoot_wire::version;

use super::*;
use crate::testing::{Got, Home, check_laws, got, group, user};

fn refused(home: &mut Home, append: &Append) -> Outcome {
    let op = Refuse {
        sender: append.sender.clone(),
        device: append.device,
        client_msg_id: append.client_msg_id.clone(),
        detail: "no ads".to_owned(),
        ..Refuse::default()
    };
    home.quiet(Some(group(1)), command::Op::Refuse(op))
}

#[test]
fn the_first_answer_stays_whichever_it_is() {
    let mut home = Home::at(version::APPLY_16);
    home.open_group(group(1), user(1), &[]);
    let early = home.fresh(user(1), Kind::Message);
    assert_eq!(home.one(group(1), early.clone()), Got::Seq(2));
    assert_eq!(got(&refused(&mut home, &early)), home.one(group(1), early));

    let late = home.fresh(user(1), Kind::Message);
    for _ in 0..2 {
        let answer = refused(&mut home, &late).result;
        assert_matches!(answer, Some(outcome::Result::Rejected(it)) if it.detail == "no ads");
        assert_eq!(home.one(group(1), late.clone()), Got::No(Code::Forbidden));
    }
    assert_eq!(home.say(group(1), user(1)), Got::Seq(3));
    check_laws(&*home.store);
}

#[test]
fn an_outsider_does_not_learn_whether_the_group_exists() {
    let mut home = Home::at(version::APPLY_16);
    let message = home.fresh(user(2), Kind::Message);
    let without_group = refused(&mut home, &message);
    let mut closed = crate::testing::open_body();
    closed.open = false;
    assert_eq!(home.create(group(1), user(1), closed), Got::Seq(1));
    assert_eq!(refused(&mut home, &message), without_group);
    assert_eq!(home.one(group(1), message), Got::No(Code::NotFound));
}
