use bytes::Bytes;
use folkmoot_wire::entry::{chain_from, seal};
use folkmoot_wire::proto::{EntryHeader, Head};

use super::*;

/// A page from entry 11 on, with a blank entry for each `_`.
fn page(pattern: &str) -> LogPage {
    let (mut chain, mut entries) = ([0; 32], Vec::new());
    for (seq, sign) in (11..).zip(pattern.chars()) {
        let header = EntryHeader {
            seq,
            ..EntryHeader::default()
        };
        let entry = seal(&chain, &header, Bytes::new(), "hello".into());
        chain = chain_from(&entry.chain).unwrap();
        entries.push(if sign == '_' { entry.blanked() } else { entry });
    }
    let to = 10 + entries.len() as u64;
    LogPage::from(LogSlice {
        covers: Some(Covers { from: 11, to }),
        chain_before: vec![0; 32].into(),
        entries,
        head: Some(Head::default()),
        ..LogSlice::default()
    })
}

#[test]
fn an_older_client_gets_pages_that_it_can_verify() {
    for (pattern, backward, from, to, floor) in [
        ("mmm", false, 11, 13, 0),
        ("mm_m", false, 11, 12, 0),
        ("__mm_m", false, 13, 14, 12),
        ("__", false, 13, 12, 12),
        ("_m_mm", true, 14, 15, 0),
        ("mm_", true, 14, 13, 0),
    ] {
        let slice = LogSlice::from(cut(page(pattern), backward));
        assert_eq!(slice.covers, Some(Covers { from, to }), "{pattern}");
        assert_eq!(slice.gone, from > 11, "{pattern}");
        assert_eq!(slice.head.unwrap().floor_seq(), floor, "{pattern}");
        assert_eq!(slice.entries.len() as u64, to + 1 - from);
        let mut chain = chain_from(&slice.chain_before).unwrap();
        for (seq, entry) in (from..).zip(&slice.entries) {
            assert!(!entry.is_blank());
            (_, chain) = entry.verify(&chain, seq).unwrap();
        }
    }
}
