use bytes::Bytes;

use super::*;
use crate::entry;

fn sealed(header: &EntryHeader) -> SealedEntry {
    let salt = Bytes::from_static(&[0; entry::SALT_LEN]);
    entry::seal(&entry::Chain::default(), header, salt, "text".into())
}

/// Pairs of entries share a millisecond, and not each one counts.
fn position(seq: u64) -> EntryHeader {
    EntryHeader {
        seq,
        hlc: Hlc::from_parts(1_700_000_000_000 + seq / 2 * 977, 0).as_u64(),
        count: seq * 2 / 3,
        at_all: seq / 4,
        ..EntryHeader::default()
    }
}

/// A reply to the message `to`, or a change of it.
fn about(seq: u64, kind: Kind, to: u64, sender: u8) -> SealedEntry {
    let (thread, target) = if kind == Kind::Message {
        (to, 0)
    } else {
        (0, to)
    };
    sealed(&EntryHeader {
        kind: kind as i32,
        thread,
        target,
        sender: vec![sender].into(),
        nick: "nick".into(),
        ..position(seq)
    })
}

#[test]
fn lost_entries_keep_the_positions_and_the_last_chain() {
    let entries = Vec::from_iter((11..=20).map(|seq| sealed(&position(seq))));
    let add = AddPart::of(&entries).unwrap();
    let part = Part {
        last: add.last,
        value: add.part.unwrap(),
    };
    let lost = part.lost_entries();
    assert_eq!((lost.len(), &lost[9].chain), (10, &entries[9].chain));
    for (seq, entry) in (11..).zip(&lost) {
        let (header, former) = (entry.decode_header().unwrap(), position(seq));
        assert!(entry.is_blank() && header.is_lost());
        assert_eq!((header.seq, header.hlc), (seq, former.hlc));
        assert_eq!(header.count, former.count);
    }
    let erased = about(21, Kind::Message, 0, 1).blanked();
    assert!(!erased.decode_header().unwrap().is_lost());
}

#[test]
fn a_recalled_entry_has_only_its_own_counts_wherever_its_part_begins() {
    for first in 1..=20 {
        let entries = Vec::from_iter((first..=20).map(|seq| sealed(&position(seq))));
        let mut value = AddPart::of(&entries).unwrap().part.unwrap();
        value.recalled = (first..=20).collect();
        let part = Part { last: 20, value };
        let before = Floor::at(&position(first - 1), &entries[0]);
        let recalled = part.recalled_entries(&before);
        let found = recalled.map(|it| (it.count, it.countable, it.at_all, it.mentions_all));
        let expected = (first..=20).rev().map(|seq| {
            let (former, it) = (position(seq - 1), position(seq));
            (
                it.count,
                it.count > former.count,
                it.at_all,
                it.at_all > former.at_all,
            )
        });
        assert_eq!(Vec::from_iter(found), Vec::from_iter(expected), "{first}");
    }
}

#[test]
fn a_part_knows_its_positions_wherever_it_begins() {
    let entries = Vec::from_iter((11..=20).map(|seq| sealed(&position(seq))));
    let add = AddPart::of(&entries).unwrap();
    let mut part = Part {
        last: add.last,
        value: add.part.unwrap(),
    };
    for floor in [0, 10, 11, 15, 19, 20, 99] {
        part.begin_after(floor);
        assert_eq!(part.after(), floor.clamp(10, 20));
        assert_eq!(part.end(), Floor::at(&position(20), &entries[9]));
        for seq in (0..=22).chain([u64::MAX]) {
            let expected = (part.after() < seq && seq <= 20).then(|| position(seq));
            assert_eq!(part.position(seq), expected, "{seq} after {floor}");
        }
    }
}

#[test]
fn links_have_the_remaining_replies_and_the_latest_changes() {
    let entries = [
        about(11, Kind::Message, 3, 1),
        about(12, Kind::Message, 3, 2),
        about(13, Kind::Message, 3, 1),
        about(14, Kind::Message, 3, 3).erased(),
        about(15, Kind::Recall, 14, 3),
        about(16, Kind::Edit, 3, 1),
        about(17, Kind::Edit, 3, 1),
        about(18, Kind::Message, 18, 1),
    ];
    let AddPart { part, links, .. } = AddPart::of(&entries).unwrap();
    assert_eq!(part.unwrap().targets, [3, 14]);
    assert_eq!(links[0].replies, [11, 12, 13]);
    let repliers = links[0].repliers.iter().map(|by| (by.seq, by.user[0]));
    assert_eq!(Vec::from_iter(repliers), [(13, 1), (12, 2)]);
    let changes = links.iter().map(|links| (links.edit, links.recall));
    assert_eq!(Vec::from_iter(changes), [(17, 0), (0, 15)]);
}

#[test]
fn a_stale_part_loses_messages_and_their_edits_but_no_replies() {
    let stale = StalePartValue {
        changed: 1,
        recalled: vec![3, 4],
        forgotten: vec![4],
        anonymized: vec![77],
    };
    let kept = about(77, Kind::Message, 0, 1);
    assert_eq!(stale.current(77, &kept), kept.anonymized());
    for (seq, kind, to) in [(3, Kind::Message, 0), (9, Kind::Edit, 3)] {
        let entry = about(seq, kind, to, 1);
        assert_eq!(stale.current(seq, &entry), entry.erased());
    }
    for (seq, kind, to) in [(4, Kind::Message, 0), (9, Kind::Edit, 4)] {
        let entry = about(seq, kind, to, 1);
        assert_eq!(stale.current(seq, &entry), entry.blanked());
        // An earlier recall has left the nick.
        assert_eq!(stale.current(seq, &entry.erased()), entry.blanked());
    }
    let reply = about(9, Kind::Message, 3, 1);
    assert_eq!(stale.current(9, &reply), reply);
}
