use folkmoot_wire::proto::{Append, Kind, SetSticker, command};
use folkmoot_wire::version;

use super::*;
use crate::testing::{Got, Home, check_laws, got, group, user};

fn turn_off(home: &mut Home, off: &[i32]) -> Got {
    let set = SetOff { off: off.to_vec() };
    got(&home.quiet(Some(group(1)), command::Op::SetOff(set)))
}

#[test]
fn not_even_the_owner_uses_what_is_off() {
    let mut home = Home::at(version::APPLY_16);
    home.open_group(group(1), user(1), &[]);
    home.say(group(1), user(1));
    let send = |home: &mut Home, thread, holds| {
        let append = Append {
            thread,
            holds,
            ..home.fresh(user(1), Kind::Message)
        };
        home.one(group(1), append)
    };
    let (threads, files) = (GroupFeature::Threads as i32, GroupFeature::Files as i32);
    let stickers = GroupFeature::Stickers as i32;
    assert_eq!(turn_off(&mut home, &[99]), Got::No(Code::Invalid));
    assert_eq!(
        turn_off(&mut home, &[files, threads, files, stickers]),
        Got::Done
    );
    assert_eq!(home.group_value(group(1)).off, [stickers, threads, files]);
    let forbidden = Got::No(Code::Forbidden);
    assert_eq!(send(&mut home, 2, 0), forbidden);
    assert_eq!(send(&mut home, 0, holds::FILE), forbidden);
    let sticker = command::Op::SetSticker(SetSticker {
        user: user(1).to_bytes(),
        ..SetSticker::default()
    });
    assert_eq!(got(&home.quiet(Some(group(1)), sticker)), forbidden);
    assert_eq!(send(&mut home, 0, 0), Got::Seq(3));
    turn_off(&mut home, &[]);
    assert_eq!(send(&mut home, 2, holds::FILE), Got::Seq(4));
    check_laws(&*home.store);
}
