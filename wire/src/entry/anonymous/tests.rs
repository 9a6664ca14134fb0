use prost::Message;

use crate::entry::{Chain, chain_from, seal};
use crate::proto::{EntryHeader, SealedEntry};

const BEFORE: Chain = [7; 32];

fn entry() -> SealedEntry {
    let header = EntryHeader {
        seq: 5,
        nick: "Zerlina".into(),
        ..EntryHeader::default()
    };
    seal(&BEFORE, &header, vec![3; 16].into(), "hello".into())
}

#[test]
fn an_anonymous_entry_loses_nick_and_salt_and_the_log_continues() {
    let (whole, anonymous) = (entry(), entry().anonymized());
    let expected = EntryHeader {
        seq: 5,
        anonymous: true,
        ..EntryHeader::default()
    };
    let chain = chain_from(&whole.chain).unwrap();
    assert_eq!(anonymous.verify(&BEFORE, 5), Ok((expected, chain)));
    assert_eq!(anonymous.body, whole.body);
    assert_ne!(anonymous.salt, whole.salt);
    assert!(anonymous.is_anonymous() && !anonymous.is_erased() && !whole.is_anonymous());
    assert_eq!(anonymous.anonymized(), anonymous);
}

#[test]
fn without_its_body_an_anonymous_entry_is_blank() {
    for blank in [entry().anonymized().erased(), entry().erased().anonymized()] {
        assert!(blank.is_blank() && blank.verify(&BEFORE, 5).is_ok());
        assert_eq!(blank, entry().blanked());
    }
}

#[test]
fn an_anonymous_entry_shows_damage() {
    let bytes = entry().anonymized().encode_to_vec();
    for at in 0..bytes.len() {
        let mut damaged = bytes.clone();
        damaged[at] ^= 1;
        let damaged = SealedEntry::decode(&damaged[..]).unwrap_or_default();
        assert!(damaged.verify(&BEFORE, 5).is_err(), "byte {at}");
    }
}
