use bytes::Bytes;
use folkmoot_wire::entry::seal;

use super::*;

fn entry(kind: Kind, state: Streaming, text: &str) -> SealedEntry {
    let header = EntryHeader {
        kind: kind as i32,
        streaming: state as i32,
        ..EntryHeader::default()
    };
    let content = Content {
        text: text.into(),
        ..Content::default()
    };
    seal(
        &[0; 32],
        &header,
        Bytes::new(),
        content.encode_to_vec().into(),
    )
}

#[test]
fn a_streamed_message_is_found_once_it_has_ended() {
    let message = entry(Kind::Message, Streaming::Writing, "thinking");
    assert!(Document::of(&message, None).is_none());
    let text = |state| {
        let edit = entry(Kind::Edit, state, "paris");
        Document::of(&message, Some(&edit)).map(|document| document.text)
    };
    assert_eq!(text(Streaming::Writing), None);
    for state in [Streaming::Finished, Streaming::Interrupted, Streaming::None] {
        assert_eq!(text(state).as_deref(), Some("paris"));
    }
}
