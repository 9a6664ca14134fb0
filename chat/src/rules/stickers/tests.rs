use bytes::Bytes;
use folkmoot_wire::proto::{SetSticker, Sticker, command, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, limits, version};

use crate::testing::{Got, Home, check_laws, got, group, user};

/// Adds the file with this number, or removes the sticker.
fn set(home: &mut Home, by: u8, name: &str, file: Option<u8>) -> Got {
    let set = SetSticker {
        user: user(by).to_bytes(),
        sticker: Some(Sticker {
            name: name.to_owned(),
            object: Bytes::from_iter(file),
            ..Sticker::default()
        }),
        removed: file.is_none(),
        hold_check: None,
    };
    got(&home.quiet(Some(group(1)), command::Op::SetSticker(set)))
}

#[test]
fn members_add_a_limited_number_of_stickers_and_remove_their_own() {
    let mut home = Home::at(version::APPLY_15);
    home.open_group(group(1), user(1), &[user(2), user(3)]);
    for (by, name, file, expected) in [
        (9, "cat", Some(1), Got::No(Code::NotFound)),
        (2, "cat", Some(1), Got::Done),
        (2, "cat", Some(1), Got::Done),
        (3, "cat", Some(2), Got::No(Code::AlreadyExists)),
        (3, "cat", None, Got::No(Code::Forbidden)),
        (2, "cat", None, Got::Done),
        (3, "dog", Some(3), Got::Done),
        (1, "dog", None, Got::Done),
    ] {
        assert_eq!(set(&mut home, by, name, file), expected, "{by} {name}");
    }
    let Some(row::Value::Stickers(value)) = home.row(group(1), RowKey::Stickers) else {
        panic!("no row");
    };
    assert_eq!((value.change, value.stickers.len()), (4, 0));
    for number in 0..limits::STICKERS {
        assert_eq!(set(&mut home, 2, &number.to_string(), Some(1)), Got::Done);
    }
    assert_eq!(set(&mut home, 2, "cat", Some(1)), Got::No(Code::TooLarge));
    check_laws(&*home.store);
}
