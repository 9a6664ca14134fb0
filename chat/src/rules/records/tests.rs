use bytes::Bytes;
use folkmoot_wire::proto::{Append, ForApplication, Kind, command};
use folkmoot_wire::{Code, GroupId, version};

use crate::testing::{Got, Home, check_laws, got, group, open_body, user};

fn record() -> GroupId {
    GroupId::audit_log(group(1).region())
}

fn notice(home: &mut Home) -> Append {
    Append {
        sender: Bytes::new(),
        ..home.fresh(user(1), Kind::Notice)
    }
}

fn write(home: &mut Home, to: GroupId, notice: Append) -> Got {
    got(&home.quiet(Some(to), command::Op::AppendRecord(notice)))
}

#[test]
fn a_record_takes_each_notice_of_a_node_once() {
    let mut home = Home::at(version::APPLY_12);
    let first = notice(&mut home);
    let too_early = write(&mut home, record(), first.clone());
    assert_eq!(too_early, Got::No(Code::UnknownRequest));
    home.raise(version::APPLY_15);
    assert_eq!(write(&mut home, record(), first.clone()), Got::Seq(1));
    assert_eq!(write(&mut home, record(), first), Got::Again(1));
    let second = notice(&mut home);
    let elsewhere = write(&mut home, group(1), second.clone());
    assert_eq!(elsewhere, Got::No(Code::Invalid));
    assert_eq!(write(&mut home, record(), second), Got::Seq(2));
    check_laws(&*home.store);
}

#[test]
fn users_and_applications_cannot_create_a_record_or_write_into_it() {
    let mut home = Home::at(version::APPLY_15);
    let refused = Got::No(Code::NotFound);
    assert_eq!(home.create(record(), user(1), open_body()), refused);
    let first = notice(&mut home);
    assert_eq!(write(&mut home, record(), first), Got::Seq(1));
    assert_eq!(home.say(record(), user(1)), refused);
    let post = command::Op::ForApplication(ForApplication {
        append: Some(notice(&mut home)),
        ..ForApplication::default()
    });
    assert_eq!(got(&home.quiet(Some(record()), post)), refused);
}
