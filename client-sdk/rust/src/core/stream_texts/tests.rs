use bytes::Bytes;
use folkmoot_wire::proto::{EntryHeader, Kind};

use super::*;
use crate::tests::log::{Log, group, text};

/// A view of a log whose first message is streamed.
struct Viewer {
    log: Log,
    read: u64,
    messages: Messages,
    texts: StreamTexts,
}

impl Viewer {
    /// The later entries change that message.
    fn new(changes: &[(Kind, Streaming, &str)]) -> Self {
        let first = (Kind::Message, Streaming::Writing, "…");
        let entries = std::iter::once(first).chain(changes.iter().copied());
        let log = Log::new(entries.map(|(kind, streaming, words)| {
            let header = EntryHeader {
                kind: kind.into(),
                streaming: streaming.into(),
                target: u64::from(kind != Kind::Message),
                ..EntryHeader::default()
            };
            (header, text(words), false)
        }));
        Self {
            messages: Messages::new(group(), log.point(0), 100),
            texts: StreamTexts::default(),
            read: 0,
            log,
        }
    }

    fn read_entry(&mut self) {
        self.read += 1;
        let entry = self.log.entries(self.read, self.read).remove(0);
        let changes = self.messages.append(entry);
        self.texts.follow(&changes, &mut self.messages);
    }

    fn take(&mut self, revision: u64, offset: u32, text: &str) -> bool {
        let piece = StreamPiece {
            seq: 1,
            revision,
            offset,
            text: text.into(),
            sender: Bytes::new(),
        };
        self.texts.take(&piece, &mut self.messages)
    }

    fn shown(&self) -> (Option<&str>, Streaming) {
        let message = self.messages.get(1).expect("the message");
        assert_eq!(message.edited, None);
        (message.text.as_deref(), message.streaming)
    }
}

#[test]
fn pieces_overlap_repeat_and_replace() {
    let mut viewer = Viewer::new(&[]);
    viewer.read_entry();
    assert!(viewer.take(5, 0, "grü") && viewer.take(5, 2, "ün"));
    assert!(!viewer.take(5, 0, "gr"), "repeated");
    assert!(!viewer.take(5, 4, "üx"), "splits a character");
    assert!(!viewer.take(4, 5, "old"));
    assert!(!viewer.take(5, 5, &"x".repeat(STREAM_TEXT_MAX)));
    assert_eq!(viewer.shown().0, Some("grün"));
    assert!(viewer.take(6, 0, "gr"));
    assert_eq!(viewer.shown().0, Some("gr"));
    assert!(viewer.texts.begin_requests().is_empty());

    let forged = StreamPiece {
        seq: 1,
        revision: 7,
        offset: 0,
        text: "forged".into(),
        sender: Bytes::from_static(b"another"),
    };
    assert!(!viewer.texts.take(&forged, &mut viewer.messages));
}

#[test]
fn a_missing_piece_causes_one_request_at_a_time() {
    let mut viewer = Viewer::new(&[]);
    assert!(!viewer.take(1, 0, "before its message"));
    viewer.read_entry();
    assert_eq!(viewer.texts.begin_requests(), [1]);
    assert!(!viewer.take(1, 18, "a"));
    assert!(viewer.texts.begin_requests().is_empty());
    viewer.texts.answered(1);
    assert!(viewer.texts.begin_requests().is_empty());
    assert!(!viewer.take(1, 19, "b"));
    assert_eq!(viewer.texts.begin_requests(), [1]);
    assert_eq!(viewer.shown().0, Some("…"));
}

#[test]
fn edits_shorten_the_text_only_when_they_end_it() {
    let mut viewer = Viewer::new(&[
        (Kind::Edit, Streaming::Writing, "one"),
        (Kind::Edit, Streaming::Writing, "one two three"),
        (Kind::Edit, Streaming::Stopped, "one"),
        (Kind::Recall, Streaming::None, ""),
    ]);
    viewer.read_entry();
    viewer.take(1, 0, "one two");
    viewer.read_entry();
    assert_eq!(viewer.shown(), (Some("one two"), Streaming::Writing));
    viewer.read_entry();
    assert!(!viewer.take(1, 7, " th"));
    assert_eq!(viewer.shown().0, Some("one two three"));
    viewer.read_entry();
    assert!(!viewer.take(1, 10, "ree four"));
    assert_eq!(viewer.shown(), (Some("one"), Streaming::Stopped));
    viewer.read_entry();
    assert!(!viewer.take(2, 0, "again"));
    assert_eq!(viewer.shown(), (None, Streaming::None));
    assert!(viewer.texts.texts.is_empty());
}
