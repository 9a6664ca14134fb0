use folkmoot_wire::proto::{Attachment, Content, EntryHeader};
use folkmoot_wire::{RegionId, Slot};
use prost::Message as _;

use super::*;
use crate::unreadable::{SignedWith, cipher_of};

fn group() -> GroupId {
    GroupId::new_encrypted(RegionId(1), Slot(1), [1; 11])
}

/// The message with seq 1, or an edit of it. The device tells entries apart.
fn entry(seq: u64, device: u64, files: usize) -> Entry {
    let content = Content {
        attachments: vec![Attachment::default(); files],
        ..Content::default()
    };
    Entry {
        group: group(),
        header: EntryHeader {
            seq,
            device,
            target: u64::from(seq > 1),
            kind: if seq > 1 { Kind::Edit } else { Kind::Message }.into(),
            cipher: cipher_of(Ok(SignedWith::Current)),
            ..EntryHeader::default()
        },
        body: content.encode_to_vec().into(),
        chain: [0; 32],
        erased: false,
        follows: true,
    }
}

fn edited(edits: &[Entry]) -> Message {
    let mut message = Message::new(entry(1, 1, 0));
    for edit in edits {
        message.change(edit);
    }
    message
}

fn seqs(shown: &Shown) -> Option<Vec<u64>> {
    Some(shown.get(group(), 1)?.iter().map(|it| it.seq).collect())
}

#[test]
fn a_look_up_changes_nothing_that_an_open_view_shows() {
    let (mut shown, view) = (Shown::default(), Arc::new(()));
    assert_eq!(seqs(&shown), None);
    let seen = edited(&[
        entry(2, 2, 1),
        entry(3, 3, 1),
        entry(4, 4, 0),
        entry(5, 5, 0),
    ]);
    shown.note(Showing::InView(&seen, &view));
    let replayed = edited(&[entry(9, 2, 1)]);
    for other in [&replayed, &entry(1, 7, 0).into()] {
        shown.note(Showing::LookedUp(other));
        assert_eq!(seqs(&shown), Some(vec![1, 3, 5]));
    }
    drop(view);
    shown.note(Showing::LookedUp(&replayed));
    assert_eq!(seqs(&shown), Some(vec![1, 9]));
}

#[test]
fn only_the_log_decides_between_two_messages_for_one_seq() {
    let mut shown = Shown::default();
    for device in [1, 2, 2] {
        shown.note(Showing::LookedUp(&entry(1, device, 0).into()));
    }
    assert_eq!(seqs(&shown), Some(Vec::new()));
    shown.note(Showing::InStream(&entry(1, 3, 0)));
    shown.note(Showing::InStream(&entry(2, 4, 0)));
    assert_eq!(seqs(&shown), Some(vec![1, 2]));
}
