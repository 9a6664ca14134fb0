use std::convert::Infallible;

use folkmoot_wire::entry::seal;
use folkmoot_wire::proto::Attachment;
use folkmoot_wire::{RegionId, Slot};

use super::*;

fn sealed(header: &EntryHeader, text: &str, files: usize) -> SealedEntry {
    let content = Content {
        text: text.into(),
        attachments: vec![Attachment::default(); files],
        ..Content::default()
    };
    seal(
        &[0; 32],
        header,
        Bytes::new(),
        content.encode_to_vec().into(),
    )
}

fn placeholder() -> SealedEntry {
    let header = EntryHeader {
        seq: 6,
        kind: Kind::Message as i32,
        streaming: Streaming::Writing as i32,
        reply_to: 5,
        ..EntryHeader::default()
    };
    sealed(&header, "…", 1)
}

fn edit(state: Streaming, follows_interruption: bool) -> SealedEntry {
    let header = EntryHeader {
        seq: 9,
        kind: Kind::Edit as i32,
        target: 6,
        streaming: state as i32,
        follows_interruption,
        ..EntryHeader::default()
    };
    sealed(&header, "Paris", 0)
}

fn event(entry: SealedEntry) -> Option<Event> {
    let group = GroupId::new(RegionId(1), Slot(1), [1; 11]);
    let read = |seq: u64| Ok::<_, Infallible>((seq == 6).then(placeholder));
    Event::of(group, entry, read).unwrap()
}

#[test]
fn a_streamed_message_is_one_event_with_the_text_of_its_first_end() {
    assert_eq!(event(placeholder()), None);
    assert_eq!(event(edit(Streaming::Writing, false)), None);
    for state in [
        Streaming::Finished,
        Streaming::Stopped,
        Streaming::Interrupted,
    ] {
        let Event { header, body, .. } = event(edit(state, false)).unwrap();
        assert_eq!((header.kind(), header.streaming()), (Kind::Message, state));
        assert_eq!((header.seq, shown_seq(&header), header.reply_to), (9, 6, 5));
        let content = Content::decode(body).unwrap();
        assert_eq!((&content.text[..], content.attachments.len()), ("Paris", 1));
    }
}

#[test]
fn a_later_end_is_an_edit_and_an_erased_one_has_no_content() {
    let later = event(edit(Streaming::Finished, true)).unwrap().header;
    assert_eq!((later.kind(), shown_seq(&later)), (Kind::Edit, 9));
    let erased = event(edit(Streaming::Finished, false).erased()).unwrap();
    assert!(erased.body.is_empty());
}
