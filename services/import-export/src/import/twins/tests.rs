use folkmoot_wire::proto::Content;
use prost::Message as _;

use super::*;
use crate::format::File;

fn stored(text: char) -> ContentFingerprint {
    if text == '-' {
        return ContentFingerprint::default();
    }
    let content = Content {
        text: text.into(),
        ..Content::default()
    };
    ContentFingerprint::of_body(&content.encode_to_vec().into())
}

#[test]
fn twins_keep_their_places_in_any_order() {
    // A small letter is an edited post, and a dash a recalled one.
    for (log, archive, expected) in [
        ("AB", "AB", "p,p 2"),
        ("AA", "AAA", "p,p 2,p 3"),
        ("XY", "AB", "p,p 2"),
        ("AB", "B", "p 2"),
        ("AB", "BCA", "p 2,p 3,p"),
        ("ABC", "BCA", "p 2,p 3,p"),
        ("AB", "CBa", "p 3,p 2,p"),
        ("-B", "BA", "p 2,p"),
        ("--", "AB", "p,p 2"),
        ("-B", "CAB", "p,p,p 2"),
        ("B-", "a", "p 2"),
    ] {
        let ids = || (1..).map(|number| numbered_id("p", number));
        let log: BTreeMap<_, _> = ids().zip(log.chars().map(stored)).collect();
        let twins = ids().zip(archive.chars()).map(|(id, text)| Twin {
            id,
            fingerprint: ContentFingerprint::of(&Message {
                text: text.into(),
                ..Message::default()
            }),
            is_edited: text.is_lowercase(),
        });
        let placed = match_ids("p", &Vec::from_iter(twins), |id| log.get(id).copied());
        assert_eq!(placed.join(","), expected, "{archive}");
    }
}

#[test]
fn a_post_lacks_the_file_that_only_a_later_archive_names() {
    let mut post = Message::default();
    assert!(!stored('A').has_fewer_files_than(&post));
    post.files.push(File::default());
    assert!(stored('A').has_fewer_files_than(&post));
    assert!(!ContentFingerprint::of(&post).has_fewer_files_than(&post));
    assert!(!ContentFingerprint::default().has_fewer_files_than(&post));
}
