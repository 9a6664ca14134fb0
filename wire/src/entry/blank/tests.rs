use prost::Message;

use super::*;
use crate::entry::seal;
use crate::proto::{EntryHeader, Kind};

const BEFORE: Chain = [1; 32];

fn header() -> EntryHeader {
    EntryHeader {
        seq: 5,
        kind: Kind::Message as i32,
        sender: Bytes::from_static(&[2; 16]),
        nick: "Ann".to_owned(),
        thread: 3,
        ..EntryHeader::default()
    }
}

fn entry() -> SealedEntry {
    seal(&BEFORE, &header(), vec![3; 16].into(), "hello".into())
}

#[test]
fn a_blank_entry_loses_nick_and_body_and_the_log_continues() {
    let (whole, blank) = (entry(), entry().blanked());
    let expected = EntryHeader {
        nick: String::new(),
        blank: true,
        ..header()
    };
    let chain = chain_from(&whole.chain).unwrap();
    assert_eq!(blank.verify(&BEFORE, 5), Ok((expected, chain)));
    assert!(blank.verify(&BEFORE, 6).is_err());
    assert!(blank.is_blank() && !whole.is_blank() && !whole.erased().is_blank());
    assert_ne!(blank.body_hash, whole.erased().body_hash);
    for same in [whole.erased().blanked(), blank.blanked(), blank.erased()] {
        assert_eq!(same, blank);
    }
}

#[test]
fn a_blank_entry_shows_damage_and_carries_no_text() {
    let bytes = entry().blanked().encode_to_vec();
    for at in 0..bytes.len() {
        let mut damaged = bytes.clone();
        damaged[at] ^= 1;
        let damaged = SealedEntry::decode(&damaged[..]).unwrap_or_default();
        assert!(damaged.verify(&BEFORE, 5).is_err(), "byte {at}");
    }
    let mut with_body = entry().blanked();
    with_body.body = "forged".into();
    assert!(with_body.verify(&BEFORE, 5).is_err());

    let mut with_nick = entry().blanked();
    with_nick.header = [&with_nick.header[..], b"\x3a\x03Eve"].concat().into();
    let sum = checksum(&with_nick.header, &with_nick.chain).unwrap();
    with_nick.body_hash = sum.to_vec().into();
    assert!(with_nick.verify(&BEFORE, 5).is_err());
}
